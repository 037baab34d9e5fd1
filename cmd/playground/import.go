package main

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"simulate/clientconfig"
	"simulate/internal/measure"
	"simulate/internal/snapshot"
	"simulate/sim/metrics"
	"simulate/starter"
)

// importConfig turns a client configuration or a group of a cluster snapshot into a scenario, as simulate init --from
// does. A scenario stays as it is.
func importConfig(text, group string) (*generated, error) {
	if strings.TrimSpace(text) == "" {
		return nil, errors.New("the configuration is empty; paste one first")
	}
	if _, err := load(text); err == nil || strings.Contains(text, "[[fleet]]") {
		return &generated{Text: text}, err
	}
	config, workload, err := readConfig(text, group)
	if err != nil {
		return nil, err
	}
	o := starter.Options{Config: config, Measured: *workload, File: fileName, Shape: starter.ProductionShape}
	written, err := starter.Write(context.Background(), o)
	warnings := config.Warnings()
	report := fmt.Sprintf("Imported with %s. Check the assumed values in the TOML.\n\nsimulate init --from writes the same scenario.\n%s",
		metrics.Plural(len(warnings), "warning"), strings.Join(warnings, "\n"))
	return &generated{string(written), report}, err
}

func readConfig(text, group string) (*clientconfig.Config, *measure.Workload, error) {
	if !snapshot.Detect([]byte(text)) {
		config, err := clientconfig.ReadFiles([]clientconfig.File{{Name: "configuration", Text: []byte(text)}}, clientconfig.Options{})
		return config, new(measure.Workload), err
	}
	cluster, err := snapshot.Read("snapshot", strings.NewReader(text))
	if err != nil {
		return nil, nil, err
	}
	sources := measure.Sources{Snapshot: cluster}
	return sources.Measure(context.Background(), measure.Request{Group: group})
}
