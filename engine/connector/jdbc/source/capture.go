package source

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"seikan/engine/connector/framework/cdc"
	"seikan/engine/connector/jdbc/connection"
	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/cause"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/plugin/sshclient"
	"seikan/engine/record"
)

// Capture reads whole tables that change meanwhile, for change data capture. It tells from which snapshot each part of a table was
// read, so that the changes that are in it can be left out of the log.
type Capture struct {
	*Source
	options CaptureOptions
}

// CaptureOptions describes the database and the tables of a Capture.
type CaptureOptions struct {
	URL, User, Password string
	Properties          map[string]string
	Timeout             time.Duration // to wait for a connection
	Tunnel              *sshclient.Tunnel
	Tables              []cdc.CapturedTable
	RangeRows           int64 // number of rows in a split; 0 for the default of the database
	// Unlogged reports whether the columns that the database computes are left out of a table, because the log lacks them. It may be nil.
	Unlogged func(table record.TablePath) bool
	// Excluded reports whether a column is not read; it may be nil. Capture.Tables has such columns, because the log does.
	Excluded func(table *record.Schema, column string) bool
	// TargetSystem is that of plugin.Job if the log can give values verbatim, too.
	TargetSystem string
	// Widens indicates that the log can give a decimal as a record.Numeral, and the types of Dialect.WideType.
	Widens bool
	// Widen, unless nil, gives columns their wide types. NewCapture sets it with Widens.
	Widen widening
	// IndexAsKey makes the first unique index without nulls the key of a table that has no primary key.
	IndexAsKey bool
	// FollowsKeyless gives a table without a primary key a cdc.IndexKey, if it has a unique index without nulls.
	FollowsKeyless bool
	// KeyIndex returns the columns of the index that can be that key, or nil. Without the function, it is the first one.
	KeyIndex func(ctx context.Context, t *record.Schema) ([]string, error)
	// OwnRows leaves out the rows of tables that inherit from one.
	OwnRows bool
	// Begin starts a read-only transaction for one table, and returns what the database says about the snapshot that it reads.
	Begin func(ctx context.Context, conn *sql.Conn, table string) (snapshot string, err error)
}

func tableNotFound(table string, err error) error {
	return retry.Permanent(cause.Facts{Code: cause.TableMissing, Table: table}.Mark(err))
}

// IsMissingTable reports whether an error is about a table that the catalog does not describe.
func IsMissingTable(err error) bool {
	facts := cause.Of(err)
	return facts.Code == cause.TableMissing && facts.Table != "" // the error of a statement names none
}

// NewCapture finds the tables.
func NewCapture(ctx context.Context, job plugin.Job, c *Connection, o CaptureOptions) (*Capture, error) {
	d := connection.ServerDialect(c.Target)
	s := &Source{dialect: d, config: c.Config, begin: o.Begin, rowLimit: job.RowLimit}
	s.splitting = splitting{
		size:        o.RangeRows,
		sizeGiven:   o.RangeRows > 0,
		parallelism: int64(max(job.Parallelism, 1)),
		// The defaults of the options split.*.
		minSpread: 0.05,
		maxSpread: 100,
		threshold: 1000,
		rate:      1000,
	}
	if o.Widens {
		var err error
		if o.Widen, err = capturedWidening(ctx, job, d); err != nil {
			return nil, err
		}
	}
	err := c.Do(ctx, func(ctx context.Context, conn *sql.Conn) error {
		var err error
		s.tables, err = capturedTables(ctx, conn, d, o)
		return err
	})
	s.index()
	s.markLocalTimes()
	return &Capture{s, o}, err
}

func capturedTables(ctx context.Context, conn *sql.Conn, d dialect.Dialect, o CaptureOptions) ([]*table, error) {
	wanted := o.Tables
	paths := make([]record.TablePath, len(wanted))
	for i, w := range wanted {
		paths[i] = w.Path
	}
	infos, err := dialect.DescribeAll(ctx, conn, d, paths)
	if err != nil {
		return nil, err
	}
	tables := make([]*table, len(wanted))
	for i := range wanted {
		if tables[i], err = capturedTable(ctx, conn, d, wanted[i], infos[i], o); err != nil {
			return nil, err
		}
	}
	return tables, nil
}

