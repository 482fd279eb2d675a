package plan

import (
	"context"
	"fmt"
	"slices"

	"seikan/engine/jobfile/change"
	"seikan/engine/jobfile/job"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// needsSource is the option that a sink refuses without its source. It only affects the creation of tables.
const needsSource = "create_constraints"

// Output is what it takes, besides the job file, to make the sink of one table again when its source may be gone. It is stored
// as JSON.
type Output struct {
	Sink     int            `json:"sink"` // position in the job file
	Schema   *record.Schema `json:"schema"`
	Key      plugin.Key     `json:"key"`
	Captured bool           `json:"captured,omitempty"`
	History  bool           `json:"history,omitempty"`
	Database string         `json:"database,omitempty"` // of ${database_name}, if Schema has none
}

// OutputsOf returns the outputs in which a deletion of the next version deletes. There are several if the table reaches targets of
// the same name in several systems.
func (p *Plan) OutputsOf(d change.Deletion) (outputs []Output) {
	if d.Pipeline < 1 || d.Pipeline > len(p.Pipelines) {
		return nil
	}
	pipeline := p.Pipelines[d.Pipeline-1]
	captured := pipeline.Source.ChangeSource != nil
	for _, target := range pipeline.Targets(d.Table) {
		sink := pipeline.Sinks[target.Sink]
		t := sink.Tables[target.Table]
		if sink.targetName(t) == d.Target {
			history := pipeline.histories().reach(sink.Inputs, t.Table, len(sink.Tables) == 1)
			outputs = append(outputs, Output{Sink: sink.Index, Schema: t.Schema, Key: t.key, Captured: captured, History: history,
				Database: t.database})
		}
	}
	return outputs
}

// targetName returns the name that the target of one of the sink's tables has in its system.
func (s *SinkNode) targetName(t SinkTable) string {
	name, _ := locationOf(t.TableNamer, s.Factory.Spec, t.Options, t.Table)
	return name
}

// Open makes the sink of an output of a job file. common is as for Build.
func (o Output) Open(ctx context.Context, file *job.File, common plugin.Job) (plugin.Sink, error) {
	if o.Sink >= len(file.Sink) {
		return nil, fmt.Errorf("the job has no sink %d", o.Sink)
	}
	file = WithDefaults(file)
	env, problems := ParseEnv(file.Env)
	common.Streaming = env.Streaming
	common.Env = env.Raw
	common.NativeTypes = env.NativeTypes
	b := &builder{ctx: ctx, env: env, common: common, problems: &problems}
	n := readNode("sink", o.Sink, file.Sink[o.Sink], &problems)
	if !n.resolveName(&problems) || !b.resolveConnection(n) {
		return nil, problems.Err()
	}
	f, _ := plugin.FindSink(n.name)
	o.Schema.Freeze()
	block := *n.block
	block.Fields = slices.Clone(block.Fields)
	block.Remove(needsSource)
	opts, ok := b.parse(f.Spec, blockForTable(f.Spec, &block, o.Schema, o.Database))
	if !ok {
		return nil, problems.Err()
	}
	j := b.job(1)
	j.Tables = []string{o.Schema.Table()}
	j.Key = o.Key
	j.Captured = o.Captured
	j.History = o.History
	j.Replayable = true // no option is refused for lack of it, and no row is written
	return f.New(ctx, j, o.Schema, opts)
}

// Use is stored data that a job reads or writes.
type Use struct {
	Data    plugin.Dataset // zero if the plugin does not identify its data
	Name    string         // of a target in its system
	Writes  bool
	Columns []string // that are written
}

// Uses returns what the job reads and writes.
func (p *Plan) Uses(ctx context.Context) (uses []Use) {
	for _, pipeline := range p.Pipelines {
		if reader := pipeline.Source.DataReader; reader != nil {
			for _, data := range reader.Reads(ctx) {
				uses = append(uses, Use{Data: data})
			}
		}
		for _, sink := range preparedSinks(p, pipeline) {
			for _, t := range sink.Tables {
				use := Use{Name: sink.targetName(t), Writes: true, Columns: t.Schema.Names()}
				if dropper := t.Dropper; dropper != nil {
					use.Data = dropper.Writes(ctx)
				}
				uses = append(uses, use)
			}
		}
	}
	return uses
}

// Reads reports whether a source of the job has a table.
func (p *Plan) Reads(table string) bool {
	return slices.ContainsFunc(p.Pipelines, func(pipeline *Pipeline) bool {
		return slices.ContainsFunc(pipeline.Source.Tables, func(t *record.Schema) bool { return t.Table() == table })
	})
}
