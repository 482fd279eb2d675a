package plan

import (
	"slices"
	"strings"
	"time"

	"seikan/engine/foundation/platform"
	"seikan/engine/foundation/release"
	"seikan/engine/foundation/schemachange"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
)

// EnvSpec describes the env block.
var EnvSpec = &option.Spec{
	Name: "env", Kind: "env", Summary: "Settings for the whole job",
	Options: slices.Concat([]option.Option{
		{Key: "job.name", Group: option.Job, Main: true, Type: option.String, Default: "SeaTunnel_Job", Doc: "Name shown in lists; -n on the command line overrides it."},
		{Key: "job.mode", Group: option.Job, Main: true, Type: option.Enum, Choices: []string{"BATCH", "STREAMING"}, Default: "BATCH", Doc: "BATCH ends when its sources are drained; STREAMING may run forever."},
		{Key: DefaultsKey, Group: option.Job, Type: option.Enum, Choices: []string{"seatunnel", CopyDefaults}, Default: "seatunnel", Since: "0.5.0",
			Doc: "The defaults of the options that the job does not set. copy chooses those of `seikan copy`, such as native types, exact parsing and upserts. " +
				"It also makes change data capture a mirror, which deletes the rows that the source lacks."},
		{Key: "parallelism", Group: option.Job, Main: true, Type: option.Int, Default: 1, Doc: "Default number of subtasks per source; values below 1 count as 1."},
		{Key: "checkpoint.interval", Group: option.Checkpoints, Main: true, Type: option.Long, Min: 10, Max: 1 << 53, Doc: "Milliseconds between checkpoints. A BATCH job without it publishes staged rows at its end; a STREAMING job uses the engine's default."},
		{Key: "checkpoint.timeout", Group: option.Checkpoints, Type: option.Long, Min: 10, Max: 1 << 53, Doc: "Milliseconds after which a checkpoint counts as failed."},
		{Key: "checkpoint.tolerable-failures", Group: option.Checkpoints, Type: option.Int, Default: 3, Min: 0, Max: 1 << 30, Doc: "Number of consecutive checkpoint failures to tolerate; one more stops the attempt."},
		{Key: "job.retry.times", Group: option.Errors, Main: true, Type: option.Int, Default: 3, Min: 0, Max: 1 << 30,
			Doc: "Restarts of a pipeline within an hour before the job fails; 0 means none. By default, a continuous job has no limit."},
		{Key: "job.retry.interval.seconds", Group: option.Errors, Type: option.Int, Default: 3, Min: 0, Max: 1 << 30,
			Doc: "Wait before the first restart; it then doubles, up to a minute."},
		{Key: "read_limit.rows_per_second", Group: option.Job, Main: true, Type: option.Int, Min: 1, Max: 1 << 31, Doc: "Maximum rows per second that a source subtask reads."},
		{Key: "read_limit.bytes_per_second", Group: option.Job, Type: option.Long, Min: 1, Max: 1 << 53, Doc: "Maximum bytes per second (of rows in memory) that a source subtask reads."},
		{Key: MaxRowsKey, Group: option.Job, Type: option.Long, Min: 1, Max: 1 << 53, Since: "0.3.0",
			Doc: "Stop each source after this many rows, for a trial. If the source has more, the report has a difference."},
		{Key: "savemode.execute.location", Type: option.Enum, Choices: []string{"CLUSTER", "CLIENT"}, Default: "CLUSTER", NoEffect: "save modes always run as a task of the job.", Doc: "Where save modes run."},
		{Key: "jars", Type: option.String, NoEffect: "jobs cannot bring jars; an administrator installs them.", Doc: "Files to add to the class path."},
		{Key: "tag_filter", Group: option.Job, Type: option.Map, Doc: "Tags a worker must have to run this job."},
		{Key: job.ParametersKey, Group: option.Job, Type: option.Map, Since: "0.3.0", Example: `{ region = "eu" }`,
			Doc: "Variables with their defaults. A saved job fills them in at each start, so a single run can be given other values."},
		{Key: "custom_parameters", Type: option.Map, NoEffect: "it is only stored and shown with the job.", Doc: "Any map."},
		{Key: "shade.identifier", Type: option.String, Default: "default", Doc: "How secrets in this file are encrypted: default (they are not), base64 or aes.", Example: "base64"},
		{Key: "shade.key-file", Type: option.String, Doc: "File with the key for shade.identifier = aes.", Example: "/data/shade.key"},
		{Key: job.ShadeOptionsKey, Type: option.List, Doc: "Further options of sources and sinks that shade.identifier encrypts.", Example: `["url"]`},
		{Key: "guarantee", Group: option.Job, Type: option.Enum, Choices: []string{"strict", "best-effort"}, Default: "strict", Doc: "best-effort runs a job whose options ask for exactly-once where source and sink cannot guarantee it, with a warning."},
		{Key: MirrorKey, Group: option.Job, Type: option.Bool, Default: false, Copy: option.WhenFollowing(true),
			Doc: "Whether change data capture keeps the target equal to the source, even if that deletes truncated rows, dropped partitions, and rows that leave a filter."},
		{Key: SameSourceKey, Group: option.Job, Type: option.Bool, Default: false, Since: "0.6.0",
			Doc: "Continue from the job's position although the address of the source has changed, and its server cannot prove that it is the same. Never set it for a clone."},
		{Key: "types", Group: option.Job, Type: option.Enum, Choices: []string{"compatible", "native"}, Default: "compatible",
			Since: "0.3.0", Copy: nativeInCopies,
			Doc: "The types of new targets. native keeps the meaning of UUIDs, JSON and instants; " +
				"compatible creates the types and encodings that SeaTunnel job files expect."},
		{Key: plugin.CompatibilityKey, Group: option.Job, Type: option.Enum, Choices: []string{plugin.OwnForms, plugin.SeaTunnelForms}, Since: "0.5.0",
			Doc: "seatunnel reads and writes times and decimals as SeaTunnel does, in the time zone of the machine, " +
				"and has its defaults for rounding, save modes and Kafka. " +
				"Default: the setting of the installation, or else seikan. A restored job keeps its value."},
		{Key: schemachange.Key, Group: option.Job, Type: option.Enum, Choices: []string{"apply", "ask", "ignore"}, Since: "0.3.0",
			Doc: "What happens when the columns of a source table change, in change data capture and between the runs of a batch job. " +
				"apply adds and widens columns, and asks before it loses data; ask copies the old columns until the change is " +
				"approved; ignore keeps the target's columns."},
		{Key: "pushdown", Group: option.Job, Type: option.Bool, Default: true, Since: "0.4.0",
			Doc: "Let databases and Parquet and ORC files skip the columns and rows that the transforms of a batch job drop."},
		{Key: "strict", Group: option.Errors, Type: option.Bool, Default: false, Since: "0.3.0",
			Doc: "Fail the job if its report has any difference between source and target."},
		{Key: "memory.bytes", Group: option.Job, Type: option.Long, Default: 16 << 20, Min: 1 << 20, Max: 1 << 40,
			Doc: "Bytes of rows a job may hold on a node, in its readers, queues and writers. If not set, the default is for the queues, " +
				"and readers and writers may use three eighths of the node's memory."},
		{Key: plugin.RowLimitKey, Group: option.Job, Type: option.Long, Min: 1 << 20, Max: 1 << 40, Since: "0.3.0",
			Doc: "Size of the largest row that a source may read; a larger one is rejected. Default: a quarter of the memory of the machine or container."},
		{Key: "dirty.max-count", Group: option.Errors, Main: true, Type: option.Long, Default: 0, Min: 0, Max: 1 << 53, Doc: "Maximum number of rejected rows; one more fails the job."},
		{Key: "dirty.max-ratio", Group: option.Errors, Type: option.Double, Default: 0.0, Min: 0, Max: 1, Doc: "Maximum ratio of rejected rows, checked at checkpoints and at the end."},
		{Key: "dirty.keep-all", Group: option.Errors, Type: option.Bool, Default: false, Doc: "Fail the job if a rejected row cannot be kept in the checkpoint storage."},
		{Key: "dirty.sink", Group: option.Errors, Type: option.Map, Doc: "A sink that keeps rejected rows: raw bytes, error, table, split, position.", Example: `{ plugin_name = "Console" }`},
		{Key: handlerKey, Group: option.Errors, Type: option.Map, Example: `{ mode = "LOG" }`,
			Doc: "SeaTunnel's way to skip the rows that transforms and sinks reject. mode is DISABLE, LOG or ROUTE; 0 in max_error_records and max_error_ratio means no limit."},
		{Key: transformHandlerKey, Group: option.Errors, Type: option.Map, Example: `{ mode = "LOG" }`, Doc: "Overrides settings of error_handler for transforms."},
		{Key: sinkHandlerKey, Group: option.Errors, Type: option.Map, Example: `{ mode = "LOG" }`, Doc: "Overrides settings of error_handler for sinks."},
		{Key: failurePolicyKey, Group: option.Errors, Type: option.Enum, Choices: []string{failFast, continueOtherTables},
			Doc: "Whether streaming change data capture continues without a table that fails, until that is resynced. Default: only a mirror does."},
	},
		option.WithoutEffect("", "it tunes Flink or Spark.", "execution.*", "flink.*", "pipeline.*", "restart-strategy.*", "state.*",
			"table.exec.*", "jobmanager.*", "taskmanager.*", "spark.*"),
		option.WithoutEffect("", "sinks flush when the source is idle.", "sink.flush.interval"),
	),
	Rules:       []option.Rule{},
	Unsupported: option.Lacks("there are no custom ciphers; use shade.identifier = aes", "shade.properties"),
}

