package records

import (
	"testing"
	"time"

	"pgregory.net/rapid"

	"simulate/sim/clock"
	"simulate/sim/wire"
)

func TestCursorAndSumAgreeWithTheLogs(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		logs, size, now := NewLogs(), rapid.IntRange(1, 4).Draw(t, "partitions"), clock.Time(0)
		logs.Create("t", size, Rate{rapid.Int64Range(0, 12).Draw(t, "rate"), time.Second}, rapid.Int64Range(0, 9).Draw(t, "backlog"))
		first, tp := wire.TopicPartition{Topic: "t"}, wire.TopicPartition{Topic: "t", Partition: rapid.Int32Range(1, 4).Draw(t, "partition")}
		cursor := logs.NewGroup().Cursor(tp)
		span := rapid.Map(rapid.Int64Range(0, 40), func(n int64) time.Duration { return time.Duration(n) * 50 * time.Millisecond })
		for range 40 {
			switch now = now.Add(span.Draw(t, "step")); rapid.IntRange(0, 30).Draw(t, "change") {
			case 5, 6:
				size++
				logs.Grow("t", size, now)
			case 7, 8:
				logs.Skip(now, span.Draw(t, "skip"))
			case 20:
				logs.Delete("t", now)
			}
			at := max(0, now.Add(span.Draw(t, "offset")-time.Second))
			if end, next := cursor.At(at); end != logs.End(tp, at) || next != logs.Next(tp, at) {
				t.Fatalf("at %v: end %d and next %v, want %d and %v", at, end, next, logs.End(tp, at), logs.Next(tp, at))
			}
			if got, want := logs.Sum("t", []int32{0, tp.Partition}, at), logs.End(first, at)+logs.End(tp, at); logs.ahead == 0 && got != want {
				t.Fatalf("at %v: the sum is %d, want %d", at, got, want)
			}
		}
	})
}
