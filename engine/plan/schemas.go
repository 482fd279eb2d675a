package plan

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/foundation/schemachange"
	"seikan/engine/jobfile/change"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/plugin"
	"seikan/engine/plugin/schemadrift"
	"seikan/engine/record"
	"seikan/engine/record/schemadiff"
)

// A batch job with env.schema-changes, or with masks, compares the tables of its sources with those that earlier runs have
// written. A table whose change waits is planned with its old columns, and the engine converts the rows that it reads.

// SchemaReview is how the tables of a batch source differ from those of earlier runs.
type SchemaReview struct {
	Owner  string // see plugin.AcceptedSchemas
	Drifts []*TableDrift
	// Accepted has the definitions for the next run, or is nil if they stay as they are.
	Accepted []*record.Schema
	// Partial is that of plugin.AcceptedSchemas.
	Partial bool
}

// TableDrift is a table that has changed.
type TableDrift struct {
	*schemadrift.Drift
	// Applied is what the run applies to the targets before it reads. If it is nil, the table has its old columns.
	Applied *schemadrift.Drift
	// Approved indicates that a user has decided on Applied.
	Approved bool
	// Ignored indicates that the old columns do not wait for a decision.
	Ignored bool
	// Change describes the drift. The run cannot start if the table has its old columns and Change is Blocked.
	Change *schemachange.Change
}

// Rereads reports whether the run must read a table in full, whatever earlier runs have delivered, because its schema has
// changed.
func (p *Pipeline) Rereads(table string) bool {
	review := p.Source.Schemas
	return review != nil && slices.ContainsFunc(review.Drifts, func(d *TableDrift) bool {
		return d.Source.Table() == table && d.Applied != nil && d.Change.CopiesAgain && (d.Approved || d.LacksValues())
	})
}

// schemaReviewer compares the tables of a job's sources.
type schemaReviewer struct {
	policy   schemachange.Policy
	accepted []plugin.AcceptedSchemas // by pipeline
	// plain is the plan with the present columns. It is nil if the job needs a column that is gone.
	plain *Plan
}

// withAcceptedSchemas returns the plan of a batch run, given the outcome of planning it with the present columns.
func withAcceptedSchemas(ctx context.Context, file *job.File, common plugin.Job, plain *Plan, plainErr error) (*Plan, error) {
	env, _ := ParseEnv(file.Env) // plainErr has the problems
	hasMasks := plain != nil && slices.ContainsFunc(plain.Pipelines, (*Pipeline).hasMasks)
	ignoresSchemas := env.SchemaChanges == "" && !hasMasks
	isTransient := plainErr != nil && !retry.IsPermanent(plainErr)
	if env.Streaming || ignoresSchemas || isTransient {
		return plain, plainErr
	}
	r := &schemaReviewer{policy: env.SchemaChanges, plain: plain}
	for pipeline := 1; ; pipeline++ { // earlier runs may have had more sources
		accepted, err := common.AcceptedSchemas(ctx, pipeline)
		if err != nil {
			return nil, fmt.Errorf("read the schemas of earlier runs: %w", err)
		}
		if pipeline > len(file.Source) && len(accepted.Tables) == 0 {
			break
		}
		r.accepted = append(r.accepted, accepted)
	}
	if !r.needsOldColumns() {
		return r.describe(ctx, plain), plainErr
	}
	held, err := build(ctx, file, common, r)
	switch {
	case err == nil:
		return r.describe(ctx, held), nil
	case plain == nil:
		return nil, plainErr
	case !retry.IsPermanent(err):
		return nil, err
	}
	return r.block(r.describe(ctx, plain)), nil
}

// needsOldColumns reviews the plain plan, and reports whether another one may be needed.
func (r *schemaReviewer) needsOldColumns() (needed bool) {
	if r.plain == nil {
		return slices.ContainsFunc(r.accepted, func(a plugin.AcceptedSchemas) bool { return len(a.Tables) > 0 })
	}
	for _, p := range r.plain.Pipelines {
		p.Source.Schemas = r.review(p.ID, p.Source)
		needed = needed || len(p.Source.Schemas.held()) > 0
	}
	return needed
}

