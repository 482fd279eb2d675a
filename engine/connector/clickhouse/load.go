package clickhouse

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/ipc"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/connector/framework/warehouse"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/foundation/retry"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// keysPerDelete limits the size of a DELETE statement.
const keysPerDelete = 100_000

// loader turns loads into statements.
type loader struct {
	*server
	retry    retry.Policy
	versions sync.Map // the last one, by table
}

func (l *loader) load(ctx context.Context, load warehouse.Load) error {
	token := rand.Text()
	return l.retry.Do(ctx, func() error {
		if load.Key != nil {
			return l.apply(ctx, load)
		}
		return l.send(ctx, load, token, false)
	})
}

// apply replaces and deletes rows by key. It is idempotent.
func (l *loader) apply(ctx context.Context, load warehouse.Load) error {
	stored := storageOf(load.Table)
	if !stored.plain() && !stored.replaces() {
		return retry.Permanent(advice.Errorf("upserts and deletes require a MergeTree or ReplacingMergeTree, but the engine is %s",
			advice.Plain(stored.engine)))
	}
	key := keyNames(load)
	// If the rows bring their own version, a later change may have a lower one. Without one, partitions have no order.
	lastWins := stored.version == "" && !stored.partitioned
	replacesByKey := stored.replaces() && warehouse.SameSet(key, load.Table.Key) && shardsBy(stored.shardingKey, key)
	merges := replacesByKey && (lastWins || ownsVersion(load))
	if merges && !slices.ContainsFunc(load.Rows, func(b *record.Batch) bool { return b.Kinds != nil }) {
		return l.send(ctx, load, rand.Text(), false)
	}
	removed, err := load.Select(load.Key, func(_ int, kind record.RowKind) bool { return kind == record.Delete || !merges })
	defer removed.Release()
	switch {
	case err != nil || removed.Len() == 0:
	case merges && stored.deleted != "":
		if err = l.send(ctx, removed, rand.Text(), true); errors.As(err, new(*warehouse.Refusal)) { // a constraint refuses the marker's default values
			err = l.deleteKeys(ctx, removed)
		}
	default:
		err = l.deleteKeys(ctx, removed)
	}
	if err != nil {
		return err
	}
	var rows []int // of the load
	added, err := load.Select(nil, func(row int, kind record.RowKind) bool {
		if kind == record.Insert {
			rows = append(rows, row)
		}
		return kind == record.Insert
	})
	defer added.Release()
	if err == nil && rows != nil {
		err = l.send(ctx, added, rand.Text(), false)
	}
	if refusal, ok := errors.AsType[*warehouse.Refusal](err); ok && refusal.Row >= 0 && refusal.Row < len(rows) {
		refusal.Row = rows[refusal.Row]
	}
	return err
}

// keyNames returns the names of the columns of a load's key.
func keyNames(load warehouse.Load) (names []string) {
	for _, c := range load.Key {
		names = append(names, load.Rows[0].Schema.Columns[c].Name)
	}
	return names
}

var operand = lazyregexp.New("`[^`]+`|\\b[A-Za-z_]\\w*\\(?")

// shardsBy reports whether a sharding key depends only on some columns.
func shardsBy(expression string, columns []string) bool {
	return !slices.ContainsFunc(operand.FindAllString(expression, -1), func(word string) bool {
		return strings.HasPrefix(word, "rand") || strings.Contains(expression, "()") || (!strings.HasSuffix(word, "(") && !slices.Contains(columns, unquote(word)))
	})
}

// ownsVersion reports whether the sink sets the version column of a table.
func ownsVersion(load warehouse.Load) bool {
	name := storageOf(load.Table).version
	c := load.Table.Find(name)
	if name == "" || load.Rows[0].Schema.Index(name) >= 0 {
		return false
	}
	if c == nil {
		return name == versionColumn
	}
	return strings.HasSuffix(c.Declared, "Int64")
}

// nextVersion exceeds all versions in a table. It comes from the server's clock, which all writers share, and is taken before an
// insert is sent, so that an insert that arrives late loses.
func (l *loader) nextVersion(ctx context.Context, t *warehouse.Table) (uint64, error) {
	const format = "SELECT greatest(toUInt64(toUnixTimestamp64Nano(now64(9))), toUInt64(%v) + 1)"
	sql := fmt.Sprintf(format+" FROM %s", "max("+l.Quote(storageOf(t).version)+")", l.table(t.Path))
	if last, known := l.versions.Load(t.Path); known {
		sql = fmt.Sprintf(format, last)
	}
	version, err := l.number(ctx, sql)
	if err == nil {
		l.versions.Store(t.Path, version)
	}
	return version, err
}

