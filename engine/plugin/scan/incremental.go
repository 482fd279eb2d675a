package scan

import (
	"context"

	"seikan/engine/plugin"
)

// incremental carries the token of a single split from one run to the next.
type incremental struct{ *enumerator }

func (e incremental) Discover(ctx context.Context) (plugin.Discovery, error) {
	if e.Listed {
		return plugin.Discovery{Done: e.Claimed}, nil
	}
	known, err := e.task.History.Known(ctx)
	if err != nil {
		return plugin.Discovery{}, err
	}
	found, err := e.enumerator.Discover(ctx)
	token, _ := known(e.source.HistoryKey)
	found.Splits[0].At.Token, found.Done = []byte(token), false
	return found, err
}

func (e incremental) SplitsRead(ctx context.Context, splits []plugin.Split) error {
	_, err := e.task.History.Known(ctx) // Claim skips keys that were delivered since the last look
	if err == nil {
		_, err = e.task.History.Claim(ctx, map[string]string{e.source.HistoryKey: string(splits[0].At.Token)})
	}
	e.Claimed = err == nil
	return err
}
