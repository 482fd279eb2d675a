package node

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"seikan/appliance/history"
	"seikan/db/views"
	"seikan/engine/foundation/clock"
	"seikan/engine/foundation/outage"
)

// adoptRequest asks a holder to copy the history of the node at an address.
type adoptRequest struct {
	partRequest
	Addr string `json:"addr"`
}

// markElsewhere tells seikan sql whether it must ask the node instead of reading the file, and at which address.
func (r *record) markElsewhere(elsewhere bool) {
	path := filepath.Join(r.Config.StateDir, views.ElsewhereFile)
	var err error
	if elsewhere {
		err = os.WriteFile(path, []byte(r.holders.network.Advertised()), 0o600)
	} else {
		err = os.Remove(path)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		r.Log.Warn("seikan sql may not find the current history on this host; use it with --at", "error", err)
	}
}

// handOver deletes the history of a node without a replica, once every holder has merged all of it.
func (r *record) handOver(ctx context.Context) {
	removeParts(r.Config.StateDir)
	failures := outage.Log{To: r.Log, Tolerate: 60, What: "this node keeps its history file until the nodes with a replica have copied it"}
	adopted := map[string]bool{} // by node ID
	for more := true; more; more = clock.Sleep(ctx, 5*time.Second) == nil {
		if _, err := os.Stat(r.file()); errors.Is(err, fs.ErrNotExist) {
			return
		}
		err := r.offer(ctx, adopted)
		if err == nil {
			r.Log.Info("the nodes with a replica have copied the history of this node; deleting it here")
			err = views.Remove(r.file())
		}
		failures.Note(ctx, err)
	}
}

// offer asks the holders that have not adopted the history to do so. It returns nil if all of them have.
func (r *record) offer(ctx context.Context, adopted map[string]bool) error {
	holders := r.holders.all()
	if len(holders) == 0 {
		return errNoHolder
	}
	if err := r.upgradeFile(ctx); err != nil {
		return err
	}
	oldest, err := r.oldest(ctx)
	if err != nil {
		return err
	}
	until := time.Now().Add(time.Hour) // the clock of another node may be ahead
	q := adoptRequest{partRequest{oldest.UnixMilli(), until.UnixMilli()}, r.holders.network.Advertised()}
	var failed error
	for _, m := range holders {
		if adopted[m.ID] {
			continue
		}
		if err := methodHolderAdopt.Call(ctx, r.peers.To(m.Addr), q, nil); err != nil {
			failed = errors.Join(failed, fmt.Errorf("node %s: %w", m.Addr, err))
			continue
		}
		adopted[m.ID] = true
	}
	return failed
}

// upgradeFile moves all rows of an earlier release into the tables from which parts are made.
func (r *record) upgradeFile(ctx context.Context) error {
	w, err := views.Create(r.file(), r.Version, r.Log)
	if err != nil {
		return err
	}
	for more := true; more && err == nil; {
		more, err = w.Upkeep(ctx, time.Now())
	}
	return errors.Join(err, w.Close())
}

func (r *record) adopt(ctx context.Context, q adoptRequest) error {
	if err := r.room(); err != nil {
		return err
	}
	_, err := r.withKeeper(ctx, func(ctx context.Context, k *history.Keeper) error {
		return k.Adopt(ctx, q.Addr, time.UnixMilli(q.Since), time.UnixMilli(q.Until))
	})
	return err
}
