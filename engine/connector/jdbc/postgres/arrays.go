package postgres

import (
	"context"
	"fmt"
	"strings"

	"github.com/apache/arrow-go/v18/arrow"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/postgres/pgbinary"
	"seikan/engine/record"
)

// arrayTable writes changes by single statements whose parameters are arrays, one for each column. Unlike COPY, it needs no temporary
// table, which would cost more than the few rows that each of many tables has in a transaction.
type arrayTable struct {
	t          *pgTable
	rows, keys string // calls of unnest, as table k
}

// arrayTable returns nil if a column cannot be sent as an array. types has the names of the columns' types.
func (t *pgTable) arrayTable(types map[string]string) *arrayTable {
	if !t.upserts || t.keys == nil || deletesFirst(t.s) {
		return nil
	}
	unnest := func(c *pgCopy) string {
		if e, ok := c.encoder.(*pgbinary.Encoder); !ok || !e.HasArrays() {
			return ""
		}
		arrays := t.s.Names(c.columns)
		for i, name := range arrays {
			arrays[i] = fmt.Sprintf("$%d::pg_catalog.%s[]", i+1, t.d.Quote(types[name]))
		}
		return "unnest(" + strings.Join(arrays, ", ") + ") k(" + c.names + ")"
	}
	if a := (&arrayTable{t, unnest(t.pgCopy), unnest(t.keys)}); a.rows != "" && a.keys != "" {
		return a
	}
	return nil
}

// ForChanges implements dialect.ChangingTable.
func (t *pgTable) ForChanges() dialect.BulkTable {
	if t.changes == nil {
		return nil
	}
	return t.changes
}

// arrays returns the parameters for some rows, or nothing if all are refused.
func (c *pgCopy) arrays(rows []dialect.Piece, refuse func(b *record.Batch, row int, err error)) []any {
	var arrays pgbinary.Arrays
	var buf []byte
	columns := make([]arrow.Array, len(c.columns))
	for _, p := range rows {
		for i, at := range c.columns {
			columns[i] = p.Batch.Data.Column(at)
		}
		c.encoder.Bind(columns)
		for _, row := range p.Rows {
			var err error
			if buf, err = c.encoder.Row(buf[:0], row); err != nil {
				refuse(p.Batch, row, err)
			} else {
				arrays.Add(buf)
			}
		}
	}
	return arrays.Values(c.encoder.(*pgbinary.Encoder))
}

func (a *arrayTable) exec(ctx context.Context, statement string, args []any) error {
	if args == nil {
		return nil
	}
	_, err := a.t.conn.ExecContext(ctx, statement, args...)
	return dialect.Failed(a.t.d, err, statement)
}

func (a *arrayTable) Put(ctx context.Context, rows []dialect.Piece, refuse func(b *record.Batch, row int, err error)) (int, error) {
	t := a.t
	statement := fmt.Sprintf("INSERT INTO %s (%s)%s SELECT * FROM %s ORDER BY %s%s", t.d.Table(t.s.Path), t.names, t.d.Overriding(), a.rows, t.sorted(), t.s.UpsertClause())
	return -1, a.exec(ctx, statement, t.arrays(rows, refuse))
}

func (a *arrayTable) Keyed() bool { return true }

func (a *arrayTable) Remove(ctx context.Context, rows []dialect.Piece, refuse func(b *record.Batch, row int, err error)) error {
	t := a.t
	statement := fmt.Sprintf("DELETE FROM %s t USING (SELECT * FROM %s ORDER BY %s OFFSET 0) k WHERE %s", t.d.Table(t.s.Path), a.keys, t.sorted(), t.same())
	return a.exec(ctx, statement, t.keys.arrays(rows, refuse))
}

func (a *arrayTable) Left(ctx context.Context, rows []dialect.Piece) (left bool, err error) {
	t := a.t
	keys := t.keys.arrays(rows, func(*record.Batch, int, error) {})
	if keys == nil {
		return false, nil
	}
	statement := fmt.Sprintf("SELECT EXISTS (SELECT 1 FROM %s t JOIN %s ON %s)", t.d.Table(t.s.Path), a.keys, t.same())
	err = t.conn.QueryRowContext(ctx, statement, keys...).Scan(&left)
	return left, dialect.Failed(t.d, err, statement)
}
