package sink

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/plugin/savemode"
	"seikan/engine/record"
)

// stager chooses between the staging table and the table itself, for a writer whose sink replaces old rows.
type stager struct {
	table, staging *sink
	created        bool // the staging table exists
	rows           bool // this writer has staged rows
	direct         bool // the job has replaced the old rows
	postponed      bool // it does so at its end, see linked.go
}

// stagerState is the saved state of a writer with a stager. Writers of earlier versions save none: their old rows were
// deleted when the job started.
type stagerState struct {
	Direct bool `json:"direct,omitempty"` // rows of the job have been published, or will be with the checkpoint
	Kept   bool `json:"kept,omitempty"`   // the staging table has rows of the checkpoint, which are published at the end
	Done   bool `json:"done,omitempty"`   // nothing is left to write; a restore may still start the writer again

	Target string `json:"target,omitempty"` // the key of the table, if Direct or Kept is set
}

// newStager returns nil if the old rows are gone already, or if the writer only alters the table.
func (s *sink) newStager(task plugin.Task, states []plugin.State) (*stager, error) {
	if !s.stages() || task.Revision != "" {
		return nil, nil
	}
	out := &stager{table: s, staging: s.staging(task.JobID)}
	for _, state := range states {
		var old stagerState
		if state.Version == 0 {
			return nil, nil
		}
		if err := json.Unmarshal(state.Data, &old); err != nil || state.Version != 1 {
			return nil, fmt.Errorf("the saved state of Jdbc has version %d, but this program reads only version 1; restore with the version that saved it", state.Version)
		}
		if old.Done {
			return nil, nil
		}
		if old.Target != "" && old.Target != s.key() {
			return nil, savemode.Retargeted(old.Target, s.key())
		}
		out.direct = out.direct || old.Direct
		out.rows = out.rows || old.Kept
	}
	return out, nil
}

// choose sets the table for the rows of a transaction, inside it.
func (w *tableWriter) choose(ctx context.Context) error {
	g := w.stager
	r := g.table.replacement(w.task.JobID)
	if err := r.Lock(ctx, w.conn, r.Key, true); err != nil {
		return err
	}
	replaced := false
	if d := g.table.Dialect.Abilities().Publisher; d != nil {
		var err error
		if replaced, err = d.Hold(ctx, w.conn, r); err != nil {
			return err
		}
	}
	owner, err := r.Owner(ctx, w.conn)
	if replaced {
		owner = w.task.JobID
	}
	switch {
	case err != nil:
		return err
	case owner == w.task.JobID:
		g.direct = true
		return w.writeTo(g.table)
	case g.direct:
		return retry.Permanent(advice.Errorf("another job has replaced the rows of table %s since this job (%s) began to replace "+
			"them, so this job adds nothing more; "+
			"run one job at a time, and submit this one again if its data is the right one",
			g.table.tableName(), advice.Plain(w.task.JobID)))
	case !g.created:
		if there, err := w.createStaging(ctx, g.table, g.staging); err != nil || !there {
			return errors.Join(err, w.writeTo(g.table)) // the first row will show that the table is missing
		}
	}
	return w.writeTo(g.staging)
}

// openStaging creates the staging table if rows still go there, in its own transaction.
func (w *tableWriter) openStaging(ctx context.Context) error {
	err := w.transaction(ctx, w.choose)
	w.stager.created = err == nil && w.s == w.stager.staging
	return err
}

// prepared returns what the committer must publish. last says that the table must be published even without rows.
func (g *stager) prepared(barrier record.Barrier, last bool) (out plugin.Prepared, err error) {
	publishes := g.rows && !g.direct
	keeps := publishes && (g.postponed || barrier.Provisional) && barrier.Kind != record.CompletedPoint
	if last || publishes {
		data, err := json.Marshal(publication{Last: last, Keep: keeps})
		if err != nil {
			return out, err
		}
		out.Commits = []plugin.State{{Version: 1, Data: data}}
	}
	state := stagerState{Direct: g.direct || (publishes && !keeps), Kept: keeps, Done: barrier.Kind == record.CompletedPoint}
	if state.Direct || state.Kept {
		state.Target = g.table.key()
	}
	data, err := json.Marshal(state)
	out.Writer = plugin.State{Version: 1, Data: data}
	return out, err
}
