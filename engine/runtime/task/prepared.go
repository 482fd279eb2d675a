package task

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"

	"seikan/db/state"
	"seikan/engine/foundation/retry"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/schemadiff"
)

// Save modes create a target before a checkpoint has the definition of its source table. If the job starts again in
// between, the source may find another definition. So the definitions are recorded first, and a source with the trait
// Evolves passes on the difference.

// preparedBefore returns the plugin.Task.Prepared of a pipeline. It reads the state once, at the first call.
func preparedBefore(jobs *state.Jobs, p *plan.Pipeline, task plugin.Task) func(context.Context) (map[string][]*record.Schema, error) {
	if p.Source == nil || !p.Source.Source.Traits().Evolves {
		return nil
	}
	var mu sync.Mutex
	var tables map[string][]*record.Schema
	return func(ctx context.Context) (_ map[string][]*record.Schema, err error) {
		mu.Lock()
		defer mu.Unlock()
		if tables == nil {
			tables, err = preparedTables(ctx, jobs, task)
		}
		return tables, err
	}
}

// preparedTables returns all definitions with which a pipeline has begun to prepare targets, by source table.
func preparedTables(ctx context.Context, jobs *state.Jobs, task plugin.Task) (map[string][]*record.Schema, error) {
	stored, err := jobs.Prepared(ctx, task.JobID, int64(task.Pipeline))
	if err != nil {
		return nil, fmt.Errorf("read the prepared tables: %w", err)
	}
	out := map[string][]*record.Schema{}
	for _, data := range stored {
		tables, err := decodeTables(data)
		if err != nil {
			return nil, retry.Permanent(fmt.Errorf("read the prepared tables: %w", err))
		}
		for _, t := range tables {
			out[t.Table()] = append(out[t.Table()], t)
		}
	}
	return out, nil
}

// prepareRecorded records the definitions of the source tables behind some tables of a sink, and calls prepare.
func prepareRecorded(ctx context.Context, jobs *state.Jobs, p *plan.Pipeline, s *plan.SinkNode, names []string, task plugin.Task, prepare func(plugin.Task) error) error {
	if task.Prepared == nil {
		return prepare(task)
	}
	named := func(t plan.Target) bool {
		return p.Sinks[t.Sink] == s && slices.Contains(names, s.Tables[t.Table].Table)
	}
	var tables []*record.Schema
	for _, t := range p.Source.Tables {
		if slices.ContainsFunc(p.Targets(t.Table()), named) {
			tables = append(tables, t)
		}
	}
	earlier, err := task.Prepared(ctx)
	if err != nil {
		return err
	}
	for _, t := range tables {
		differs := func(before *record.Schema) bool { return len(schemadiff.Between(before, t)) > 0 }
		task.Redefined = task.Redefined || slices.ContainsFunc(earlier[t.Table()], differs)
	}
	data, err := encodeTables(tables)
	if err != nil {
		return err
	}
	if err := jobs.AddPrepared(ctx, task.JobID, int64(task.Pipeline), data); err != nil {
		return err
	}
	err = prepare(task)
	if retry.IsPermanent(err) { // a table that the job has refused remains the user's, with all its columns
		return errors.Join(err, jobs.RemovePrepared(ctx, task.JobID, int64(task.Pipeline), data))
	}
	return err
}

// encodeTables compresses definitions, because they are stored in the state database.
func encodeTables(tables []*record.Schema) ([]byte, error) {
	plain := make([]record.Schema, len(tables))
	for i, t := range tables {
		plain[i] = *t
		plain[i].Options = nil // they describe the source, not the target
	}
	var out bytes.Buffer
	w := gzip.NewWriter(&out)
	err := json.NewEncoder(w).Encode(plain)
	err = errors.Join(err, w.Close())
	return out.Bytes(), err
}

func decodeTables(data []byte) ([]*record.Schema, error) {
	r, err := gzip.NewReader(bytes.NewReader(data))
	if err != nil {
		return nil, err
	}
	var tables []*record.Schema
	err = json.NewDecoder(r).Decode(&tables)
	return tables, err
}