// held returns the tables that keep their old columns. s may be nil.
func (s *SchemaReview) held() []*TableDrift {
	if s == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(s.Drifts), func(d *TableDrift) bool { return d.Applied != nil })
}

// review compares the tables of a source. It returns nil for a source that follows the policy by itself, and for a job without
// a name.
func (r *schemaReviewer) review(pipeline int, source *SourceNode) *SchemaReview {
	before := r.accepted[pipeline-1]
	if before.Owner == "" || source.Source.Traits().Resyncs {
		return nil
	}
	out := &SchemaReview{Owner: before.Owner, Partial: before.Partial}
	stored := before.Tables
	before.Tables = r.movedTo(source)
	maps.Copy(before.Tables, stored)
	next := maps.Clone(before.Tables) // a table that returns to the job finds its old target
	for _, t := range source.Tables {
		name := t.Table()
		masked := r.plain == nil || r.plain.Pipelines[pipeline-1].Masked(name)
		d := driftOf(before, t, r.policy, masked)
		if d != nil {
			out.Drifts = append(out.Drifts, d)
		}
		old := before.Tables[name]
		isKnown := old != nil && len(schemadiff.Between(old, t))+len(schemadiff.Between(t, old)) == 0
		if !isKnown && (d == nil || (d.Applied != nil && !before.Partial)) {
			next[name] = t
		}
	}
	if !maps.Equal(next, stored) {
		for _, name := range slices.Sorted(maps.Keys(next)) {
			out.Accepted = append(out.Accepted, next[name])
		}
	}
	return out
}

// movedTo returns the definitions of a source's tables that are stored for pipelines that no longer read them, as after the sources
// were reordered.
func (r *schemaReviewer) movedTo(source *SourceNode) map[string]*record.Schema {
	moved := map[string]*record.Schema{}
	for i, accepted := range r.accepted {
		stillRead := map[string]bool{}
		if r.plain != nil && i < len(r.plain.Pipelines) {
			for _, t := range r.plain.Pipelines[i].Source.Tables {
				stillRead[t.Table()] = true
			}
		}
		for _, t := range source.Tables {
			if old := accepted.Tables[t.Table()]; old != nil && !stillRead[t.Table()] {
				moved[t.Table()] = old
			}
		}
	}
	return moved
}

// driftOf decides what a run does about the present definition of a table. It returns nil if it need not do anything.
func driftOf(before plugin.AcceptedSchemas, now *record.Schema, policy schemachange.Policy, masked bool) *TableDrift {
	old := before.Tables[now.Table()]
	if old == nil {
		return nil
	}
	d := schemadrift.Between(old, now, nil)
	if len(d.Changes)+len(d.Relaxed) == 0 {
		return nil
	}
	switch decision := before.Decisions[d.ID()]; {
	case decision.Approves():
		return &TableDrift{Drift: d, Applied: d.Approve(decision), Approved: true}
	case d.Waits(policy, masked):
		return &TableDrift{Drift: d, Ignored: policy == schemachange.Ignore || decision == schemachange.Ignored}
	case policy == "": // the options of the sinks decide
		return nil
	}
	return &TableDrift{Drift: d, Applied: d}
}

// hold gives a source the old definitions of the tables whose changes wait. r may be nil.
func (r *schemaReviewer) hold(ctx context.Context, pipeline int, source *SourceNode) {
	if r == nil {
		return
	}
	source.Schemas = r.review(pipeline, source)
	source.Tables = slices.Clone(source.Tables)
	source.Projections = map[string]*schemadrift.Projection{}
	for _, d := range source.Schemas.held() {
		written := d.Target
		if r.plain != nil && d.Blocked() == "" && r.plain.Pipelines[pipeline-1].keepsOtherColumns(ctx, d.Source.Table()) {
			written = d.WithoutDropped() // null would erase the old values
		}
		source.Tables[slices.Index(source.Tables, d.Source)] = written
		if p := d.Projection(d.Source, written); p != nil {
			source.Projections[d.Source.Table()] = p
		}
	}
}

// keepsOtherColumns reports whether all targets of a table keep the values of the columns that the job does not write.
func (p *Pipeline) keepsOtherColumns(ctx context.Context, table string) bool {
	for _, target := range p.Targets(table) {
		sink := p.Sinks[target.Sink].Tables[target.Table]
		if keyed := sink.KeyedSink; keyed == nil || !keyed.KeepsUnchanged() {
			return false
		}
		if replacer := sink.DataReplacer; replacer != nil && len(replacer.Replaces(ctx)) > 0 {
			return false
		}
	}
	return true
}

