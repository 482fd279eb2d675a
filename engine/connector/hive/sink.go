package hive

import (
	"context"
	"errors"
	"slices"

	"seikan/engine/connector/hive/ddl"
	"seikan/engine/connector/hive/metastore"
	"seikan/engine/format/compress"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/fit"
	"seikan/engine/plugin/savemode"
	"seikan/engine/record"
	"seikan/engine/record/schemaconf"
)

// sink writes one table. Its writers and committer look the table up again, because the save modes run after the plan is made.
type sink struct {
	cluster  *cluster
	clusters clusters // of the block
	job      plugin.Job
	opts     *option.Values
	input    *record.Schema
	path     record.TablePath
	static   partitionSpec
	request  ddl.Request

	modes                      savemode.Modes
	replaceWritten, replaceAll bool
	sharing                    int  // number of the job's sinks for this table; 0 if not known
	conflicts                  bool // one of them replaces what another one appends to

	codec, temp string
	int96       bool
	rowsPerFile int64

	// When the job is planned:
	stored  *table  // nil if there is none
	planned *target // in the table as the save modes will leave it; nil if the metastore was not reachable
}

var (
	_ plugin.DataReplacer     = (*sink)(nil)
	_ plugin.JoinableSink     = (*sink)(nil)
	_ plugin.LimitedSink      = (*sink)(nil)
	_ plugin.NodeBound        = (*sink)(nil)
	_ plugin.ReadableSink     = (*sink)(nil)
	_ plugin.SharedTargetSink = (*sink)(nil)
	_ plugin.TableNamer       = (*sink)(nil)
	_ plugin.DryPreparer      = (*sink)(nil)
	_ plugin.TargetInspector  = (*sink)(nil)
	_ plugin.WithholdingSink  = (*sink)(nil)
)

func newSink(ctx context.Context, job plugin.Job, input *record.Schema, opts *option.Values) (_ plugin.Sink, err error) {
	s := &sink{clusters: clusters{}, job: job, opts: opts, input: input, modes: savemode.Read(opts),
		codec: opts.String(compress.OptionKey), temp: opts.String("tmp_path"), int96: opts.Bool(int96Key), rowsPerFile: opts.Int("batch_size")}
	if previous, ok := job.Previous.(*sink); ok {
		s.clusters = previous.clusters
	}
	if s.cluster, err = s.clusters.get(job, opts); err != nil {
		return nil, err
	}
	if err := s.readTableOptions(); err != nil || s.cluster.offline || len(input.Columns) == 0 { // see plugin.Scheme.Typed
		return s, err
	}
	err = retry.Planning(job.Started, job.Log).Do(ctx, func() error { return s.plan(ctx) })
	s.cluster.offline = err != nil && job.ID == "" && !job.NeedsTargets && !retry.IsPermanent(err)
	if s.cluster.offline {
		return s, nil
	}
	return s, err
}

func (s *sink) readTableOptions() (err error) {
	opts := s.opts
	if s.path, err = s.cluster.tablePath(opts); err != nil {
		return err
	}
	if opts.Given("partition") {
		if s.static, err = parseSpec(opts.String("partition")); err != nil {
			return opts.Problem("partition", "", "%v", err)
		}
	}
	s.replaceWritten = opts.Bool("overwrite") || s.modes.DataStep() == savemode.DeleteRows
	s.replaceAll = (s.replaceWritten && opts.String("overwrite_scope") == wholeTable) || s.modes.Recreates()
	if s.replaceAll && !s.modes.Recreates() && len(s.static.keys) > 0 {
		return opts.Problem("partition", "", "%s would drop all other partitions; to replace only %s, %s instead",
			advice.New("overwrite_scope = TABLE and copy --replace").For(advice.Console, "overwrite_scope = TABLE"),
			advice.Plain(s.static), advice.Set("overwrite", "true"))
	}
	keys := opts.List("partition_by")
	unlisted := slices.DeleteFunc(slices.Clone(s.static.keys), func(key string) bool { return indexOf(keys, key) >= 0 })
	s.request = ddl.Request{Database: s.path.Database, Name: s.path.Table, Input: s.input, Template: opts.String(templateKey),
		Format: opts.String("file_format_type"), PartitionBy: append(unlisted, keys...)}
	return nil
}

