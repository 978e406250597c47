package bellwether

import (
	"context"
	"fmt"

	"bellwether/internal/platform"
)

// LeadShards calls work in a goroutine each time that this process gets one of the shards, also after a restart of the
// daemon. Leadership.Shard says which. If work returns while it still leads, another host takes that shard; an error
// is logged. Timeout does not apply, as a host may rightly own no shard.
//
// LeadShards returns the error of ctx or a *RefusedError, after all work that is not stuck has returned. Each shard
// moves as soon as its own work has.
func (e Election) LeadShards(ctx context.Context, shards int, work Work) error {
	query := e.promises()
	query.Set("shards", fmt.Sprint(shards))
	metadata, err := e.wishes(query)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	s, since := newShare(ctx, e, shards, work), platform.Now()
	err = e.retry(ctx, func() error {
		socket, err := find(e.RunDir)
		if err != nil {
			return err
		}
		return s.serve(e.open(ctx, socket, query, metadata, since))
	})
	if ctx.Err() != nil {
		err = ctx.Err()
	}
	cancel()
	s.awaitWork()
	return err
}
