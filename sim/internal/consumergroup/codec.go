package consumergroup

import (
	"fmt"

	"github.com/twmb/franz-go/pkg/kbin"

	"simulate/sim/wire"
)

// Value is the value of a Record. All values are version 0 of a flexible schema.
type Value interface {
	appendTo(b []byte) []byte
	readFrom(r *reader)
}

// Encode returns the record's bytes in the offsets topic. The value of a tombstone is nil.
func (r *Record) Encode() (key, value []byte) {
	key = kbin.AppendString(kbin.AppendInt16(nil, int16(r.Type)), r.Group)
	if recordTypes[r.Type].keyed {
		key = kbin.AppendString(key, r.Key)
	}
	if r.Value != nil {
		value = r.Value.appendTo([]byte{0, 0})
	}
	return key, value
}

// Decode is the inverse of Encode.
func Decode(key, value []byte) (*Record, error) {
	k := kbin.Reader{Src: key}
	r := &Record{Type: RecordType(k.Int16()), Group: k.String()}
	if recordTypes[r.Type].keyed {
		r.Key = k.String()
	}
	if !k.Ok() || !r.Type.Known() {
		return nil, fmt.Errorf("consumer group key %x is malformed", key)
	}
	if value == nil {
		return r, nil
	}
	v := reader{Src: value}
	if version := v.Int16(); version != 0 {
		return nil, fmt.Errorf("group %q: %v version %d is not known; the latest is 0", r.Group, r.Type, version)
	}
	r.Value = recordTypes[r.Type].value()
	if r.Value.readFrom(&v); !v.valid() {
		return nil, fmt.Errorf("group %q: the %v value is malformed", r.Group, r.Type)
	}
	return r, nil
}

type reader struct {
	kbin.Reader
	invalid bool
}

func (r *reader) valid() bool { return r.Ok() && !r.invalid }

func (r *reader) each(element func()) {
	for n := r.CompactArrayLen(); n > 0 && r.Ok(); n-- {
		element()
	}
}

func (r *reader) nullable() string {
	if s := r.CompactNullableString(); s != nil {
		return *s
	}
	return ""
}

func (r *reader) names() (list []string) {
	r.each(func() { list = append(list, r.CompactString()) })
	return sortedSet(list)
}

func (r *reader) epoch() wire.Generation { return wire.Generation(r.Int32()) }

// tags reads the tagged fields that end a structure. These schemas use tag 0 only.
func (r *reader) tags(first func(*reader)) {
	for n := r.Uvarint(); n > 0 && r.Ok(); n-- {
		tag := r.Uvarint()
		field := reader{Src: r.Span(int(r.Uvarint()))}
		if tag == 0 && first != nil {
			first(&field)
			r.invalid = r.invalid || !field.valid()
		}
	}
}

// appendTags ends a structure. A nil field has its default value and is left out.
func appendTags(b, first []byte) []byte {
	if first == nil {
		return append(b, 0)
	}
	return append(kbin.AppendUvarint(append(b, 1, 0), uint32(len(first))), first...)
}

func appendEpoch(b []byte, epoch wire.Generation, tagged int64) []byte {
	b = kbin.AppendInt32(b, int32(epoch))
	if tagged == 0 {
		return appendTags(b, nil)
	}
	return appendTags(b, kbin.AppendInt64(nil, tagged))
}

func appendNullable(b []byte, s string) []byte {
	if s == "" {
		return append(b, 0)
	}
	return kbin.AppendCompactString(b, s)
}

func appendNames(b []byte, names []string) []byte {
	b = kbin.AppendCompactArrayLen(b, len(names))
	for _, name := range names {
		b = kbin.AppendCompactString(b, name)
	}
	return b
}

// appendGrants writes a list whose partitions are grouped by topic.
func appendGrants(b []byte, list []Grant, withEpochs bool) []byte {
	var topics [][]Grant
	for i, g := range list {
		if i == 0 || g.Topic != list[i-1].Topic {
			topics = append(topics, nil)
		}
		topics[len(topics)-1] = append(topics[len(topics)-1], g)
	}
	b = kbin.AppendCompactArrayLen(b, len(topics))
	for _, grants := range topics {
		b = kbin.AppendCompactArrayLen(kbin.AppendUuid(b, grants[0].Topic), len(grants))
		epochs := kbin.AppendCompactArrayLen(nil, len(grants))
		for _, g := range grants {
			b, epochs = kbin.AppendInt32(b, g.Index), kbin.AppendInt32(epochs, int32(g.Epoch))
		}
		if !withEpochs {
			epochs = nil
		}
		b = appendTags(b, epochs)
	}
	return b
}

