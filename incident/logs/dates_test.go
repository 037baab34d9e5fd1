package logs

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

func datedLog(stamps ...string) (text string) {
	for _, s := range stamps {
		text += s + " " + exportMessages[1] + "\n"
	}
	return text
}

func firstDay(r result) string { return time.Unix(0, int64(r.times[0])).UTC().Format(time.DateOnly) }

func TestDateOrder(t *testing.T) {
	long := strings.Repeat(datedLog("03/04/2026 10:00:00"), headBytes/100)
	for i, c := range []struct{ log, flag, want, warning string }{
		{datedLog("03/04/2026 23:59:58", "03/05/2026 00:00:02"), "", "2026-03-04", ""},
		{datedLog("3/4/2026 11:59:58 PM", "4/4/2026 12:00:02 AM"), "", "2026-04-03", ""},
		{datedLog("03/13/2026 00:00:02", "03/12/2026 23:59:58"), "", "2026-03-12", ""},
		{datedLog("3/4/26 11:59:58 PM", "3/5/26 12:00:02 AM"), "", "2026-03-04", ""},
		{long + datedLog("03/05/2026 00:00:02"), "", "2026-03-04", ""},
		{datedLog("03.04.2026 10:00:00"), "", "2026-04-03", ""},
		{datedLog("04/04/2026 10:00:00"), "", "2026-04-04", ""},
		{datedLog("04-Mar-26 10:00:00"), "", "2026-03-04", ""},
		{datedLog("03/04/2026 10:00:00"), "mdy", "2026-03-04", ""},
		{datedLog("03/04/2026 10:00:00"), "", "2026-04-03", "ambiguous date read as 3 April 2026; for 4 March 2026, use --date-order mdy"},
		{datedLog("24/05/13 10:00:00"), "", "2024-05-13", "ambiguous date read as 13 May 2024; for 24 May 2013, use --date-order dmy"},
	} {
		order, err := ParseDateOrder(c.flag)
		if err != nil {
			t.Fatal(err)
		}
		got := readText(t, c.log, Options{DateOrder: order})
		equal(t, fmt.Sprint("case ", i), []string{c.want, c.warning}, []string{firstDay(got), got.warning})
	}
}

func TestDateOrderFromAnotherFile(t *testing.T) {
	dir := t.TempDir()
	for name, stamp := range map[string]string{"a": "03/12/2026 23:59:58", "b": "03/13/2026 00:00:02"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(datedLog(stamp)), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	got := readPaths(t, "", Options{}, dir)
	equal(t, "day and warning", "2026-03-12", firstDay(got)+got.warning)
}
