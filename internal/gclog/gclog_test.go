package gclog

import (
	"strings"
	"testing"
	"time"
)

const ms = time.Millisecond

var samples = []struct {
	name, log       string
	count           int
	longest, period time.Duration
}{
	{"unified", `[0.004s][info][gc] Using G1
[10.000s][info][gc,start] GC(0) Pause Young (Normal) (G1 Evacuation Pause)
[10.000s][info][gc,phases] GC(0)   Evacuate Collection Set: 900.0ms
[10.020s][info][gc] GC(0) Pause Young (Normal) (G1 Evacuation Pause) 24M->4M(256M) 20.000ms
[50.000s][info][gc] GC(1) Concurrent Mark Cycle 9000.000ms
[70.020s][info][gc] GC(2) Pause Full (System.gc()) 200M->100M(256M) 4500.000ms`, 2, 4500 * ms, time.Minute},
	{"dates, decimal commas and CRLF", "[2026-03-04T09:00:00.000+0100] GC(0) y: Pause Mark Start 1,000ms\r\n" +
		"[2026-03-04T10:10:00.000+0200] GC(1) Pause Remark 30M->30M(64M) 7,000ms\r\n" +
		"[2026-03-04T09:30:00.000+0100] GC(2) Pause Cleanup 30M->30M(64M) 2,000ms\r\n", 3, 7 * ms, 30 * time.Minute},
	{"a safepoint includes its collection", `[5.000s][info][gc] GC(0) Pause Young (Normal) 24M->4M(256M) 20.000ms
[5.000s][info][safepoint] Safepoint "G1CollectForAllocation", Time since last: 9000000000 ns, Reaching safepoint: 3000000000 ns, Total: 3020000000 ns
[9.000s][info][safepoint] Safepoint "Cleanup", Time since last: 4000000000 ns, Reaching safepoint: 1 ns, Total: 5000 ns`, 2, 3020 * ms, 4 * time.Second},
	{"back-to-back collections", `[12.000s][info][gc] GC(7) Pause Full (G1 Compaction Pause) 250M->249M(256M) 2000.000ms
[15.001s][info][gc] GC(8) Pause Full (G1 Compaction Pause) 250M->249M(256M) 3000.000ms
[22.000s][info][gc] GC(9) Pause Full (G1 Compaction Pause) 250M->249M(256M) 4000.000ms`, 2, 5 * time.Second, 10 * time.Second},
	{"ZGC's allocation stalls", `[10.000s][info][gc,phases] GC(5) Y: Pause Mark Start 0.020ms
[40.000s][info][gc] Allocation Stall (listener-0-C-1) 24000.000ms
[39.999s][info][gc] Allocation Stall (kafka-coordinator-heartbeat-thread | orders) 23000.000ms
[90.000s][info][gc] Allocation Stall (main) 5.000ms`, 3, 24 * time.Second, 80*time.Second + ms},
	{"a restart", `[100.000s] GC(5) Pause Young 1.000ms
[110.000s] GC(6) Pause Young 1.000ms
[1.000s] GC(0) Pause Young 2.000ms
[6.000s] GC(1) Pause Young 1.000ms`, 4, 2 * ms, 15 * time.Second},
	{"Java 8", `2026-03-04T09:00:01.000+0000: 1.000: [GC (Allocation Failure) 1.000: [ParNew[SoftReference, 0 refs, 0.0000300 secs]
Desired survivor size 1024 bytes, new threshold 1 (max 6)
: 800K->80K(900K), 0.0100000 secs] 800K->300K(2000K), 0.0200000 secs] [Times: user=0.40 sys=0.00, real=0.02 secs]
2026-03-04T09:00:20.000+0000: 20.000: [CMS-concurrent-mark: 8.000/9.000 secs] [Times: user=9.00 sys=0.00, real=9.00 secs]
2026-03-04T09:00:25.000+0000: 25.000: [GC concurrent-mark-end, 7.0000000 secs]
2026-03-04T09:00:31.000+0000: 31.000: [Full GC (Ergonomics) [PSYoungGen: 9K->0K(90K)] 900K->500K(2000K), 1.5000000 secs]`, 2, 1500 * ms, 30 * time.Second},
	{"Java 8 safepoints without times", "Total time for which application threads were stopped: 0.2500000 seconds, Stopping threads took: 0.1 seconds",
		1, 250 * ms, 0},
	{"a container's JSON log", `{"log":"[3.000s][info][gc] GC(0) Pause Young (Normal) 24M-\u003e4M(256M) 20.000ms\n","stream":"stdout"}`, 1, 20 * ms, 0},
}

func TestRead(t *testing.T) {
	for _, s := range samples {
		got, err := Read(strings.NewReader(s.log))
		if err != nil || !Detect([]byte(s.log)) {
			t.Errorf("%s: not recognised: %v", s.name, err)
		} else if got.Count != s.count || got.Longest[0] != s.longest || got.Period != s.period {
			t.Errorf("%s: got %+v, want %d pauses of up to %v in %v", s.name, got, s.count, s.longest, s.period)
		}
	}
	if _, err := Read(strings.NewReader("[0.004s][info][gc] Using G1\n")); err == nil {
		t.Error("a log without pauses is accepted")
	}
	if Detect([]byte("JAVA_OPTS=-Xlog:gc -XX:MaxGCPauseMillis=200\n")) {
		t.Error("a configuration is taken for a GC log")
	}
}

func FuzzRead(f *testing.F) {
	for _, s := range samples {
		f.Add(s.log)
	}
	f.Fuzz(func(t *testing.T, log string) {
		if p, err := Read(strings.NewReader(log)); err == nil && (p.Longest[0] <= 0 || len(p.Longest) > p.Count) {
			t.Errorf("got %+v", p)
		}
	})
}
