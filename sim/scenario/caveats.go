package scenario

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"simulate/sim/consumers"
)

// Caveat is a problem of a real deployment that a run does not show. The scenario still loads.
type Caveat struct {
	Rule    string // the ID of the lint rule that reports it
	Path    string // as in Places
	Text    string
	Instead string
	Set     string // KEY=VALUE of a --set that removes it, or ""
}

// The lint rules that report caveats.
const (
	RuleRemoteAssignorWithClassic   = "remote-assignor-with-classic"
	RuleRollbackKeepsRemoteAssignor = "rollback-keeps-remote-assignor"
	RuleBalancerStaysClassic        = "balancer-stays-classic"
	RuleMigrationDropsRange         = "migration-drops-range"
	RuleConsumerTimersInvalid       = "consumer-timers-invalid"
	RuleConsumerProtocolDisabled    = "consumer-protocol-disabled"
	RuleBrokerBlocksMigration       = "broker-blocks-migration"
	ruleCannotStart                 = "consumer-cannot-start"
)

// Warning returns the caveat as Load words it, or "" if it does not bear on this scenario's consumers.
func (c Caveat) Warning() Warning {
	if c.Rule == RuleBrokerBlocksMigration {
		return ""
	}
	return Warning(c.Text + " [" + c.Rule + "]")
}

// caveat records a caveat. Its text is a format for args.
func (l *loader) caveat(c Caveat, args ...any) {
	c.Text = fmt.Sprintf(c.Text, args...)
	l.caveats = append(l.caveats, c)
}

// refusesRemoteAssignor reports whether a classic client fails to start with group.remote.assignor.
// Kafka: ConsumerConfig.CLASSIC_PROTOCOL_UNSUPPORTED_CONFIGS. librdkafka ignores the key, as do Java clients that
// predate it.
func refusesRemoteAssignor(p *consumers.Profile) bool {
	return p.OnJava() && !strings.HasPrefix(p.Name, "java-2.")
}

// classicRemoteAssignor handles group.remote.assignor in the table of a classic client. inherited is the fleet's value,
// if the table is an event's.
func (l *loader) classicRemoteAssignor(t *table, profile *consumers.Profile, inherited string) {
	at := t.at(remoteAssignorKey)
	switch tried := l.triesProtocol(t, remoteAssignorKey); {
	case t.has(remoteAssignorKey) && remoteAssignorIn(t) == "": // Java takes a blank value as no value
	case !refusesRemoteAssignor(profile) || tried && inherited == "":
		l.consumerOnly = appendGiven(l.consumerOnly, t, remoteAssignorKey)
	case t.has(remoteAssignorKey):
		l.caveat(Caveat{
			Rule: RuleRemoteAssignorWithClassic, Path: at,
			Text:    "the Java client fails to start with group.remote.assignor and the classic protocol",
			Instead: "remove group.remote.assignor, or set group.protocol=consumer",
		})
	}
}

// checkRollbacks reports a return to the classic protocol that keeps the group.remote.assignor of the fleet or of an
// earlier event.
func (l *loader) checkRollbacks(s *Scenario) {
	deployed := map[string]string{} // by fleet
	for _, f := range s.Fleets {
		deployed[f.Name] = f.Plan.Config.RemoteAssignor
	}
	for _, i := range s.EventOrder() {
		e, config := &s.Events[i], indexed("event", i)+".config"
		if e.Plan == nil {
			continue
		}
		profile, _ := consumers.FindProfile(e.Plan.Client)
		choice, kept := l.choices[config], ""
		for _, f := range l.cast.fleetsOfAll(e.Who) {
			if choice.setsRemote {
				deployed[f.Name] = choice.remote
			} else {
				kept = cmp.Or(kept, deployed[f.Name])
			}
		}
		if kept != "" && choice.setsProtocol && !e.Plan.Config.ConsumerProtocol && refusesRemoteAssignor(&profile) {
			l.caveat(Caveat{
				Rule: RuleRollbackKeepsRemoteAssignor, Path: join(config, protocolKey),
				Text:    "this rollback keeps group.remote.assignor=%s, with which a classic Java client fails to start",
				Instead: `remove it in the same deployment; in the event, write group.remote.assignor = ""`,
				Set:     eventSet(config, remoteAssignorKey+"="),
			}, kept)
		}
	}
}

// remoteAssignorIn returns a table's group.remote.assignor without judging it.
func remoteAssignorIn(t *table) string {
	name, _ := t.values[remoteAssignorKey].(string)
	return strings.TrimSpace(name)
}

// eventSet returns the --set of an assignment in the config table at path, or "" if that is not an event's.
func eventSet(path, assignment string) string {
	var i int
	if _, err := fmt.Sscanf(path, "event[%d]", &i); err != nil {
		return ""
	}
	return fmt.Sprintf("event.%d.config.%s", i+1, assignment)
}

