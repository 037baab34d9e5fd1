package scenario

import (
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"simulate/sim/consumers"
)

const mostThreads = 1000 // of one process

// frameworkSettings are the settings of Spring, Streams and Connect.
var frameworkSettings = []setting[consumers.Config]{
	{key: "concurrency", means: "number of consumers in each process", least: 1, most: mostThreads, number: func(c *consumers.Config) *int { return &c.Concurrency }},
	{key: "ack-mode", means: "when the container commits; the manual modes acknowledge each record", text: func(c *consumers.Config) *string { return &c.Spring.AckMode }, words: words("batch record time count count_time manual manual_immediate")},
	{key: "ack-time", means: "time between commits in the ack modes time and count_time", least: 1, most: math.MaxInt32, millis: func(c *consumers.Config) *time.Duration { return &c.Spring.AckTime }},
	{key: "ack-count", means: "records between commits in the ack modes count and count_time", least: 1, most: math.MaxInt32, number: func(c *consumers.Config) *int { return &c.Spring.AckCount }},
	{key: "idle-between-polls", means: "sleep before each `poll()`", most: math.MaxInt32, millis: func(c *consumers.Config) *time.Duration { return &c.Spring.IdleBetweenPolls }},
	{key: "immediate-stop", means: "whether a stop skips the rest of the batch", truth: func(c *consumers.Config) *bool { return &c.Spring.ImmediateStop }},
	{key: "shutdown-timeout", means: "how long a shutdown waits for the listener before the JVM exits", least: 1, most: math.MaxInt32, millis: func(c *consumers.Config) *time.Duration { return &c.Spring.ShutdownTimeout }},
	{key: "back-off", means: "the error handler's sleep before it retries a failed record", most: math.MaxInt32, millis: func(c *consumers.Config) *time.Duration { return &c.Spring.BackOff }},
	{key: "back-off-multiplier", means: "factor by which the back-off grows with each retry", least: 1, most: 100, number: func(c *consumers.Config) *int { return &c.Spring.BackOffMultiplier }},
	{key: "back-off-max", means: "limit of a growing back-off", least: 1, most: math.MaxInt32, millis: func(c *consumers.Config) *time.Duration { return &c.Spring.BackOffMax }},
	{key: "max-retries", means: "retries before the error handler skips a record", most: math.MaxInt32, number: func(c *consumers.Config) *int { return &c.Spring.MaxRetries }},

	{key: "num.stream.threads", means: "number of stream threads in each process", least: 1, most: mostThreads, number: func(c *consumers.Config) *int { return &c.Concurrency }},
	{key: "commit.interval.ms", means: "time between the commits of a stream thread", most: maxLong, millis: func(c *consumers.Config) *time.Duration { return &c.Streams.CommitInterval }},
	{key: "num.standby.replicas", means: "copies of each task's state on other instances", most: math.MaxInt32, number: func(c *consumers.Config) *int { return &c.Streams.StandbyReplicas }},
	{key: "max.warmup.replicas", means: "how many tasks can warm up on their new instance at once", least: 1, most: math.MaxInt32, number: func(c *consumers.Config) *int { return &c.Streams.WarmupReplicas }},
	{key: "acceptable.recovery.lag", means: "records that a closed store may miss and still count as caught up", most: math.MaxInt, number: func(c *consumers.Config) *int { return &c.Streams.AcceptableLag }},
	{key: "probing.rebalance.interval.ms", means: "time between the rebalances that check on warm-up replicas", least: 60_000, most: maxLong, millis: func(c *consumers.Config) *time.Duration { return &c.Streams.ProbingInterval }},
	{key: "restore-time", means: "time to restore one task from its changelog; 0: the application is stateless", most: 86_400_000, millis: func(c *consumers.Config) *time.Duration { return &c.Streams.RestoreTime }},
	{key: "persistent-state", means: "whether the state directory survives a restart; a new pod of a Deployment always starts empty", truth: func(c *consumers.Config) *bool { return &c.Streams.PersistentState }},
	{key: "leave-group-on-close", means: "whether the application passes LEAVE_GROUP to `KafkaStreams.close()`", truth: func(c *consumers.Config) *bool { return &c.Streams.LeaveGroup }},

	{key: "scheduled.rebalance.max.delay.ms", means: "how long the tasks of a lost worker stay unassigned", most: math.MaxInt32, millis: func(c *consumers.Config) *time.Duration { return &c.ScheduledRebalanceDelay }},
}

const pollIntervalKey, rebalanceTimeoutKey = "max.poll.interval.ms", "rebalance.timeout.ms"

