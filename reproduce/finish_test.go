package reproduce

import (
	"slices"
	"testing"
	"time"
)

func TestEventsInAnotherOrderAreNoDifference(t *testing.T) {
	logged := Remaining{At: time.Minute, Logged: "a LeaveGroup from a"}
	for _, c := range []struct {
		name  string
		other Remaining
		swap  bool
	}{
		{"soon afterwards", Remaining{At: logged.At + Within, Simulated: logged.Logged}, true},
		{"too late", Remaining{At: logged.At + Within + time.Millisecond, Simulated: logged.Logged}, false},
		{"another member", Remaining{At: logged.At, Simulated: "a LeaveGroup from b"}, false},
		{"the same side", logged, false},
	} {
		both := []Remaining{logged, c.other}
		want := both
		if c.swap {
			want = nil
		}
		if got := withoutSwaps(both); !slices.Equal(got, want) {
			t.Errorf("%s: got %v, want %v", c.name, got, want)
		}
	}
}
