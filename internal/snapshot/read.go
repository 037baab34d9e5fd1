package snapshot

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"regexp"

	"simulate/sim/offsetslog"
)

var (
	schemaLine    = regexp.MustCompile(`^\s*\{\s*"schema": ?"(simulate\.(?:snapshot|offsets)/\d+)"`)
	formatterMark = regexp.MustCompile(`(?m)^\s*\{"key":\{"(type|version)":\d+,"data":\{"group"`)
	dumpMark      = regexp.MustCompile(`(?m)^\s*\| offset: \d+ \w+Time: \d+ .* key: \{"type":"\d+"`)
	legacyMark    = regexp.MustCompile(`(?m)^\S+::(GroupMetadata\(groupId=|OffsetAndMetadata\(offset=)|^\| offset: .* key: (group_metadata|offset_commit)::`)
)

// HeadSize is how much of a file Detect needs.
const HeadSize = 16 << 10

// Detect reports whether a file that begins with head is one that Read takes, or refuses by name.
func Detect(head []byte) bool {
	head = head[:min(len(head), HeadSize)]
	has := func(text string) bool { return bytes.Contains(head, []byte(text)) }
	return has(`"simulate.`) && schemaLine.Match(head) || has(`{"key":`) && formatterMark.Match(head) ||
		has("| offset: ") && dumpMark.Match(head) || has("::") && legacyMark.Match(head)
}

// longestLine allows for the first line of a snapshot of a large cluster.
const longestLine = 256 << 20

// Read reads a snapshot, or makes one from records of __consumer_offsets: an offsets log, or the output of Kafka's
// formatters or of DumpLogSegments.
func Read(name string, source io.Reader) (*Snapshot, error) {
	buffer := bufio.NewReaderSize(source, HeadSize)
	head, _ := buffer.Peek(HeadSize) // a read error recurs below
	lines := bufio.NewScanner(buffer)
	lines.Buffer(nil, longestLine)
	h := NewHistory(func(string) bool { return true })
	switch found := schemaLine.FindSubmatch(head); {
	case found != nil && string(found[1]) == Schema:
		return readSnapshot(name, lines)
	case found != nil && string(found[1]) == offsetslog.Schema:
		return h.read(name, lines, h.offsetsLine)
	case found != nil:
		return nil, fmt.Errorf("the format %s is newer than this version of simulate; upgrade it", found[1])
	case formatterMark.Match(head):
		lines.Split(splitRecords)
		return h.read(name, lines, h.formatterRecord)
	case dumpMark.Match(head):
		return h.read(name, lines, (&dump{History: h}).line)
	case legacyMark.Match(head):
		return nil, errors.New("this output of an older Kafka tool lacks times or members; " +
			"use the tools of Kafka 4.0 or later, which also read older clusters, or --bootstrap-server")
	}
	return nil, errors.New("the file has no snapshot and no records of __consumer_offsets")
}

func readSnapshot(name string, lines *bufio.Scanner) (*Snapshot, error) {
	s := &Snapshot{Name: name}
	for number := int64(1); lines.Scan(); number++ {
		if text := bytes.TrimSpace(lines.Bytes()); len(text) > 0 {
			if err := s.line(text, number); err != nil {
				return nil, fmt.Errorf("line %d is truncated or damaged (%w); save the snapshot again", number, err)
			}
		}
	}
	if lines.Err() == nil && len(s.Changes) < s.ChangeCount {
		return nil, fmt.Errorf("the file is truncated: it has %d of %d changes; save the snapshot again", len(s.Changes), s.ChangeCount)
	}
	return s, lines.Err()
}

func (s *Snapshot) line(text []byte, number int64) error {
	if s.Schema == "" {
		return json.Unmarshal(text, s)
	}
	c := Change{Line: number}
	if err := json.Unmarshal(text, &c); err != nil {
		return err
	}
	needsMember := c.Kind == Joined || c.Kind == Removed || c.Kind == Replaced || c.Kind == Away || c.Kind == Reconciled
	if c.Group == "" || c.Kind == "" || needsMember && c.Member == nil {
		return errors.New("a change needs a group, a kind and its member")
	}
	s.Changes = append(s.Changes, c)
	return nil
}

// read takes records. Dumps are often cut off or mixed with other output, so a damaged record is skipped with a note.
func (h *History) read(name string, lines *bufio.Scanner, record func([]byte) error) (*Snapshot, error) {
	s := &Snapshot{Name: name}
	var damaged, first int64
	for h.line = 1; lines.Scan(); h.line++ {
		if text := bytes.TrimSpace(lines.Bytes()); len(text) > 0 && record(text) != nil {
			if damaged++; first == 0 {
				first = h.line
			}
		}
	}
	if damaged > 0 {
		s.Note(fmt.Sprintf("skipped truncated or damaged records: %d, the first in line %d", damaged, first))
	}
	h.Into(s)
	if len(s.Groups) == 0 && len(h.groups) > 0 {
		s.Note("the records have only offset commits; add the groups' records, which GroupMetadataMessageFormatter prints")
	}
	return s, lines.Err()
}

func (h *History) offsetsLine(text []byte) error {
	var r struct {
		Partition   int32  `json:"partition"`
		Offset      int64  `json:"offset"`
		TimestampMs int64  `json:"timestamp_ms"`
		Key         []byte `json:"key"`
		Value       []byte `json:"value"`
	}
	err := json.Unmarshal(text, &r)
	if err == nil && r.Key != nil {
		h.Add(r.Partition, r.Offset, max(1, r.TimestampMs), r.Key, r.Value) // a simulated run starts at 0, which means unknown
	}
	return err
}
