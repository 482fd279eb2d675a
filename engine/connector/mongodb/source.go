package mongodb

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"go.mongodb.org/mongo-driver/v2/bson"

	"seikan/engine/connector/mongodb/document"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/scan"
	"seikan/engine/record"
)

// Reading says how to read collections.
type Reading struct {
	SplitBytes, FetchSize int64
	// Declared returns the table that the job declares for a collection, or nil.
	Declared func(record.TablePath) *record.Schema
	// Saved are the tables of the checkpoint from which the job continues. Their columns are not inferred again.
	Saved []*record.Schema
	// Followed indicates that a change stream follows. Reads then see all earlier writes, and none that can be rolled back.
	Followed bool
	// Grows indicates that inferred columns follow the documents.
	Grows bool

	usual              bool // see FormOptions
	jsonFields         []string
	withoutExtra       []string
	nested             bool // see document.Sample.Columns
	filter, projection bson.Raw
	splitKey           string
	noTimeout          bool
	maxTime            time.Duration
}

// Source reads collections.
type Source struct {
	scan.Source
	server  *Server
	job     plugin.Job
	reading Reading
	tables  map[string]*table
	extra   extraFields
	zone    *time.Location // in which declared columns show dates

	exceeded sync.Map // see exceeds
}

type table struct {
	Collection
	schema *record.Schema
	// indexed indicates that it is read along the index on _id, and so can be resumed. Otherwise the server chooses the plan.
	indexed     bool
	usual       []record.Column     // see document.Sample.Usual
	respellings map[string][]string // see document.Sample.Respellings
}

func newSource(ctx context.Context, job plugin.Job, opts *option.Values) (_ plugin.Source, err error) {
	server, invalid := serverOf(job, opts)
	r, err := readingOf(opts)
	if err = cmp.Or(invalid, err); err != nil {
		return nil, err
	}
	if r.Saved, err = savedTables(ctx, job); err != nil {
		return nil, err
	}
	return NewSource(ctx, job, server, r, func(c Client) ([]Collection, error) { return server.choose(ctx, c, opts) })
}

func readingOf(opts *option.Values) (r Reading, err error) {
	r = Reading{SplitBytes: opts.Int("partition.split-size"), FetchSize: opts.Int("fetch.size"), nested: opts.Given("collection"), splitKey: opts.String("partition.split-key"),
		noTimeout: opts.Bool("cursor.no-timeout"), maxTime: time.Duration(opts.Int("max.time-min")) * time.Minute}
	r.ChooseForms(opts)
	r.withoutExtra = opts.List(withoutExtra.Key)
	for key, into := range map[string]*bson.Raw{"match.query": &r.filter, "match.projection": &r.projection} {
		if text := strings.TrimSpace(opts.String(key)); text != "" && text != "{}" {
			if *into, err = parseQuery(text); err != nil {
				return r, opts.Problem(key, `a document, such as {status: 'paid'}`, "%v", err)
			}
		}
	}
	declared, err := scan.Declared(opts)
	if err == nil && opts.Bool("flat.sync-string") {
		declared = cmp.Or(declared, scan.Table(record.Column{Name: "data", Type: record.Of(record.String)}))
		if len(declared.Columns) != 1 || declared.Columns[0].Type.Kind != record.String {
			return r, opts.Problem("flat.sync-string", "", "the schema must have exactly one column, of the type string")
		}
		declared.Columns[0].Source = document.Whole
	}
	r.Declared = func(path record.TablePath) *record.Schema {
		if declared == nil || (opts.Given("collection") && declared.Path != scan.Table().Path) {
			return declared
		}
		return declared.Named(path).Freeze()
	}
	return r, err
}