// plan checks that the rows can be written, before the save modes delete anything.
func (s *sink) plan(ctx context.Context) (err error) {
	if s.stored, err = s.cluster.describeTarget(ctx, s.path); err != nil && (!errors.Is(err, metastore.ErrNotFound) || !s.modes.Creates()) {
		return err
	}
	t := s.stored
	if t == nil || s.modes.Recreates() {
		if t, err = s.define(ctx); err != nil {
			return err
		}
	}
	s.planned, err = s.bind(ctx, t)
	return err
}

// open returns the target as the table is now.
func (s *sink) open(ctx context.Context, task plugin.Task) (*target, error) {
	var t *table
	if err := retry.Outage(task.Log).Do(ctx, func() (err error) {
		t, err = s.cluster.describeTarget(ctx, s.path)
		return err
	}); err != nil {
		return nil, err
	}
	if err := t.checkLocal(ctx); err != nil {
		return nil, err
	}
	return s.bind(ctx, t)
}

// Limits implements plugin.LimitedSink.
func (s *sink) Limits(ctx context.Context, task plugin.Task, input *record.Schema) ([]fit.Limits, error) {
	t, err := s.open(ctx, task)
	if err != nil {
		return nil, err
	}
	limits := make([]fit.Limits, len(input.Columns))
	for _, o := range t.conversion.columns {
		if o.constant != nil {
			continue
		}
		if i := input.Index(s.input.Columns[o.input].Name); i >= 0 {
			limits[i] = o.LimitsFor(o.from)
		}
	}
	return limits, nil
}

func (s *sink) NodeBound() plugin.NodeAffinity {
	if s.planned == nil {
		return plugin.NodeAffinity{}
	}
	return affinity(s.planned.location)
}

func (s *sink) NameOf(string) (system, name string) { return "", s.path.String() }

func (s *sink) TargetKey() string {
	if s.planned == nil {
		return pluginName + " " + s.path.String()
	}
	return pluginName + " " + s.planned.location.String()
}

// ShareTarget lets the sinks of a table replace it once, together.
func (s *sink) ShareTarget(sinks []plugin.Sink) {
	s.sharing = len(sinks)
	for _, shared := range sinks {
		other := shared.(*sink)
		eitherReplacesAll := other.replaceAll || s.replaceAll
		bothPlanned := s.planned != nil && other.planned != nil
		if eitherReplacesAll || (bothPlanned && s.planned.overlaps(other.planned)) {
			s.conflicts = s.conflicts || other.replaceAll != s.replaceAll || other.replaceWritten != s.replaceWritten
		}
	}
}

func (s *sink) ReadBack(*option.Values) (plugin.ReadBackConfig, error) {
	c := plugin.ReadBackConfig{Plugin: pluginName, Name: "table " + s.path.String(), Block: connectionBlock(s.opts)}
	c.Block.Put(tableKey, s.path.String())
	if s.planned == nil {
		return c, nil
	}
	if len(s.planned.static.keys) > 0 {
		c.Block.Put("read_partitions", []string{s.planned.static.String()})
	}
	c.Columns = s.input.Names()
	var typed []record.Column // those whose type the table does not tell
	for _, o := range s.planned.conversion.columns {
		if o.constant != nil {
			continue
		}
		c.Columns[o.input] = o.Name
		if o.from.Kind == record.Time || o.from.Kind >= record.TimestampTZ || o.from.Nanos() {
			typed = append(typed, record.Column{Name: o.Name, Type: o.from})
		}
	}
	if typed != nil {
		c.Block.Put("schema", conf.ObjectOf("fields", schemaconf.FieldsOf(typed)))
	}
	return c, nil
}
