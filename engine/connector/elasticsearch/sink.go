package elasticsearch

import (
	"context"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/foundation/release"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/bulk"
	"seikan/engine/plugin/savemode"
	"seikan/engine/plugin/scan"
	"seikan/engine/record"
	"seikan/engine/record/schemaconf"
)

type sink struct {
	bulk.Keyed
	savemode.Preparer
	target    *target
	index, id bulk.Template
	keys      []string
	ids       documentIDs
	staging   atomic.Pointer[string]    // see begin
	swapping  atomic.Pointer[passIndex] // see swapIndex
	merge     atomic.Bool
	// startMerging is nil unless the engine chooses between replacing and merging.
	startMerging func()
	exactOnly    bool // rounding = REJECT
	layouts      layouts
	// compareWith is nil unless the rows come from an index. Only its first call has an effect.
	compareWith func(ctx context.Context, index string)
}

var indexColumn = lazyregexp.New(`\$\{([^}]+)\}`)

func newSink(ctx context.Context, job plugin.Job, table *record.Schema, opts *option.Values) (plugin.Sink, error) {
	c, err := newClient(job, opts)
	if err != nil {
		return nil, err
	}
	if previous, ok := job.Previous.(*sink); ok {
		c.http = previous.target.http
	}
	s := &sink{index: bulk.ParseTemplate(opts.String("index"), indexColumn.Compiled()),
		exactOnly: opts.String(plugin.RoundingOption.Key) == plugin.RoundReject}
	s.target = &target{client: c, name: strings.ToLower(opts.String("index")), table: table, perRow: len(s.index) > 1}
	s.target.report = job.Report
	s.target.log = job.Log
	s.target.encoding = newEncoding(job, table)
	s.target.upgraded = job.Has(release.MappedDates)
	if s.target.origin = originOf(job, table); s.target.origin != nil {
		s.compareWithAll([]*origin{s.target.origin})
	}
	s.ids = documentIDs{target: s.target, delimiter: opts.String("key_delimiter"), encoding: opts.String("key_encoding"),
		replaced: savemode.Read(opts).Deletes()}
	if s.keys, err = chooseKey(ctx, job, s.ids, opts); err != nil {
		return nil, err
	}
	exclusive := bulk.Exclusive(job, opts)
	mode := opts.String("write_mode")
	s.merge.Store(mode == plugin.WriteMerge && (!exclusive || opts.Given("write_mode")))
	if mode == plugin.WriteAuto && !exclusive {
		s.startMerging = sync.OnceFunc(func() {
			s.merge.Store(true)
			reportMerging(job, table)
		})
	}
	s.target.exclusive = exclusive
	s.id = bulk.JoinColumns(s.keys, s.ids.delimiter)
	s.target.idColumns = s.keys
	s.Preparer = savemode.NewStaged(job, table, opts, s.target)
	s.Sink = bulk.Sink{Server: c.hosts[0].Host, Name: s.target.name, MaxRows: int(opts.Int("max_batch_size")),
		Bind: s.bind, Open: c.opener(job)}
	s.Begin = s.begin
	s.target.aliased = func() bool { return s.MaySwap() && !s.Recreates() } // a streaming job cannot drop an alias
	if opts.Given("max_retry_count") {
		s.Retry = &retry.Policy{First: 200 * time.Millisecond, Max: 10 * time.Second, Attempts: int(opts.Int("max_retry_count")) + 1}
	}
	if err := s.check(job, table, opts); err != nil {
		return nil, err
	}
	return s, s.Init(job, opts, s.facts(table, opts))
}

