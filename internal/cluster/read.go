package cluster

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"simulate/internal/progress"
	"simulate/internal/snapshot"
)

// DefaultMaxRecords is about 500 MB of offset commits.
const DefaultMaxRecords = 5_000_000

// Options select what Read reads.
type Options struct {
	Groups     []string  // names and patterns; none selects all
	Since      time.Time // zero reads all history
	MaxRecords int       // of __consumer_offsets, over all partitions; 0 is DefaultMaxRecords
}

// Read returns the groups with their settings, topics and history. What a missing right hides is a note in the snapshot.
func (c *Client) Read(ctx context.Context, o Options) (*snapshot.Snapshot, error) {
	progress.From(ctx).Begin("describing groups", 0)
	s, err := c.Describe(ctx, o.Groups)
	if err != nil {
		return nil, err
	}
	if err := c.readConfigs(ctx, s); err != nil {
		return nil, err
	}
	const instead = "; without it, analyze --follow watches the groups"
	switch err := c.readHistory(ctx, s, o); {
	case errors.Is(err, kerr.TopicAuthorizationFailed):
		s.Note("Read on the topic " + offsetsTopic + " would add the history of rebalances and the members' timeouts" + instead)
	case errors.Is(err, kerr.UnknownTopicOrPartition), errors.Is(err, kerr.InvalidTopicException):
		s.Note("this cluster does not expose " + offsetsTopic + ", which has the history and the members' timeouts" + instead)
	case err != nil:
		return nil, err
	}
	progress.From(ctx).Begin("measuring record rates", 0)
	return s, c.readTopics(ctx, s)
}

// Sampler returns a function for Snapshot.Next. A broker's restart is worth watching, so a failure only skips the
// sample. warn is called once for each outage.
func (c *Client) Sampler(patterns []string, warn func(error)) func(context.Context) (*snapshot.Snapshot, error) {
	failing := false
	return func(ctx context.Context) (*snapshot.Snapshot, error) {
		s, err := c.Describe(ctx, patterns)
		if err != nil && !failing && ctx.Err() == nil {
			warn(err)
		}
		if failing = err != nil; failing {
			return nil, ctx.Err()
		}
		sampled := map[string]bool{}
		for _, change := range s.Changes {
			sampled[change.Group] = true
		}
		s.Groups = slices.DeleteFunc(s.Groups, func(g snapshot.Group) bool { return !sampled[g.Name] })
		return s, nil
	}
}
