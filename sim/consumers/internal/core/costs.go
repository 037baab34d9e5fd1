package core

import (
	"time"
)

// Times of the Java consumer that other libraries share. They are variables only so that a test can double them.
var (
	PollCost        = 1 * time.Millisecond   // poll() returns that much after its time-out
	FetchCycle      = 502 * time.Millisecond // an empty Fetch: fetch.max.wait.ms and a round trip
	SetupTimeout    = 10 * time.Second       // socket.connection.setup.timeout.ms
	SetupTimeoutMax = 30 * time.Second       // socket.connection.setup.timeout.max.ms
	JoinGrace       = 5 * time.Second        // a JoinGroup, also of kafka-python, may take max.poll.interval.ms and that much more
)
