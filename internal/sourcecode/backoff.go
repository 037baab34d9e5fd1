package sourcecode

import "strconv"

// The keys of the back-off with which Spring's error handler retries a record.
const backOffKey, retriesKey = "back-off", "max-retries"

// backOffAt returns the settings of a call such as FixedBackOff(interval, retries), if the consumer thread sleeps for it.
func (p *program) backOffAt(u *unit, i int) (all []site) {
	if !u.is(i, "FixedBackOff") || !u.is(i+1, "(") {
		return nil
	}
	sleeps := u.functionMentions(i, "DefaultErrorHandler") || u.functionMentions(i, "SeekToCurrentErrorHandler")
	arguments := u.arguments(i + 1)
	if !sleeps || u.names["ContainerPausingBackOffHandler"] != nil || len(arguments) != 2 {
		return nil
	}
	all = []site{p.site(u, i, backOffKey, arguments[0])}
	retries := p.site(u, i, retriesKey, arguments[1])
	if _, err := strconv.ParseInt(retries.Value, 10, 32); err == nil { // otherwise they are unknown or unlimited
		all = append(all, retries)
	}
	return all
}
