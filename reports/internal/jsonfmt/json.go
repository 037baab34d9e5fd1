package jsonfmt

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json"
	"io"
	"strconv"
	"strings"
	"time"

	"simulate/reports/internal/cifmt"
	"simulate/sim/clock"
	"simulate/sim/metrics"
)

var Units = map[metrics.Type]string{
	metrics.CountType:        "count",
	metrics.DurationType:     "ms",
	metrics.ShareType:        "share",
	metrics.StateType:        "state",
	metrics.NameType:         "name",
	metrics.PartitionSeconds: "partition-ms",
}

// Encode writes a value as JSON with a key a line, followed by a line break. It is often printed to the log of a CI
// system, so what such a log would obey is written with escapes.
func Encode(w io.Writer, v any) error {
	text, err := encoded(v, "")
	if err != nil {
		return err
	}
	_, err = w.Write(text)
	return err
}

// EncodeEach writes as encode does an object with a list that is empty in it: its items are made and written one after the
// other, so that not all are in memory.
func EncodeEach[T, J any](w io.Writer, v any, key string, items []T, newItem func(*T) J) error {
	text, err := encoded(v, "")
	if err != nil {
		return err
	}
	open := []byte("\n  \"" + key + "\": [")
	before, after, _ := bytes.Cut(text, append(open, ']'))
	out := bufio.NewWriter(w) // which keeps the first error
	_, _ = out.Write(before)
	_, _ = out.Write(open)
	for i := range items {
		item, err := encoded(newItem(&items[i]), "    ")
		if err != nil {
			return err
		}
		if i > 0 {
			_ = out.WriteByte(',')
		}
		_, _ = out.WriteString("\n    ")
		_, _ = out.Write(bytes.TrimSuffix(item, []byte("\n")))
	}
	if len(items) > 0 {
		_, _ = out.WriteString("\n  ")
	}
	_ = out.WriteByte(']')
	_, _ = out.Write(after)
	return out.Flush()
}

// encoded returns a value as JSON whose lines but the first are indented.
func encoded(v any, indent string) ([]byte, error) {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	e.SetIndent(indent, "  ")
	if err := e.Encode(v); err != nil {
		return nil, err
	}
	return cifmt.EscapedHashes(b.Bytes(), `\u0023`), nil
}

// Millis is a time in milliseconds, with as many decimals as it needs.
type Millis time.Duration

// MarshalJSON writes it without an exponent and without trailing zeros.
func (m Millis) MarshalJSON() ([]byte, error) {
	if m < 0 { // clock offsets
		text, err := Millis(time.Duration(m).Abs()).MarshalJSON()
		return append([]byte("-"), text...), err
	}
	whole, part := m/Millis(time.Millisecond), m%Millis(time.Millisecond)
	s := strconv.FormatInt(int64(whole), 10)
	if part != 0 {
		s += "." + strings.TrimRight(strconv.FormatInt(int64(time.Millisecond)+int64(part), 10)[1:], "0")
	}
	return []byte(s), nil
}

// Object is a JSON object whose keys keep their order.
type Object[V any] []Entry[V]

type Entry[V any] struct {
	Key   string
	Value V
}

// MarshalJSON writes the entries in their order.
func (o Object[V]) MarshalJSON() ([]byte, error) {
	b := []byte{'{'}
	for i, e := range o {
		if i > 0 {
			b = append(b, ',')
		}
		key, err := json.Marshal(e.Key)
		if err != nil {
			return nil, err
		}
		value, err := json.Marshal(e.Value)
		if err != nil {
			return nil, err
		}
		b = append(append(append(b, key...), ':'), value...)
	}
	return append(b, '}'), nil
}

func At(t clock.Time) Millis { return Millis(t.SinceStart()) }

// Given turns "" into null.
func Given(s string) *string {
	if s == "" {
		return nil
	}
	return &s
}

// Numbered turns 0 into null.
func Numbered(n uint64) *uint64 {
	if n == 0 {
		return nil
	}
	return &n
}

// Each maps a list to one that is never null.
func Each[T, J any](list []T, f func(*T) J) []J {
	mapped := make([]J, len(list))
	for i := range list {
		mapped[i] = f(&list[i])
	}
	return mapped
}

func ThresholdsJSON(t metrics.Thresholds) Object[string] {
	t = cmp.Or(t, metrics.Defaults())
	return Each(t.Each(), func(t *metrics.Threshold) Entry[string] { return Entry[string]{t.Name, t.Value()} })
}

func Itself(s *string) string { return *s }
