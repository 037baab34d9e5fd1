package main

import (
	"encoding/binary"
	"slices"
	"sort"
	"time"
)

// The years in which zoneFrom looks for changes of the offset. No Kafka log is older.
const firstZoneYear, lastZoneYear = 2010, 2060

// zoneFrom builds a time zone from a function that gives its offset, in seconds east of UTC, at a Unix time.
func zoneFrom(name string, offsetAt func(unix int64) int32) (*time.Location, error) {
	const week = 7 * 24 * 60 * 60 // no zone keeps an offset for less
	yearStart := func(year int) int64 { return time.Date(year, 1, 1, 0, 0, 0, 0, time.UTC).Unix() }
	current := offsetAt(yearStart(firstZoneYear))
	offsets := []int32{current}
	var times, indexes []byte
	for at := yearStart(firstZoneYear); at < yearStart(lastZoneYear); at += week {
		next := offsetAt(at + week)
		if next == current {
			continue
		}
		changed := at + int64(sort.Search(week, func(i int) bool { return offsetAt(at+int64(i)) != current }))
		if current = next; !slices.Contains(offsets, next) {
			offsets = append(offsets, next)
		}
		times = binary.BigEndian.AppendUint64(times, uint64(changed))
		indexes = append(indexes, byte(slices.Index(offsets, next)))
	}
	// The format is TZif version 2 (RFC 8536), with an empty block for version 1 and one empty abbreviation.
	data := slices.Concat(tzifHeader(0, 0, 0), tzifHeader(len(indexes), len(offsets), 1), times, indexes)
	for _, offset := range offsets {
		data = append(binary.BigEndian.AppendUint32(data, uint32(offset)), 0, 0)
	}
	return time.LoadLocationFromTZData(name, append(data, 0))
}

func tzifHeader(transitions, offsets, characters int) []byte {
	header := append([]byte("TZif2"), make([]byte, 15)...)
	for _, count := range []int{0, 0, 0, transitions, offsets, characters} {
		header = binary.BigEndian.AppendUint32(header, uint32(count))
	}
	return header
}
