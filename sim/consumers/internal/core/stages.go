package core

import (
	"simulate/sim/wire"
)

// joinStage is how far the join that is under way has come. Kafka: AbstractCoordinator.joinFuture.
type joinStage uint8

const (
	NoJoin        joinStage = iota
	JoinSent                // JoinGroup is outstanding
	JoinAnswered            // SyncGroup is being built
	SyncSent                // SyncGroup is outstanding
	JoinSucceeded           // SyncGroup was answered; the post-join hook is due
	JoinFailed
)

// JoinFuture is the join that is under way; the zero one stands for none.
type JoinFuture struct {
	Stage      joinStage
	Answer     *wire.JoinGroupResponse
	Assignment []wire.TopicPartition
	Generation wire.Generation // of the assignment
	UserData   []byte          // of the assignment
	Failure    Failure
}

// AwaitedCommit is the commit that somebody waits for: the pre-join hook or close().
type AwaitedCommit struct {
	State  commitState
	Ticket wire.Ticket
}

// commitState is the fate of an awaited commit.
type commitState uint8

const (
	CommitNone commitState = iota
	CommitSent
	CommitDone // successfully, or with an error that does not help to retry
	CommitRetriable
)

// CloseStage is how far close() has come. Kafka: ConsumerCoordinator.close, AbstractCoordinator.close.
type CloseStage uint8

const (
	NotClosing   CloseStage = iota
	CloseCommits            // the last commit, synchronously
	CloseLeaves             // callback, then LeaveGroup
	CloseDrains             // waits for what is outstanding
)
