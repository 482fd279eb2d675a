package plan

import (
	"context"
	"slices"
	"sync"
	"time"

	"seikan/engine/foundation/release"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/seal"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/fit/adjust"
	"seikan/engine/plugin/schemadrift"
	"seikan/engine/record"
)

// Plan is a job that is ready to run, with one Pipeline for each source.
type Plan struct {
	// Connections are the names of the job's connections, sorted. If there are any, each attempt needs a new plan, because they may have
	// changed.
	Connections []string
	connections []func(context.Context) (changed bool)

	// OldestRelease is plugin.Job.OldestRelease.
	OldestRelease string
	// OldDefaults is plugin.Job.OldDefaults.
	OldDefaults bool
	// SeaTunnelZone is plugin.Job.SeaTunnelZone.
	SeaTunnelZone *time.Location
	// Unwatched indicates that the job does not look for drift, because an earlier release has begun it or may run it.
	Unwatched bool
	// HandedOver indicates that SeaTunnel has begun the job.
	HandedOver bool

	Env       Env
	Pipelines []*Pipeline
	Dirty     *SinkNode        // receives rejected rows; if nil, they are only counted
	Warnings  conf.Diagnostics // problems that do not stop the job
	Notes     conf.Diagnostics // about harmless options; a run shows them only on request

	// Differences are those that are known before any row is read.
	Differences []report.Difference
	// LateDifferences collects what plugins give to plugin.Job.Report once the job runs. It may be nil.
	LateDifferences *report.Set
	// Announced is plugin.Job.Announced.
	Announced report.Announcements

	// Sealer opens the state in checkpoints, cursors and ledgers. It also seals it if the job has masks and all nodes can open it.
	Sealer *seal.Sealer

	file *job.File // from which it was built
}

// Has is plugin.Job.Has, for the engine.
func (p *Plan) Has(f release.Feature) bool {
	return plugin.Job{OldestRelease: p.OldestRelease}.Has(f)
}

// Pipeline is a source with all transforms and sinks that its rows reach. It starts, fails, restarts and takes
// checkpoints as a unit.
type Pipeline struct {
	ID          int // from 1
	Parallelism int
	Source      *SourceNode
	Transforms  []*TransformNode // in topological order
	Sinks       []*SinkNode
	// Pushdown is what the source leaves out in a run, by table. Samples and comparisons read everything.
	Pushdown map[string]plugin.Pushdown

	sinkCount int // how many Sinks there will be, for the guarantee of those that are made first

	postponements map[string]Postponement // by source table
	moveWaits     bool
	wholeSplits   bool

	keys      derivedKeys
	contents  contents    // nil without masks
	exposures []*Exposure // by vertex; nil without masks

	lineageOnce sync.Once
	lineage     *lineage
}

// SourceNode is the source of a pipeline; it is vertex 0.
type SourceNode struct {
	plugin.ResolvedSource

	Action     string
	Connection string // name of the named connection, or ""
	Factory    *plugin.SourceFactory
	Options    *option.Values
	Tables     []*record.Schema
	// Schemas is nil unless the tables of a batch source are compared with those of earlier runs.
	Schemas *SchemaReview
	// Projections convert the rows of the tables for which Tables has older columns than the source, by table.
	Projections map[string]*schemadrift.Projection

	// NotesAbsent is plugin.Job.NotesAbsent.
	NotesAbsent bool

	sentinels bool       // see plugin.Job.Sentinels
	written   *conf.Node // see node
}

// SinkNode is a sink of a pipeline. It has an inner sink for each table.
type SinkNode struct {
	Action     string
	Index      int    // position in the job file
	Connection string // name of the named connection, or ""
	Factory    *plugin.SinkFactory
	Inputs     []int // vertices it reads
	Tables     []SinkTable
	Guarantee  plugin.Guarantee
	// Overwrites indicates that a row that is written again replaces itself by its key.
	Overwrites bool
	Replicas   int // writers per table and subtask

	checkpointed bool       // the job is a batch job with checkpoint.interval
	written      *conf.Node // see node
}

