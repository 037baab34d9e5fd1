package sourcecode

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
	if retries := p.site(u, i, retriesKey, arguments[1]); retries.Value != Unknown { // as for UNLIMITED_ATTEMPTS
		all = append(all, retries)
	}
	return all
}
