package runreport

import (
	"slices"
	"strconv"

	"simulate/internal/phrase"
	"simulate/internal/textfmt"
	"simulate/reports/internal/jsonfmt"
	"simulate/sim/clock"
	"simulate/sim/metrics"
	"simulate/sim/trace"
	"simulate/sim/wire"
)

// statesOf lists the states that a group can have been in.
func statesOf(g *metrics.Group) (all []wire.GroupState) {
	for s := range wire.NumGroupStates {
		all = append(all, s)
	}
	if g.Consumer != nil {
		all = append(all, wire.Assigning, wire.Reconciling)
	}
	return all
}

func reasonsOf(g *metrics.Group) []trace.Reason {
	if g.Consumer == nil {
		return trace.RebalanceReasons()
	}
	return append(trace.RebalanceReasons(), trace.ConsumerRebalanceReasons()...)
}

// addProtocol describes a group that has used the consumer protocol.
func addProtocol(f *textfmt.Facts, g *metrics.Group) {
	if g.Consumer == nil {
		return
	}
	text := "consumer (KIP-848)"
	var changes []string
	for _, c := range g.Consumer.Conversions {
		changes = append(changes, "to "+c.To+" at "+phrase.Instant(c.At))
	}
	if changes != nil {
		text = "converted " + textfmt.Listed(changes)
	}
	f.Add("Protocol", text+"; "+metrics.Plural(g.EpochBumps(), "epoch bump")+", "+metrics.Plural(g.PartitionMoves, "partition move"))
}

type consumerJSON struct {
	Current        bool             `json:"current"`
	EpochBumps     int              `json:"epoch_bumps"`
	PartitionMoves int              `json:"partition_moves"`
	Conversions    []conversionJSON `json:"conversions"`
}

type conversionJSON struct {
	AtMs jsonfmt.Millis `json:"at_ms"`
	To   string         `json:"to"`
}

func newConsumerJSON(g *metrics.Group) *consumerJSON {
	if g.Consumer == nil {
		return nil
	}
	conversions := jsonfmt.Each(g.Consumer.Conversions, func(c *metrics.Conversion) conversionJSON { return conversionJSON{jsonfmt.At(c.At), c.To} })
	return &consumerJSON{g.Consumer.Current, g.EpochBumps(), g.PartitionMoves, conversions}
}

func newWaitingJSON(s *metrics.Stuck, l *trace.Link) waitingJSON {
	j := waitingJSON{Member: MemberOf(l.Who, l.Member), On: l.On, Because: l.Because, Partitions: phrase.Items(l.Partitions), Waiters: phrase.Items(l.Waiters)}
	if s.State.Converging() && l.Fires != clock.Never {
		j.Timer, j.ExpiresMs = l.Timer, new(jsonfmt.At(l.Fires))
	}
	return j
}

// addEpochs fills in the columns that kafka-consumer-groups.sh --verbose has for a consumer group.
func addEpochs(c *wire.DescribedConsumerGroup, state, members [][]string) {
	target := phrase.Generation(c.AssignmentEpoch)
	state[0] = slices.Insert(state[0], len(state[0])-1, "GROUP-EPOCH", "TARGET-ASSIGNMENT-EPOCH")
	state[1] = slices.Insert(state[1], len(state[1])-1, phrase.Generation(c.Epoch), target)
	mixed := slices.ContainsFunc(c.Members, func(m wire.DescribedConsumer) bool { return m.Classic != c.Members[0].Classic })
	for i, m := range c.Members {
		row := members[i+1]
		copy(row[len(row)-4:], []string{phrase.Generation(m.Epoch), assignment(m.Assignment), target, assignment(m.Target)})
		if mixed {
			members[i+1] = append(row, strconv.FormatBool(!m.Classic))
		}
	}
	if mixed {
		members[0] = append(members[0], "UPGRADED")
	}
}
