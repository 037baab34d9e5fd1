package logs

import (
	"context"
	"io"

	"simulate/incident/logs/internal/envelope"
	"simulate/incident/logs/internal/export"
)

// unrelated lets Unwrap skip the search for a message where only the timestamp matters.
func unrelated([]byte) bool { return false }

// sortedExport reads a whole export and returns a feed of its records, oldest first.
func (r *Reader) sortedExport(ctx context.Context, s *stream, source io.Reader) (*feed, error) {
	sorter := &export.Sorter{}
	s.files = append(s.files, sorter)
	var record envelope.Record
	var failed error
	inner, outer := *s.calendar, *s.calendar
	direction, key := order{last: NoTime}, NoTime
	err := s.source.format.Split(source, func(next export.Record) bool {
		record.Unwrap(next.Text, unrelated)
		if stamp, ok := record.HeadStamp(); ok {
			key, _ = inner.Instant(&stamp)
			direction.add(key)
			if record.Inner {
				s.cover(key)
			}
		}
		// Continuation lines have only the platform's timestamp, so that one keeps them with their record.
		if stamp, ok := record.ExportStamp(); ok {
			key, _ = outer.Instant(&stamp)
		}
		sorter.NewestFirst = direction.down > direction.up
		failed = sorter.Add(key, next)
		return failed == nil
	})
	s.source.warn(err)
	if failed != nil {
		return nil, failed
	}
	s.source.Reversed = sorter.NewestFirst
	r.window.mixed = r.window.mixed || direction.down > 0 && direction.up > 0
	f := r.feedOf(s, interruptible{ctx, sorter})
	f.exported = true
	return f, sorter.Flush()
}

// checkEventHubs warns about the coordinator log of Azure Event Hubs, which does not use Kafka's messages.
func (f *feed) checkEventHubs(r *envelope.Record) {
	for _, field := range r.Fields {
		if field.Value == "KafkaCoordinatorLogs" || field.Value == "AZMSKafkaCoordinatorLogs" {
			f.source.addWarning("Event Hubs does not log Kafka's coordinator messages, so rebalances may be missing; add the consumers' logs")
		}
	}
}