// ReplacesRows implements plugin.Targets.
func (p *Pipeline) ReplacesRows(table string) bool {
	return slices.ContainsFunc(p.Targets(table), func(target Target) bool {
		node := p.Sinks[target.Sink]
		t := node.Tables[target.Table]
		if keyed := t.KeyedSink; keyed != nil && keyed.KeepsUnchanged() {
			return false
		}
		if schemaless := t.SchemalessSink; schemaless != nil && schemaless.KeepsOldFields() {
			return false
		}
		return len(node.replacingKey(t)) > 0
	})
}

// describe completes the drifts of a plan, which may be nil, and adds their differences.
func (r *schemaReviewer) describe(ctx context.Context, plan *Plan) *Plan {
	if plan == nil {
		return nil
	}
	for _, p := range plan.Pipelines {
		review := p.Source.Schemas
		if review == nil || len(review.Drifts) == 0 {
			continue
		}
		repeatable := repeatableTables(plan.VersionOf(p))
		for _, d := range review.Drifts {
			d.Change = d.Describe(p.Masked(d.Source.Table()), repeatable[d.Source.Table()])
			d.Change.ErasesDropped = d.Change.Drops() && (p.ReplacesRows(d.Source.Table()) || p.Replaces(ctx))
			plan.Differences = report.Merge(plan.Differences, d.differences(review.Partial))
		}
	}
	return plan
}

// repeatableTables returns the tables that can be read in full without more duplicates than each run causes.
func repeatableTables(v change.Version) map[string]bool {
	out := map[string]bool{}
	for _, t := range v.Tables {
		appends := slices.ContainsFunc(t.Routes, func(r change.Route) bool { return !r.Overwrites })
		out[t.Name] = !t.KeepsState || (t.Rereads && !appends)
	}
	return out
}

// differences returns what the drift leaves different after the run.
func (d *TableDrift) differences(partial bool) []report.Difference {
	table := d.Source.Table()
	gaps := report.Difference{Code: report.ValuesNulled, Table: table, Example: d.Change.Summary}
	switch {
	case d.Applied == nil:
		return []report.Difference{schemadrift.Difference(table, d.Change, d.Ignored)}
	case d.Change.LeavesGaps:
		gaps.Cause = "the rows of earlier runs lack the values of new columns, because copying them again would duplicate them"
		gaps.Remedy = emptyAndForget
	case partial && d.LacksValues():
		gaps.Cause = "rows that were written before a schema change lack the values of new columns"
		gaps.Remedy = "run the job again"
	default:
		return nil
	}
	return []report.Difference{gaps}
}

// block keeps a plan with the present columns from running, because the job cannot be planned with the old ones.
func (r *schemaReviewer) block(plan *Plan) *Plan {
	for _, p := range plan.Pipelines {
		for _, d := range p.Source.Schemas.held() {
			d.Change.Blocked = "the job cannot run with the old columns"
		}
	}
	return plan
}

// warnOfUnusedSchemaPolicy warns if no source of a streaming job reports schema changes.
func (b *builder) warnOfUnusedSchemaPolicy(plan *Plan) {
	captures := func(p *Pipeline) bool { return p.Source.Source.Traits().Resyncs }
	if b.env.SchemaChanges == "" || !b.env.Streaming || slices.ContainsFunc(plan.Pipelines, captures) {
		return
	}
	b.problems.Add(conf.Diagnostic{Pos: b.env.Raw.Lookup(schemachange.Key).Value.Pos, Warning: true, Origin: report.Chosen,
		Message: "schema-changes has no effect, because the job is neither a batch job nor change data capture"})
}

var emptyAndForget = advice.Define("empty the target, and %s", advice.Do(advice.Forget, "start over with seikan job forget"))

// Drifts returns the tables of a batch pipeline that have changed.
func (p *Pipeline) Drifts() []*TableDrift {
	if p.Source == nil || p.Source.Schemas == nil {
		return nil
	}
	return p.Source.Schemas.Drifts
}