func capturedTable(ctx context.Context, conn *sql.Conn, d dialect.Dialect, wanted cdc.CapturedTable, info *dialect.TableInfo, o CaptureOptions) (*table, error) {
	t := &table{path: wanted.Path}
	if err := t.fromCatalog(ctx, conn, d, info); err != nil {
		return nil, err
	}
	markContents(d, t.schema)
	if o.Unlogged != nil && len(t.generated) > 0 && o.Unlogged(wanted.Path) {
		generated := func(c record.Column) bool { return slices.Contains(t.generated, c.Name) }
		t.schema = t.schema.WithColumns(slices.DeleteFunc(slices.Clone(t.schema.Columns), generated))
		t.key = notNullKey(t.schema)
		t.unique = len(t.key) > 0
	}
	if indexes := t.schema.NotNullKeys(); o.IndexAsKey && len(wanted.Key) == 0 && t.schema.PrimaryKey == nil && len(indexes) > 0 {
		wanted.Key = indexes[0]
	}
	if len(wanted.Key) > 0 {
		if err := t.replaceKey(wanted.Key); err != nil {
			return nil, err
		}
	}
	if o.FollowsKeyless {
		if err := t.useKeyIndex(ctx, o); err != nil {
			return nil, err
		}
	}
	if o.OwnRows && t.parent {
		t.from = onlyKeyword + t.from
		t.schema.OwnRows = true
	}
	t.from += " tmp"
	t.logged = withNulls(d, t.schema).Freeze()
	t.schema = o.visible(t.logged)
	if t.schema != t.logged {
		lostKey := t.logged.PrimaryKey != nil && t.schema.PrimaryKey == nil
		if lostKey || len(t.schema.Columns) == 0 {
			return nil, retry.Permanent(advice.Errorf("table %s: cannot exclude key columns or all columns", advice.Plain(t.path)))
		}
		t.key = notNullKey(t.schema)
		t.unique = len(t.key) > 0
	}
	if o.FollowsKeyless && t.schema.PrimaryKey == nil { // all its rows must come from one snapshot
		t.key, t.unique = nil, false
	}
	// The rows of a table without a key are appended, so an interrupted split must not start again.
	t.checksummed = len(t.key) == 0
	if !wanted.Whole && t.schema.PrimaryKey != nil { // the changes of other tables are compared with one snapshot
		t.chooseColumn()
	}
	if v := d.Abilities().ExactTyper; v != nil && d.Traits().System == o.TargetSystem {
		t.logical = t.schema
		t.logged = capturedVerbatim(v, t.logged)
		t.schema = o.visible(t.logged)
	} else if read := widened(t.logged, o.Widen); read != t.logged {
		t.logical = t.schema
		t.logged = read
		t.schema = o.visible(read)
	}
	return t, nil
}

// useKeyIndex gives a table without a key its cdc.IndexKey, if it has one.
func (t *table) useKeyIndex(ctx context.Context, o CaptureOptions) (err error) {
	indexes := t.schema.NotNullKeys()
	if t.schema.PrimaryKey != nil || len(indexes) == 0 {
		return nil
	}
	columns := indexes[0]
	if o.KeyIndex != nil {
		if columns, err = o.KeyIndex(ctx, t.schema); columns == nil {
			return err
		}
	}
	if err := t.replaceKey(columns); err != nil {
		return err
	}
	t.schema.PrimaryKey.Name = cdc.IndexKey
	return nil
}

// capturedVerbatim is verbatim, except that instants stay local times if the job has asked for that with a time zone.
func capturedVerbatim(v dialect.ExactTyper, t *record.Schema) *record.Schema {
	columns := slices.Clone(verbatim(v, t).Columns)
	for i, c := range t.Columns {
		if c.Type.Kind == record.Timestamp && columns[i].Type.Kind == record.TimestampTZ {
			columns[i].Type, columns[i].Zone = c.Type, c.Zone
		}
	}
	return t.WithColumns(columns)
}

// Conform gives a definition that a connector has derived from its log the types and the key with which c would read that table.
func (c *Capture) Conform(t *record.Schema) *record.Schema {
	if indexes := t.NotNullKeys(); c.options.FollowsKeyless && t.PrimaryKey == nil && len(indexes) > 0 {
		t = t.WithColumns(t.Columns)
		t.PrimaryKey = &record.PrimaryKey{Name: cdc.IndexKey, Columns: indexes[0]}
	}
	t = withNulls(c.dialect, t)
	if v := c.dialect.Abilities().ExactTyper; v != nil && c.dialect.Traits().System == c.options.TargetSystem {
		return capturedVerbatim(v, t)
	}
	return widened(t, c.options.Widen)
}

// Tables returns the tables with all columns that the log has. Batches lack those that are not Visible.
func (c *Capture) Tables() []*record.Schema {
	out := make([]*record.Schema, len(c.tables))
	for i, t := range c.tables {
		out[i] = t.logged
	}
	return out
}

// Visible returns a table without its excluded columns, or t if it has none.
func (c *Capture) Visible(t *record.Schema) *record.Schema { return c.options.visible(t) }

func (o CaptureOptions) visible(t *record.Schema) *record.Schema {
	excluded := func(c record.Column) bool { return o.Excluded(t, c.Name) }
	if o.Excluded == nil || !slices.ContainsFunc(t.Columns, excluded) {
		return t
	}
	return t.WithColumns(slices.DeleteFunc(slices.Clone(t.Columns), excluded))
}

