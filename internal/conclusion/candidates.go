package conclusion

import (
	"cmp"
	"slices"

	"simulate/incident"
	"simulate/internal/answer"
	"simulate/internal/diagnosis"
	"simulate/internal/faultdetail"
	"simulate/reproduce"
)

// candidates lists the faults that the logs cannot tell apart. It returns nil if the logs decide.
func candidates(r *reproduce.Reproduction) (all []answer.Candidate) {
	if len(r.Hypotheses) < 2 || r.Routine || onlySizeChanged(r) || hasDetail(r, faultdetail.Scheduled) {
		return nil
	}
	for _, h := range r.Hypotheses {
		c := answer.Candidate{Fault: string(h.Fault), Signs: h.Fault.Check(), Repair: repair(r, h.Fault), Best: -1}
		c.Likeliest = len(r.Causes) > 0 && slices.Index(r.Causes[0].Faults, h.Fault) == 0
		if h.Fault == incident.FaultPause && mayBeHandler(r) {
			c.Signs = incident.SlowHandlerCheck
		} else if work, isWork := diagnosis.SlowWork[firstDetail(r)]; h.Fault == incident.FaultSlow && isWork {
			c.Signs = work.Check
		} else if h.Fault == incident.FaultSlow && !clientOf(r).HasPollTimeout() {
			c.Signs = "duration of a batch or a callback"
		}
		inHandler := h.Fault == incident.FaultSlow && firstDetail(r) == faultdetail.Handler && library(r) == ""
		if !h.Fits && (inHandler || c.Signs == incident.SlowHandlerCheck) {
			c.Mismatch = "Its run did not match the log; a handler needs --client."
		} else if !h.Fits {
			c.Mismatch = "Its run did not match the log."
		}
		if n := slices.IndexFunc(r.Current, func(o reproduce.Outcome) bool { return o.Fault == h.Fault }); n >= 0 && !missesLikeliest(r) {
			if c.Best = r.BestFix(n); c.Best >= 0 && cannotActOn(r, r.Fixes[c.Best], h.Fault) {
				c.Caveat, c.OtherFault = "for another fault", true
			} else if c.Best >= 0 {
				c.Caveat = caveat(r.Current[n], r.Fixes[c.Best].Outcomes[n])
			}
			if c.Best >= 0 && c.Caveat != "" && onlyRestarts(r.Current[n]) {
				check := answer.FindRestarts
				if c.OtherFault {
					check = answer.CheckRestarts
				}
				c.Best, c.Caveat, c.Repair = -1, "", cmp.Or(c.Repair, answer.Clause(clientOf(r), check))
			}
			if c.Best >= 0 && c.Caveat == "" && h.Fault == incident.FaultSlow && assumesBusy(r, r.Fixes[c.Best]) { // it is the repair
				if c.Repair = ""; mayBeCallback(r) {
					c.Repair = "limit blocking calls and callbacks"
				}
			}
			if h.Fault == incident.FaultDeployment && outlastsSessions(r) && longerSessionAlsoHelps(r, n, c.Best) {
				c.Repair += " or raise that timeout"
			}
			if c.Best >= 0 && c.Caveat == "" {
				crashes := h.Fault == incident.FaultCrash || h.Fault == incident.FaultRestart && firstDetail(r) == faultdetail.Loop
				mayBeKilled := crashes || r.Fixes[c.Best].ID == string(answer.CloseOnExit)
				keepsDowntime := 4*r.Fixes[c.Best].Outcomes[n].Downtime > 3*r.Current[n].Downtime
				c.Premise = premise(r, r.Fixes[c.Best], h.Fault)
				c.Softens = mayBeKilled || keepsDowntime || firstDetail(r) == incident.DetailRetired
			}
		}
		all = append(all, c)
	}
	return all
}

// longerSessionAlsoHelps reports whether that fix helps under a hypothesis whose best fix is another. The table may omit it.
func longerSessionAlsoHelps(r *reproduce.Reproduction, hypothesis, best int) bool {
	i := slices.IndexFunc(r.Fixes, func(f reproduce.Fix) bool { return f.ID == string(answer.RaiseSession) })
	return i >= 0 && i != best && r.Fixes[i].Outcomes[hypothesis].Effect == reproduce.Helps
}

