// Package snapshot holds what a cluster knows about its consumer groups, and stores it in a file. It condenses the records
// of __consumer_offsets into membership changes, so its size does not depend on the number of offset commits. It has no
// Kafka client, and is part of the WebAssembly build.
package snapshot

import (
	"bufio"
	"cmp"
	"context"
	"encoding/json"
	"io"
	"slices"
)

// Schema names the file format. Readers skip unknown keys and kinds of change, so the number increases only when a reader
// of the old format would misread the new one.
const Schema = "simulate.snapshot/1"

// Snapshot is a cluster at one time. Times are Unix milliseconds, and 0 if unknown. In a file, it is the first line, and
// each change is a line of its own.
type Snapshot struct {
	Schema  string            `json:"schema"`
	TakenMs int64             `json:"taken_ms"`
	Broker  map[string]string `json:"broker,omitempty"` // the group settings of one broker
	Topics  []Topic           `json:"topics,omitempty"`
	Groups  []Group           `json:"groups"`          // sorted by name
	Notes   []string          `json:"notes,omitempty"` // what could not be read, and why
	Changes []Change          `json:"-"`               // in the order of time

	ChangeCount int `json:"change_count,omitempty"` // set by Write, so that Read notices a truncated file

	Name string `json:"-"` // the address or file that it was read from

	// Next, if set, describes the groups again. Whoever follows the cluster calls it about once a second and passes the
	// result to Observe. It returns nil and no error to skip a sample.
	Next func(context.Context) (*Snapshot, error) `json:"-"`

	sampled map[string]Change // the latest sample of each group, once Observe has been called
}

// Topic is a topic that a group subscribes to.
type Topic struct {
	Name       string `json:"name"`
	Partitions int    `json:"partitions"`
	Records    int64  `json:"records,omitempty"` // appended in the last PeriodMs, which is 0 if the rate is unknown
	PeriodMs   int64  `json:"period_ms,omitempty"`

	FromCommits bool `json:"from_commits,omitempty"` // the topic was not described; these are the assigned partitions and consumed records
}

// Group is the latest known state of a group.
type Group struct {
	Name          string            `json:"name"`
	Protocol      string            `json:"protocol"`                // classic or consumer
	ProtocolType  string            `json:"protocol_type,omitempty"` // consumer, connect and so on
	Assignor      string            `json:"assignor,omitempty"`
	Config        map[string]string `json:"config,omitempty"` // effective, for the consumer protocol
	Members       []Member          `json:"members,omitempty"`
	HistoryFromMs int64             `json:"history_from_ms,omitempty"` // Changes are complete from then on
	HistoryCut    string            `json:"history_cut,omitempty"`     // what became of older records, such as "compacted"
}

// Member is a member of a group. Only records of __consumer_offsets have its timeouts.
type Member struct {
	ID                 string   `json:"id"`
	Instance           string   `json:"instance,omitempty"`
	ClientID           string   `json:"client_id,omitempty"`
	Host               string   `json:"host,omitempty"`
	SessionTimeoutMs   int32    `json:"session_timeout_ms,omitempty"`
	RebalanceTimeoutMs int32    `json:"rebalance_timeout_ms,omitempty"`
	Topics             []string `json:"topics,omitempty"`
	Epoch              int32    `json:"epoch,omitempty"`    // in a described consumer group; -2 while a static member is away
	Revoking           []string `json:"revoking,omitempty"` // in a described consumer group: assigned but not in its target, as "orders-0"
	Classic            bool     `json:"classic,omitempty"`  // uses the classic protocol in a consumer group
}

// Kind is the kind of a change.
type Kind string

// The kinds. In a classic group, joins and removals have the time of the generation that follows them.
const (
	Joined     Kind = "joined"
	Removed    Kind = "removed"  // a leave or an eviction; the records are the same
	Replaced   Kind = "replaced" // a static member has a new ID
	Away       Kind = "away"     // a static member of a consumer group left temporarily
	Generation Kind = "generation"
	Epoch      Kind = "epoch"
	Target     Kind = "target"     // the target assignment of an epoch was computed
	Reconciled Kind = "reconciled" // a member's epoch or state changed
	Converted  Kind = "converted"  // the group changed its protocol
	Deleted    Kind = "deleted"
	Sampled    Kind = "sampled" // the group was described
)