// choose returns the collections that the options of the source name.
func (s *Server) choose(ctx context.Context, c Client, opts *option.Values) ([]Collection, error) {
	if opts.Given("collection") {
		opts.Ignore(ExcludeOption.Key, "it applies to the collections that collection-pattern finds")
		path, err := s.pathOf(opts)
		if err != nil {
			return nil, err
		}
		found, err := Lookup(ctx, c, path)
		if found == nil {
			return nil, cmp.Or[error](err, opts.Problem("collection", "", "collection %s does not exist, or the user may not read it", path))
		}
		return []Collection{*found}, nil
	}
	include, invalid := Pattern(opts, "collection-pattern", opts.String("collection-pattern"))
	exclude, err := Pattern(opts, ExcludeOption.Key, opts.String(ExcludeOption.Key))
	if err = cmp.Or(invalid, err); err != nil {
		return nil, err
	}
	all, err := Selection{Database: cmp.Or(opts.String("database"), s.Database), Include: include, Exclude: exclude}.List(ctx, c)
	if err == nil && len(all) == 0 {
		err = opts.Problem("collection-pattern", "", "no collection matches %s", opts.String("collection-pattern"))
	}
	return all, err
}

// NewSource returns the source of the collections that choose returns. It connects to infer their columns.
func NewSource(ctx context.Context, job plugin.Job, server *Server, r Reading, choose func(Client) ([]Collection, error)) (*Source, error) {
	r.splitKey = cmp.Or(r.splitKey, document.ID)
	s := &Source{server: server, job: job, reading: r}
	s.zone = document.Encoding{Native: job.NativeTypes}.Zone()
	plan := func(c Client) error {
		s.tables = map[string]*table{}
		s.Source = scan.Source{SourceTraits: plugin.SourceTraits{Stored: true, Rereads: true, Live: true, Varies: true}, Read: s.read}
		all, err := choose(c)
		for i := 0; i < len(all) && err == nil; i++ {
			err = s.add(ctx, c, all[i])
		}
		return err
	}
	return s, retry.Planning(job.Started, job.Log).Do(ctx, func() error { return server.Do(ctx, plan) })
}

func (s *Source) add(ctx context.Context, c Client, collection Collection) (err error) {
	r := s.reading
	t := &table{Collection: collection, schema: r.Declared(collection.Path), indexed: !collection.Derived && r.filter == nil && r.projection == nil && r.splitKey == document.ID}
	if i := slices.IndexFunc(r.Saved, func(saved *record.Schema) bool { return saved.Path == t.Path }); t.schema == nil && i >= 0 {
		t.schema = r.Saved[i].Freeze()
	} else if t.schema == nil {
		if t.schema, err = s.infer(ctx, c, t); err != nil {
			return advice.Errorf("collection %s: %w", advice.Plain(t.Path), err)
		}
	}
	t.schema = document.WithContents(t.schema)
	t.schema.Catalog = document.Catalog
	s.tables[t.schema.Table()] = t
	s.Readings = append(s.Readings, scan.Typed(t.schema))
	s.Stored = s.Stored && t.indexed
	return nil
}

// Columns are inferred from the first documents, which are the same for all nodes while a collection grows.
const sampleDocuments, sampleBytes = 10_000, 16 << 20

