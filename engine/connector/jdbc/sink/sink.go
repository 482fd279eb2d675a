package sink

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/connection"
	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/ledger"
	"seikan/engine/connector/jdbc/schema"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/release"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/savemode"
	"seikan/engine/record"
)

// Guarantee returns the guarantee according to the options. If the key comes from the input table, it is not known
// yet.
func Guarantee(opts *option.Values) plugin.Guarantee {
	switch {
	case opts.Bool("is_exactly_once"): // if the source and the target allow it, see sink.Guarantee
		return plugin.Ledger
	case generates(opts) && len(opts.List("primary_keys")) > 0 && !placeholder(opts.List("primary_keys")) && opts.Bool("enable_upsert") && !opts.Bool("support_upsert_by_insert_only"):
		return plugin.Idempotent
	}
	return plugin.AtLeastOnce
}

// generates reports whether the sink makes its statements. As in SeaTunnel, a query takes precedence.
func generates(opts *option.Values) bool {
	return opts.Bool("generate_sink_sql") && ownQuery(opts) == ""
}

func ownQuery(opts *option.Values) string {
	return strings.TrimRight(strings.TrimSpace(opts.String("query")), "; \t\r\n")
}

// placeholder reports whether the key will be taken from the input table.
func placeholder(names []string) bool {
	return slices.ContainsFunc(names, func(n string) bool { return strings.HasPrefix(n, "${") })
}

// freshRows is the default number of rows per transaction.
const freshRows = 16384

// sink writes one table.
type sink struct {
	schema.Table
	c connection.Config

	own *userStatement

	namedKey bool // the option primary_keys names the key, so it does not follow that of the input
	matches  bool // the key follows that of the input, which may have none; see keyless.go
	byIndex  bool // the key of a change stream is a unique index without nulls, and the table has it

	keysArriveOnce bool // see deferred_key.go

	namedByInput bool   // the table has the name of the input table
	rounding     string // what happens to values that the table would round

	batchRows    int
	grows        bool // transactions may have more rows, see pace
	retries      int
	ledger       string // name of the table, or "" without exactly-once
	ledgerOption string // ledger_table, whether or not a ledger is kept
	ledgerDenied error  // why the plan does without the ledger, or nil
	required     bool   // the job file asks for exactly-once; otherwise, the ledger is kept if the job may do so

	singleTransaction bool // see single_transaction.go

	tables   []string     // of the whole input
	checkLog *slog.Logger // for warnings of a job that is only checked; otherwise nil
	// planReport gets the differences that are found while the job is planned.
	planReport report.Reporter

	redefined bool // see plugin.Task.Redefined
	dry       bool // see plugin.Task.DryRun

	modes       savemode.Modes
	switcher    savemode.Switcher // see bridged.go
	customSQL   string
	ownInput    *ownInput // nil except while the save modes of a run are applied, see custom_sql.go
	evolves     bool      // see Evolve
	constraints bool
	plainTables bool // the job file turns create_constraints off
	block       *block

	// See target.go.
	traces        *targetTraces
	kept          *targetChoice // nil unless the job keeps a former target
	namedBySchema bool          // the option schema counts

	// See match.go. Each may be nil.
	matcher  *nameMatcher
	newMatch *ledger.Mark // the table has the folded name, and no job has filled it yet
	clash    *plugin.NameClash

	triggers string // see triggers.go
	repairs  bool   // its deletes are those of a comparison, see outside.go

	correctsInstants bool // see instants.go
	mayShortenFloats bool // see floats.go

	distinct    bool // see staysDistinct
	exactKey    bool // see key
	joins       bool // another of these sinks replaces the old rows
	sharing     int  // number of sinks of the job that write to the table, including this one; 0 if not known
	needsTarget bool // see plugin.Job.NeedsTargets

	roundsAsSeaTunnel bool // rounding = AUTO allows every value outside the key

	// A dry run does not see what the earlier sinks of the same table do to it.
	creator       *sink // the first of them that creates a missing table, or nil
	evolvedBefore bool  // one of them adds columns

	doubtsRows bool // of the first table of a group, see DoubtsRows
}

