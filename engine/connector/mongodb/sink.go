package mongodb

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/x/bsonx/bsoncore"

	"seikan/engine/connector/mongodb/document"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/bulk"
	"seikan/engine/plugin/fit"
	"seikan/engine/plugin/savemode"
	"seikan/engine/record"
	"seikan/engine/record/schemaconf"
)

type sink struct {
	bulk.Keyed
	savemode.Preparer
	target           *target
	table            *record.Schema
	path             record.TablePath
	keys             []string
	job              plugin.Job
	encoding         document.Encoding // as far as the options tell
	upserts, replace bool
	// changed is set by the first update or delete. Later inserts are upserts, because only changes with a key keep their order.
	changed atomic.Bool
	// destination is set by begin.
	destination atomic.Pointer[destination]
}

// destination is the collection that gets the rows of a run.
type destination struct {
	namespace string
	encoding  document.Encoding
	reach     reach
	reported  atomic.Pointer[record.Schema] // the last version of the table whose losses are reported
}

func newSink(ctx context.Context, job plugin.Job, table *record.Schema, opts *option.Values) (plugin.Sink, error) {
	server, err := serverOf(job, opts)
	if err != nil {
		return nil, err
	}
	s := &sink{table: table, job: job, replace: opts.String("write_mode") == "replace"}
	s.encoding.Timestamps = document.Timestamps(opts.String("timestamp_as"))
	s.encoding.Truncates = opts.String(plugin.RoundingOption.Key) == plugin.RoundAllow
	if s.path, err = server.pathOf(opts); err != nil {
		return nil, err
	}
	if opts.String("write_mode") == replaceWhole || (!opts.Given("write_mode") && job.Captured) { // a merge would keep the fields that the source has removed
		s.replace = slices.ContainsFunc(table.Columns, document.Completes)
	}
	s.replace = s.replace || (bulk.Exclusive(job, opts) && opts.String("write_mode") != "merge")
	policy := retry.Outage(nil)
	if opts.Given("retry.max") {
		policy.Within, policy.Attempts = 0, int(opts.Int("retry.max"))+1
	}
	policy.First = time.Duration(opts.Int("retry.interval")) * time.Millisecond
	policy.Max = max(policy.Max, policy.First)
	s.Sink = bulk.Sink{Server: server.Hosts, Name: s.path.String(), MaxRows: max(int(opts.Int("buffer-flush.max-rows")), 0),
		Retry: &policy, Bind: s.encode, Open: bulk.SendFunc((sender{server}).send).Open}
	if err := s.chooseKey(ctx, job, server, opts); err != nil {
		return nil, err
	}
	s.encoding.Key = s.keys
	s.target = &target{server: server, path: s.path, upserts: s.upserts, keyless: opts.Bool("upsert-enable") && s.keys == nil}
	s.target.native = new(atomic.Bool)
	if s.upserts && !slices.Contains(s.keys, document.ID) {
		s.target.index = s.keys
	}
	s.Preparer = savemode.NewStaged(job, table, opts, s.target)
	s.Begin = s.begin
	return s, cmp.Or(s.Init(job, opts, s.facts(opts)), s.checkTransaction(job, opts))
}

func (s *sink) chooseKey(ctx context.Context, job plugin.Job, server *Server, opts *option.Values) (err error) {
	if s.keys, s.upserts, err = s.keyNames(ctx, job, server, opts); err != nil {
		return err
	}
	if s.keys == nil && job.Captured {
		opts.Predict(opts.Problem("collection", "", "without primary-key, the first update or delete is rejected"))
	}
	if i := slices.IndexFunc(s.keys, isPath); i >= 0 {
		return opts.Problem("primary-key", "", "MongoDB cannot search for the field %q; rename the column", s.keys[i])
	}
	s.KeyColumns, err = bulk.JoinColumns(s.keys, "").Columns(s.table)
	if raw := s.table.Index(document.Raw); err != nil && raw >= 0 { // the key is inside the document
		s.KeyColumns = []int{raw}
	} else if err != nil {
		return opts.Problem("primary-key", "", "%v", err)
	}
	for _, i := range s.KeyColumns {
		c := s.table.Columns[i]
		isTimestamp := c.Type.Kind == record.Timestamp || c.Type.Kind == record.TimestampTZ
		if s.upserts && s.encoding.Timestamps == document.TruncatedDates && isTimestamp {
			job.Report(report.Difference{Code: report.KeysMayMerge, Origin: report.Predicted, Table: s.table.Table(), Column: c.Name,
				Cause:  "rows whose keys differ by less than a millisecond become one document",
				Remedy: timesAsText})
		}
	}
	return nil
}