// firstToExamine returns the likeliest of several tested faults. The written scenario can have another, whose run was closer.
func firstToExamine(r *reproduce.Reproduction) incident.FaultKind {
	first := max(0, slices.IndexFunc(r.Current, func(o reproduce.Outcome) bool {
		return len(r.Causes) > 0 && !firstCauseDecided(r) && slices.Index(r.Causes[0].Faults, o.Fault) == 0
	}))
	likeliest, other := r.Current[first], r.Current[1-min(1, first)]
	if harmless := 10*likeliest.Downtime < other.Downtime; likeliest.Fault == incident.FaultDeployment && harmless { // it has no fix to show
		return other.Fault
	}
	return likeliest.Fault
}

// cannotActOn reports whether the gain of a fix under a hypothesis must come from another fault of the same run.
func cannotActOn(r *reproduce.Reproduction, f reproduce.Fix, fault incident.FaultKind) bool {
	// No session expires after a LeaveGroup, whether a shutdown or a poll timeout sent it.
	left := len(r.Causes) > 1 && firstDetail(r) == incident.NoDetail &&
		(fault == incident.FaultDeployment || slices.Equal(r.Causes[0].Faults, []incident.FaultKind{incident.FaultDeployment, incident.FaultSlow}))
	switch answer.FixID(f.ID) {
	case answer.ShortenBatches, answer.ShortenCallback, answer.FewerRecords:
		return fault != incident.FaultSlow
	case answer.CloseOnExit, answer.LeaveOnClose:
		return fault == incident.FaultPause || fault == incident.FaultNetwork || fault == incident.FaultSlow ||
			left && f.ID == string(answer.CloseOnExit)
	case answer.Dynamic: // a silent member keeps its partitions for one session timeout, static or not
		return fault == incident.FaultPause || fault == incident.FaultNetwork
	case answer.RaiseSession: // a hung consumer kept its session until its process was killed
		return fault == incident.FaultSlow && firstDetail(r) == faultdetail.Hung
	case answer.LowerSession:
		return left
	}
	return false
}

// needsClose reports whether a fix gains only if a process that exits sends a LeaveGroup. Under the consumer protocol, dynamic
// membership also ends the refusals after a crash.
func needsClose(r *reproduce.Reproduction, f reproduce.Fix) bool {
	id := answer.FixID(f.ID)
	return id == answer.CloseOnExit || id == answer.LeaveOnClose || id == answer.Dynamic && r.Protocol == reproduce.Classic
}

// caveat says why a fix that gains under one hypothesis does not cure its fault, or returns "".
func caveat(current, fixed reproduce.Outcome) string {
	switch {
	case fixed.Effect != reproduce.Helps:
		return "trade-off"
	case current.Fault == incident.FaultDeployment: // it evicts no healthy consumer, so those belong to another fault
	case fixed.HealthyEvictions >= 1 && 2*fixed.HealthyEvictions > current.HealthyEvictions:
		return "evictions remain"
	}
	return ""
}

// premise says what a fix needs that the logs do not show, or returns "".
func premise(r *reproduce.Reproduction, f reproduce.Fix, fault incident.FaultKind) string {
	staticRestart := fault == incident.FaultRestart && !tested(r, answer.CloseOnExit) && !tested(r, answer.LeaveOnClose)
	switch {
	case fault == incident.FaultSlow && assumesBusy(r, f) && library(r) == "kafkajs": // one message may take that long
		return "or heartbeat() in the handler"
	case fault == incident.FaultSlow && assumesBusy(r, f):
		return "if busy, not blocked"
	case fault == incident.FaultSlow && f.ID == string(answer.LowerSession):
		return "can evict a busy consumer"
	case f.ID == string(answer.LowerSession) && (outlastsSessions(r) || staticRestart): // static members often have state
		return "if partitions have no state"
	case f.ID == string(answer.Static):
		return "needs stable pod names"
	case fault == incident.FaultRestart && needsClose(r, f) && mayBeCrashLoop(r):
		return "not if killed"
	case (f.ID == string(answer.LeaveOnClose) || f.ID == string(answer.Dynamic)) && assumesStateless(r):
		if fault == incident.FaultRestart {
			return "if not killed, and if tasks have no state"
		}
		return "if tasks have no state"
	case f.ID == string(answer.Dynamic) && fault == incident.FaultDeployment && library(r) == "" && r.Protocol == reproduce.Classic:
		return "if stateless; Streams must also leave on close"
	}
	return ""
}