// Env is the checked env block.
type Env struct {
	JobName            string
	Streaming          bool
	Parallelism        int
	CheckpointInterval time.Duration // 0 means no checkpoints
	CheckpointTimeout  time.Duration // 0 means the engine's default
	TolerableFailures  int
	RetryTimes         int
	RetryInterval      time.Duration
	RowsPerSecond      int64 // 0 means no limit
	BytesPerSecond     int64 // 0 means no limit
	MaxRows            int64 // of each source; 0 means no limit
	BestEffort         bool
	Mirror             bool
	SameSource         bool
	CopyDefaults       bool
	SchemaChanges      schemachange.Policy
	Pushdown           bool
	NativeTypes        bool
	Compatibility      plugin.Compatibility
	Strict             bool // any difference fails the job
	MemoryBytes        int64
	MemoryScope        MemoryScope
	RowLimit           plugin.RowLimit // on this node
	Dirty              Dirty
	Raw                *conf.Node

	tags          map[string]string // see Tags
	failurePolicy string            // see StopsTables
	handlers      handlerOptions
}

// MemoryScope says what Env.MemoryBytes limits.
type MemoryScope int

// The scopes.
const (
	QueuesOnly         MemoryScope = iota // and nothing limits readers and writers, as in releases before 0.3.0
	QueuesAndNodeShare                    // readers and writers get a part of the node's memory; the default
	WholeJob                              // readers, queues and writers together
)

