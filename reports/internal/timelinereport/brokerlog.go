package timelinereport

import (
	"fmt"
	"io"
	"strings"

	"simulate/internal/brokerlog"
	"simulate/internal/phrase"
	"simulate/internal/runner"
)

// BrokerLog writes what a broker of the scenario's Kafka version would have logged of the coordinator, in the layout
// of Kafka's own configuration, "[%d] %p %m (%c)%n". Times are cut to milliseconds, as a broker's are.
// Control characters inside names are escaped, so that a line stays a line and a terminal unharmed. A run
// that ended early says so in a last line, which no broker writes: it begins with "#".
func BrokerLog(w io.Writer, r runner.Report) error {
	write := brokerlog.Write
	if r.Scenario.Kafka == "3" {
		write = brokerlog.WriteKafka3
	}
	var log strings.Builder
	if err := write(&log, r.Events, r.Scenario.OffsetsPartitions); err != nil {
		return err
	}
	if _, err := frameworkIDs(r.Input, r.Events).WriteString(w, log.String()); err != nil || r.Outcome == runner.Finished {
		return err
	}
	_, err := fmt.Fprintf(w, "# the run was cut short (%v) at %s\n", r.Outcome, phrase.Instant(r.At))
	return err
}
