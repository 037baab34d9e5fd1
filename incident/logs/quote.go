package logs

import (
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"io"
	"slices"

	"simulate/internal/stable"
)

// Quote reads lines again, as far as their sources can be: files as they are, and of standard input what was kept of its
// beginning. A line that is not there any more is missing in what it returns, and a long one is cut. It is to be called
// after Each. Only the message of a record is returned, never its other fields.
func (r *Reader) Quote(places []Place, stdin io.Reader) map[Place]string {
	wanted := slices.Clone(places)
	stable.Sort(wanted, func(a, b Place) int { return cmp.Or(cmp.Compare(a.Source, b.Source), cmp.Compare(a.Line, b.Line)) })
	wanted = slices.Compact(wanted)
	quotes := map[Place]string{}
	for len(wanted) > 0 {
		source := wanted[0].Source
		n := slices.IndexFunc(wanted, func(p Place) bool { return p.Source != source })
		if n < 0 {
			n = len(wanted)
		}
		if source >= 0 && int(source) < len(r.Sources) {
			r.quoteSource(wanted[:n], stdin, quotes)
		}
		wanted = wanted[n:]
	}
	return quotes
}

// quoteSource reads the lines of one source, which are sorted.
func (r *Reader) quoteSource(places []Place, stdin io.Reader, quotes map[Place]string) {
	if c := r.Sources[places[0].Source].snapshot; c != nil {
		quoteSnapshot(c, places, quotes)
		return
	}
	path := r.Sources[places[0].Source].Name
	source := stdin
	if path != stdinName {
		file, err := fileSystem{r.options.FS}.open(path)
		if err != nil {
			return
		}
		defer file.Close()
		if info, err := file.Stat(); err != nil || !info.Mode().IsRegular() {
			return
		}
		source = file
	}
	plain, _, err := decode(path, source)
	if err != nil {
		return
	}
	if s := r.Sources[places[0].Source]; s.format != nil {
		r.quoteExport(s, plain, places, quotes)
		return
	}
	file, _ := source.(logFile)
	r.quoteLines(&rereading{Reader: bufio.NewReaderSize(plain, 256<<10), file: file, marks: r.Sources[places[0].Source].marks, line: 1}, places, quotes)
}

// rereading is a source that is read again.
type rereading struct {
	*bufio.Reader
	file  seekable
	marks []int64
	line  int64 // that comes next
}

// skip goes to the begin of a line, by way of the last mark before it; it stops at the end.
func (q *rereading) skip(line int64) {
	if n := min(int64(len(q.marks)), (line-1)/markEvery); n > 0 && n*markEvery >= q.line && q.seek(q.marks[n-1]) {
		q.line = n*markEvery + 1
	}
	q.line = skipLines(q.Reader, q.line, line)
}

// seek goes to a byte of the text, which begins behind the mark of UTF-8 where a file has that.
func (q *rereading) seek(offset int64) bool {
	if q.file == nil {
		return false
	}
	begin := make([]byte, len(byteOrderMark))
	if _, err := q.file.ReadAt(begin, 0); err != nil {
		return false
	}
	if bytes.Equal(begin, byteOrderMark) {
		offset += int64(len(begin))
	}
	if _, err := q.file.Seek(offset, io.SeekStart); err != nil {
		return false
	}
	q.Reset(q.file)
	return true
}

// quoteLines reads up to the last of some lines, which are sorted.
func (r *Reader) quoteLines(q *rereading, places []Place, quotes map[Place]string) {
	var text []byte
	for _, p := range places {
		q.skip(p.Line)
		if q.line < p.Line {
			return
		}
		part, err := q.ReadSlice('\n')
		text = append(text[:0], part...)
		for errors.Is(err, bufio.ErrBufferFull) {
			if part, err = q.ReadSlice('\n'); len(text) < maxLine {
				text = append(text, part...)
			}
		}
		ahead, _ := q.Peek(maxText)
		text = append(text, ahead...)
		quotes[p] = r.firstMessage(r.Sources[p.Source], text)
		if err != nil {
			return
		}
		q.line++
	}
}

// skipLines goes to the begin of a line, and returns at which one it is: an earlier one when there are no more.
func skipLines(b *bufio.Reader, at, line int64) int64 {
	for at < line {
		b.Peek(1) // fills the buffer
		buffered, _ := b.Peek(b.Buffered())
		if len(buffered) == 0 {
			return at
		}
		passed := 0
		for at < line && passed < len(buffered) {
			end := bytes.IndexByte(buffered[passed:], '\n')
			if end < 0 {
				passed = len(buffered)
				break
			}
			passed += end + 1
			at++
		}
		b.Discard(passed)
	}
	return at
}
