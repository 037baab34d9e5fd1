package remedy

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"simulate/sim/consumers"
	"simulate/sim/scenario"
)

// syntax describes how a client library is configured.
type syntax struct {
	where     string            // the file or call that takes the lines
	line      string            // format of a name and a value
	goTimes   bool              // durations are time.Duration, not milliseconds
	list      string            // format of the joined assignors
	assignors map[string]string // the library's spelling, where it differs from Kafka's name
	instance  [2]string         // name and value of group.instance.id
	names     map[string]string // setting names that differ from the profile's
}

const (
	javaPackage      = "org.apache.kafka.clients.consumer."
	RetriesKey       = "retries"
	springProperties = "application.properties"
)

func assignorNames(format, byRange, roundRobin, sticky, cooperative string) map[string]string {
	return map[string]string{
		"range": fmt.Sprintf(format, byRange), "roundrobin": fmt.Sprintf(format, roundRobin),
		"sticky": fmt.Sprintf(format, sticky), Cooperative: fmt.Sprintf(format, cooperative),
	}
}

func syntaxOf(p *consumers.Profile) syntax {
	classes := func(format string) map[string]string {
		return assignorNames(format, "Range", "RoundRobin", "Sticky", "CooperativeSticky")
	}
	s := syntax{
		where: "consumer.properties", line: "%s=%s", list: "%s", assignors: classes(javaPackage + "%sAssignor"),
		instance: [2]string{"group.instance.id", "<stable ID of this consumer>"},
	}
	switch is := func(name string) bool { return strings.HasPrefix(p.Name, name) }; {
	case is("spring"):
		s.where, s.line, s.instance[1] = springProperties, "spring.kafka.consumer.properties.%s=%s", "${HOSTNAME}"
	case is("streams"):
		s.where, s.line = "Kafka Streams properties", "main.consumer.%s=%s"
	case is("connect"):
		s.where, s.names = "connect-distributed.properties", map[string]string{PollKey: "rebalance.timeout.ms"}
	case is("librdkafka"):
		s.where, s.assignors = "librdkafka properties", nil
	case is("franz-go"):
		s.where, s.line, s.goTimes, s.assignors = "kgo.NewClient options", "kgo.%s(%s),", true, classes("kgo.%sBalancer()")
		s.instance = [2]string{"InstanceID", `os.Getenv("HOSTNAME")`}
	case is("sarama"):
		s.where, s.line, s.goTimes = "sarama.Config", "config.%s = %s", true
		s.list, s.assignors = "[]sarama.BalanceStrategy{\n  %s}", classes("sarama.NewBalanceStrategy%s()")
		s.instance = [2]string{"Consumer.Group.InstanceId", `os.Getenv("HOSTNAME")`}
	case is("kafka-go"):
		s.where, s.line, s.goTimes = "kafka.ReaderConfig", "%s: %s,", true
		s.list, s.assignors = "[]kafka.GroupBalancer{%s}", classes("kafka.%sGroupBalancer{}")
	case is("kafkajs"):
		s.where, s.line = "kafka.consumer() options", "%s: %s,"
	case is("kafka-python"), is("aiokafka"):
		s.where, s.line, s.list = "consumer constructor arguments", "%s=%s,", "[%s]"
		s.assignors = assignorNames("%sAssignor", "RangePartition", "RoundRobinPartition", "StickyPartition", "CooperativeSticky")
		s.instance = [2]string{"group_instance_id", `os.environ["HOSTNAME"]`}
	}
	return s
}

// Snippet writes the changes that belong to a fleet's client configuration in the client's own syntax. The fleet has the
// changes applied. Snippet returns where the lines go, the lines, and the changes that it did not write.
func Snippet(f *scenario.Fleet, changes []scenario.Change) (where string, lines []string, rest []scenario.Change) {
	profile := Profile(f)
	s := syntaxOf(profile)
	if f.TasksOf != "" {
		s.where, s.line = "the configuration of connector "+f.TasksOf, "consumer.override.%s=%s"
	}
	for _, c := range changes {
		key, isConfig := strings.CutPrefix(c.Key, Path(f, ""))
		name, value := cmp.Or(s.names[key], profile.OwnName(key)), c.Value
		switch {
		case isConfig && strings.HasPrefix(key, groupPrefix):
			rest = append(rest, c)
			continue
		case c.Key == "fleet."+f.Name+".static" && f.Static:
			if name, value = s.instance[0], s.instance[1]; strings.Contains(value, "HOSTNAME") {
				lines = append(lines, s.comment("HOSTNAME is stable in a StatefulSet, but not in a Deployment"))
			}
		case isConfig && slices.ContainsFunc(profile.Adds, func(o consumers.Option) bool { return o.Key == key }):
			own := frameworkLines(profile, &s, key, value)
			if lines = append(lines, own...); own == nil {
				rest = append(rest, c)
			}
			continue
		case c.Key == "fleet."+f.Name+".static":
			lines = append(lines, s.comment("Remove "+s.instance[0]))
			continue
		case isConfig && key == protocolKey && profile.Name == "franz-go":
			line := "// Remove " + franzOptIn
			if f.Plan.Config.ConsumerProtocol {
				line = franzOptIn + ","
			}
			lines = append(lines, line)
			continue
		case isConfig && key == "request.timeout.ms" && profile.Name == "kafka-go":
			lines = append(lines, "// A Reader cannot set this. With kafka.NewConsumerGroup,", "// set ConsumerGroupConfig.Timeout to "+s.duration(value)+".")
			continue
		case isConfig && key == RecordsKey && LimitsBytes(f):
			lines = append(lines, "maxBytesPerPartition: "+value+" * recordBytes, // measure your mean record size")
			continue
		case isConfig && key == RetriesKey && profile.Name == "kafkajs":
			name, value = "retry", "{ retries: "+value+" }"
		case isConfig && key == AssignorKey:
			value = s.assignorList(f.Plan.Config.Assignors)
		case isConfig && strings.HasSuffix(key, ".ms"):
			value = s.duration(value)
		case isConfig && (profile.OnJava() || key == RecordsKey && name != key):
		default:
			rest = append(rest, c)
			continue
		}
		lines = append(lines, strings.Split(fmt.Sprintf(s.line, name, value), "\n")...)
	}
	return s.where, lines, rest
}

func (s *syntax) comment(text string) string {
	if s.goTimes {
		return "// " + text
	}
	return "# " + text
}

func (s *syntax) assignorList(names []string) string {
	var spelled []string
	for _, name := range names {
		name = cmp.Or(s.assignors[name], name)
		if strings.HasPrefix(name, javaPackage) {
			name = "\\\n  " + name // a continuation line, to fit 80 columns
		}
		spelled = append(spelled, name)
	}
	return fmt.Sprintf(s.list, strings.Join(spelled, ","))
}

// duration rewrites a duration or a number of milliseconds.
func (s *syntax) duration(value string) string {
	d, err := scenario.ParseDuration(strings.Trim(value, `"'`))
	if ms, notNumber := strconv.ParseInt(value, 0, 64); notNumber == nil {
		d = time.Duration(ms) * time.Millisecond
	} else if err != nil {
		return value
	}
	switch {
	case !s.goTimes:
		return strconv.FormatInt(d.Milliseconds(), 10)
	case d%time.Second == 0:
		return fmt.Sprintf("%d * time.Second", d/time.Second)
	}
	return fmt.Sprintf("%d * time.Millisecond", d.Milliseconds())
}