func (s *Source) infer(ctx context.Context, c Client, t *table) (*record.Schema, error) {
	schema := &record.Schema{Catalog: document.Catalog, Path: t.Path, Columns: document.RawColumns()}
	id := s.reading.projection.Lookup(document.ID)
	included, _ := id.AsInt64OK()
	keyed := !t.Derived && (id.Type == 0 || included == 1)
	if keyed {
		schema.PrimaryKey = &record.PrimaryKey{Columns: []string{document.ID}}
	} else {
		schema.Columns = schema.Columns[1:]
	}
	if s.job.TargetSystem == pluginName {
		return schema.Freeze(), nil
	}
	var sample document.Sample
	size := 0
	err := s.find(ctx, c, t, append(s.query(t, bounds{}), bson.E{Key: "limit", Value: sampleDocuments}), func(doc bson.Raw) error {
		sample.Add(doc)
		if size > sampleBytes {
			return errEnough
		}
		size += len(doc)
		return nil
	})
	if err == nil && keyed { // the index sorts by type first, so its end shows whether _id has several
		err = s.find(ctx, c, t, bson.D{{Key: "sort", Value: bson.M{document.ID: -1}}, {Key: "projection", Value: byID}, {Key: "limit", Value: 1}}, func(doc bson.Raw) error {
			sample.Add(doc)
			return nil
		})
	}
	inferred := sample.Columns(s.reading.nested, keyed)
	t.usual = sample.Usual(inferred, keyed)
	schema.Columns = s.withUsualForms(t, inferred)
	if slices.Contains(s.reading.withoutExtra, t.Path.String()) {
		schema.Columns = slices.DeleteFunc(schema.Columns, func(c record.Column) bool { return c.Name == document.Extra })
	}
	if keyed && (s.job.NativeTypes || sample.HasMixedKey()) { // other jobs may have no right to read their target
		t.respellings = sample.Respellings(schema.Columns[0])
	}
	if s.reading.Grows {
		schema.Version = 1 // see cdc.GrowingCapture
	}
	for _, d := range sample.Wrapped(schema.Columns) {
		d.Table = schema.Table()
		s.job.Report(d)
	}
	return schema.Freeze(), err
}

// NewDecoder returns a decoder for the documents of one of Tables.
func (s *Source) NewDecoder(t *record.Schema) *document.Decoder {
	d := document.NewDecoder(t, s.zone)
	d.Lossless = !s.reading.Followed && s.reading.Declared(t.Path) == nil
	d.OmitsNulls = s.grows(t) && t.Index(document.Extra) >= 0
	return d
}

// Table returns one of Tables by its name, or nil.
func (s *Source) Table(name string) *record.Schema {
	if t := s.tables[name]; t != nil {
		return t.schema
	}
	return nil
}

// NameOf implements plugin.TableNamer.
func (s *Source) NameOf(table string) (system, name string) {
	if t := s.tables[table]; t != nil {
		table = t.Path.String()
	}
	return s.server.Hosts, table
}

// Reads implements plugin.DataReader.
func (s *Source) Reads(ctx context.Context) (all []plugin.Dataset) {
	for _, t := range s.tables {
		all = append(all, s.server.dataset(ctx, t.Path))
	}
	return all
}

// Enumerator implements plugin.Source.
func (s *Source) Enumerator(ctx context.Context, task plugin.Task, state *plugin.State) (plugin.Enumerator, error) {
	saved, invalid := decodeState(state)
	e, err := s.Only(ctx, slices.Sorted(maps.Keys(s.tables)), task, saved.Scan)
	return enumerator{e, s.Tables()}, cmp.Or(invalid, err)
}

// enumerator also saves the columns, so that a restored job does not infer others.
type enumerator struct {
	plugin.Enumerator
	tables []*record.Schema
}

type savedState struct {
	Scan   *plugin.State    `json:"scan"`
	Tables []*record.Schema `json:"tables"`
}

func (e enumerator) Snapshot() (plugin.State, error) {
	listed, failed := e.Enumerator.Snapshot()
	data, err := json.Marshal(savedState{&listed, e.tables})
	return plugin.State{Version: 1, Data: data}, cmp.Or(failed, err)
}

func decodeState(state *plugin.State) (saved savedState, _ error) {
	if state != nil && json.Unmarshal(state.Data, &saved) != nil {
		return saved, retry.Permanent(errors.New("the checkpoint is not that of a MongoDB source"))
	}
	return saved, nil
}

func savedTables(ctx context.Context, job plugin.Job) ([]*record.Schema, error) {
	if job.Saved == nil {
		return nil, nil
	}
	state, failed := job.Saved(ctx, job.Pipeline)
	saved, err := decodeState(state)
	return saved.Tables, cmp.Or(failed, err)
}
