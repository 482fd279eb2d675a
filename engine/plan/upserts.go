package plan

import (
	"context"
	"slices"
	"strings"
	"sync/atomic"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/release"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/readiness"
	"seikan/engine/record"
)

// This file has the rule for an upsert whose rows lack columns in which the target has values:
//
//	The job has write_mode = replace, or deletes the old rows   the rows are replaced
//	It ran before release.KeptColumns, and has no write_mode    the rows are replaced, and the run reports that
//	The server can merge                                        the rows are merged
//	The job has begun, or has reviewed changes of its schema    the rows are replaced, and the run reports that
//	Otherwise                                                   the job is refused
//
// Columns that a merge erases too are treated as if the server could not merge, except that write_mode = merge makes no job new.

// Upsert describes the rows that a sink is about to get.
type Upsert struct {
	Input   *record.Schema
	Changes bool // some rows are updates
	Sparse  bool // some rows have record.RowNote.Absent
	// Begun indicates that the save modes have accepted the table, so that the job is not refused any more.
	Begun bool
	// Unreported indicates rows outside a run, as in a repair. No report would name what they erase, so write_mode = auto means merge.
	Unreported bool
}

// upsertRule has what the rule needs to know about the job of a plugin.ReplacingSink.
type upsertRule struct {
	mode      string // see plugin.WriteModeOption
	documents bool   // the sink has plugin.MergesDocuments
	common    plugin.Job
	pipeline  int
	block     *SinkNode
	merges    *atomic.Bool // KeepColumns has made the sink merge
}

// upsertRuleOf returns nil if the rule has nothing to decide.
func (b *builder) upsertRuleOf(p *Pipeline, block *SinkNode, sink plugin.ResolvedSink, opts *option.Values) *upsertRule {
	if sink.ReplacingSink == nil {
		return nil
	}
	mode := opts.String(plugin.WriteModeOption.Key)
	if mode == plugin.WriteReplace {
		return nil
	}
	return &upsertRule{mode: mode, documents: block.Factory.Upserts == plugin.MergesDocuments, common: b.common, pipeline: p.ID, block: block,
		merges: new(atomic.Bool)}
}

// mergesDocuments reports whether a node is a sink that tells absent fields from nulls.
func mergesDocuments(n *node) bool {
	f, found := plugin.FindSink(n.name)
	return n.kind == "sink" && found && f.Upserts == plugin.MergesDocuments
}

// MayMergeFields reports whether the rows of a table may be parts of documents.
func (t *SinkTable) MayMergeFields() bool { return t.mayMergeFields }

// MergesFields reports whether the next rows leave the fields that they lack as they are in the target.
func (t *SinkTable) MergesFields() bool {
	return t.mayMergeFields && (t.upserts == nil || t.upserts.merges.Load())
}

func mayMergeFields(p *Pipeline, f *plugin.SinkFactory, opts *option.Values) bool {
	if !p.Source.NotesAbsent || f.Upserts != plugin.MergesDocuments {
		return false
	}
	mode := opts.String(plugin.WriteModeOption.Key)
	mayReplace := opts.Given("exclusive") // such a target loses the fields that the source lacks
	return mode == plugin.WriteMerge || (mode != plugin.WriteReplace && !mayReplace)
}

// MayErase reports whether KeepColumns has anything to do.
func (t *SinkTable) MayErase() bool { return t.upserts != nil }

// KeepColumns applies the rule for upserts that lack columns. It makes the sink merge, reports a difference, or returns a permanent
// error. It changes nothing in the target.
func (t *SinkTable) KeepColumns(ctx context.Context, task plugin.Task, u Upsert) error {
	rule := t.upserts
	if rule == nil {
		return nil
	}
	if u.Unreported {
		merging := *rule
		merging.mode = plugin.WriteMerge
		rule = &merging
	}
	found, err := t.replacement(ctx, task, u)
	if err != nil && task.DryRun { // the save modes meet the same problem, and know what it means for a check
		return nil
	}
	if err != nil {
		return err
	}
	lacksFields := u.Sparse && rule.documents && found.Merge != nil
	if len(found.Erased) == 0 && len(found.Unkept) == 0 && !lacksFields {
		return nil
	}
	if t.DataReplacer != nil && len(t.DataReplacer.Replaces(ctx)) > 0 {
		return nil
	}
	if len(found.Unkept) > 0 {
		if err := rule.refuseUnkept(ctx, u, found.Unkept); err != nil {
			return err
		}
		task.Report(report.Difference{Code: report.ValuesNulled, Table: t.Table, Example: strings.Join(found.Unkept, ", "),
			Cause:  "the target indexes columns without storing them, so an upsert that lacks them erases their values",
			Remedy: addOrReplaceAll})
	}
	if len(found.Erased) == 0 && !lacksFields {
		return nil
	}
	old, err := rule.isOld(ctx, found)
	if err != nil {
		return err
	}
	if !old && found.Merge != nil {
		found.Merge()
		rule.merges.Store(true)
		return nil
	}
	if len(found.Erased) == 0 {
		return nil
	}
	if !old && !u.Begun {
		if err := rule.refuse(ctx, found); err != nil {
			return err
		}
	}
	task.Report(erasure(t.Table, found))
	return nil
}

