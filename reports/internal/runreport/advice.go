package runreport

import (
	"fmt"
	"strconv"
	"time"

	"simulate/internal/runner"
	"simulate/reports/internal/textfmt"
	"simulate/sim/metrics"
)

// adviceLine is one sentence, and the change that it is about as --set takes it, if any.
type adviceLine struct{ words, change string }

// adviceLines says which changes would have helped with a stay, or which did not.
func adviceLines(a *runner.StayAdvice) []adviceLine {
	if a == nil {
		return nil
	}
	var lines []adviceLine
	var inVain []string
	for i := range a.Trials {
		if t := &a.Trials[i]; t.Holds {
			lines = append(lines, adviceLine{trialWords(t), "--set " + textfmt.Clean(t.Change)})
		} else {
			inVain = append(inVain, t.What)
		}
	}
	if len(lines) == 0 && len(inVain) > 0 {
		lines = append(lines, adviceLine{words: "tried, and of no help: " + textfmt.Listed(inVain)})
	}
	if a.Untried > 0 {
		lines = append(lines, adviceLine{words: metrics.Plural(a.Untried, "more value") + " not tried, to bound the number of runs"})
	}
	return lines
}

// trialWords says what a change that holds would do, and what else would be better or worse.
func trialWords(t *runner.Trial) string {
	now, then := &t.Now, &t.Then
	text := t.What + " would "
	spared, waits := then.Removed < now.Removed && then.Left <= now.Left, then.Stay > 0
	wait := metrics.Brief(then.Stay) + nowWords(metrics.Brief(now.Stay))
	switch {
	case t.Kind == runner.SparesMember && waits:
		text += keepWords(t)
	case t.Kind == runner.SparesMember:
		text += keepWords(t) + " and avoid the wait"
	case waits:
		text += "end the wait after " + wait
	default:
		text += "avoid the wait"
	}
	if t.Kind == runner.EndsWait && spared {
		text += " and " + keepWords(t)
	}
	worse := then.Rebalances > now.Rebalances || t.Kind == runner.SparesMember && then.Stay > now.Stay
	text += clause(worse) + "the group would "
	if t.Kind == runner.SparesMember && waits {
		text += "wait " + wait + " and "
	}
	text += "rebalance " + metrics.Times(then.Rebalances)
	if then.Rebalances == now.Rebalances {
		text += " as now"
	} else {
		text += nowWords(strconv.Itoa(now.Rebalances))
	}
	if t.Kind == runner.EndsWait && now.Stuck > 1 {
		text += stuckWords(now, then)
	}
	for _, bad := range worseWords(t) {
		text += clause(!worse) + bad
		worse = true
	}
	return text
}

// stuckWords says how many of a group's stuck stays a change leaves.
func stuckWords(now, then *runner.Measured) string {
	if then.Stuck == 0 {
		return " and not be stuck at all" + nowWords(metrics.Times(now.Stuck))
	}
	return " and be stuck " + metrics.Times(then.Stuck) + nowWords(strconv.Itoa(now.Stuck))
}

// clause begins what is no good news, or else what adds to what came before.
func clause(but bool) string {
	if but {
		return ", but "
	}
	return ", and "
}

// keepWords says what becomes of the member.
func keepWords(t *runner.Trial) string {
	if t.Then.Removed == 0 {
		return "keep " + textfmt.Short(t.Member)
	}
	return "have " + textfmt.Short(t.Member) + " removed " + metrics.Times(t.Then.Removed) + nowWords(strconv.Itoa(t.Now.Removed))
}

// worseWords lists what a change makes clearly worse, rebalances aside.
func worseWords(t *runner.Trial) []string {
	var bad []string
	now, then := &t.Now, &t.Then
	if then.Removed > now.Removed {
		bad = append(bad, textfmt.Short(t.Member)+" would be removed "+metrics.Times(then.Removed)+nowWords(strconv.Itoa(now.Removed)))
	}
	if then.Others > now.Others {
		bad = append(bad, "other members would be removed "+metrics.Times(then.Others)+nowWords(strconv.Itoa(now.Others)))
	}
	if t.Kind == runner.SparesMember && then.Stuck > now.Stuck {
		bad = append(bad, "the group would be stuck "+metrics.Times(then.Stuck)+nowWords(strconv.Itoa(now.Stuck)))
	}
	for _, d := range []struct {
		then, now time.Duration
		words     string
	}{
		{then.Elsewhere, now.Elsewhere, "another wait would take"},
		{then.LongestStop, now.LongestStop, "the longest stop of a consumer would be"},
		{then.Unassigned, now.Unassigned, "partitions would be without a consumer, in sum, for"},
	} {
		if clearlyLonger(d.then, d.now) && !(d.then == then.LongestStop && now.Stopped > then.Stopped) {
			bad = append(bad, d.words+" "+metrics.Brief(d.then)+nowWords(metrics.Brief(d.now)))
		}
	}
	return bad
}

// clearlyLonger leaves out what only comes of other draws: a second, or a tenth.
func clearlyLonger(then, now time.Duration) bool { return then-now > max(time.Second, now/10) }

func nowWords(now string) string { return fmt.Sprintf(" (%s now)", now) }