var timesAsText = advice.Define("%s", advice.Set("timestamp_as", "string"))

// checkTransaction refuses SeaTunnel's option for exactly-once if a restart can repeat documents.
func (s *sink) checkTransaction(job plugin.Job, opts *option.Values) error {
	if !opts.Bool("transaction") {
		return nil
	}
	p := opts.Problem("transaction", "", "documents are written without transactions, and are visible before the checkpoint")
	if !s.upserts {
		p.Help = upsertOrRepeat
		if f := cmp.Or(job.Env, conf.ObjectOf()).Lookup("guarantee"); f == nil || !strings.EqualFold(f.Value.Text, "best-effort") {
			return p
		}
	}
	opts.Warn(p)
	return nil
}

var upsertOrRepeat = advice.Define("%s, or accept repeated documents after a restart with env.guarantee = best-effort",
	advice.Do(advice.ChooseKey, "set upsert-enable and primary-key"))

// PrepareTable implements plugin.TablePreparer.
func (s *sink) PrepareTable(ctx context.Context, task plugin.Task) error {
	if err := task.Outage().Do(ctx, func() error { return s.keepEncoding(ctx, task) }); err != nil {
		return err
	}
	plan, err := s.ApplyModes(ctx, task)
	if err != nil {
		return err
	}
	if task.DryRun && (plan.Creates() || s.Deletes()) { // the run would find another collection
		return nil
	}
	filled, err := s.filled(ctx, task)
	if err != nil {
		return err
	}
	table := s.table.Table()
	return task.Outage().Do(ctx, func() error {
		return cmp.Or(filled.checkOptions(ctx, task, table), filled.checkUpserts(ctx, task, table, s.Mirrors()))
	})
}

// Guarantee implements plugin.GuaranteeReporter.
func (s *sink) Guarantee(context.Context) (plugin.Guarantee, error) {
	if s.upserts {
		return plugin.Idempotent, nil
	}
	return plugin.AtLeastOnce, nil
}

// Overwrites implements plugin.GuaranteeReporter.
func (s *sink) Overwrites() bool { return s.upserts }

// Appending implements plugin.AppendingSink. A collection has each _id once.
func (s *sink) Appending(context.Context) (plugin.Appending, error) {
	if s.table.Index(document.ID) >= 0 {
		return plugin.Appending{KeepsOne: true}, nil
	}
	return plugin.Appending{}, errors.ErrUnsupported
}

// ReadBack implements plugin.ReadableSink.
func (s *sink) ReadBack(opts *option.Values) (plugin.ReadBackConfig, error) {
	block := (&option.Spec{Options: ConnectionOptions}).Pick(opts.Raw())
	block.Put("database", s.path.Database)
	block.Put("collection", s.path.Table)
	read := plugin.ReadBackConfig{Plugin: pluginName, Block: block, Name: "collection " + s.Name, Key: s.keys, Updates: s.upserts}
	fields := schemaconf.FieldsOf(s.table.Columns)
	if s.HasOnlyColumns() && !slices.ContainsFunc(s.table.Columns, document.Completes) {
		if s.table.Index(document.ID) < 0 { // the server has added it
			fields.Put(document.ID, "string")
		}
		read.OtherFields = document.Extra
		fields.Put(document.Extra, "string")
	}
	block.Put("schema", conf.ObjectOf("fields", fields))
	return read, nil
}

