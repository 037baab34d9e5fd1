package incident

import (
	"slices"
	"time"

	"simulate/incident/logs"
	"simulate/internal/faultdetail"
)

// noteJoinRetries points to slow writes if a static member keeps getting a new member ID at the pace of the brokers'
// offsets.commit.timeout.ms. The coordinator has to store that ID, and the consumer joins again when the write times out.
func noteJoinRetries(all []Fault) {
	series := map[string][]*Fault{}
	for i := range all {
		f := &all[i]
		if f.Symptom != SymptomReplaced || len(f.Kinds) < 2 {
			continue
		}
		if earlier := series[f.Client]; len(earlier) > 0 && !afterWriteTimeout(earlier[len(earlier)-1].At, f.At) {
			series[f.Client] = nil
		}
		series[f.Client] = append(series[f.Client], f)
		retries := series[f.Client]
		if len(retries) <= leastLoop {
			continue
		}
		for _, retry := range retries[len(retries)-leastLoop-1:] { // the earlier ones are marked already
			if retry.Detail == NoDetail {
				retry.Detail = DetailWrites
				retry.Evidence = retry.subject() + " rejoined every 5s, as it does while writes to __consumer_offsets time out." +
					faultdetail.RuleOutCommits
			}
		}
	}
}

// noteFailedWritesOfBroker points to slow writes if the coordinator's broker failed to write to any offsets partition during an
// unexplained wait. Brokers log no slow commit, so such a line may be the only sign of them.
func (g *group) noteFailedWritesOfBroker(all []Fault, fold *Fold) {
	failures := slices.DeleteFunc(fold.unwritten.list(), func(m Move) bool {
		return !slices.ContainsFunc(g.writers, func(w int32) bool { return fold.writers.list[w].broker == m.Broker })
	})
	for i := range all {
		f := &all[i]
		from, to := f.wait()
		waited := f.Symptom == SymptomNotRejoined || f.Symptom == SymptomLateJoin && !f.ordinaryWait()
		if !waited || from == logs.NoTime || len(f.Kinds) < 2 || f.Detail != NoDetail {
			continue
		}
		if n := slices.IndexFunc(failures, func(m Move) bool { return from < m.At && m.At <= to }); n >= 0 {
			f.Detail, f.Decisive = faultdetail.SlowWrites, failures[n].Line
			f.Evidence += " Meanwhile the coordinator's broker failed to write to __consumer_offsets." + faultdetail.RuleOutCommits
		}
	}
}

// afterWriteTimeout reports whether a request follows another by the default offsets.commit.timeout.ms and a back-off.
func afterWriteTimeout(first, retry logs.Instant) bool {
	const writeTimeout, backOff = 5 * time.Second, time.Second
	gap := elapsed(first, retry)
	return gap >= writeTimeout && gap <= writeTimeout+backOff
}

// retriedJoins counts the joins that were repeated after a write timeout, during the wait that an eviction ended.
func (k *consumerClassifier) retriedJoins(evicted int) (n int) {
	end := &k.changes[evicted]
	for _, e := range slices.Backward(k.changes[:evicted]) {
		if elapsed(e.at, end.at) > end.took {
			break
		}
		if e.kind != logs.ConsumerJoined || e.previous < 0 {
			continue
		}
		if before := &k.changes[e.previous]; before.kind == e.kind && before.member == e.member && afterWriteTimeout(before.at, e.at) {
			n++
		}
	}
	return n
}
