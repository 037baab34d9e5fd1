package main

import (
	"testing"
	"time"
	_ "time/tzdata"
)

func TestAZoneFromItsOffsetsEqualsTheDatabase(t *testing.T) {
	for _, name := range []string{
		"UTC", "Europe/Berlin", "America/Sao_Paulo", "Asia/Kathmandu", "Australia/Lord_Howe", "Africa/Casablanca", "Pacific/Apia",
	} {
		want, err := time.LoadLocation(name)
		if err != nil {
			t.Fatal(err)
		}
		offsetIn := func(zone *time.Location, unix int64) int32 {
			_, offset := time.Unix(unix, 0).In(zone).Zone()
			return int32(offset)
		}
		got, err := zoneFrom(name, func(unix int64) int32 { return offsetIn(want, unix) })
		if err != nil {
			t.Fatal(err)
		}
		// Every change is at a quarter of an hour.
		from, to := time.Date(2011, 1, 1, 0, 0, 0, 0, time.UTC), time.Date(2041, 1, 1, 0, 0, 0, 0, time.UTC)
		for at := from.Unix(); at < to.Unix(); at += 15 * 60 {
			if offsetIn(got, at) != offsetIn(want, at) || offsetIn(got, at-1) != offsetIn(want, at-1) {
				t.Fatalf("%s differs at %v", name, time.Unix(at, 0).UTC())
			}
		}
	}
}