// SinkTable is the part of a SinkNode that writes one table.
type SinkTable struct {
	plugin.ResolvedSink

	Table   string // path of the table in the rows
	Schema  *record.Schema
	Options *option.Values
	// database is the value of ${database_name} if the path of Schema has no database, or "".
	database string
	// Derivation is plugin.Job.Derivation.
	Derivation *plugin.Derivation
	// KeyOrigin says where the key of plugin.KeyedSink comes from, and with MayRepeat whether two rows of the source can
	// have the same. It is MergedKey as well if another table of the job has the same target, and NoKey if the sink has
	// no key. Whether a repeated key replaces a row is up to plugin.GuaranteeReporter.Overwrites.
	KeyOrigin plugin.KeyOrigin
	// OnAppend is what the sink has passed to plugin.Job.OnAppend, or nil.
	OnAppend func(context.Context, plugin.Task)
	// Destination is nil unless the target is compared with the rows written, see Plan.NotCompared.
	Destination *Destination
	// ReplacingKey has the columns by which a row replaces an earlier one in the Destination, if there are any.
	ReplacingKey []int
	// Values says what the engine does with values that do not fit the target.
	Values adjust.Policy

	key            plugin.Key   // of the rows
	destination    *Destination // even if it is not compared
	upserts        *upsertRule  // see MayErase
	mayMergeFields bool
}

// File returns the job file from which the plan was built.
func (p *Plan) File() *job.File { return p.file }

// ConnectionChanged reports whether a named connection has other options now than the plan.
func (p *Plan) ConnectionChanged(ctx context.Context) bool {
	return slices.ContainsFunc(p.connections, func(changed func(context.Context) bool) bool { return changed(ctx) })
}

// FirstVertex returns the ID that the source of a pipeline has in the job's graph. Its transforms and its sinks follow,
// and then the next pipeline.
func (p *Plan) FirstVertex(pipeline int) int {
	id := 1
	for _, pl := range p.Pipelines {
		if pl.ID < pipeline {
			id += 1 + len(pl.Transforms) + len(pl.Sinks)
		}
	}
	return id
}

// Vertex returns the output schemas of vertex i.
func (p *Pipeline) Vertex(i int) []*record.Schema {
	if i == 0 {
		return p.Source.Tables
	}
	return p.Transforms[i-1].Output()
}

// FoundTables returns the names of the tables of a source that finds them itself, else nil. All tasks of an attempt
// must have found the same.
func (p *Pipeline) FoundTables() (names []string) {
	if !p.Source.Source.Traits().FindsTables {
		return nil
	}
	for _, t := range p.Source.Tables {
		names = append(names, t.Table())
	}
	slices.Sort(names)
	return names
}

// Slots returns the number of slots that the pipeline needs: one for the enumerator, one for each committer and one
// for each subtask.
func (p *Pipeline) Slots() int {
	n := 1 + p.Parallelism
	for _, s := range p.Sinks {
		if s.Factory.Committer {
			n++
		}
	}
	return n
}

// NodeBound returns why the pipeline must run on a single node, and the paths that it needs there. It returns the
// zero value if the pipeline may run on several nodes.
func (p *Pipeline) NodeBound() plugin.NodeAffinity {
	var out plugin.NodeAffinity
	elsewhere := false // an action is bound to the node for a reason other than paths
	add := func(action string, b plugin.NodeAffinity) {
		if b.Reason == "" {
			return
		}
		if out.Reason == "" {
			out.Reason = action + ": " + b.Reason
		}
		out.Paths = append(out.Paths, b.Paths...)
		elsewhere = elsewhere || len(b.Paths) == 0
	}
	add(p.Source.Action, p.Source.Source.Traits().NodeBound)
	for _, s := range p.Sinks {
		for _, t := range s.Tables {
			if b := t.NodeBound; b != nil {
				add(s.Action, b.NodeBound())
			}
		}
	}
	slices.Sort(out.Paths)
	out.Paths = slices.Compact(out.Paths)
	if elsewhere {
		out.Paths = nil
	}
	return out
}
