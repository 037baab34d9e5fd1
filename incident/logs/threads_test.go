package logs

import "testing"

func TestTheThreadOfALayout(t *testing.T) {
	for head, want := range map[string]string{
		"[2026-03-10 10:00:06,030] INFO [consumer-loop] ":                     "consumer-loop",
		"INFO 1 --- [shop] [           main] o.a.k.c.c.internals.Coordinator": "main",
		"10:00:06 [consumer-1] INFO (shop) ConsumerCoordinator - ":            "consumer-1",
		"10:00:06 [pool-1-thread-2] INFO (AbstractCoordinator.java:604) ":     "pool-1-thread-2",
		"INFO [org.apa.kaf.cli.con] (kafka-consumer-thread-0) ":               "kafka-consumer-thread-0",
		"[2026-03-10 10:00:06,030] [INFO] ":                                   "",
	} {
		if got := lastBracketed([]byte(head)); got != want {
			t.Errorf("%q: got %q, want %q", head, got, want)
		}
	}
}
