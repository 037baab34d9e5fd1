package scenario

import (
	"math"
	"slices"
	"strconv"
	"strings"
	"time"
)

// The keys in this file describe production for the advice. The simulation ignores them.
const (
	perDayKey    = "per-day"
	assumedKey   = "assumed"
	causeKey     = "cause"
	fetchWaitKey = "fetch.max.wait.ms"

	mostPerDay        = 10_000
	harmlessFetchWait = 5 * time.Second // tune never lowers request.timeout.ms that far
)

// annotations are the keys that every event accepts.
var annotations = []string{perDayKey, assumedKey, causeKey}

var causes = []string{"out-of-memory", "application-error", "dependency", "slow-shutdown"}

// cause reads what is behind the fault of an event; "" if the key is not set.
func (t *table) cause(v *verbSpec) string {
	if _, given := t.get(causeKey); !given {
		return ""
	}
	if !slices.Contains(v.keys(), "who") {
		t.l.wrongKey(t.at(causeKey), "%s affects no consumer, so it has no %s; remove that key", v.verb, causeKey)
	}
	return t.word(causeKey, causes)
}

func aDailyRate() schema {
	return schema{"type": "number", "exclusiveMinimum": 0, "maximum": mostPerDay}
}

// perDay reads how often an event happens in production; 0 if the key is not set.
func (t *table) perDay() float64 {
	v, given := t.get(perDayKey)
	if !given {
		return 0
	}
	n, _ := v.(float64)
	if whole, ok := v.(int64); ok {
		n = float64(whole)
	}
	if valid := n > 0 && n <= mostPerDay; !valid {
		t.l.wrong(t.at(perDayKey), "%s is %s; write a number above 0 and up to %d, such as 2 or 0.1", perDayKey, show(v), mostPerDay)
		return 0
	}
	return n
}

// assumed reads which keys of a table are guesses. A value that a flag sets is no longer a guess.
func (t *table) assumed(known []string) (keys []string) {
	names, paths := t.texts(assumedKey)
	for i, name := range names {
		setting, inConfig := strings.CutPrefix(name, "config.")
		isSetting := inConfig && slices.Contains(known, "config") && (setting == protocolKey || hasSetting(everySetting(), setting))
		switch {
		case !slices.Contains(known, name) && !isSetting:
			t.l.wrong(paths[i], "%s lists %s, which is not a key of this table%s", assumedKey, quote(name), meantOrAll(name, known, known))
		case t.l.flags[t.at(name)] == "" && !slices.Contains(keys, name):
			keys = append(keys, name)
		}
	}
	return keys
}

func (w *writer) assumed(keys []string) {
	if len(keys) > 0 {
		w.pair(assumedKey, list(keys))
	}
}

func (w *writer) perDay(n float64) {
	if n > 0 {
		w.pair(perDayKey, strconv.FormatFloat(n, 'f', -1, 64))
	}
}

// javaFetchWait reads fetch.max.wait.ms for a client whose model does not depend on it.
func (l *loader) javaFetchWait(fleet *table) time.Duration {
	values, _ := fleet.values["config"].(map[string]any)
	v, given := values[fetchWaitKey]
	if !given || !slices.Contains(l.ignored, fetchWaitKey) {
		return 0
	}
	quiet := table{l: &loader{raw: l.raw, bad: map[string]bool{}}} // a wrong value stays an ignored setting
	wait, ok := setting[struct{}]{key: fetchWaitKey, most: math.MaxInt32}.readMillis(&quiet, v)
	if !ok || wait <= harmlessFetchWait {
		return 0
	}
	l.ignored = slices.DeleteFunc(l.ignored, func(key string) bool { return key == fetchWaitKey })
	return wait
}

// Floor is the ordinary trouble that tune applies to every candidate. A length of 0 leaves that fault out.
type Floor struct {
	Drop          time.Duration // of one member's network, and of all members'
	BrokerRestart time.Duration // how long the coordinator's broker is down after a restart or a crash
}

var defaultFloor = Floor{Drop: 10 * time.Second, BrokerRestart: 30 * time.Second}

var floorKeys = []key{
	{name: "drop", form: aDuration, means: "length of the network drop of one member and of all; \"0s\" leaves it out", absent: "10 s"},
	{name: "broker-restart", form: aDuration, means: "time the coordinator's broker is down after a restart and after a crash; \"0s\" leaves both out", absent: "30 s"},
}

// SafetyFloor returns [tune.floor], or the default.
func (s *Scenario) SafetyFloor() Floor {
	if s.Tune == nil || s.Tune.Floor == nil {
		return defaultFloor
	}
	return *s.Tune.Floor
}

func (t *table) floor() *Floor {
	if !t.has("floor") {
		return nil
	}
	sub := t.sub("floor", "[tune.floor]", floorKeys)
	length := func(key string, absent time.Duration) time.Duration {
		d := sub.duration(key, absent)
		if d > time.Hour {
			t.l.wrong(sub.at(key), "%s is %s; write at most 1h", key, span(d))
		}
		return d
	}
	f := &Floor{Drop: length("drop", defaultFloor.Drop), BrokerRestart: length("broker-restart", defaultFloor.BrokerRestart)}
	sub.done()
	return f
}

func (w *writer) floor(f *Floor) {
	if f != nil {
		w.pair("floor", "{ drop = "+span(f.Drop)+", broker-restart = "+span(f.BrokerRestart)+" }")
	}
}

// The services that [brokers] has a preset for. Both accept session timeouts of up to five minutes.
// Sources: CONFIGURATION.md of Azure/azure-event-hubs-for-kafka; Redpanda's group_max_session_timeout_ms.
const (
	EventHubs = "event-hubs"
	Redpanda  = "redpanda"

	presetMaxSession = 5 * time.Minute
)

var brokerPresets = []string{EventHubs, Redpanda}

// brokerPreset reads the service that the brokers belong to. A limit in [broker] overrides the preset's.
func (l *loader) brokerPreset(brokers *table, s *Scenario) {
	s.BrokerPreset = brokers.text("preset", "")
	broker, _ := l.tree["broker"].(map[string]any)
	switch {
	case !brokers.has("preset") || l.bad[brokers.at("preset")]:
	case !slices.Contains(brokerPresets, s.BrokerPreset):
		l.wrong(brokers.at("preset"), "preset is %s; write %s, or set the limits of another service in [broker]",
			quote(s.BrokerPreset), strings.Join(brokerPresets, " or "))
	case broker["group.max.session.timeout.ms"] == nil:
		s.Broker.MaxSessionTimeout = presetMaxSession
	}
}