var _ plugin.ZoneKeeper = (*sink)(nil)

// KeptZones returns the zones whose local times a collection without native types gets in place of instants, for verify.
func (s *sink) KeptZones(ctx context.Context) (map[string]*time.Location, error) {
	state, err := s.target.marking(ctx)
	if err != nil || state == marked || state == absent {
		return nil, err
	}
	readAs := document.Encoding{}.Zone()
	if s.encoding.Timestamps == document.Strings {
		readAs = time.UTC
	}
	zones := map[string]*time.Location{}
	for _, c := range s.table.Columns {
		if c.LocalZone != nil && (fit.Shift{From: c.LocalZone, To: readAs}).Moves() {
			zones[c.Name] = c.LocalZone
		}
	}
	return zones, nil
}

// maxDocument is the size limit of a document. A larger one would fail the whole request.
const maxDocument = 16 << 20

// isPath reports whether filters and updates would take a name for a path or an operator.
func isPath(name string) bool { return name == "" || name[0] == '$' || strings.Contains(name, ".") }

func (s *sink) encode(_ context.Context, task plugin.Task, b *record.Batch) (bulk.Encoder, error) {
	if slices.ContainsFunc(b.Kinds, func(k record.RowKind) bool { return k != record.Insert }) {
		s.changed.Store(true)
	}
	keyed := s.upserts || (s.keys != nil && s.changed.Load())
	to := s.destination.Load()
	if to.reported.Swap(b.Schema) != b.Schema {
		to.encoding.ReportTypes(task.Report, b.Schema, s.Name)
	}
	to.encoding.ReportValues(task.Report, b)
	whole := document.Encoder(b, nil, to.encoding)
	key := document.Encoder(b, s.keys, to.encoding)
	var doc bsoncore.Document
	return func(dst []byte, row int, remove bool) (c bulk.Change, err error) {
		if remove {
			doc, err = key(doc[:0], row)
		} else {
			doc, err = whole(doc[:0], row)
		}
		dst = append(append(dst, to.namespace...), 0)
		switch {
		case err != nil:
			return c, err
		case len(doc) > maxDocument:
			return c, advice.Errorf("the document has %d bytes, and the limit is 16 MiB", len(doc))
		case !keyed && b.Kind(row) != record.Insert:
			return c, advice.Errorf("updates and deletes need primary-key")
		case !keyed:
			return bulk.Change{Shard: insertOne, Data: appendWithID(dst, doc)}, nil
		}
		if dst, err = s.appendFilter(dst, doc); err != nil {
			return c, err
		}
		c.Key = s.keyOf(doc)
		switch {
		case remove && to.reach.deletes:
			c.Shard, c.Data = deleteMany, dst
		case remove:
			c.Shard, c.Data = deleteOne, dst
		case s.replace && strings.HasPrefix(doc.Index(0).Key(), "$"):
			err = advice.Errorf("the name of the first field begins with $, like an operator; rename the column")
		case s.replace && to.reach.updates:
			c.Shard, c.Data = updateMany, appendReplacement(dst, doc)
		case s.replace:
			c.Shard, c.Data = replaceOne, append(dst, doc...)
		default:
			c.Shard = updateOne
			if to.reach.updates {
				c.Shard = updateMany
			}
			c.Absent = b.Note(row).Absent
			c.Data, err = appendMerge(dst, withoutAbsent(doc, c.Absent))
		}
		if to.reach.mayMiss(c.Shard) {
			c.Shard |= mayMiss
		}
		return c, err
	}, nil
}