// PrepareTable implements plugin.TablePreparer.
func (s *sink) PrepareTable(ctx context.Context, task plugin.Task) error {
	err := s.Preparer.PrepareTable(ctx, task)
	if err == nil && !s.target.perRow && !s.Deletes() { // otherwise the writers check
		err = s.checkKeyEncoding(ctx, task, s.Name)
	}
	if err != nil || !s.target.exclusive || s.id != nil || s.Deletes() {
		return err
	}
	_, hasRows, err := s.target.Describe(ctx)
	if err == nil && hasRows {
		const text = "index %s has documents, and the rows have no key; %s, or %s"
		return retry.Permanent(advice.Errorf(text, advice.Plain(s.Name),
			advice.Do(advice.ChooseKey, "set primary_keys"), advice.Do(advice.Replace, "replace the documents")))
	}
	return err
}

// check validates the options against the table, and sets KeyColumns.
func (s *sink) check(job plugin.Job, table *record.Schema, opts *option.Values) (err error) {
	if s.KeyColumns, err = s.id.Columns(table); err != nil {
		return opts.Problem("primary_keys", "", "%v", err)
	}
	switch columns, err := s.index.Columns(table); {
	case err != nil:
		return opts.Problem("index", "", "%v", err)
	case !isIndexName(indexColumn.ReplaceAllString(s.Name, "x")):
		return opts.Problem("index", "", "%q is not a valid name of one index", s.Name)
	case s.target.perRow && s.NeedsRowCheck():
		return opts.Problem("index", "", "this save mode needs an index whose name does not depend on the rows")
	case s.id == nil && job.Captured:
		opts.Predict(opts.Problem("index", "", "without primary_keys, the first update or delete is rejected"))
	case s.id != nil:
		s.KeyColumns = append(s.KeyColumns, columns...)
	}
	if s.merge.Load() && s.id != nil {
		reportMerging(job, table)
	}
	return nil
}

func isIndexName(name string) bool {
	return name != "" && name[0] != '_' && !strings.ContainsAny(name, ` "*,?/\|#:`)
}

// nestedDecimal matches the text of a decimal type with more digits than a double holds.
var nestedDecimal = lazyregexp.New(`decimal\((1[6-9]|[2-9]\d|\d{3,}),`)

// reportMerging reports the nested values that the server changes when it merges a row into a document.
func reportMerging(job plugin.Job, table *record.Schema) {
	for _, c := range table.Columns {
		if c.Type.Kind < record.Array {
			continue
		}
		d := report.Difference{Table: table.Table(), Column: c.Name, Remedy: replaceDocuments}
		if job.Captured && strings.Contains(c.Type.Text(), "map<") {
			d.Code, d.Cause = report.ChangesMissed, "merging keeps removed map entries"
			job.Report(d)
		}
		if nestedDecimal.MatchString(c.Type.Text()) {
			d.Code, d.Cause = report.ValuesRounded, "merging rounds nested decimals to 15 digits"
			job.Report(d)
		}
	}
}

// Guarantee implements plugin.GuaranteeReporter.
func (s *sink) Guarantee(context.Context) (plugin.Guarantee, error) {
	if s.Overwrites() {
		return plugin.Idempotent, nil
	}
	return plugin.AtLeastOnce, nil
}

// Overwrites implements plugin.GuaranteeReporter.
func (s *sink) Overwrites() bool { return s.id != nil }

// ReadBack implements plugin.ReadableSink.
func (s *sink) ReadBack(opts *option.Values) (plugin.ReadBackConfig, error) {
	block := (&option.Spec{Options: connectionOptions}).Pick(opts.Raw())
	block.Put("index", indexColumn.ReplaceAllString(s.Name, "*"))
	read := plugin.ReadBackConfig{Plugin: "Elasticsearch", Block: block, Name: "index " + s.Name, Key: s.keys}
	read.Updates = s.Overwrites()
	fields := schemaconf.FieldsOf(s.target.table.Columns)
	if s.HasOnlyColumns() {
		read.OtherFields = scan.OtherFields
		fields.Put(scan.OtherFields, "string")
	}
	block.Put("schema", conf.ObjectOf("fields", fields))
	return read, nil
}

// CheckNeedsTarget implements plugin.DryPreparer.
func (*sink) CheckNeedsTarget() bool { return false }
