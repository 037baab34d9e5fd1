package main

import (
	"fmt"
	"strings"
	"syscall/js"
	"time"
)

// loadZone asks the browser for a time zone. Go's own zone database would add 100 KB to the download.
func loadZone(name string) (zone *time.Location, err error) {
	defer func() {
		if thrown := recover(); thrown != nil { // Intl throws for an unknown name
			zone, err = nil, fmt.Errorf("time zone %s: %v", name, thrown)
		}
	}()
	options := map[string]any{"timeZone": name, "timeZoneName": "longOffset"}
	format := js.Global().Get("Intl").Get("DateTimeFormat").New("en-US", options)
	return zoneFrom(name, func(unix int64) int32 {
		_, text, _ := strings.Cut(format.Call("format", unix*1000).String(), "GMT")
		parsed, _ := time.Parse("-07:00", text) // UTC can have no offset, and the zero time is in UTC
		_, offset := parsed.Zone()
		return int32(offset)
	})
}
