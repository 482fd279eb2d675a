package source

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/sqltext"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// prober asks the database about the rows of an incremental table, before the run claims them.
type prober struct {
	*window
	source *Source
	task   plugin.Task
	conn   *sql.Conn
}

func (p prober) column() string { return "tmp." + p.source.dialect.Quote(p.table.column.name) }

// where returns the clause for the rows within bounds that meet more conditions, of which "" is none. Null is within no bounds.
// first is the number of the first parameter.
func (p prober) where(b bounds, first int, more ...string) (string, []any) {
	within, args := b.where(p.source.dialect, p.column(), p.table.columnOf(*p.table.column), first)
	if within == "" {
		within = p.column() + " IS NOT NULL"
	}
	terms := []string{within}
	for _, condition := range more {
		if condition != "" {
			terms = append(terms, "("+condition+")")
		}
	}
	return " WHERE " + strings.Join(terms, " AND "), args
}

// pushed returns the condition that the job has passed down, or "".
func (p prober) pushed() string { return p.task.Pushdown[p.table.schema.Table()].Condition }

// newest returns up to n of the greatest values above low and up to high, the greatest first. Both limits may be nil. reaches says
// that there is a value of at least low.
func (p prober) newest(ctx context.Context, low, high *storedValue, n int64) (values []*storedValue, reaches bool, _ error) {
	return p.newestWithin(ctx, bounds{From: low, To: high, UpTo: true}, "", n)
}

// newestWithin is newest for the values above b.From that are within bounds, and whose rows meet a condition unless that is "".
func (p prober) newestWithin(ctx context.Context, b bounds, condition string, n int64) (values []*storedValue, reaches bool, _ error) {
	d, low := p.source.dialect, b.From
	isAbove := "1"
	var args []any
	if low != nil { // only the database knows which values are equal
		isAbove = fmt.Sprintf("CASE WHEN %s > %s THEN 1 ELSE 0 END", p.column(), d.Compared(1, p.table.columnOf(*p.table.column)))
		args = append(args, low.v)
	}
	where, more := p.where(b, len(args)+1, condition)
	selected := p.column()
	if !d.Traits().Typed { // the driver would convert the value by the declared type
		selected = d.Selected(selected, p.table.columnOf(*p.table.column))
	}
	query := fmt.Sprintf("SELECT %s, %s AS seikan_above FROM %s%s ORDER BY %s DESC", selected, isAbove, p.table.from, where, p.column())
	err := dialect.EachRow(ctx, p.conn, d, d.First(query, n), append(args, more...), func(row []driver.Value) bool {
		reaches = true
		value := row[0]
		if text, ok := value.([]byte); ok { // a driver may reuse its buffer
			value = slices.Clone(text)
		}
		if textOf(row[1]) != "0" {
			values = append(values, &storedValue{value})
		}
		return true
	})
	return values, reaches, err
}

// exists reports whether a row within bounds meets a condition, which may be "".
func (p prober) exists(ctx context.Context, b bounds, condition string) (bool, error) {
	where, args := p.where(b, 1, condition)
	row, err := p.value(ctx, p.source.dialect.First("SELECT 1 FROM "+p.table.from+where, 1), args...)
	return row != nil, err
}

// count returns the number of rows within bounds that the job reads.
func (p prober) count(ctx context.Context, b bounds) (n int64, _ error) {
	where, args := p.where(b, 1, p.pushed())
	count, err := p.value(ctx, p.table.countFrom()+p.table.from+where, args...)
	if err != nil {
		return 0, err
	}
	_, err = fmt.Sscan(textOf(count), &n)
	return n, err
}

// exceeds reports whether the job reads more than limit rows within bounds. Unlike count, it stops there.
func (p prober) exceeds(ctx context.Context, b bounds, limit int) (bool, error) {
	d := p.source.dialect
	where, args := p.where(b, 1, p.pushed())
	var rows int
	err := dialect.EachRow(ctx, p.conn, d, d.First("SELECT 1 FROM "+p.table.from+where, int64(limit)+1), args, func([]driver.Value) bool {
		rows++
		return true
	})
	return rows > limit, err
}

