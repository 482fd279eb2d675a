package cdc

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"sync"

	"seikan/engine/foundation/notekey"
	"seikan/engine/foundation/release"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/schemadiff"
)

// A new run of a job has no checkpoint with the origins of renamed columns (exclusions.go). So each run keeps a note of its tables that
// have excluded columns. The plan of the next run compares them with the catalog, and its own note passes the origins to its enumerator.

// notedTable is an element of notekey.ExcludedColumns.
type notedTable struct {
	Path    record.TablePath  `json:"path"`
	Columns []notedColumn     `json:"columns"`
	Origins map[string]origin `json:"origins,omitempty"`
}

type notedColumn struct {
	Name string      `json:"name"`
	Kind record.Kind `json:"kind"`
}

// exclusionsNote returns the note for some tables, or "" if none has excluded columns.
func exclusionsNote(capture Capture, tables []*record.Schema) string {
	var all []notedTable
	for _, t := range tables {
		if capture.Visible(t) == t {
			continue
		}
		noted := notedTable{Path: t.Path, Origins: originsOf(t)}
		for _, c := range t.Columns {
			noted.Columns = append(noted.Columns, notedColumn{c.Name, c.Type.Kind})
		}
		all = append(all, noted)
	}
	if all == nil {
		return ""
	}
	text, _ := json.Marshal(all) // plain data
	return string(text)
}

// readExclusionsNote returns the noted tables by name, with only the names and kinds of their columns, and the origins.
func readExclusionsNote(ctx context.Context, notes plugin.Notes, pipeline int) (map[string]*record.Schema, error) {
	text, err := notes.Get(ctx, notekey.ExcludedColumns(pipeline))
	var all []notedTable
	if text != "" {
		err = json.Unmarshal([]byte(text), &all)
	}
	if err != nil {
		return nil, fmt.Errorf("read the columns that the job has excluded: %w", err)
	}
	tables := map[string]*record.Schema{}
	for _, noted := range all {
		t := &record.Schema{Path: noted.Path}
		for _, c := range noted.Columns {
			t.Columns = append(t.Columns, record.Column{Name: c.Name, Type: record.Type{Kind: c.Kind}})
		}
		tables[t.Table()] = withOrigins(t, noted.Origins)
	}
	return tables, nil
}

// knownOrigins has the origins that a plan knows and the catalog does not.
type knownOrigins struct {
	listed   func(origin) bool         // reports whether the lists exclude a name
	logged   map[string]*record.Schema // the tables of the checkpoint
	earlier  map[string]*record.Schema // those of the last run; nil if there is a checkpoint, or if the job keeps no note
	inferred sync.Map                  // by table, the origins for the first definition that the plan has seen
}

func (k *knownOrigins) load(ctx context.Context, job plugin.Job) error {
	saved, err := SavedTables(ctx, job)
	k.logged = byName(saved)
	mayRunOnOlderNodes := job.ID != "" && !job.Has(release.Feeds)
	if err != nil || len(saved) > 0 || job.JobNotes == nil || mayRunOnOlderNodes {
		return err
	}
	k.earlier, err = readExclusionsNote(ctx, job.JobNotes, job.Pipeline)
	if err != nil || len(k.earlier) > 0 {
		return err
	}
	job.Saved = job.LastSaved // releases before 0.6.0 have written no note
	saved, err = SavedTables(ctx, job)
	maps.Copy(k.earlier, byName(saved))
	if hadOtherSource := retry.IsPermanent(err); hadOtherSource {
		return nil
	}
	return err
}

// of returns the origins of the columns of a table.
func (k *knownOrigins) of(t *record.Schema) map[string]origin {
	if t.Options[originsOption] != "" {
		return originsOf(t)
	}
	if older := k.logged[t.Table()]; older != nil {
		return originsOf(older)
	}
	earlier := k.earlier[t.Table()]
	if earlier == nil {
		return nil
	}
	origins, known := k.inferred.Load(t.Table())
	if !known {
		origins, _ = k.inferred.LoadOrStore(t.Table(), k.infer(earlier, t))
	}
	return origins.(map[string]origin)
}