// replaceKey makes columns the primary key.
func (t *table) replaceKey(names []string) error {
	schema := *t.schema
	schema.Columns = append([]record.Column{}, schema.Columns...)
	schema.PrimaryKey = &record.PrimaryKey{Columns: names}
	t.key, t.unique = nil, true
	for _, name := range names {
		i := schema.Index(name)
		if i < 0 {
			return retry.Permanent(fmt.Errorf("the primary key (%s) is not in table %s", name, t.path))
		}
		schema.Columns[i].NotNull = true
		t.key = append(t.key, orderColumn{name: name, typ: schema.Columns[i].Type, index: i})
	}
	t.schema = &schema
	return nil
}

// Order returns the columns by which a table is read. It is empty if the table is read without an order.
func (c *Capture) Order(table string) (columns []string) {
	t, err := c.find(table)
	if err != nil {
		return nil
	}
	order, _ := t.order()
	for _, o := range order {
		columns = append(columns, o.name)
	}
	return columns
}

// Pieces returns the parts of a split that has been read, in the order of the table.
func (c *Capture) Pieces(split plugin.Split) ([]cdc.Piece, error) {
	var b bounds
	var p positionToken
	if err := errors.Join(json.Unmarshal(split.Data, &b), json.Unmarshal(split.At.Token, &p)); err != nil {
		return nil, retry.Permanent(fmt.Errorf("position of split %s: %w", split.ID, err))
	}
	out := make([]cdc.Piece, len(p.Snapshots))
	for i, s := range p.Snapshots {
		out[i] = cdc.Piece{Snapshot: s.Snapshot, After: len(s.After) > 0}
		for _, k := range s.After {
			out[i].From = append(out[i].From, k.v)
		}
		if i == 0 && b.From != nil && len(s.After) == 0 {
			out[i].From = []any{b.From.v}
		}
	}
	return out, nil
}

// snapshotSpan is the snapshot from which the rows after a position were read.
type snapshotSpan struct {
	After    []storedValue `json:"after,omitempty"` // order columns of the row before; empty at the start of the split
	Snapshot string        `json:"snapshot"`
}

// beginCapture starts the transaction for the rest of a split, and notes its snapshot.
func (s *splitReader) beginCapture(ctx context.Context, conn *sql.Conn) error {
	var at positionToken
	if token := s.split.At.Token; len(token) > 0 {
		if err := json.Unmarshal(token, &at); err != nil {
			return retry.Permanent(fmt.Errorf("position of split %s: %w", s.split.ID, err))
		}
	}
	snapshot, err := s.reader.source.begin(ctx, conn, s.table.schema.Table())
	if err != nil {
		return err
	}
	if s.split.At.Rows == 0 {
		at = positionToken{}
	}
	if s.table.checksummed { // this snapshot has the rows before the position, too, or the split fails
		at.Snapshots = nil
	}
	s.snapshots = append(at.Snapshots, snapshotSpan{After: at.Key, Snapshot: snapshot})
	at.Snapshots = s.snapshots
	token, err := json.Marshal(at)
	if err != nil {
		return err
	}
	// Even if no row follows, the end of the split names the snapshot.
	s.split.At.Token = token
	s.send(ctx, chunk{batch: &record.Batch{To: s.split.At}})
	return nil
}

// Only returns an enumerator for some of the tables. Those that the job does not have are left out.
//
// Only the database knows the order of texts, for example. So it is not known from which snapshot a row with such a key was read if there are several,
// and some of its changes are written twice. Targets that do not overwrite rows get these tables from one snapshot.
func (c *Capture) Only(ctx context.Context, tables []string, task plugin.Task, state *plugin.State) (plugin.Enumerator, error) {
	s := *c.Source
	s.tables = nil
	for _, t := range c.tables {
		if !slices.Contains(tables, t.schema.Table()) {
			continue
		}
		order, _ := t.order()
		unknownOrder := func(o orderColumn) bool { return !knownOrder(t.columnOf(o)) }
		isPruned := c.options.FollowsKeyless && task.Targets().Prunes(t.schema.Table()) != nil
		if !task.Overwrites && !isPruned && slices.ContainsFunc(order, unknownOrder) {
			whole := *t
			whole.column = nil
			t = &whole
		}
		s.tables = append(s.tables, t)
	}
	return s.Enumerator(ctx, task, state)
}

// knownOrder reports whether package cdc can compare values of a column as the database does.
func knownOrder(c record.Column) bool {
	isWholeDecimal := c.Type.Kind == record.Decimal && c.Type.Scale == 0 && c.Type.Precision <= 20
	return c.Type.Kind.Integer() || isWholeDecimal || c.Source == "uuid"
}
