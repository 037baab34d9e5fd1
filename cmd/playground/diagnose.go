package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"simulate/clientconfig"
	"simulate/incident"
	"simulate/incident/logs"
	"simulate/reports/pages"
	"simulate/reproduce"
	"simulate/sim/scenario"
)

func (q *request) openLogs() (*logs.Reader, *time.Location, error) {
	if len(q.Files) == 0 {
		return nil, nil, errors.New("there are no logs; paste some lines or choose files")
	}
	files, room := uploads{}, int64(maxLogBytes)
	var names []string
	for _, f := range q.Files {
		name := f.Name
		for n := 2; files[name] != nil || name == logs.Stdin; n++ { // every broker has a server.log
			name = fmt.Sprintf("%d-%s", n, f.Name)
		}
		files[name], names = &upload{name, f.data, time.UnixMilli(f.Modified)}, append(names, name)
		// The reader reports damaged files, so only the decompressed size matters here.
		if plain, err := logs.Decode(name, bytes.NewReader(f.data)); err == nil {
			size, _ := io.CopyN(io.Discard, plain, room+1)
			if room -= size; room < 0 {
				return nil, nil, tooLarge(maxLogBytes>>20, "MiB of logs")
			}
		}
	}
	order, err := logs.ParseDateOrder(q.DateOrder)
	if err != nil {
		return nil, nil, err
	}
	o := logs.Options{FS: files, DateOrder: order, Ahead: q.ahead}
	if q.Zone != "" {
		if o.Location, err = loadZone(q.Zone); err != nil {
			return nil, nil, fmt.Errorf("unknown time zone %s; use a name such as UTC or Europe/Berlin", scenario.Brief(q.Zone))
		}
	}
	reader, err := logs.Open(names, strings.NewReader(""), o)
	return reader, o.Location, err
}

// realign reports whether the logs have to be read again, because some are in another time zone than the broker's.
func (q *request) realign(a *incident.Analysis, r *logs.Reader) bool {
	if q.ahead != nil {
		return false
	}
	q.ahead = a.OtherZones(r.Sources)
	return q.ahead != nil
}

type analysisResult struct {
	Groups   json.RawMessage `json:"groups"`
	Pictures json.RawMessage `json:"pictures"`
	Report   string          `json:"report"`
}

func (q *request) analyze() (*analysisResult, error) {
	reader, location, err := q.openLogs()
	if err != nil {
		return nil, err
	}
	o := incident.Options{StuckAfter: 30 * time.Second}
	fold := incident.NewFold(o)
	if err := reader.Each(context.Background(), func(e *logs.Event) error { fold.Add(e); return nil }); err != nil {
		return nil, err
	}
	fold.Read(reader)
	a := pages.Analysis{Analysis: fold.Analysis(), Sources: reader.Sources, Location: location, StuckAfter: o.StuckAfter}
	if q.realign(a.Analysis, reader) {
		return q.analyze()
	}
	a.Quotes = reader.Quote(a.Places(true), strings.NewReader(""))
	var r analysisResult
	if r.Groups, r.Report, err = pages.AnalysisView(a); err != nil {
		return nil, err
	}
	if len(r.Report) > maxReportBytes {
		r.Report = r.Report[:strings.LastIndexByte(r.Report[:maxReportBytes], '\n')+1] + "The rest is too long for the browser. Use simulate analyze."
	}
	r.Pictures, err = pages.AnalysisPictures(a)
	return &r, err
}

// generated is a scenario made from logs or a configuration. The first paragraph of Report is its headline.
type generated struct {
	Text   string `json:"text"`
	Report string `json:"report"`
}

func (q *request) reproduce() (*generated, error) {
	reader, _, err := q.openLogs()
	if err != nil {
		return nil, err
	}
	log, err := reproduce.Read(context.Background(), reader)
	if err != nil {
		return nil, err
	}
	if q.realign(log.Analysis, reader) {
		return q.reproduce()
	}
	o := reproduce.Options{Group: q.Group, Assume: incident.FaultKind(q.Assume), File: fileName}
	config, unused := q.loggedConfig()
	if config != nil && unused == nil {
		o.Configs = append(o.Configs, config)
	}
	result, err := reproduce.From(context.Background(), log, o)
	if err != nil {
		return nil, err
	}
	var report strings.Builder
	err = pages.ReproductionText(&report, result.Report)
	if unused != nil {
		fmt.Fprintf(&report, "warning: the logged consumer settings are not used: %v\n", unused)
	}
	return &generated{withoutComments(result.Text), report.String()}, err
}

func (q *request) loggedConfig() (*clientconfig.Config, error) {
	for _, f := range q.Files {
		if plain, err := logs.Decode(f.Name, bytes.NewReader(f.data)); err == nil {
			if config, err := clientconfig.ReadLog(f.Name, plain, q.Group, ""); config != nil || err != nil {
				return config, err
			}
		}
	}
	return nil, nil
}

// withoutComments removes the comments of a reproduced scenario. They cite the logs, and the scenario can be shared.
func withoutComments(text []byte) string {
	lines := strings.SplitAfter(string(text), "\n")
	for _, c := range scenario.PlacesOf(text).Comments() {
		line := &lines[c.Line-1]
		if *line = strings.TrimRight(string([]rune(*line)[:c.Column-1]), " \t"); !c.Alone {
			*line += "\n"
		}
	}
	return strings.TrimLeft(strings.Join(lines, ""), "\n")
}
