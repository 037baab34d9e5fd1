package messages

import "strings"

// eventHubs is the one message that Azure documents for the Kafka coordinator log of Event Hubs.
func eventHubs() []template {
	return by(Broker, says(MemberAdded,
		"Start join group for new member{text}, {any}session timeout: {session}ms, rebalance timeout: {rebalance}ms", eventHubsMember))
}

// eventHubsMember reads "NAMESPACE:c:GROUP:I:MEMBER".
func eventHubsMember(m *message, e *Event) bool {
	_, id, _ := strings.Cut(e.Text, ":c:")
	group, member, ok := strings.Cut(id, ":I:")
	e.Group, e.Member, e.Text = group, m.names.member([]byte(member)), ""
	return ok
}