// infer returns the origins of the columns of after that may be excluded ones of before. If such a column is gone and none has its
// place and type, any new column may be it.
func (k *knownOrigins) infer(before, after *record.Schema) map[string]origin {
	known, renames := originsOf(before), likelyRenames(before, after)
	origins := map[string]origin{}
	for _, c := range before.Columns {
		from, renamed := known[c.Name]
		if !renamed {
			from = origin{before.Path, c.Name}
		}
		if !k.listed(from) {
			continue
		}
		name := schemadiff.NameAfter(c.Name, renames)
		isGone := after.Index(name) < 0
		for _, now := range after.Columns {
			mayBeSame := now.Name == name || (isGone && before.Index(now.Name) < 0)
			if mayBeSame && from != (origin{after.Path, now.Name}) {
				origins[now.Name] = from
			}
		}
	}
	return origins
}

// pass reports the columns that a new run excludes only for their earlier names, and writes the run's note.
func (k *knownOrigins) pass(ctx context.Context, job plugin.Job, capture Capture) error {
	if k.earlier == nil {
		return k.noteLogged(ctx, job, capture)
	}
	var tables []*record.Schema
	for _, t := range capture.Tables() {
		visible, origins := capture.Visible(t), map[string]origin{}
		for name, from := range k.of(t) {
			if visible.Index(name) >= 0 {
				continue
			}
			origins[name] = from
			if !k.listed(origin{t.Path, name}) {
				rename := record.ColumnChange{Kind: record.RenameColumn, OldName: from.Column, Column: t.Columns[t.Index(name)]}
				job.Report(takenForExcluded(t, rename))
			}
		}
		tables = append(tables, withOrigins(t, origins))
	}
	if job.Checked {
		return nil
	}
	return job.JobNotes.Set(ctx, notekey.ExcludedColumns(job.Pipeline), exclusionsNote(capture, tables))
}

// noteLogged writes the note of a restored run that has none, because an earlier release has begun it.
func (k *knownOrigins) noteLogged(ctx context.Context, job plugin.Job, capture Capture) error {
	if len(k.logged) == 0 || job.JobNotes == nil || job.Checked || job.Started {
		return nil
	}
	key := notekey.ExcludedColumns(job.Pipeline)
	if noted, err := job.JobNotes.Get(ctx, key); err != nil || noted != "" {
		return err
	}
	text := exclusionsNote(capture, slices.Collect(maps.Values(k.logged)))
	if text == "" {
		return nil
	}
	return job.JobNotes.Set(ctx, key, text)
}

// withNotedOrigins returns the planned tables with the origins that the plan has noted.
func (e *enumerator) withNotedOrigins(ctx context.Context, planned []*record.Schema) ([]*record.Schema, error) {
	if e.task.Notes == nil || exclusionsNote(e.source.capture, planned) == "" {
		return planned, nil
	}
	noted, err := readExclusionsNote(ctx, e.task.Notes, e.task.Pipeline)
	tables := make([]*record.Schema, len(planned))
	for i, t := range planned {
		tables[i] = t
		if n := noted[t.Table()]; n != nil {
			tables[i] = withOrigins(t, originsOf(n))
		}
	}
	return tables, err
}

// noteExclusions keeps the note current before each section.
func (e *enumerator) noteExclusions(ctx context.Context) error {
	text := exclusionsNote(e.source.capture, e.Next.Tables)
	if text == e.excluding || e.task.Notes == nil {
		return nil
	}
	if err := e.task.Notes.Set(ctx, notekey.ExcludedColumns(e.task.Pipeline), text); err != nil {
		return err
	}
	e.excluding = text
	return nil
}