// Factory makes sinks.
type Factory struct {
	Migrator schema.Migrator // for create_constraints
}

// New implements plugin.SinkFactory.New. It validates the options for one input table, and connects only if keys.Choose
// or matchName has to examine the target.
func (f Factory) New(ctx context.Context, job plugin.Job, input *record.Schema, opts *option.Values) (plugin.Sink, error) {
	c, d, err := connection.Parse(job, opts, true)
	if err != nil {
		return nil, err
	}
	c.Verbatim = slices.ContainsFunc(input.Columns, func(c record.Column) bool { return c.Verbatim })
	c.Generated = runsOnlyGeneratedSQL(opts, input)
	log := job.Log
	if len(job.Tables) > 0 && job.Tables[0] != input.Table() { // one warning for all tables
		log = nil
	}
	previous, _ := job.Previous.(*sink)
	checked := log == nil && previous != nil && slices.Equal(previous.c.Identity(previous.Dialect), c.Identity(d))
	if !checked {
		if err := c.Check(d, log); err != nil {
			return nil, connection.Blame(opts, "url", err)
		}
	}
	s := &sink{
		Table: schema.Table{
			Target: dialect.Target{
				Dialect:    d,
				Input:      input,
				Upsert:     opts.Bool("enable_upsert"),
				InsertOnly: opts.Bool("support_upsert_by_insert_only"),
			},
			CreatesIndexes: opts.Bool("create_index"),
			NativeTypes:    job.NativeTypes,
			InUTC:          c.Zone() == nil,
			Log:            job.Log,
			Derivation:     job.Derivation,
		},
		c:         c,
		rounding:  opts.String("rounding"),
		batchRows: freshRows,
		grows:     !opts.Given("batch_size"),
		retries:   int(opts.Int("max_retries")),
		tables:    job.Tables,
		modes:     savemode.Read(opts),
		customSQL: opts.String("custom_sql"),
	}
	s.UpdatesKey = s.modes.DataStep() == savemode.RequireKey
	s.roundsAsSeaTunnel = job.SeaTunnelZone != nil && job.Has(release.SeaTunnelBehavior)
	s.correctsInstants = job.Has(release.ZonedInstants)
	s.mayShortenFloats = job.Has(release.ShortFloats) && d.Abilities().Native != nil
	if policy := job.SchemaChanges; policy != "" && opts.Given("evolve_schema") {
		return nil, opts.Problem("evolve_schema", "remove one of them", "%s conflicts with schema-changes = %s in env",
			"evolve_schema", policy)
	}
	s.evolves = (opts.Bool("evolve_schema") || job.Evolves) && !s.modes.Recreates()
	if opts.Given("batch_size") {
		s.batchRows = int(opts.Int("batch_size"))
	}
	if err := s.chooseLedger(job, opts); err != nil {
		return nil, err
	}
	if err := s.choose(ctx, job, opts); err != nil {
		return nil, err
	}
	if err := s.possible(opts); err != nil {
		return nil, err
	}
	if err := s.chooseSingleTransaction(job, opts); err != nil {
		return nil, err
	}
	s.distinct = staysDistinct(job, input)
	s.join(job, f.Migrator)
	s.chooseSwitcher(job)
	s.chooseKeyDeferral(job)
	if err := s.chooseConstraints(opts); err != nil {
		return nil, err
	}
	if err := s.chooseObjects(job, opts); err != nil {
		return nil, err
	}
	if err := s.chooseTriggers(job, opts); err != nil {
		return nil, err
	}
	if savemode.Read(opts).DataStep() != savemode.RunCustomSQL {
		opts.Ignore("custom_sql", "it is run only with data_save_mode = "+savemode.CustomProcessing)
	}
	s.planReport = job.Report
	s.needsTarget = job.NeedsTargets
	if job.ID == "" {
		s.checkLog = job.Log
	}
	return s, nil
}

