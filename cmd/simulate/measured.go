package main

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"

	"simulate/clientconfig"
	"simulate/incident/logs"
	"simulate/internal/gclog"
	"simulate/internal/measure"
	"simulate/internal/snapshot"
	"simulate/reports"
)

// headOf returns the decompressed start of a regular file, or nil. Whoever reads the file next reports any error.
func headOf(path string) []byte {
	if !isRegular(path) {
		return nil
	}
	var head []byte
	_ = readDecoded(nil, path, func(plain io.Reader) (err error) {
		head, err = io.ReadAll(io.LimitReader(plain, measure.HeadSize))
		return err
	})
	return head
}

func isSnapshot(path string) bool { return snapshot.Detect(headOf(path)) }

// readDecoded calls read with the text of a file that may be compressed, or of stdin for "-".
func readDecoded(stdin io.Reader, path string, read func(io.Reader) error) error {
	source := stdin
	if path != logs.Stdin {
		file, err := os.Open(path)
		if err != nil {
			return err
		}
		defer func() { _ = file.Close() }()
		source = file
	}
	plain, err := logs.Decode(path, source)
	if err != nil {
		return err
	}
	if err := read(plain); err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	return nil
}

func readSnapshot(stdin io.Reader, path string) (s *snapshot.Snapshot, err error) {
	err = readDecoded(stdin, path, func(plain io.Reader) (err error) {
		s, err = snapshot.Read(path, plain)
		return err
	})
	return s, err
}

// takeMeasurements moves snapshots, broker logs and GC logs from --from to f.measured. It reports whether there are any.
func (f *initFlags) takeMeasurements(t *terminal) (bool, error) {
	m, files := &f.measured, []string(nil)
	for _, path := range f.from {
		head := headOf(path)
		if path == logs.Stdin {
			buffered := bufio.NewReaderSize(t.stdin, measure.HeadSize)
			head, _ = buffered.Peek(measure.HeadSize) // a read error recurs later
			t.stdin = buffered
		}
		var err error
		switch configures := bytes.Contains(head, []byte("ConsumerConfig values:")); {
		case f.format != "" && path == logs.Stdin, isConfiguration(path) && !snapshot.Detect(head):
			files = append(files, path)
			continue
		case snapshot.Detect(head) && m.Snapshot != nil:
			err = fmt.Errorf("--from %s: %s is already the snapshot; give only one", path, m.Snapshot.Name)
		case snapshot.Detect(head):
			m.Snapshot, err = readSnapshot(t.stdin, path)
		case measure.IsBrokerLog(head) && !configures:
			m.Logs, m.Stdin = append(m.Logs, path), t.stdin
		case gclog.Detect(head) && (!configures || path != logs.Stdin):
			err = readDecoded(t.stdin, path, func(plain io.Reader) error {
				pauses, err := gclog.Read(plain)
				m.Pauses.Merge(pauses)
				return err
			})
			if configures { // the JVM logs to the application's output
				files = append(files, path)
			}
		default:
			files = append(files, path)
		}
		if err = cmp.Or(err, t.guard.input(path)); err != nil {
			return false, err
		}
	}
	f.from = files
	return m.Snapshot != nil || m.Logs != nil || m.Pauses.Count > 0, nil
}

// readMeasured is read, and also takes measurements: those in --from, and f.measured.Snapshot if it is already set.
func (f *initFlags) readMeasured(ctx context.Context, t *terminal) (config *clientconfig.Config, err error) {
	measured, err := f.takeMeasurements(t)
	if err != nil {
		return nil, err
	}
	if !measured || f.from != nil {
		if config, err = f.read(t); err != nil || !measured {
			return config, err
		}
	}
	ofGroup := f.measured.Snapshot != nil || f.measured.Logs != nil
	if f.link && (f.measured.Snapshot != nil || f.from == nil) {
		return nil, errors.New("--link refers only to configuration files; omit it to copy measured values into the scenario")
	}
	request := measure.Request{Group: f.options.Group, Client: f.options.Client, Config: config}
	if config == nil {
		request.Group = cmp.Or(request.Group, f.consumer)
	}
	effective, workload, err := f.measured.Measure(ctx, request)
	if err != nil {
		return nil, err
	}
	if f.options.Measured = *workload; f.link {
		return config, nil
	}
	if ofGroup && effective.Group != nil {
		f.options.Group = "" // it only selected the group, whose name may need to change in a scenario
	}
	return effective, nil
}

// lintSnapshotFile checks the effective settings of every group in a snapshot file.
func (t *terminal) lintSnapshotFile(f *lintFlags, path string) reports.Linted {
	s, err := readSnapshot(t.stdin, path)
	if err != nil {
		_, _ = fmt.Fprintln(t.stderr, err)
		return reports.Linted{File: path, IsPath: true, Err: err}
	}
	result := t.lintSnapshot(f, s)
	for i := range result.Findings {
		result.Findings[i].Line, result.Findings[i].Column = 1, 1 // the first line has the groups
	}
	result.IsPath = true
	return result
}

// lintSnapshot checks the effective settings of every group that has or had members.
func (t *terminal) lintSnapshot(f *lintFlags, s *snapshot.Snapshot) reports.Linted {
	result, checked := reports.Linted{File: s.Name}, 0
	t.notify(s.Notes...)
	t.notify("Brokers never learn other client settings, such as heartbeat.interval.ms and request.timeout.ms, so their defaults are assumed.")
	for i := range s.Groups {
		g, one := &s.Groups[i], reports.Linted{}
		config, err := measure.Settings(s, g, measure.Request{})
		if err == nil {
			err = addFindings(&one, config, f.disabled)
		}
		if err != nil {
			t.notify("skipped: " + err.Error())
			continue
		}
		checked++
		for _, found := range one.Findings {
			found.Text = "group " + g.Name + ": " + found.Text
			result.Findings = append(result.Findings, found)
		}
	}
	if checked == 0 {
		result.Err = errors.New(s.Name + ": no group could be checked")
		_, _ = fmt.Fprintln(t.stderr, result.Err)
	}
	return result
}

// recordedConfig returns the settings that a cluster or a snapshot among the sources has for a group, or nil.
func recordedConfig(live *snapshot.Snapshot, sources []*logs.Source, group string) *clientconfig.Config {
	s := live
	for i := 0; s == nil && i < len(sources); i++ {
		if isSnapshot(sources[i].Name) {
			s, _ = readSnapshot(nil, sources[i].Name) // the reader of the logs reports errors
		}
	}
	if s == nil {
		return nil
	}
	return measure.ForIncident(s, group)
}
