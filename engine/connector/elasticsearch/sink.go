package elasticsearch

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"
	"unicode/utf8"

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
	"seikan/engine/record/textvalue"
)

type sink struct {
	bulk.Keyed
	savemode.Preparer
	target    *target
	index, id bulk.Template
	keys      []string
	delimiter string
	staging   atomic.Pointer[string] // see begin
	merge     bool
	// compareIndexes is nil unless the rows come unchanged from an index.
	compareIndexes func()
}

var indexColumn = regexp.MustCompile(`\$\{([^}]+)\}`)

func newSink(ctx context.Context, job plugin.Job, table *record.Schema, opts *option.Values) (plugin.Sink, error) {
	c, err := newClient(job, opts)
	if err != nil {
		return nil, err
	}
	if previous, ok := job.Previous.(*sink); ok {
		c.http = previous.target.http
	}
	s := &sink{index: bulk.ParseTemplate(opts.String("index"), indexColumn), delimiter: opts.String("key_delimiter"),
		merge: opts.String("write_mode") == "merge"}
	s.target = &target{client: c, name: strings.ToLower(opts.String("index")), table: table, perRow: len(s.index) > 1}
	if from, ok := job.Source.(*source); ok && from.tables[table.Table()] != nil {
		s.target.original = from.tables[table.Table()].mapping
		s.compareIndexes = sync.OnceFunc(func() { reportLostAnalysis(context.WithoutCancel(ctx), job, from, s.target) })
	}
	if s.keys, err = chooseKey(ctx, job, s.target, opts); err != nil {
		return nil, err
	}
	exclusive := bulk.Exclusive(job, opts)
	s.merge = s.merge && (!exclusive || opts.Given("write_mode"))
	s.target.exclusive = exclusive
	s.id = bulk.JoinColumns(s.keys, s.delimiter)
	s.Preparer = savemode.NewStaged(job, table, opts, s.target)
	s.Sink = bulk.Sink{Server: c.hosts[0].Host, Name: s.target.name, MaxRows: int(opts.Int("max_batch_size")), Encode: s.encode, Open: bulk.SendFunc(c.bulk).Open}
	s.Begin = s.begin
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
	if err != nil || !s.target.exclusive || s.id != nil || s.Deletes() {
		return err
	}
	_, hasRows, err := s.target.Describe(ctx)
	if err == nil && hasRows {
		const text = "index %s has documents, and the rows have no key; set primary_keys, or replace the documents"
		return retry.Permanent(fmt.Errorf(text, s.Name))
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
	case s.Name == "" || strings.ContainsAny(indexColumn.ReplaceAllString(s.Name, ""), ` "*,?/\|#:`) || strings.HasPrefix(s.Name, "_"):
		return opts.Problem("index", "", "%q is not a valid name of one index", s.Name)
	case s.target.perRow && s.NeedsRowCheck():
		return opts.Problem("index", "", "this save mode needs an index whose name does not depend on the rows")
	case s.id == nil && job.Captured:
		opts.Warn(opts.Problem("index", "", "without primary_keys, the first update or delete is rejected"))
	case s.id != nil:
		s.KeyColumns = append(s.KeyColumns, columns...)
	}
	if s.merge && s.id != nil {
		reportMerging(job, table)
	}
	return nil
}

// nestedDecimal matches the text of a decimal type with more digits than a double holds.
var nestedDecimal = regexp.MustCompile(`decimal\((1[6-9]|[2-9]\d|\d{3,}),`)

// reportMerging reports the nested values that the server changes when it merges a row into a document.
func reportMerging(job plugin.Job, table *record.Schema) {
	for _, c := range table.Columns {
		if c.Type.Kind < record.Array {
			continue
		}
		d := report.Difference{Table: table.Table(), Column: c.Name, Remedy: "set write_mode = replace"}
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

// maxID is the length limit of an ID, in bytes. A longer one would fail the whole request.
const maxID = 512

// keyOf returns the bulk.Change.Key of a document.
func keyOf(index, id string) string { return index + "/" + id }

func (s *sink) encode(b *record.Batch) (bulk.Encoder, error) {
	if s.compareIndexes != nil && !s.target.perRow {
		s.compareIndexes()
	}
	indexOf, invalid := s.indexTemplate().Bind(b)
	idOf, err := s.id.BindKey(b, bulk.KeyFormat{OnlyText: true})
	document := s.documents(b)
	return func(dst []byte, row int, remove bool) (c bulk.Change, _ error) {
		index, invalid := indexOf(row)
		id, differs, err := idOf(row)
		c.Differs = differs
		action := "index"
		err = cmp.Or(invalid, err)
		switch {
		case err != nil:
			return c, err
		case s.id == nil && b.Kind(row) != record.Insert:
			return c, errors.New("updates and deletes need primary_keys")
		case s.id == nil:
			action = "create" // data streams accept nothing else
		case len(id) == 0 || len(id) > maxID || !utf8.Valid(id):
			return c, fmt.Errorf("the ID of a document must be text of 1 to %d bytes", maxID)
		case remove:
			action = "delete"
		case s.merge:
			action = "update"
		}

		dst = append(append(append(dst, `{"`...), action...), `":{"_index":`...)
		name := strings.ToLower(string(index))
		dst = textvalue.AppendJSONString(dst, name)
		if s.id != nil {
			dst = textvalue.AppendJSONString(append(dst, `,"_id":`...), string(id))
			c.Key = keyOf(name, string(id))
		}
		c.Data = append(dst, "}}\n"...)
		switch action {
		case "update":
			c.Data = append(document(append(c.Data, `{"doc_as_upsert":true,"doc":`...), row), "}\n"...)
		case "index", "create":
			c.Data = append(document(c.Data, row), '\n')
		}
		return c, nil
	}, cmp.Or(invalid, err)
}

// documents returns a function that appends a row of b as a JSON object.
func (s *sink) documents(b *record.Batch) func(dst []byte, row int) []byte {
	names := make([][]byte, len(b.Schema.Columns))
	opaque := make([]bool, len(b.Schema.Columns))
	for i, c := range b.Schema.Columns {
		f, copied := s.target.original.find(c.Name)
		opaque[i] = copied && f.opaque() && c.Type.Kind == record.String
		if c.Name != idField {
			names[i] = append(textvalue.AppendJSONString(nil, c.Name), ':')
		}
	}
	return func(dst []byte, row int) []byte {
		dst = append(dst, '{')
		for i, column := range b.Data.Columns() {
			if names[i] == nil {
				continue
			}
			dst = append(dst, names[i]...)
			t, start := b.Schema.Columns[i].Type, len(dst)
			dst = textvalue.AppendJSON(dst, t, column, row)
			switch {
			case column.IsNull(row):
			case opaque[i]:
				if text := []byte(column.ValueStr(row)); bytes.IndexAny(text, "{[") == 0 && json.Valid(text) && !bytes.ContainsAny(text, "\r\n") {
					dst = append(dst[:start], text...)
				}
			case t.Kind == record.Decimal && !textvalue.FitsFloat(dst[start:], 64): // an update of the document would round a number
				dst = append(slices.Insert(dst, start, '"'), '"')
			}
			dst = append(dst, ',')
		}
		return append(bytes.TrimSuffix(dst, []byte(",")), '}')
	}
}
