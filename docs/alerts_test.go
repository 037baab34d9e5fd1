package docs

import (
	"encoding/json"
	"fmt"
	"maps"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
)

const (
	scrapeSeconds = 15
	firstSample   = 1767225600 // 2026-01-01T00:00:00Z
)

type object = map[string]any

// TestAlerts evaluates the shipped rules and dashboard queries with promtool, on the metrics of built-in scenarios.
func TestAlerts(t *testing.T) {
	if _, err := exec.LookPath("promtool"); err != nil {
		t.Skip("promtool is not installed; .ci/run alerts provides it")
	}
	var dashboard struct {
		Panels []struct{ Targets []struct{ Expr string } }
	}
	if err := json.Unmarshal([]byte(read(t, "../deploy/prometheus/dashboard.json")), &dashboard); err != nil {
		t.Fatal(err)
	}
	rules, _ := filepath.Abs("../deploy/prometheus/alerts.yml")
	for scenario, alert := range map[string]string{
		"slow-poll": "KafkaRebalanceStuck", "kip-848/slow-poll": "KafkaReconciliationStuck", "vicious-circle": "KafkaConsumerKeepsRebalancing",
		"rolling-restart": "", "gc-pause-long": "", "broker-restart": "",
	} {
		t.Run(scenario, func(t *testing.T) {
			metrics, err := exec.Command(filepath.Join(built(t), "simulate"), "run", scenario, "--format", "openmetrics").Output()
			if err != nil {
				t.Fatal(err)
			}
			series, seconds := scraped(string(metrics))
			end := fmt.Sprintf("%ds", seconds)
			var fired []object
			if alert != "" {
				fired = []object{{"labels": `{alertname="` + alert + `"}`, "value": 1}}
			}
			queries := []object{{
				"expr": `group by (alertname) (count_over_time(ALERTS{alertstate="firing"}[` + end + `]))`, "eval_time": end, "exp_samples": fired,
			}}
			for _, panel := range dashboard.Panels {
				expr := panel.Targets[0].Expr
				if strings.Contains(expr, "consumer_group_count") == strings.HasPrefix(scenario, "kip-848/") {
					queries = append(queries, object{
						"expr": "group(count_over_time((" + expr + ")[" + end + ":15s]))", "eval_time": end,
						"exp_samples": []object{{"labels": "{}", "value": 1}},
					})
				}
			}
			interval := fmt.Sprintf("%ds", scrapeSeconds)
			text, _ := json.Marshal(object{ // JSON is YAML
				"rule_files": []string{rules}, "evaluation_interval": interval,
				"tests": []object{{"interval": interval, "input_series": series, "promql_expr_test": queries}},
			})
			file := filepath.Join(t.TempDir(), "test.yml")
			write(t, file, string(text))
			if output, err := exec.Command("promtool", "test", "rules", file).CombinedOutput(); err != nil {
				t.Errorf("%v\n%s", err, output)
			}
		})
	}
}

// scraped resamples OpenMetrics text as a scraper would see it, and returns its length in seconds.
func scraped(metrics string) (series []object, seconds int) {
	values := map[string][]string{}
	for line := range strings.Lines(metrics) {
		fields := strings.Fields(line)
		if !strings.HasPrefix(line, "kafka_") || len(fields) != 3 {
			continue
		}
		at, _ := strconv.ParseFloat(fields[2], 64)
		name, next := fields[0], int(at-firstSample)/scrapeSeconds+1
		for len(values[name]) <= next {
			previous := "_"
			if n := len(values[name]); n > 0 {
				previous = values[name][n-1]
			}
			values[name] = append(values[name], previous)
		}
		values[name][next], seconds = fields[1], max(seconds, next*scrapeSeconds)
	}
	for _, name := range slices.Sorted(maps.Keys(values)) {
		series = append(series, object{"series": name, "values": strings.Join(values[name], " ")})
	}
	return series, seconds
}