// grants reads what appendGrants wrote. Records from before KIP-1251 have no epochs and get the fallback.
func (r *reader) grants(fallback wire.Generation) (list []Grant) {
	r.each(func() {
		id, start := r.Uuid(), len(list)
		r.each(func() {
			index := r.Int32()
			r.invalid = r.invalid || index < 0
			list = append(list, Grant{Partition{Topic: id, Index: index}, fallback})
		})
		r.tags(func(field *reader) {
			if int(field.CompactArrayLen()) == len(list)-start {
				for i := start; i < len(list); i++ {
					list[i].Epoch = field.epoch()
				}
			}
		})
	})
	return list
}

func (e *Epoch) appendTo(b []byte) []byte { return appendEpoch(b, e.Epoch, e.MetadataHash) }

func (e *Epoch) readFrom(r *reader) {
	e.Epoch = r.epoch()
	r.tags(func(field *reader) { e.MetadataHash = field.Int64() })
}

func (e *TargetEpoch) appendTo(b []byte) []byte { return appendEpoch(b, e.Epoch, e.TimestampMs) }

func (e *TargetEpoch) readFrom(r *reader) {
	e.Epoch = r.epoch()
	r.tags(func(field *reader) { e.TimestampMs = field.Int64() })
}

func (l *Legacy) appendTo(b []byte) []byte { return append(b, l.raw...) }

func (l *Legacy) readFrom(r *reader) { l.raw = r.Src }

func (m *Metadata) appendTo(b []byte) []byte {
	b = appendNullable(appendNullable(b, string(m.Instance)), m.Rack)
	b = kbin.AppendCompactString(kbin.AppendCompactString(b, m.ClientID), m.ClientHost)
	b = kbin.AppendCompactString(appendNames(b, m.Topics), m.Regex)
	b = appendNullable(kbin.AppendInt32(b, m.RebalanceTimeoutMs), m.Assignor)
	if m.Classic == nil {
		return appendTags(b, []byte{0}) // Kafka writes the null although it is the default
	}
	classic := kbin.AppendInt32([]byte{1}, m.Classic.SessionTimeoutMs) // 1: the structure is not null
	classic = kbin.AppendCompactArrayLen(classic, len(m.Classic.Protocols))
	for _, p := range m.Classic.Protocols {
		classic = appendTags(kbin.AppendCompactBytes(kbin.AppendCompactString(classic, p.Name), p.Metadata), nil)
	}
	return appendTags(b, appendTags(classic, nil))
}

func (m *Metadata) readFrom(r *reader) {
	m.Instance, m.Rack = wire.InstanceID(r.nullable()), r.nullable()
	m.ClientID, m.ClientHost = r.CompactString(), r.CompactString()
	m.Topics, m.Regex = r.names(), r.nullable()
	m.RebalanceTimeoutMs, m.Assignor = r.Int32(), r.nullable()
	r.tags(func(field *reader) {
		if field.Uvarint() == 0 {
			return
		}
		m.Classic = &ClassicMetadata{SessionTimeoutMs: field.Int32()}
		field.each(func() {
			m.Classic.Protocols = append(m.Classic.Protocols, wire.Protocol{Name: field.CompactString(), Metadata: field.CompactBytes()})
			field.tags(nil)
		})
		field.invalid = len(m.Classic.Protocols) == 0
	})
}

func (t *Target) appendTo(b []byte) []byte {
	grants := make([]Grant, len(t.Partitions))
	for i, p := range t.Partitions {
		grants[i].Partition = p
	}
	return appendTags(appendGrants(b, grants, false), nil)
}

func (t *Target) readFrom(r *reader) {
	t.Partitions = partitionsOf(r.grants(0))
	r.tags(nil)
}

func (a *Assignment) appendTo(b []byte) []byte {
	b = append(kbin.AppendInt32(kbin.AppendInt32(b, int32(a.Epoch)), int32(a.PreviousEpoch)), byte(a.State))
	return appendTags(appendGrants(appendGrants(b, a.Assigned, true), a.Revoking, true), nil)
}

func (a *Assignment) readFrom(r *reader) {
	a.Epoch, a.PreviousEpoch, a.State = r.epoch(), r.epoch(), wire.MemberState(r.Int8())
	r.invalid = a.State < wire.MemberStable || a.State > wire.UnreleasedPartitions
	a.Assigned = sortGrants(r.grants(max(a.Epoch, 0)))
	a.Revoking = sortGrants(r.grants(max(a.Epoch, 0)))
	r.tags(nil)
}

func (s *Resolution) appendTo(b []byte) []byte {
	return appendTags(kbin.AppendInt64(kbin.AppendInt64(appendNames(b, s.Topics), s.Version), s.TimestampMs), nil)
}

func (s *Resolution) readFrom(r *reader) {
	s.Topics, s.Version, s.TimestampMs = r.names(), r.Int64(), r.Int64()
	r.tags(nil)
}