// Change is one step in the history of a group.
type Change struct {
	AtMs     int64   `json:"at_ms"`
	Group    string  `json:"group"`
	Kind     Kind    `json:"kind"`
	Protocol string  `json:"protocol"` // of the group, after the change
	Member   *Member `json:"member,omitempty"`
	Previous string  `json:"previous,omitempty"` // the member ID that was replaced
	Number   int32   `json:"number,omitempty"`   // the generation or epoch
	Members  int     `json:"members,omitempty"`
	Leader   string  `json:"leader,omitempty"`
	Assignor string  `json:"assignor,omitempty"`
	State    string  `json:"state,omitempty"`    // of a sampled group or a reconciled member
	Observed bool    `json:"observed,omitempty"` // found by comparing two samples

	Partitions []string `json:"partitions,omitempty"` // of a reconciled member

	// Of a removed or replaced member.
	LastCommitMs     int64 `json:"last_commit_ms,omitempty"`
	CommitIntervalMs int64 `json:"commit_interval_ms,omitempty"` // the longest of its recent intervals
	LastSeenMs       int64 `json:"last_seen_ms,omitempty"`       // it last joined or acknowledged an assignment
	OthersCommitMs   int64 `json:"others_commit_ms,omitempty"`   // the latest commit of a member that stayed
	RevokingSinceMs  int64 `json:"revoking_since_ms,omitempty"`

	// Of a generation, whose AtMs is the end of the join phase.
	StoredMs       int64 `json:"stored_ms,omitempty"`
	WaitingSinceMs int64 `json:"waiting_since_ms,omitempty"` // a surviving member stopped committing then, and resumed after it

	Line int64 `json:"-"` // in the file that it was read from
}

// Group returns the group of that name, or nil.
func (s *Snapshot) Group(name string) *Group {
	if i, ok := slices.BinarySearchFunc(s.Groups, name, func(g Group, name string) int { return cmp.Compare(g.Name, name) }); ok {
		return &s.Groups[i]
	}
	// The groups are not sorted while they are being collected.
	if i := slices.IndexFunc(s.Groups, func(g Group) bool { return g.Name == name }); i >= 0 {
		return &s.Groups[i]
	}
	return nil
}

// GroupNames returns the names of the groups.
func (s *Snapshot) GroupNames() (names []string) {
	for i := range s.Groups {
		names = append(names, s.Groups[i].Name)
	}
	return names
}

// Only returns a copy with the changes of one group.
func (s *Snapshot) Only(group string) *Snapshot {
	only := *s
	only.Changes, only.Next = nil, nil
	for i := range s.Changes {
		if s.Changes[i].Group == group {
			only.Changes = append(only.Changes, s.Changes[i])
		}
	}
	return &only
}

// LastMembers returns the members of a group or, if it is empty, those that left since the last join.
func (s *Snapshot) LastMembers(g *Group) []Member {
	if len(g.Members) > 0 {
		return g.Members
	}
	var members []Member
	for i := len(s.Changes) - 1; i >= 0; i-- {
		switch c := &s.Changes[i]; {
		case c.Group != g.Name:
		case c.Kind == Joined || c.Kind == Replaced:
			return members
		case c.Kind == Removed:
			members = append(members, *c.Member)
		}
	}
	return members
}

// NotesOf returns the notes of the snapshot, and says where a group's history was cut.
func (s *Snapshot) NotesOf(group string) []string {
	notes := slices.Clone(s.Notes)
	if g := s.Group(group); g != nil && g.HistoryCut != "" {
		notes = append(notes, group+": "+g.Cut())
	}
	return notes
}

// Cut says where and why the history of a group begins, if it has a HistoryCut.
func (g *Group) Cut() string {
	return "the history starts at " + Time(g.HistoryFromMs) + "; older records were " + g.HistoryCut
}

// Note adds a note unless the snapshot has it.
func (s *Snapshot) Note(text string) {
	if !slices.Contains(s.Notes, text) {
		s.Notes = append(s.Notes, text)
	}
}

// Write writes the snapshot as JSON Lines.
func (s *Snapshot) Write(w io.Writer) error {
	buffer := bufio.NewWriter(w)
	lines := json.NewEncoder(buffer)
	s.Schema, s.ChangeCount = Schema, len(s.Changes)
	err := lines.Encode(s)
	for i := 0; i < len(s.Changes) && err == nil; i++ {
		err = lines.Encode(&s.Changes[i])
	}
	if err != nil {
		return err
	}
	return buffer.Flush()
}
