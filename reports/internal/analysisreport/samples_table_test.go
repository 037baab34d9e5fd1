package analysisreport

// sampleTexts are the rows of TestSampleTexts.
var sampleTexts = []saidOf{
	{"01-", []string{
		"frequent rebalances: 3 from 10:58:42.561 to 11:02:21.178 (3m38.617s)",
		"10:58:42.561 118>119 684ms 315ms 999ms 30.002s a member's request (inferred from the thread name)",
		"10:59:13.562 119>120 228ms 1ms 229ms 3m07.387s the session of a member expired",
		"11:02:21.178 120>121 1.661s 330ms 1.991s",
		"an unnamed member at 10:59:13.562 (session expired, inferred from the thread name; 30.002s after",
		"9 records about groups, 4 unrelated",
	}},
	{"02-", []string{
		"0>1 13ms 6ms 19ms", "0>1 10ms 9ms 19ms", "generation 1 in 87ms; partitions: 1 assigned; lost its coordinator once at 07:17:21.160",
		"generation 1 in 87ms; partitions: 2 assigned", "07:17:23.262 broker 0: broker stopping", "07:17:23.471 broker 0: broker stopped",
	}},
	{"04-", []string{
		"1689>1690 4ms 3ms 7ms 9.837s", "1690>1691 17ms 1ms 18ms", "consumer-1 joined twice, 9.8s apart, each time with a new member ID, and no member left",
		"1689 generations before these logs begin",
	}},
	{"05-", []string{"12>13 3ms 3ms 6ms 1m35.258s", "13>14 9.796s ? 9.796s+", "1m35.257s after the assignment"}},
	{"07-", []string{
		"other coordinator 3m28.931s", "generation numbers show 1 more", "3 members did not reconnect within the session timeout (at most 30s)", "for 29.311s",
		"lost 3 members", "5052>? ? ? 29.311s+",
	}},
	{"08-", []string{"1>2 0s ? 0s", "lost 1 member", "the log shipper's timestamps are +5h30m from the records' own"}},
	{"10-", []string{
		"311127280 1ms 1ms 2ms 3ms connect-1-71149d8d rejoined", "311127281 1ms ? 1ms+", "twice, every 5ms", "would be 18.0 days",
	}},
	{"11-", []string{
		"2>3 3s ? 13.002s", "waited 3s for group.initial.rebalance.delay.ms", "10.001s after the join phase ended",
		"in CompletingRebalance for 10.002s", "*** (masked)",
	}},
	{"13-", []string{
		"17:44:58.548 63>64", "17:49:54.780 64>?", "unknown 4m56.232s", "end not logged",
		"consumer-22-a1d6b81e at 17:52:52.645, 7m54.097s after it joined", "1 record logged twice and counted once",
		"the default max.poll.interval.ms",
	}},
	{"14-", []string{"393>394 203ms 0s 203ms+", "its assignment could not be stored (NotEnoughReplicasException)", "broker 0: append failed 49"}},
	{"16-", []string{
		"9>10 187ms 4ms 191ms+", "its assignment could not be stored (NotEnoughReplicasException)", "07:12:57.779 broker 2: append failed 5",
		"07:12:57.974 broker 2: append failed 5",
	}},
	{"17-", []string{"08:25:49.741 70>71 ? 2ms ? 0s", "08:25:49.743 71>?", "the assignment could not be stored (NOT_COORDINATOR)"}},
	{"19-", []string{
		"11:19:06.977 138896 ? 1ms ? 8.162s", "11:19:15.140 138897 0s 1ms 1ms", "11:20:05.760 138903 0s 1ms 1ms 8.675s", "138903>?",
		"generation numbers show 5 more", "5 of them were 8.4s apart on average", "rejoined 3 times, every 8.5s",
	}},
	{"20-", []string{"07:35:08.888 4>5", "07:35:08.889 5>6 0s ? 0s", "CompletingRebalance 1ms", "2 members shut down gracefully", "orders is Empty"}},
	{"22-", []string{
		"69>?", "broker 1002 was the coordinator 4m40s after the last line of broker 1001", "Brokers 1001, then 1002", "Group orders is Stable",
		"orders-01b27d0d from 07:36:11.041",
	}},
	{"23-", []string{"233>234 ? 1ms ? 1.889s", "rdkafka-ceca6b7a had left 125ms before", "rdkafka-ceca6b7a at 19:08:22.974", "234>?", "Restart: "}},
	{"25-", []string{"2 groups", "1>2 0s ? 0s", "lost 1 member"}},
	{"26-", []string{"1>2 1ms ? 1ms", "Empty 3m53.094s", "is Dead (deleted or expired)", "consumer-1 (java): 0 joins; partitions: no committed offset for 1"}},
	{"28-", []string{
		"0>1 3.01s 18ms 3.028s 1m40.284s console-consumer-191d265f joined; 1 member", "1>2 1.767s 12ms 1.779s 11m57.774s console-consumer-11094721 joined; 2 members",
		"2>3 2.519s 1ms 2.52s 0s+ console-consumer-69ab7877 joined; 3 members", "waited 3s for group.initial.rebalance.delay.ms",
	}},
	{"29-", []string{
		"3 groups", "0>1 6.001s 10ms 6.011s", "waited 6s for group.initial.rebalance.delay.ms (3s by default, extended as more members join)",
		"Group catalog is Stable, generation 1, 1 member", "0>1 ? 70ms ? 0s+ start not logged", "0>1 ? 41ms ? 0s+ start not logged",
	}},
	{"31-", []string{
		"epoch 4: assigned by uniform in 10ms; 2 members reached it after 284ms and 5.046s", "epoch 5: assigned by uniform in 1ms; 0 members reached it; the next one began after 14.439s",
		"epoch 6: assigned by uniform in 1ms; 2 members reached it after 717ms and 5.024s", "1 member on the classic protocol and 2 members on the consumer protocol",
		"with their heartbeats, every 5s by default", "Evicted none logged",
	}},
	{"32-", []string{"10.001s after the group was loaded", "56>?", "within the session timeout (at most 10s)", "2 records logged twice and counted once"}},
	{"34-", []string{
		"6>7 0s 9ms 9ms", "joined (rebalance failed due to 'The group member needs to have a valid member id before actually entering a consumer group.' (", "1 member",
	}},
	{"35-", []string{"No rebalance was logged", "Loaded 3 members, of generation 267680 to 267681", "it has rebalanced often", "its last line, 4, is truncated"}},
	{"37-", []string{
		"28 1.651s 9ms 1.66s 37.693s", "28>29", "noticed after 1.335s to 1.339s", "11:38:14.037, 37.693s after it joined (max.poll.interval.ms expired)",
		"failed after 17ms (MEMBER_ID_REQUIRED), generation 28 in 1.643s; 1 poll timeout", "generation 28 in 22ms, generation 29 in 16ms, 17ms after the rebalance notice",
		"generation 28 in 16ms as leader, generation 29 in 21ms as leader", "2 assigned (orders.events-1 new)",
	}},
	{"38-", []string{"05:28:26.780 10 ? ? 9ms", "generation 10 in 8ms, 9ms after the rebalance notice; partitions: 0 revoked, 1 assigned"}},
	{"40-", []string{
		"told to rejoin by its heartbeat thread 3 times, 3.003s and 3.002s apart, and has not joined since", "0 joins",
		"its last line, 3, is truncated and was read as \"Request joining group due to\"", "waits for JoinGroup from consumer-orders-19",
	}},
	{"41-", []string{
		"0 joins; told to rejoin 3 times, 3.101s and 3.004s apart, and has not joined since; partitions: 12 revoked", "for 6.105s",
		"the newest line came first",
	}},
	{"43-", []string{"failed (NOT_COORDINATOR)", "(0s)", "timestamps have whole seconds", "lost its coordinator once"}},
	{"44-", []string{
		"18:35:04.693 76 ? 21ms", "lost it once at 18:35:56.623, 1ms after it had found it, and found one again 101ms later", "at 18:35:57.530",
	}},
	{"46-", []string{"8 ? ? ? 5.781s", "8>9 145ms ? 145ms+ - client reason: config state does not match the assignment", "generation 8, generation 9 in 145ms"}},
	{"47-", []string{"(max.poll.interval.ms 6000 ms), 1.185s after its last heartbeat", "generation 22", "at 14:20:34.520"}},
	{"49-", []string{"15:56:35.171 ?", "1 join: failed after 0s (MEMBER_ID_REQUIRED)"}},
	{"50-", []string{"19:31:50.528 102>?", "partitions: all 3 revoked (eager)", "unfinished at the end"}},
	{"52-", []string{
		"1 join: failed after 1ms (NOT_COORDINATOR)", "joined with topic metadata that was 3m37.189s old",
	}},
	{"53-", []string{"is still in CompletingRebalance, generation 38", "generation 38, led by consumer-3-0326d726", "no timestamps", "records have no time"}},
	{"55-", []string{
		"no answer logged, sent 4.1ms after the rebalance notice", "1 failed heartbeat (error not logged)", "out of order by up to 16µs",
		"partitions: all revoked (eager)",
	}},
	{"56-", []string{"No rebalance was logged", "1 fencing", "two consumers with one group.instance.id"}},
	{"58-", []string{"3 revoked", "no complete rebalance", "timestamps have whole seconds"}},
	{"59-", []string{"1 join: failed after 0s (NOT_COORDINATOR)", "found its coordinator twice, at broker 146", "timestamps have whole seconds"}},
	{"61-", []string{"kafkajs-7ea97341 at 12:35:16.757 (the log does not say by which timeout)", "1 eviction"}},
	{"62-", []string{
		"1 session timeout at 14:46:45.363 (its log is silent for 9m54.984s before)", "at 14:46:49.495 (session expired)", "14:46:49.496 ? 5ms", "joined in 5ms as leader",
	}},
	{"64-", []string{
		"failed after 22s (UNKNOWN_MEMBER_ID), 1s later joined in 0s as leader; 2 evictions", "the log shipper's timestamps are -5h from the records' own",
		"timestamps have whole seconds",
	}},
	{"65-", []string{"1 join: generation 1 in 14ms as leader"}},
	{"67-", []string{"generation 372, generation 372, failed (generation -1), failed (generation -1); 1 eviction (told 4 times), 4 rejected commits"}},
	{"68-", []string{
		"1 eviction; of generation 17", "failed at generation 18 (UNKNOWN_MEMBER_ID), 1.001s later generation 20 as leader", "1 join: generation 19", "(told twice)",
	}},
}