func (l *loader) send(ctx context.Context, load warehouse.Load, token string, deleted bool) error {
	sql, data, err := l.encode(ctx, load, deleted)
	if err != nil {
		return err
	}
	var settings []string
	if !deleted && isFolded(load) && sizeOf(data) >= unmergedBytes && !l.config.Has(mergeOnInsert) {
		settings = []string{mergeOnInsert, "0"}
	}
	return refusal(l.insert(ctx, sql, token, settings, data...), load.Table)
}

// mergeOnInsert is the setting with which the server merges the rows of an insert. That doubles its work.
const mergeOnInsert = "optimize_on_insert"

// unmergedBytes is the size from which a folded load is not merged on insert. FINAL reads an unmerged part more slowly, and the
// only part of a small table may stay for ever.
const unmergedBytes = 8 << 20

// isFolded reports whether merging the rows of a load would remove none, in the table or in another that gets them.
func isFolded(load warehouse.Load) bool {
	stored := storageOf(load.Table)
	key := keyNames(load)
	return key != nil && stored.replaces() && !stored.distributed && !stored.hasViews && warehouse.SameSet(key, load.Table.Key)
}

var violatedRow = lazyregexp.New(`is violated at row (\d+)`)

// refusal marks the violation of a constraint. With shards or views, some rows may have been stored, so the error stays as it is.
func refusal(err error, t *warehouse.Table) error {
	if s := storageOf(t); codeOf(err) != codeConstraint || s.distributed || s.hasViews {
		return err
	}
	r := &warehouse.Refusal{Row: -1, Err: err}
	if m := violatedRow.FindStringSubmatch(err.Error()); m != nil {
		number, _ := strconv.Atoi(m[1])
		r.Row = number - 1
	}
	return retry.Permanent(r)
}

// encode returns an INSERT and its data, with the columns for the version and the delete marker. The data is valid until the
// load is released.
func (l *loader) encode(ctx context.Context, load warehouse.Load, deleted bool) (sql string, data [][]byte, _ error) {
	names := load.Rows[0].Schema.Names()
	fields := load.Rows[0].Data.Schema().Fields()
	var constants []uint64
	add := func(name string, value uint64) {
		names = append(names, name)
		fields = append(fields, arrow.Field{Name: name, Type: arrow.PrimitiveTypes.Uint64})
		constants = append(constants, value)
	}
	if ownsVersion(load) {
		version, err := l.nextVersion(ctx, load.Table)
		if err != nil {
			return "", nil, err
		}
		add(storageOf(load.Table).version, version)
	}
	if deleted {
		add(storageOf(load.Table).deleted, 1)
	}
	out := &stream{}
	schema := arrow.NewSchema(fields, nil)
	w := ipc.NewWriter(out, ipc.WithSchema(schema))
	for _, b := range load.Rows {
		if b.Rows() == 0 { // the server would take it for the end
			continue
		}
		columns := slices.Clone(b.Data.Columns())
		for _, value := range constants {
			values := memory.NewBufferBytes(arrow.GetBytes(slices.Repeat([]uint64{value}, b.Rows())))
			columns = append(columns, array.NewUint64Data(array.NewData(arrow.PrimitiveTypes.Uint64, b.Rows(), []*memory.Buffer{nil, values}, nil, 0, 0)))
		}
		rows := array.NewRecordBatch(schema, columns, b.Data.NumRows())
		err := w.Write(rows)
		rows.Release()
		if err != nil {
			return "", nil, retry.Permanent(err)
		}
	}
	err := w.Close()
	return "INSERT INTO " + l.table(load.Table.Path) + " (" + warehouse.QuoteAll(l, names) + ") FORMAT ArrowStream", out.pieces, err
}

// deleteKeys deletes the rows that equal one of keys in its columns.
func (l *loader) deleteKeys(ctx context.Context, keys warehouse.Load) error {
	var operands, tuples []string
	var printers []textvalue.Print
	for _, c := range keys.Rows[0].Schema.Columns {
		expression := l.Quote(c.Name)
		if c.Type.Kind == record.TimestampTZ { // local times can be ambiguous
			expression = cast(expression, c.Type)
			c.Type.Kind = record.Timestamp
		}
		operands = append(operands, expression)
		printers = append(printers, textvalue.Printer(c.Type, textvalue.Options{DateTime: textvalue.DateTimeDashShort}))
	}
	values := make([]string, len(printers))
	for _, b := range keys.Rows {
		for row := range b.Rows() {
			for i, format := range printers {
				values[i] = literal(string(format(nil, b.Data.Column(i), row)))
			}
			tuples = append(tuples, strings.Join(values, ","))
			if len(values) > 1 {
				tuples[len(tuples)-1] = "(" + tuples[len(tuples)-1] + ")"
			}
		}
	}
	for some := range slices.Chunk(tuples, keysPerDelete) {
		if err := l.deleteWhere(ctx, keys.Table, "("+strings.Join(operands, ", ")+") IN ("+strings.Join(some, ",")+")"); err != nil {
			return err
		}
	}
	return nil
}
