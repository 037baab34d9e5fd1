package scenario

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

const oneFleet = `duration = "1m"
topic = [{ name = "t", partitions = 1 }]
fleet = [{ name = "a", topics = "t", %s }]
`

func TestLinkedValuesCanBeAssumed(t *testing.T) {
	const session, poll = "config.session.timeout.ms", "config.max.poll.interval.ms"
	linker := func(Link) ([]LinkedValue, []Warning, error) {
		return []LinkedValue{{Key: assumedKey, Value: session}, {Key: assumedKey, Value: poll}}, nil, nil
	}
	text := fmt.Appendf(nil, oneFleet, `config-from = "src", config = { max.poll.interval.ms = 60000 }`)
	s, _, err := LoadLinked(nil, linker, "a.toml", text)
	if err != nil {
		t.Fatal(err)
	}
	again, _, err := Load("a.toml", []byte(s.TOML()))
	if err != nil {
		t.Fatal(err)
	}
	if got := again.Fleets[0].Assumed; !slices.Equal(got, []string{session}) {
		t.Errorf("assumed %v, want only the setting that the scenario leaves open", got)
	}
}

func TestStreamsProtocol(t *testing.T) {
	const protocol = `config = { group.protocol = "streams" }`
	_, warnings, err := Load("a.toml", fmt.Appendf(nil, oneFleet, `client = "streams", `+protocol))
	if err != nil || !strings.Contains(fmt.Sprint(warnings), "not simulated") {
		t.Errorf("Streams: warnings %v, error %v", warnings, err)
	}
	if _, _, err := Load("a.toml", fmt.Appendf(nil, oneFleet, protocol)); err == nil {
		t.Error("a plain consumer accepts group.protocol=streams")
	}
}