// Dirty is how many rejected rows the job allows, and where they go.
type Dirty struct {
	MaxCount int64
	MaxRatio float64
	KeepAll  bool
	Sink     *conf.Node // if nil, rejected rows are only counted and logged

	// Transforms and Sinks are the error handlers of these stages, or nil.
	Transforms, Sinks *Handler
	// Routed indicates that Sink is that of an error handler, and gets the columns of SeaTunnel's error table.
	Routed bool
}

// ParseEnv reads the env block. It takes variables for unknown options. The default of Mirror depends on the plugins, so a
// caller that needs it passes the block of WithDefaults.
func ParseEnv(v *conf.Node) (Env, conf.Diagnostics) {
	o, problems := EnvSpec.Parse(WithDefaults(&job.File{Env: v}).Env)
	if !strings.EqualFold(o.String("shade.identifier"), "aes") {
		o.Ignore("shade.key-file", "only shade.identifier = aes has a key")
	}
	// These were used when the file was read.
	o.Tree(job.ParametersKey)
	o.List(job.ShadeOptionsKey)
	ms := func(key string) time.Duration { return time.Duration(o.Int(key)) * time.Millisecond }
	env := Env{
		JobName:            o.String("job.name"),
		Streaming:          o.String("job.mode") == "STREAMING",
		Parallelism:        max(1, int(o.Int("parallelism"))),
		CheckpointInterval: ms("checkpoint.interval"),
		CheckpointTimeout:  ms("checkpoint.timeout"),
		TolerableFailures:  int(o.Int("checkpoint.tolerable-failures")),
		RetryTimes:         int(o.Int("job.retry.times")),
		RetryInterval:      time.Duration(o.Int("job.retry.interval.seconds")) * time.Second,
		RowsPerSecond:      o.Int("read_limit.rows_per_second"),
		BytesPerSecond:     o.Int("read_limit.bytes_per_second"),
		MaxRows:            o.Int(MaxRowsKey),
		BestEffort:         o.String("guarantee") == "best-effort",
		Mirror:             o.Bool(MirrorKey),
		SameSource:         o.Bool(SameSourceKey),
		CopyDefaults:       o.String(DefaultsKey) == CopyDefaults,
		SchemaChanges:      schemachange.Policy(o.String(schemachange.Key)),
		NativeTypes:        o.String("types") == "native",
		Compatibility:      plugin.Compatibility{Forms: o.String(plugin.CompatibilityKey)},
		Pushdown:           o.Bool("pushdown"),
		Strict:             o.Bool("strict"),
		MemoryBytes:        o.Int("memory.bytes"),
		MemoryScope:        QueuesAndNodeShare,
		RowLimit:           plugin.NewRowLimit(o.Int(plugin.RowLimitKey), platform.HardMemoryLimit()),
		Dirty: Dirty{
			MaxCount: o.Int("dirty.max-count"),
			MaxRatio: o.Double("dirty.max-ratio"),
			KeepAll:  o.Bool("dirty.keep-all"),
			Sink:     o.Tree("dirty.sink"),
		},
		Raw:  v,
		tags: map[string]string{},
	}
	env.failurePolicy = o.String(failurePolicyKey)
	env.readHandlers(o)
	if o.Given("memory.bytes") {
		env.MemoryScope = WholeJob
	}
	for _, p := range o.Map("tag_filter") {
		env.tags[p.Key] = p.Value
	}
	return env, append(problems, o.Unused()...)
}

