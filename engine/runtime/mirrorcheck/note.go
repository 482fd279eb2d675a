package mirrorcheck

import (
	"context"
	"encoding/json"
	"slices"
	"time"

	"seikan/engine/foundation/notekey"
	"seikan/engine/foundation/retry"
)

// The change that has raised a suspicion is not read again. So a note keeps the tables for later attempts until they are compared.

// lastSave limits the time that the note adds to the end of a subtask.
const lastSave = 2 * time.Second

// keepNote takes over the tables of the note, and keeps it up to date until ctx ends.
func (w *Watch) keepNote(ctx context.Context) {
	key := notekey.SuspectedTables(w.Task.Pipeline, w.Task.Subtask)
	patient := retry.Policy{First: time.Second, Max: time.Minute}
	var stored []string
	err := patient.Do(ctx, func() error {
		text, err := w.Task.Notes.Get(ctx, key)
		if err != nil || text == "" {
			return err
		}
		return json.Unmarshal([]byte(text), &stored)
	})
	if err != nil {
		return
	}
	w.resume(stored, time.Now())
	save := func(ctx context.Context) error {
		tables := w.unsettledTables()
		if slices.Equal(tables, stored) {
			return nil
		}
		text, _ := json.Marshal(tables) // strings always encode
		if err := w.Task.Notes.Set(ctx, key, string(text)); err != nil {
			return err
		}
		stored = tables
		return nil
	}
	for ctx.Err() == nil {
		select {
		case <-ctx.Done():
		case <-w.changed:
			_ = patient.Do(ctx, func() error { return save(ctx) }) // the last save follows
		}
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), lastSave)
	defer cancel()
	if err := save(ctx); err != nil {
		w.Task.Log.Debug("cannot note the tables that are yet to be compared", "error", err)
	}
}

// resume suspects the tables of an earlier attempt. They wait, because the lag is not known before the source has delivered a change.
func (w *Watch) resume(tables []string, now time.Time) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, name := range tables {
		if w.tables[name] == nil {
			w.tables[name] = &watched{suspected: true, unsettled: true, notBefore: now.Add(firstPause)}
		}
	}
	signal(w.wake)
}

func (w *Watch) unsettledTables() (names []string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for name, t := range w.tables {
		if t.unsettled {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

func signal(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}
