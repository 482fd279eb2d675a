package scan

import (
	"context"

	"seikan/engine/plugin"
)

// incremental carries the token of a single split from one run to the next.
type incremental struct{ *enumerator }

var _ plugin.SplitListener = incremental{}

func (e incremental) key() string {
	return e.task.History.Scope(e.source.Readings[0].Schema().Table()) + e.source.HistoryKey
}

// Discover starts the split at the token of the previous run. Discovery ends only once the new token is claimed.
func (e incremental) Discover(ctx context.Context) (plugin.Discovery, error) {
	if e.Listed {
		return plugin.Discovery{Done: e.Claimed}, nil
	}
	known, err := e.task.History.Known(ctx)
	if err != nil {
		return plugin.Discovery{}, err
	}
	found, err := e.enumerator.Discover(ctx)
	if err != nil {
		return found, err
	}
	token, _ := known(e.key())
	found.Splits[0].At.Token = []byte(token)
	found.Done = false
	return found, nil
}

// SplitsRead records the final token of the split for the next run.
func (e incremental) SplitsRead(ctx context.Context, splits []plugin.Split) error {
	err := e.claim(ctx, splits[0].At.Token)
	e.Claimed = err == nil
	return err
}

func (e incremental) claim(ctx context.Context, token []byte) error {
	if _, err := e.task.History.Known(ctx); err != nil { // Claim skips keys that were delivered since the last call of Known
		return err
	}
	_, err := e.task.History.Claim(ctx, map[string]string{e.key(): string(token)})
	return err
}