// choose determines the target, its key and the statement.
func (s *sink) choose(ctx context.Context, job plugin.Job, opts *option.Values) error {
	s.NameCase = opts.String("field_ide")
	if s.Dialect.Traits().UpperCase && !opts.Given("field_ide") {
		s.NameCase = "UPPERCASE"
	}
	if err := s.chooseTarget(ctx, job, opts); err != nil {
		return err
	}
	if err := s.matchName(ctx, job, opts); err != nil {
		return err
	}
	for _, name := range s.Input.Names() {
		s.Columns = append(s.Columns, s.ColumnName(name))
	}
	query := ownQuery(opts)
	switch {
	case generates(opts):
		if err := s.CheckTruncatedNames(job.Report); err != nil {
			return err
		}
		return s.chooseKey(ctx, job, opts)
	case query == "":
		return opts.Problem("generate_sink_sql", "true, or a query", "either query or generate_sink_sql = true is needed")
	case opts.Bool("generate_sink_sql"):
		for _, o := range Spec().Options {
			if o.Key == "generate_sink_sql" || o.OnlyWith == "generate_sink_sql = true" {
				opts.Ignore(o.Key, "query is run instead of generated statements")
			}
		}
	}
	if err := s.chooseModesBesideQuery(ctx, job, opts); err != nil {
		return err
	}
	var err error
	if s.own, err = parseUserStatement(s.Dialect, query, s.Input); err != nil {
		return opts.Problem("query", "", "%v", err)
	}
	return s.supports(s.own.columns)
}

func (s *sink) chooseKey(ctx context.Context, job plugin.Job, opts *option.Values) error {
	names, err := s.keyNames(ctx, job, opts)
	if err != nil {
		return err
	}
	for _, n := range names {
		i := slices.IndexFunc(s.Input.Columns, func(c record.Column) bool { return strings.EqualFold(c.Name, n) })
		if exact := s.Input.Index(n); exact >= 0 {
			i = exact
		}
		if i < 0 {
			return opts.Problem("primary_keys", "", "table %s has no column %q", s.inputName(), n).
				Labeled("one of %s", strings.Join(s.Input.Names(), ", "))
		}
		s.Keys = append(s.Keys, i)
	}
	all := make([]int, len(s.Input.Columns))
	for i := range all {
		all[i] = i
	}
	return s.supports(all)
}

// inputName names the input in a message. One without a name, such as a file, takes that of the target.
func (s *sink) inputName() string {
	if name := s.Input.Table(); name != "" {
		return name
	}
	return s.table()
}

// supports checks that the database supports the types of the columns.
func (s *sink) supports(columns []int) error {
	for _, i := range columns {
		if _, err := s.Dialect.Declare(s.Input.Columns[i], false); err != nil {
			return retry.Permanent(advice.Errorf("table %s: %w", advice.Table(s.inputName()), err))
		}
	}
	if s.own == nil && len(columns) > s.Dialect.Traits().MaxParameters {
		return retry.Permanent(fmt.Errorf("table %s has %d columns; %s takes at most %d per statement", s.inputName(), len(columns), s.Dialect.Name(), s.Dialect.Traits().MaxParameters))
	}
	return nil
}

// table returns the name of the target for messages.
func (s *sink) table() string {
	if s.own != nil {
		return cmp.Or(s.Input.Table(), "(unnamed)") // the sink's query is not parsed for its table
	}
	return s.Name()
}

// tableName returns the target table as an argument of a message. The remedies that follow concern the input table.
func (s *sink) tableName() *advice.Message {
	if s.own != nil {
		return advice.New("%s", advice.Table(s.inputName()))
	}
	return &advice.Message{Kind: advice.KindTable, Text: s.Name(), Name: s.Input.Table()}
}

// writing returns the context of a failed write.
func (s *sink) writing() *advice.Message {
	if s.own != nil {
		return advice.New("writing with the sink's query")
	}
	return advice.New("writing table %s", s.tableName())
}

// NodeBound implements plugin.NodeBound.
func (s *sink) NodeBound() plugin.NodeAffinity {
	return plugin.NodeAffinity{Reason: s.Dialect.NodeBound(s.c.Endpoint)}
}

// System implements plugin.SinkFactory.System. A custom query may compute with its parameters, so it gets typed values.
func System(opts *option.Values) string {
	_, d, err := connection.Parse(plugin.Job{}, opts, true)
	if err == nil && generates(opts) {
		return d.Traits().System
	}
	return ""
}
