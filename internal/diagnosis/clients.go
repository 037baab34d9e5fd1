package diagnosis

import (
	"slices"
	"strings"
	"time"

	"simulate/incident"
	"simulate/incident/logs"
	"simulate/internal/answer"
	"simulate/internal/clientlib"
	"simulate/sim/trace"
)

// client is what a group's logs show of its library and configuration.
type client struct {
	answer.Client
	library  logs.Library
	slowSign string
	rejoin   time.Duration
	session  time.Duration                  // the default of the library
	mixed    map[string]clientlib.Behaviour // see mixedLibraries
	static   bool                           // the group already uses static membership
}

// libraryOf returns the library of the client with the most serious fault, or else of any client.
func libraryOf(g *incident.Group) logs.Library {
	library := logs.NoLibrary
	if len(g.Faults) > 0 {
		library = slices.MinFunc(g.Faults, func(a, b incident.Fault) int { return int(a.Symptom) - int(b.Symptom) }).Library
	}
	for i := range g.Clients {
		// aiokafka shares most of its messages with kafka-python and old Java clients.
		if l := g.Clients[i].Library; library == logs.NoLibrary || l == logs.Aiokafka {
			library = l
		}
	}
	return library
}

// clientIDs lists those of a group's members and clients, with repeats.
func clientIDs(g *incident.Group) []string {
	var ids []string
	for i := range g.Fleet {
		ids = append(ids, incident.ClientOf(g.Fleet[i].ID))
	}
	for i := range g.Rebalances {
		ids = append(ids, incident.ClientOf(g.Rebalances[i].Member))
	}
	for i := range g.Clients {
		ids = append(ids, g.Clients[i].Name)
	}
	return ids
}

// behaviourOf returns what a group's library does. In a mixed group, any other library or framework outranks plain Java.
func behaviourOf(g *incident.Group) clientlib.Behaviour {
	for i := range g.Rebalances {
		if b := clientlib.OfReason(g.Rebalances[i].ClientReason); b.Name != "" {
			return b
		}
	}
	library := libraryOf(g)
	for _, id := range slices.Compact(clientIDs(g)) {
		if b := clientlib.Of(library, id); b.Name != "" && b.Name != "java" {
			return b
		}
	}
	return clientlib.Of(library, "")
}

// clientOf returns the names for a group's library, without options that the group uses already. Java's are the default.
func clientOf(g *incident.Group) client {
	b := behaviourOf(g)
	c := client{Client: answer.ClientNamed(b.Name), library: b.Library, slowSign: b.SlowSign, rejoin: b.Rejoin, session: b.DefaultSession()}
	for i := range g.Clients {
		c.static = c.static || g.Clients[i].Instance != ""
	}
	c.static = c.static || slices.ContainsFunc(g.Fleet, func(m incident.Member) bool { return m.Instance != "" })
	c.static = c.static || slices.ContainsFunc(g.Faults, func(f incident.Fault) bool { return f.Symptom == incident.SymptomReplaced })
	if c.Switch == answer.ClientNamed("java").Switch {
		c.Switch += ", or one if all members list it already (the default since Kafka 3.0)"
		if listsCooperative(g) {
			c.Switch = "one rolling restart if all members list it already, as the logged ones do"
		}
	}
	if takesOneRecord(g) {
		c.Records = ""
	}
	c.mixed = mixedLibraries(g)
	for _, other := range c.mixed { // all members must share an assignor
		if c.Cooperative == "" || answer.ClientNamed(other.Name).Cooperative == "" {
			c.Cooperative = ""
			break
		}
		c.Cooperative = answer.ClientNamed("java").Cooperative + " in Java and cooperative-sticky in librdkafka"
		c.Switch = answer.ClientNamed("librdkafka").Switch
	}
	c.ConsumerProtocol = g.Consumer || g.ClientView && g.Reconciliation.Clients
	if c.ConsumerProtocol || isCooperative(g) {
		c.Cooperative = ""
	}
	return c
}

// takesOneRecord reports whether max.poll.records is already 1 in each slow member that has a log.
func takesOneRecord(g *incident.Group) (one bool) {
	for i := range g.Faults {
		if f := &g.Faults[i]; f.Kinds[0] == incident.FaultSlow && f.Library != logs.NoLibrary {
			if one = f.OneRecord; !one {
				break
			}
		}
	}
	return one
}

// mixedLibraries returns the library of each member for which the logs show one. It returns nil unless they differ.
func mixedLibraries(g *incident.Group) map[string]clientlib.Behaviour {
	all := map[string]clientlib.Behaviour{}
	logged := map[string]logs.Library{} // by client ID
	for i := range g.Leaves {
		if l := &g.Leaves[i]; strings.HasPrefix(l.ClientReason, "consumer poll timeout has expired") {
			logged[incident.ClientOf(l.Member)] = logs.Java
		}
	}
	for i := range g.Clients {
		logged[incident.ClientOf(g.Clients[i].Member)] = g.Clients[i].Library
	}
	last, differ := logs.NoLibrary, false
	for i := range g.Fleet {
		id := incident.ClientOf(g.Fleet[i].ID)
		if b := clientlib.Of(logged[id], id); b.Name != "" {
			differ = differ || last != logs.NoLibrary && last != b.Library
			all[string(g.Fleet[i].ID)], last = b, b.Library
		}
	}
	if !differ {
		return nil
	}
	return all
}

// of returns a copy with the names for the member of a fault. The assignor remains a choice of the whole group.
func (c client) of(f *incident.Fault) *client {
	if b, ok := c.mixed[string(f.Member)]; ok {
		own := answer.ClientNamed(b.Name)
		own.Cooperative, own.Switch, own.ConsumerProtocol = c.Cooperative, c.Switch, c.ConsumerProtocol
		c.Client, c.library, c.slowSign = own, b.Library, b.SlowSign
	}
	return &c
}

// isCooperative reports whether the logs show that a classic group rebalances cooperatively.
func isCooperative(g *incident.Group) bool {
	named := slices.ContainsFunc(g.Clients, func(c incident.Client) bool { return strings.Contains(c.Assignor, "cooperative") })
	return named || slices.ContainsFunc(g.Rebalances, secondRound)
}

// listsCooperative reports whether the logs show members' assignors, and cooperative-sticky is in every list.
func listsCooperative(g *incident.Group) (lists bool) {
	for i := range g.Fleet {
		if m := g.Fleet[i].Details; m != nil && len(m.Protocols) > 0 {
			if lists = slices.Contains(m.Protocols, "cooperative-sticky"); !lists {
				break
			}
		}
	}
	return lists
}

// secondRound reports whether a rebalance hands over the partitions that a cooperative one revoked.
func secondRound(r incident.Rebalance) bool {
	reasons := []string{
		"need to revoke partitions", "after revoking", "redistribute previously owned", "cooperative move", trace.TaskHandover,
	}
	return slices.ContainsFunc(reasons, func(reason string) bool { return strings.Contains(r.ClientReason, reason) })
}