// checkCoPartitioning reports migrations that replace range, unless the client chooses the server assignor.
func (l *loader) checkCoPartitioning(s *Scenario) {
	check := func(config, set string, to *consumers.Plan, from *Fleet) bool {
		profile, _ := consumers.FindProfile(to.Client)
		brokerKeeps := strings.HasPrefix(s.Broker.Consumer.Assignors, "range") && !profile.ToleratesClassicSettings // franz-go asks for uniform
		if c := &from.Plan.Config; !to.Config.ConsumerProtocol || to.Config.RemoteAssignor != "" || brokerKeeps ||
			to.Group != from.Plan.Group || c.ConsumerProtocol || slices.Index(c.Assignors, "range") != 0 {
			return false
		}
		a, b := s.equalTopics(&from.Plan)
		if a != "" {
			l.caveat(Caveat{
				Rule: RuleMigrationDropsRange, Path: join(config, protocolKey), Set: set,
				Text:    "this migration replaces range with uniform, so %s:0 and %s:0 can go to different members",
				Instead: "set group.remote.assignor to range if the topics are co-partitioned, or else to uniform",
			}, a, b)
		}
		return a != ""
	}
	const keep = remoteAssignorKey + "=range"
	for i, e := range s.Events {
		if config := indexed("event", i) + ".config"; e.Plan != nil {
			for _, f := range l.cast.fleetsOfAll(e.Who) {
				check(config, eventSet(config, keep), e.Plan, f)
			}
		}
	}
	for i := range s.Fleets { // a second fleet can take over the group
		f := &s.Fleets[i]
		for j := 0; j < len(s.Fleets) && f.Plan.Config.ConsumerProtocol; j++ {
			if old := &s.Fleets[j]; old.StartAt <= f.StartAt && check(indexed("fleet", i)+".config", "fleet."+f.Name+".config."+keep, &f.Plan, old) {
				break
			}
		}
	}
}

// equalTopics returns two topics of a plan that have the same number of partitions, or "".
func (s *Scenario) equalTopics(p *consumers.Plan) (a, b string) {
	subscribed, first := s.subscribed(p), map[int]string{}
	for _, t := range s.Topics {
		if !slices.Contains(subscribed, t.Name) {
			continue
		}
		if other, ok := first[t.Partitions]; ok {
			return other, t.Name
		}
		first[t.Partitions] = t.Name
	}
	return "", ""
}

// checkBrokerProtocols reports the broker settings that keep a group from using the consumer protocol.
// Kafka: KafkaApis.isConsumerGroupProtocolEnabled.
func (l *loader) checkBrokerProtocols(broker *table, used bool) {
	const blocks = "%s is %s, so no running group can migrate to the consumer protocol"
	policy, _ := broker.values[migrationPolicyKey].(string)
	if policy = strings.ToLower(policy); !used && (policy == "disabled" || policy == "downgrade") {
		l.caveat(Caveat{
			Rule: RuleBrokerBlocksMigration, Path: broker.at(migrationPolicyKey), Text: blocks,
			Instead: "set it to bidirectional before you migrate",
		}, migrationPolicyKey, policy)
	}
	if !broker.has(protocolsKey) {
		return
	}
	l.ignored = slices.DeleteFunc(l.ignored, func(key string) bool { return key == protocolsKey })
	list := strings.Join(scaled(broker.values[protocolsKey]), ",")
	if slices.Contains(strings.Fields(strings.ToLower(strings.ReplaceAll(list, ",", " "))), "consumer") {
		return
	}
	c := Caveat{
		Rule: RuleBrokerBlocksMigration, Path: broker.at(protocolsKey), Text: blocks,
		Instead: "delete this deprecated key and restart the brokers; the cluster feature group.version must be 1 too (kafka-features.sh)",
		Set:     "broker." + protocolsKey + "=classic,consumer",
	}
	if used {
		c.Rule, c.Text = RuleConsumerProtocolDisabled, "%s is %s, so a real broker refuses group.protocol=consumer"
	}
	l.caveat(c, protocolsKey, cmp.Or(brief(list), "empty"))
}

// checkUnusedTimers reports the group.consumer.* timers with which a broker does not start, in a scenario that ignores
// them. Kafka: the constructor of GroupCoordinatorConfig.
func (l *loader) checkUnusedTimers(broker *table) {
	trial := *broker
	trial.l = &loader{raw: l.raw, bad: map[string]bool{}} // its mistakes must not fail the load
	c := defaultConsumerBroker()
	for _, s := range consumerBrokerSettings {
		if v, ok := trial.get(s.key); ok && s.millis != nil {
			s.read(&trial, v, &c)
		}
	}
	if len(trial.l.mistakes) > 0 {
		return
	}
	for _, v := range boundViolations(broker, "group.consumer.", &c) {
		l.caveat(Caveat{
			Rule: RuleConsumerTimersInvalid, Path: v.path, Text: "%s, so the broker does not start",
			Instead: cmp.Or(v.fix, "lower the heartbeat interval"),
		}, v.text)
	}
}

// checkAckMode reports auto-commit beside a manual ack-mode. Source code may set them for different listeners.
func (l *loader) checkAckMode(t *table, c *consumers.Config) {
	inCode := func(key string) bool {
		return slices.Contains([]string{".java", ".kt", ".scala", ".groovy"}, filepath.Ext(l.origins[t.at(key)].File))
	}
	keys := []string{"enable.auto.commit", "ack-mode"}
	conflicts := c.AutoCommit && strings.HasPrefix(c.Spring.AckMode, "manual")
	if conflicts && slices.ContainsFunc(keys, t.has) && !slices.ContainsFunc(keys, inCode) {
		l.caveat(Caveat{
			Rule: ruleCannotStart, Path: t.at(keys[0]), Instead: "set enable.auto.commit=false",
			Text: "Spring's listener container fails to start with enable.auto.commit=true and ack-mode %s",
		}, c.Spring.AckMode)
	}
}