// keepTypesOf replaces env.types by the mode in which a restored job started, so that it writes one encoding.
func (e *Env) keepTypesOf(job plugin.Job) {
	if !job.KeepsTypes || job.NativeTypes == e.NativeTypes {
		return
	}
	e.NativeTypes = job.NativeTypes
	if job.Log != nil {
		job.Log.Info("a restored job keeps the env.types that it started with", "native", e.NativeTypes)
	}
}

// keepOldLimits turns off the limits of memory that older nodes of the cluster would not apply.
func (e *Env) keepOldLimits(job plugin.Job) {
	if !job.Has(release.MemoryLimits) {
		e.MemoryScope = QueuesOnly
		e.RowLimit = plugin.RowLimit{}
	}
}

// Tags returns the tags that a worker must have to run the job.
func (e Env) Tags() map[string]string { return e.tags }

// Options returns the entries of the env block as text, with secrets masked.
func (e Env) Options() map[string]string {
	out := map[string]string{}
	if e.Raw == nil {
		return out
	}
	for _, f := range job.Redact(e.Raw, plugin.Sensitive).Fields {
		if f.Value.Scalar() {
			out[f.Key] = f.Value.Text
		} else {
			out[f.Key] = string(conf.JSON(f.Value))
		}
	}
	return out
}
