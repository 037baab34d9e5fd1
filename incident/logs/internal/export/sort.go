package export

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"

	"simulate/incident/logs/internal/timestamp"
)

// Sorter orders records by time. An export can list the newest record first, or one pod after another, so a
// small reordering window is not enough. Large exports are sorted in runs on disk and then merged.
type Sorter struct {
	// NewestFirst reverses records of equal time. Changes have no effect after the first run is written.
	NewestFirst bool

	reversed bool
	batch    []item
	size     int
	file     *os.File
	end      int64
	runs     []*run // ordered by their next item
	unread   []byte
}

type item struct {
	at timestamp.Instant
	Record
}

// run is a sorted sequence of items.
type run struct {
	in   *bufio.Reader
	next item
}

const (
	runBytes   = 8 << 20
	inMemory   = 256 << 10 // a smaller export needs no file
	itemHeader = 24
)

// Add copies a record.
func (s *Sorter) Add(at timestamp.Instant, r Record) error {
	r.Text = bytes.Clone(r.Text)
	s.batch = append(s.batch, item{at, r})
	if s.size += len(r.Text) + 2*itemHeader; s.size >= runBytes {
		return s.Flush()
	}
	return nil
}

func (s *Sorter) compare(a, b item) int {
	if s.reversed {
		a.Number, b.Number = b.Number, a.Number
	}
	return cmp.Or(cmp.Compare(a.at, b.at), cmp.Compare(a.Number, b.Number))
}

// Flush sorts the records added so far. Call it before Read.
func (s *Sorter) Flush() (err error) {
	if len(s.runs) == 0 {
		s.reversed = s.NewestFirst
	}
	slices.SortFunc(s.batch, s.compare)
	out := make([]byte, 0, s.size)
	for _, it := range s.batch {
		out = binary.LittleEndian.AppendUint64(out, uint64(it.at))
		out = binary.LittleEndian.AppendUint64(out, uint64(it.Line))
		out = binary.LittleEndian.AppendUint32(out, uint32(it.Number))
		out = binary.LittleEndian.AppendUint32(out, uint32(len(it.Text)))
		out = append(out, it.Text...)
	}
	s.batch, s.size = nil, 0
	if len(out) <= inMemory {
		return s.advance(&run{in: bufio.NewReader(bytes.NewReader(out))})
	}
	if s.file == nil {
		s.file, err = os.CreateTemp("", "simulate-log-")
	}
	if err == nil {
		_, err = s.file.Write(out)
	}
	if err != nil {
		return fmt.Errorf("cannot sort the export: %v; set TMPDIR to a directory with free space", err)
	}
	section := io.NewSectionReader(s.file, s.end, int64(len(out)))
	s.end += int64(len(out))
	return s.advance(&run{in: bufio.NewReaderSize(section, 16<<10)})
}

// advance reads a run's next item and queues the run.
func (s *Sorter) advance(r *run) error {
	var header [itemHeader]byte
	if _, err := io.ReadFull(r.in, header[:]); err == io.EOF {
		return nil
	} else if err != nil {
		return err
	}
	order := binary.LittleEndian
	text := make([]byte, order.Uint32(header[20:]))
	if _, err := io.ReadFull(r.in, text); err != nil {
		return err
	}
	r.next = item{timestamp.Instant(order.Uint64(header[:])), Record{int64(order.Uint64(header[8:])), int32(order.Uint32(header[16:])), text}}
	at, _ := slices.BinarySearchFunc(s.runs, r, func(a, b *run) int { return s.compare(a.next, b.next) })
	s.runs = slices.Insert(s.runs, at, r)
	return nil
}

// Read returns the sorted records, one per line. ParseLine decodes a line.
func (s *Sorter) Read(b []byte) (n int, err error) {
	if len(s.unread) == 0 {
		if len(s.runs) == 0 {
			return 0, io.EOF
		}
		r := s.runs[0]
		s.runs = slices.Delete(s.runs, 0, 1)
		s.unread = fmt.Appendf(nil, "%d %d %s\n", r.next.Line, r.next.Number, r.next.Text)
		err = s.advance(r)
	}
	n = copy(b, s.unread)
	s.unread = s.unread[n:]
	return n, err
}

// ParseLine decodes a line that Read returned.
func ParseLine(text []byte) Record {
	var numbers [2]int64
	for i := range numbers {
		digits, rest, _ := bytes.Cut(text, []byte(" "))
		numbers[i], _ = strconv.ParseInt(string(digits), 10, 64) // Read wrote it
		text = rest
	}
	return Record{numbers[0], int32(numbers[1]), text}
}

// Close removes the temporary file.
func (s *Sorter) Close() error {
	if s.file == nil {
		return nil
	}
	return errors.Join(s.file.Close(), os.Remove(s.file.Name()))
}
