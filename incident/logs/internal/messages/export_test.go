package messages

import "simulate/incident/logs/internal/envelope"

// Found says what a line says, as the transcripts print it.
func Found(line string) string {
	var e Event
	at, ok := NewFinder(NewNames()).Find(&envelope.Record{Text: []byte(line)}, &e)
	return found(at, ok, &e)
}
