package iceberg

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	ice "github.com/apache/iceberg-go"

	"seikan/engine/connector/iceberg/catalog"
	"seikan/engine/connector/iceberg/datafile"
	"seikan/engine/connector/iceberg/table"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
)

// splitSize is the size above which several readers share a file.
const splitSize = 32 << 20

// splitData is a range of the row groups of a data file.
type splitData struct {
	File  *datafile.File `json:"file"`
	Part  int            `json:"part"`
	Parts int            `json:"parts"`
	// Snapshot has the deletes that apply; it is 0 if there are none.
	Snapshot int64 `json:"snapshot,omitempty"`
}

type enumerator struct {
	*source
	task    plugin.Task
	planned map[string]*int64 // by table: the last snapshot, see snapshotRange.next
}

func (s *source) Enumerator(_ context.Context, task plugin.Task, state *plugin.State) (plugin.Enumerator, error) {
	e := &enumerator{source: s, task: task, planned: map[string]*int64{}}
	if state != nil {
		return e, retry.Permanent(json.Unmarshal(state.Data, &e.planned))
	}
	return e, nil
}

func (e *enumerator) Discover(ctx context.Context) (plugin.Discovery, error) {
	found := plugin.Discovery{Done: !e.streaming, Again: e.interval}
	planned := maps.Clone(e.planned)
	for _, t := range e.tables {
		name := t.name.String()
		if planned[name] != nil && !e.streaming {
			continue
		}
		stored, err := e.load(ctx, retry.Outage(e.task.Log), t)
		if err != nil {
			return plugin.Discovery{}, err
		}
		if e.streaming && stored.SchemaID != t.schemaID {
			e.task.Report(report.Difference{Code: report.SchemaDiffers, Table: t.schema.Table(),
				Cause: "the table's columns have changed, and the job reads the old ones", Remedy: "stop the job and restore it"})
		}
		p := planner{sourceTable: t, current: stored, readers: e.readers}
		if planned[name], err = p.plan(ctx, planned[name]); err != nil {
			return plugin.Discovery{}, t.fail(err)
		}
		found.Splits = append(found.Splits, p.splits...)
	}
	e.planned = planned
	return found, nil
}

func (e *enumerator) Snapshot() (plugin.State, error) {
	data, err := json.Marshal(e.planned)
	return plugin.State{Version: 1, Data: data}, err
}

func (*enumerator) Close() error { return nil }

// planner finds the splits of one version of a table.
type planner struct {
	*sourceTable
	current *catalog.Table
	readers int
	splits  []plugin.Split
}

func (p *planner) plan(ctx context.Context, after *int64) (planned *int64, _ error) {
	last, missing := p.last(p.current.Metadata)
	whole, appends, err := p.next(p.current.Metadata, last, after)
	if err = cmp.Or(missing, err); err != nil || last == nil {
		return new(int64), retry.Permanent(err)
	}
	if whole != nil {
		err = p.planWhole(ctx, whole)
	}
	for _, s := range appends {
		if err == nil && s.Properties()["operation"] != "replace" && (p.startTime == nil || s.Time >= *p.startTime) {
			err = p.planAppends(ctx, s)
		}
	}
	return &last.ID, err
}

func hasDeletes(m ice.ManifestFile) bool { return m.ManifestContent() == ice.ManifestContentDeletes }

func (p *planner) planWhole(ctx context.Context, s *catalog.Snapshot) error {
	list, err := table.Manifests(ctx, p.current, s)
	if err != nil {
		return err
	}
	var deletes int64
	if slices.ContainsFunc(list, hasDeletes) {
		deletes = s.ID
	}
	list = slices.DeleteFunc(list, func(m ice.ManifestFile) bool {
		return hasDeletes(m) || !p.pruner.keepsManifest(p.current.Spec(int(m.PartitionSpecID())), m)
	})
	var files []*datafile.File
	err = table.LiveFiles(ctx, p.current, list, p.pruner.columns, func(_ ice.ManifestFile, f *datafile.File) { files = append(files, f) })
	slices.SortStableFunc(files, func(a, b *datafile.File) int { // readers cache the deletes of one partition
		return cmp.Or(cmp.Compare(a.PartitionKey(), b.PartitionKey()), cmp.Compare(a.Sequence, b.Sequence))
	})
	for i, f := range files {
		err = cmp.Or(err, p.add(s, i, f, deletes))
	}
	return err
}

func (p *planner) planAppends(ctx context.Context, s *catalog.Snapshot) error {
	list, err := table.Manifests(ctx, p.current, s)
	summary, n := s.Properties(), 0
	inexpressible := retry.Permanent(advice.Errorf(
		"snapshot %d (%s) deletes or replaces rows, which an incremental read cannot express; read the whole table again",
		advice.Plain(s.ID), advice.Plain(summary["operation"])))
	if summary.GetInt("deleted-data-files", 0) > 0 {
		return inexpressible
	}
	for _, m := range list {
		if err != nil || m.SnapshotID() != s.ID {
			continue
		}
		err = table.Entries(ctx, p.current, m, p.pruner.columns, func(entry ice.ManifestEntry, f *datafile.File) error {
			switch added := entry.Status() == ice.EntryStatusADDED; {
			case entry.Status() == ice.EntryStatusEXISTING, added && entry.SnapshotID() != s.ID, !added && hasDeletes(m):
				return nil
			case !added || hasDeletes(m):
				return inexpressible
			}
			n++
			return p.add(s, n, f, 0)
		})
	}
	return err
}

// add plans the nth file of a snapshot.
func (p *planner) add(s *catalog.Snapshot, n int, f *datafile.File, deletes int64) error {
	if !p.pruner.keepsFile(p.current.Spec(f.Spec), f) {
		return nil
	}
	f.Nulls = nil
	f.Lower = nil
	f.Upper = nil
	pieces := max(1, min(int64(p.readers), f.Size/splitSize))
	for i := range pieces {
		data, err := json.Marshal(splitData{File: f, Part: int(i), Parts: int(pieces), Snapshot: deletes})
		if err != nil {
			return err
		}
		p.splits = append(p.splits, plugin.Split{ID: fmt.Sprintf("%s %d/%d", digest(p.name, s.ID, n, f.Path), i, pieces), Table: p.name.String(), Data: data, Bytes: f.Size / pieces, Rows: f.Rows / pieces})
	}
	return nil
}