// replacement asks the sink. The columns that other tables of the block write to the same target belong to their rows.
func (t *SinkTable) replacement(ctx context.Context, task plugin.Task, u Upsert) (found plugin.Replacement, err error) {
	err = task.Outage().Do(ctx, func() (err error) {
		found, err = t.ReplacingSink.Replacement(ctx, u.Input, u.Changes)
		return err
	})
	if err != nil || len(found.Erased) == 0 || found.RefusedBefore {
		return found, err
	}
	for _, other := range t.upserts.block.Tables {
		if other.Table == t.Table || other.target() != t.target() {
			continue
		}
		found.Erased = slices.DeleteFunc(found.Erased, func(name string) bool {
			return slices.ContainsFunc(other.Schema.Columns, func(c record.Column) bool { return strings.EqualFold(c.Name, name) })
		})
	}
	return found, nil
}

// isOld reports whether the job keeps replacing rows because an earlier release has let it.
func (r *upsertRule) isOld(ctx context.Context, found plugin.Replacement) (bool, error) {
	if r.mode == plugin.WriteMerge || found.RefusedBefore {
		return false, nil
	}
	return r.common.Predates(ctx, release.KeptColumns)
}

// mayKeepDropped reports whether earlier runs have followed env.schema-changes, which leaves dropped columns in the target.
func (r *upsertRule) mayKeepDropped(ctx context.Context) (bool, error) {
	if r.common.SchemaChanges == "" || r.common.AcceptedSchemas == nil {
		return false, nil
	}
	accepted, err := r.common.AcceptedSchemas(ctx, r.pipeline)
	return len(accepted.Tables) > 0, err
}

// refuseUnkept refuses a merge that would erase columns. It returns nil for a job that is allowed to continue.
func (r *upsertRule) refuseUnkept(ctx context.Context, u Upsert, columns []string) error {
	if u.Begun {
		return nil
	}
	if !u.Unreported {
		if old, err := r.common.Predates(ctx, release.KeptColumns); err != nil || old {
			return err
		}
		if keeps, err := r.mayKeepDropped(ctx); err != nil || keeps {
			return err
		}
	}
	err := advice.Errorf("an upsert would erase the columns %s, which the input lacks and the target indexes without storing them",
		advice.Plain(strings.Join(columns, ", ")))
	return retry.Permanent(readiness.Unusable(advice.Add(err, "add them to the input; to erase all columns that it lacks, %s", replaceRows)))
}

// refuse returns nil for a job that mayKeepDropped.
func (r *upsertRule) refuse(ctx context.Context, found plugin.Replacement) error {
	if r.mode != plugin.WriteMerge && !found.RefusedBefore {
		if keeps, err := r.mayKeepDropped(ctx); err != nil || keeps {
			return err
		}
	}
	err := advice.Errorf("an upsert replaces whole rows, so it would erase the columns %s, which the input lacks",
		advice.Plain(strings.Join(found.Erased, ", ")))
	return retry.Permanent(readiness.Unusable(advice.Add(err, "add them to the input; to erase them, %s", replaceRows)))
}

var (
	replaceRows     = advice.Set(plugin.WriteModeOption.Key, plugin.WriteReplace).InSink()
	mergeRows       = advice.Set(plugin.WriteModeOption.Key, plugin.WriteMerge).InSink()
	addOrReplace    = advice.Define("add these columns to the input; to erase them, %s", replaceRows)
	addOrReplaceAll = advice.Define("add these columns to the input; to erase all columns that it lacks, %s", replaceRows)
	mergeOrReplace  = advice.Define("to keep these columns, %s; to erase them, %s", mergeRows, replaceRows)
)

func erasure(table string, found plugin.Replacement) report.Difference {
	d := report.Difference{Code: report.ValuesNulled, Table: table, Example: strings.Join(found.Erased, ", "),
		Cause:  "a row that is replaced loses its values in the columns that the input lacks",
		Remedy: addOrReplace}
	if found.Merge != nil {
		d.Remedy = mergeOrReplace
	}
	return d
}