// settingsOfFramework returns the consumer settings that a framework passes on, then its own.
func settingsOfFramework(p *consumers.Profile) []setting[consumers.Config] {
	all := slices.DeleteFunc(slices.Clone(consumerSettings), func(s setting[consumers.Config]) bool { return !p.Has(s.key) })
	for _, o := range p.Adds {
		s := settingOf(o)
		if o.Key == rebalanceTimeoutKey { // a worker uses it wherever a consumer uses max.poll.interval.ms
			s.millis = func(c *consumers.Config) *time.Duration { return &c.MaxPollInterval }
		}
		all = append(all, s)
	}
	return all
}

// RecordedStart is what a recording measured of one start of a consumer.
type RecordedStart struct {
	FirstJoin time.Duration // since the start of the run
	ProcessID int64         // of a Streams instance
}

// ThreadName returns the name of consumer n of a process. The first consumer goes by the name of the process.
func ThreadName(process string, n int) string { return process + "." + strconv.Itoa(n) }

// SplitThread splits "orders-1.2" into "orders-1" and 2. For any other name the number is 0.
func SplitThread(name string) (process string, n int) {
	dot := strings.LastIndexByte(name, '.')
	n, err := strconv.Atoi(name[dot+1:])
	if dot < 0 || err != nil || n < 1 || ThreadName(name[:dot], n) != name {
		return name, 0
	}
	return name[:dot], n
}

// AffectsProcess reports whether the verb acts on all consumers of a process at once.
func (v Verb) AffectsProcess() bool {
	switch v {
	case Pause, Kill, Stop, Start, Restart, RollingRestart, CrashLoop, Drop, Delay, Reset, Configure:
		return true
	}
	return false
}

// sinkTasks reads tasks-of. The connector decides how many tasks there are, and the workers when they run.
func (l *loader) sinkTasks(t *table, s *Scenario, f *Fleet) {
	path := t.at("tasks-of")
	if f.TasksOf == "" || l.bad[path] {
		return
	}
	topic := slices.IndexFunc(s.Topics, func(t Topic) bool { return t.Name == f.TasksOf })
	hosted := slices.ContainsFunc(s.Fleets, func(w Fleet) bool {
		return w.Plan.Framework() == consumers.KafkaConnect && slices.Contains(w.Plan.Topics, f.TasksOf)
	})
	if topic < 0 || !hosted {
		l.wrong(path, `no connector %s; name one of the topics of a fleet with client = "connect"`, quote(f.TasksOf))
		return
	}
	tasks := s.Topics[topic].Partitions
	switch profile, _ := consumers.FindProfile(f.Plan.Client); {
	case t.has("count") && f.Count != tasks:
		l.wrong(t.at("count"), "count is %d, but connector %s has %d tasks; remove count", f.Count, quote(f.TasksOf), tasks)
	case !profile.OnJava() || profile.Framework != "":
		l.wrong(t.at("client"), "a sink task is a Java consumer; remove client")
	case f.Static || f.Pod != nil || len(f.Pauses) > 0 || f.StartAt+f.StartEvery > 0:
		l.wrongKey(path, "sink tasks run inside their workers; remove static, start, pod and pauses from this fleet")
	}
	f.Count = tasks
	// For idle tasks the defaults would only shift a run by milliseconds, and released results have to stay.
	if s.HasRecords() || !neverAdvances(f.Plan.Processing) {
		(&validator{l, s}).sinkDefaults(t.at("config"), &f.Plan)
	}
}

// sinkDefaults applies Connect's values to the consumer settings that the table at path leaves open.
// Kafka: Worker.baseConsumerConfigs, WorkerConfig.OFFSET_COMMIT_INTERVAL_MS_DEFAULT.
func (v *validator) sinkDefaults(path string, p *consumers.Plan) {
	p.SinkTask = true
	if !v.given(path + ".auto.offset.reset") {
		p.Config.AutoOffsetReset = "earliest"
	}
	if !v.given(path + ".enable.auto.commit") {
		p.Config.AutoCommit = false
	}
	if !p.Config.AutoCommit && !v.given(path+".auto.commit.interval.ms") {
		p.Config.AutoCommitInterval = time.Minute // offset.flush.interval.ms
	}
}

// checkFrameworkEvent reports events that the selected fleets cannot carry out.
func (v *validator) checkFrameworkEvent(path string, e *Event) {
	for _, f := range v.cast.fleetsOfAll(e.Who) {
		switch who := path + ".who"; {
		case v.bad[who]:
		case f.TasksOf != "" && (e.Do.AffectsProcess() || e.Do == Scale || e.Do == Rollout):
			v.wrong(who, "%s acts on processes, and fleet %s holds sink tasks; name a worker", e.Do, quote(f.Name))
		case e.Do != FailRecords:
		case f.Plan.Framework() != consumers.Spring:
			v.wrong(who, `fail-records needs client = "spring"; use stall for fleet %s`, quote(f.Name))
		case !v.s.HasRecords():
			v.wrong(who, "fail-records needs records; give the topic a rate or a backlog")
		}
	}
}
