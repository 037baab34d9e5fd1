package logs

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"simulate/incident/logs/internal/messages"
)

// result is what reading some sources gives.
type result struct {
	events, quotes []string
	times          []Instant
	warning        string
}

func readText(t *testing.T, text string, o Options) result {
	t.Helper()
	return readPaths(t, text, o, Stdin)
}

func readPaths(t *testing.T, stdin string, o Options, paths ...string) (got result) {
	t.Helper()
	r, err := Open(paths, strings.NewReader(stdin), o)
	if err != nil {
		t.Fatal(err)
	}
	var places []Place
	err = r.Each(t.Context(), func(e *Event) error {
		got.events, got.times = append(got.events, e.Kind.String()+messages.FieldsOf(e)), append(got.times, e.At)
		places = append(places, e.Place)
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	places = places[:min(len(places), 20)]
	quotes := r.Quote(places, strings.NewReader(stdin))
	for _, p := range places {
		got.quotes = append(got.quotes, quotes[p])
	}
	for _, line := range r.Unparsed.Lines {
		got.quotes = append(got.quotes, line.Text)
	}
	for _, s := range r.Sources {
		got.warning += s.Warning
	}
	return got
}

func equal[T any](t *testing.T, what string, want, got T) {
	t.Helper()
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("%s: -want +got:\n%s", what, diff)
	}
}

var exportMessages = []string{
	`[GroupCoordinator 2]: Preparing to rebalance group parcels in state PreparingRebalance with old generation 4 (__consumer_offsets-7) (reason: removing member m-1 on heartbeat expiration)`,
	`[GroupCoordinator 2]: Stabilized group parcels generation 5 (__consumer_offsets-7) with 3 members`,
	`[Consumer clientId=c-1, groupId=parcels] Request joining group due to: the "scans" topic, again`,
	`[GroupCoordinator 2]: A message that no version prints`,
}

// exportShape is an export with placeholders in its record.
type exportShape struct{ start, record, separator, end string }

func (s exportShape) write(newestFirst bool) string {
	var records []string
	for i, text := range exportMessages {
		// The first two records have the same time, so only the direction of the export orders them.
		at := time.Date(2026, 3, 14, 9, 15, max(1, i), 250e6, time.UTC)
		nested := fmt.Sprintf(`{"auth":"SECRET","msg":%q}`, text)
		cell := func(s string) string { return `"` + strings.ReplaceAll(s, `"`, `""`) + `"` }
		records = append(records, strings.NewReplacer(
			"$text", text, "$json", strconv.Quote(text), "$cell", cell(text), "$nestedjson", strconv.Quote(nested), "$nestedcell", cell(nested),
			"$iso", at.Format("2006-01-02T15:04:05.000Z"), "$ns", fmt.Sprint(at.UnixNano()), "$ms", fmt.Sprint(at.UnixMilli()),
			"$us", at.Format("1/2/2006, 3:04:05.000 PM"), "$day", at.Format(time.DateOnly), "$clock", at.Format("15:04:05.000"),
		).Replace(s.record))
	}
	if newestFirst {
		slices.Reverse(records)
	}
	return s.start + strings.Join(records, s.separator) + s.end
}

var exportShapes = map[string]exportShape{
	"loki api":                {`{"status":"success","data":{"result":[{"stream":{"auth":"SECRET"},"values":[`, `["$ns",$json]`, ",", `]}],"stats":{}}}`},
	"loki metadata":           {`{"streams":[`, `{"stream":{},"values":[["$ns",$nestedjson,{"auth":"SECRET"}]]}`, ",", `]}`},
	"logcli jsonl":            {"", `{"labels":{"auth":"SECRET"},"line":$json,"timestamp":"$iso"}`, "\n", "\n"},
	"logcli default":          {"", `$iso {auth="SECRET", pod="p"}   $text`, "\n", "\n"},
	"grafana json":            {"[", `{"line":$json,"timestamp":"$ns","fields":{"stream":"stdout","auth":"SECRET"}}`, ",", "]"},
	"grafana text":            {"Common labels: {\"auth\":\"SECRET\"}\nLine limit: 1000\n\n\n", "$ms\t$iso\t$text", "\n", "\n"},
	"grafana csv":             {"\ufeffsep=,\r\n\"labels\",\"Time\",\"Line\",\"tsNs\"\r\n", `"{""auth"":""SECRET""}",$day 00:00:00,$cell,$ns`, "\r\n", ""},
	"grafana frames":          {`{"results":{"A":{"frames":[`, `{"schema":{"fields":[{"name":"labels"},{"name":"Time"},{"name":"Line"}]},"data":{"values":[[{"auth":"SECRET"}],[$ms],[$json]]}}`, ",", "]}}}"},
	"splunk export":           {"", `{"preview":false,"result":{"_raw":$json,"_time":"$day $clock GMT","auth":["SECRET"]}}`, "\n", "\n"},
	"splunk results":          {`{"messages":[{"type":"INFO","text":"done"}],"results":[`, `{"_raw":$nestedjson,"_time":"$iso"}`, ",", "]}"},
	"splunk rows":             {`{"fields":["auth","_raw","_time"],"rows":[`, `["SECRET",$json,"$iso"]`, ",", "]}"},
	"splunk csv":              {"\"_raw\",\"_time\",auth\n", "$cell,\"$iso\",\"two lines\nSECRET\"", "\n", "\n"},
	"elasticsearch":           {`{"took":3,"hits":{"total":{"value":4},"hits":[`, `{"_id":"SECRET","_source":{"message":$json,"tags":[{"a":1}],"@timestamp":"$iso"},"sort":[1]}`, ",", "]}}"},
	"elasticsearch fields":    {`{"hits":{"hits":[`, `{"fields":{"@timestamp":["$iso"],"message":[$json],"auth":["SECRET"]}}`, ",", "]}}"},
	"fluent bit":              {"", `{"log":$json,"stream":"stdout","time":"$iso","kubernetes":{"auth":"SECRET"}}`, "\n", "\n"},
	"cloudwatch events":       {`{"events":[`, `{"ingestionTime":1700000000000,"timestamp":$ms,"message":$json}`, ",", `],"nextToken":"SECRET"}`},
	"cloudwatch insights":     {`{"results":[`, `[{"field":"@timestamp","value":"$day $clock"},{"field":"@message","value":$json},{"field":"@ptr","value":"SECRET"}]`, ",", "]}"},
	"cloudwatch console":      {"[", `{"@timestamp":"$day $clock","@message":{"log":$json,"auth":"SECRET"}}`, ",", "]"},
	"cloudwatch subscription": {"", `{"logStream":"s","logEvents":[{"id":"SECRET","timestamp":$ms,"message":$json}]}`, "", ""},
	"cloudwatch text":         {"", "EVENTS\t1700000000000\t$text\t$ms", "\n", "\n"},
	"event hubs batches":      {"", `{"records":[{"time":"$iso","properties":{"log":$json,"auth":"SECRET"}}]}`, "\n", "\n"},
	"azure lines":             {"", `{ "auth": "SECRET", "Message": $json, "eventTimestamp": "$us +00:00"}`, "\n", "\n"},
	"azure tables":            {`{"tables":[{"columns":[{"name":"TimeGenerated"},{"name":"auth"},{"name":"LogMessage"}],"rows":[`, `["$iso","SECRET",$json]`, ",", "]}]}"},
	"azure csv":               {"TimeGenerated [UTC],LogMessage,auth\n", `"$us",$cell,SECRET`, "\n", "\n"},
	"jq":                      {"$ jq . app.json\n", "{\n \"message\": $json,\n \"auth\": \"SECRET\",\n \"time\": \"$iso\"\n}", "\n", "\n"},
	"unknown keys":            {"", `{"auth":"SECRET","msg":"client log","what":$json,"when":"$iso"}`, "\n", "\n"},
	"unknown columns":         {"what,auth,when\n", `$nestedcell,SECRET,$iso`, "\n", "\n"},
	"no header":               {"", `SECRET,$cell,$iso`, "\n", "\n"},
	"date and time":           {"Export\n\nMessage;Time;auth;Date\n", `$cell;$clock;SECRET;$day`, "\n", "\n"},
	"tabs":                    {"auth\tmessage\ttime\n", "SECRET\t$text\t$iso", "\n", "\n"},
	"unquoted":                {"time,message,auth\n", "$iso,$text,SECRET", "\n", "\n"},
	"logfmt":                  {"", `a=SECRET msg=$json auth="Bearer SECRET" ts=$iso`, "\n", "\n"},
	"fields after text":       {"", `$iso {} $text {"auth":"SECRET"}`, "\n", "\n"},
	"fields before text":      {"", `$iso INFO [auth=SECRET] $text`, "\n", "\n"},
}

// Every export gives the events and times of the plain log, and quotes nothing but the messages.
func TestExports(t *testing.T) {
	want := readText(t, exportShape{"", "$iso $text", "\n", "\n"}.write(false), Options{})
	equal(t, "events", 3, len(want.events))
	for name, shape := range exportShapes {
		t.Run(name, func(t *testing.T) {
			texts := []string{shape.write(false), shape.write(true)}
			var indented bytes.Buffer
			if json.Indent(&indented, []byte(texts[1]), "", "  ") == nil {
				texts = append(texts, indented.String())
			}
			for _, text := range texts {
				got := readText(t, text, Options{})
				equal(t, "events", want.events, got.events)
				equal(t, "times", want.times, got.times)
				equal(t, "quotes", exportMessages, got.quotes)
				equal(t, "warning", "", got.warning)
				if t.Failed() {
					return
				}
			}
		})
	}
}

func TestQuoteDropsTrailingFields(t *testing.T) {
	line := "[2026-03-14 09:15:00,000] INFO " + exportMessages[1]
	for _, fields := range []string{` a=1 auth="Bearer SECRET"`, " auth=Bearer SECRET", " {a=1, auth=SECRET}", " [auth=SECRET]", "\tSECRET", `', 'auth': 'SECRET'}`} {
		equal(t, fields, []string{line}, readText(t, line+fields+"\n", Options{}).quotes)
	}
}

// Each stream is newest first, and together they exceed both the reordering window and one run of the sorter.
func TestLargeExport(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	const n = 6000
	var streams []string
	for pod := range 2 {
		var values []string
		for i := n - 1 - pod; i >= 0; i -= 2 {
			values = append(values, fmt.Sprintf(`["%d","Successfully joined group with generation %d",{"pad":"%01500d"}]`, 1772611804000+int64(i), i, 0))
		}
		streams = append(streams, fmt.Sprintf(`{"stream":{"pod":"p%d"},"values":[%s]}`, pod, strings.Join(values, ",")))
	}
	got := readText(t, `{"result":[`+strings.Join(streams, ",")+`]}`, Options{})
	equal(t, "events", n, len(got.events))
	for i, e := range got.events {
		if want := fmt.Sprintf(`synced client="p%d" generation=%d`, 1-i%2, i); e != want {
			t.Fatalf("got %s, want %s", e, want)
		}
	}
	if left, err := os.ReadDir(os.TempDir()); err != nil || len(left) > 0 {
		t.Errorf("temporary files: %v, %v", left, err)
	}
}

func TestDamagedExports(t *testing.T) {
	document, table := exportShapes["elasticsearch"].write(false), exportShapes["azure csv"].write(false)
	cut, huge := document[:strings.LastIndex(document, `{"_id`)], strings.Repeat("x", 5<<20)
	for warning, text := range map[string]string{
		"is truncated":     cut + `{"_id":"a`,
		"nested more than": cut + strings.Repeat("[", 100),
		"record exceeds":   strings.Replace(document, `[{"_id`, `[{"a":"`+huge+`"},{"_id`, 1),
		"unclosed quote":   table + `"` + huge,
		"swallowed":        table + "a,\"b\nc,d,e\n",
	} {
		if got := readText(t, text, Options{}); len(got.events) != 3 || !strings.Contains(got.warning, warning) {
			t.Errorf("%s: %d events, warning %q", warning, len(got.events), got.warning)
		}
	}
}

func TestSavedLogs(t *testing.T) {
	const stuck = "03-04 09:15:00 preparing, 03-04 09:16:35 completing, 03-04 09:16:35 assignment-received"
	for name, want := range map[string]string{
		"loki.jsonl": stuck, "download.json": stuck, "indented.json": stuck, "time-last.csv": stuck, "wrapped.log": stuck, "token-in-field.jsonl": stuck,
		"us-dates.csv":       "03-04 23:59:58 preparing, 03-05 00:00:02 completing, 03-05 00:00:02 assignment-received",
		"loki-response.json": "03-04 08:10:02 preparing, 03-04 08:10:04 completing, 03-04 08:10:04 assignment-received",
		"json-in-csv.csv":    "03-04 08:10:02 heartbeat-rebalances, 03-04 08:10:05 heartbeat-rebalances, 03-04 08:10:08 heartbeat-rebalances",
	} {
		got := readPaths(t, "", Options{}, "testdata/cases/"+name)
		var events []string
		for i, e := range got.events {
			events = append(events, time.Unix(0, int64(got.times[i])).UTC().Format("01-02 15:04:05 ")+strings.Fields(e)[0])
		}
		equal(t, name, want, strings.Join(events, ", "))
		if got.warning != "" || strings.Contains(fmt.Sprint(got), "made-up-token") {
			t.Errorf("%s: %v", name, got)
		}
	}
}

func TestFollowReadsAnExportOnce(t *testing.T) {
	got := readPaths(t, "", Options{Follow: true}, "testdata/cases/time-last.csv")
	if len(got.events) != 3 || !strings.Contains(got.warning, "read once") {
		t.Errorf("%d events, warning %q", len(got.events), got.warning)
	}
}