// appendWithID appends a document as the server stores it, with _id first. A retry then finds what an earlier attempt has inserted.
func appendWithID(dst []byte, doc bsoncore.Document) []byte {
	start, dst := bsoncore.AppendDocumentStart(dst)
	if id, err := doc.LookupErr(document.ID); err != nil {
		dst = append(bsoncore.AppendObjectIDElement(dst, document.ID, bson.NewObjectID()), doc[4:len(doc)-1]...)
	} else {
		dst = bsoncore.AppendValueElement(dst, document.ID, id)
		elements, _ := doc.Elements() // the encoder has made or checked it
		for _, e := range elements {
			if e.Key() != document.ID {
				dst = append(dst, e...)
			}
		}
	}
	return bsoncore.UpdateLength(append(dst, 0), start, int32(len(dst)+1)-start)
}

// keyOf returns the bulk.Change.Key of a document.
func (s *sink) keyOf(doc bsoncore.Document) string {
	key := append(append(make([]byte, 0, 128), s.Name...), 0)
	for _, name := range s.keys {
		key = bsoncore.AppendValueElement(key, name, document.Canonical(doc.Lookup(name)))
	}
	return string(key)
}

// appendFilter compares with $eq, so that a value is never taken for an operator or a pattern.
func (s *sink) appendFilter(dst []byte, doc bsoncore.Document) ([]byte, error) {
	start, dst := bsoncore.AppendDocumentStart(dst)
	for _, name := range s.keys {
		v, err := doc.LookupErr(name)
		if isID := name == document.ID && slices.ContainsFunc(s.table.Columns, document.Completes); err != nil || (v.Type == bsoncore.TypeNull && !isID) {
			return dst, advice.Errorf("the key %s must not be null", advice.Column(name))
		}
		equals := bsoncore.AppendValueElement(nil, "$eq", v)
		if name != document.ID { // $eq also matches an element of an array, which _id cannot be
			equals = bsoncore.BuildDocumentElement(equals, "$not", bsoncore.BuildDocumentElement(nil, "$elemMatch", equals))
		}
		dst = bsoncore.BuildDocumentElement(dst, name, equals)
	}
	return bsoncore.AppendDocumentEnd(dst, start)
}

// withoutAbsent returns a document or an array without the nulls that stand for absent fields.
func withoutAbsent(doc bsoncore.Document, absent record.Absent) bsoncore.Document {
	if absent == nil {
		return doc
	}
	elements, _ := doc.Elements() // the encoder has made or checked it
	start, out := bsoncore.AppendDocumentStart(make([]byte, 0, len(doc)))
	for _, e := range elements {
		name, value := e.Key(), e.Value()
		if value.Type == bsoncore.TypeNull && absent.Lacks(name) {
			continue
		}
		if value.Type == bsoncore.TypeEmbeddedDocument || value.Type == bsoncore.TypeArray {
			value.Data = withoutAbsent(value.Data, absent[name])
		}
		out = bsoncore.AppendValueElement(out, name, value)
	}
	out, _ = bsoncore.AppendDocumentEnd(out, start) // start is valid
	return out
}

// mergeStage begins an update that is the stage of a pipeline. It is slower than $set, but takes no name for a path.
const mergeStage = "$replaceWith"

// appendMerge appends the update that sets the fields of doc. An existing document keeps its _id, which is immutable.
func appendMerge(dst []byte, doc bsoncore.Document) ([]byte, error) {
	elements, err := doc.Elements()
	var operators, fields [][]byte
	for _, e := range elements {
		switch name := e.Key(); {
		case isPath(name):
			stage, err := bson.Marshal(bson.M{mergeStage: bson.M{"$mergeObjects": bson.A{"$$ROOT", bson.M{"$literal": bson.Raw(doc)}, bson.M{document.ID: "$_id"}}}})
			return append(dst, stage...), err
		case name == document.ID:
			operators = append(operators, bsoncore.BuildDocumentElement(nil, "$setOnInsert", e))
		default:
			fields = append(fields, e)
		}
	}
	if fields != nil {
		operators = append(operators, bsoncore.BuildDocumentElement(nil, "$set", fields...))
	}
	return bsoncore.BuildDocument(dst, operators...), err
}

// CheckNeedsTarget implements plugin.DryPreparer.
func (*sink) CheckNeedsTarget() bool { return false }