func (p prober) value(ctx context.Context, statement string, args ...any) (driver.Value, error) {
	return (&planner{dialect: p.source.dialect, conn: p.conn}).value(ctx, statement, args...)
}

// isStored reports whether the rows are known to be those of a table, and not computed by a view or a query.
func (p prober) isStored(ctx context.Context) (bool, error) {
	t, sampler := p.table, p.source.dialect.Abilities().Sampler
	switch {
	case t.hasOwnQuery || t.info == nil:
		return false, nil
	case t.info.RowID != "" || t.info.Partitioned || t.info.RollsBack:
		return true, nil
	case sampler == nil:
		return false, nil
	}
	pages, err := sampler.Pages(ctx, p.conn, t.path)
	return pages > 0, err
}

// sequence is what generates the values of an incremental column.
type sequence struct {
	exists bool
	last   *storedValue // nil if it is unknown
	reuses bool         // it continues after the greatest value that the table has now
}

func (p prober) sequence(ctx context.Context) (out sequence, _ error) {
	d := p.source.dialect
	native := d.Abilities().Native
	if native == nil || p.table.info == nil {
		return out, nil
	}
	defined, err := native.Define(ctx, p.conn, []record.TablePath{p.table.path}, false)
	if err != nil {
		if d.Classify(err) == dialect.Permanent { // the user may read only the rows
			return out, nil
		}
		return out, err
	}
	for _, c := range defined.Tables[0].Clauses {
		if c.Column != p.table.column.name || c.Kind != dialect.AutoIncrement {
			continue
		}
		out.exists = true
		out.reuses = d.Traits().Flavor == sqltext.SQLite && defined.Tables[0].KeyOption == ""
		if c.Last != nil {
			out.last = &storedValue{*c.Last}
		}
	}
	return out, nil
}

// fingerprints passes those of the rows within bounds to add. It reads at most limit rows, unless that is 0.
func (p prober) fingerprints(ctx context.Context, columns []record.Column, b bounds, limit int, add func(fingerprint)) (err error) {
	d := p.source.dialect
	schema := p.table.schema.WithColumns(columns)
	h, err := newHasher(schema, schema.Names())
	if err != nil {
		return err
	}
	var selected []string
	for _, c := range columns {
		selected = append(selected, d.Selected("tmp."+d.Quote(c.Name), c)+" AS "+d.Quote(c.Name))
	}
	where, args := p.where(b, 1, p.pushed())
	statement := "SELECT " + strings.Join(selected, ", ") + " FROM " + p.table.from + where
	if limit > 0 {
		statement = d.First(statement, int64(limit))
	}
	builder := array.NewRecordBuilder(memory.DefaultAllocator, schema.Arrow())
	defer builder.Release()
	rows, err := d.ReadRows(ctx, p.conn, statement, args, schema, builder)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, rows.Close()) }()
	if guarded := dialect.ResolveReader(rows).GuardedReader; guarded != nil {
		guarded.Guard(dialect.RowGuard{Limit: p.source.rowLimit, Admit: func(int64) error { return nil }})
	}
	if p.table.times != nil {
		rows = p.table.times(ctx, p.conn, rows, p.task)
	}
	var buffered int
	for {
		err := rows.Next()
		if err != nil && err != io.EOF {
			return dialect.Failed(d, err, statement)
		}
		if err == nil {
			size, _ := rows.Add() // the reader rejects an invalid row, which has the same fingerprint there
			buffered += size + 1
		}
		if buffered >= plugin.BatchBytes || err == io.EOF {
			batch := rows.Batch()
			for i := range int(batch.NumRows()) {
				add(fingerprint{Value: h.value(batch, i), Row: h.row(batch, i)})
			}
			batch.Release()
			buffered = 0
		}
		if err == io.EOF {
			return nil
		}
	}
}
