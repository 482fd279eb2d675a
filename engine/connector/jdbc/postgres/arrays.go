package postgres

import (
	"context"
	"errors"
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
	noStaging  bool   // the user may not create the temporary table, so rows beyond maxArrayBytes are sent as arrays, too
}

// maxArrayBytes is the size from which rows go through the temporary table after all. COPY streams them, whereas arrays are in
// memory twice: as parameters, and in the message.
const maxArrayBytes = 6 << 20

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
			arrays[i] = fmt.Sprintf("unnest($%d::pg_catalog.%s[])", i+1, t.d.Quote(types[name]))
		}
		// In a FROM clause, unnest would first copy each array into a store of tuples.
		return "(SELECT " + strings.Join(arrays, ", ") + ") k(" + c.names + ")"
	}
	if a := (&arrayTable{t: t, rows: unnest(t.pgCopy), keys: unnest(t.keys)}); a.rows != "" && a.keys != "" {
		return a
	}
	return nil
}

// ForChanges implements dialect.BulkTable.
func (t *pgTable) ForChanges() dialect.BulkTable {
	if t.changes == nil {
		return nil
	}
	return t.changes
}

// ForKnownKeys implements dialect.BulkTable.
func (t *pgTable) ForKnownKeys() dialect.BulkTable {
	if !t.upserts || t.merges || t.straight || t.keyless {
		return nil
	}
	if t.changes != nil {
		return t.changes
	}
	merging := *t
	merging.merges = true
	return &merging
}

// arrays returns the parameters for some rows, or nothing if all are refused.
func (c *pgCopy) arrays(rows []dialect.Piece, refuse func(b *record.Batch, row int, err error)) []any {
	var arrays pgbinary.Arrays
	for _, p := range rows {
		arrays.Expected += len(p.Rows)
	}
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
	if a.noStaging || bytesOf(rows) <= maxArrayBytes {
		return -1, a.exec(ctx, a.upsert(a.rows), t.arrays(rows, refuse))
	}
	if err := t.stage(ctx, t.staging, t.names); errors.Is(err, dialect.ErrNoBulk) {
		a.noStaging = true
		return -1, fmt.Errorf("%w: %v", dialect.ErrRaced, err) // not wrapped: the arrays remain
	} else if err != nil {
		return -1, err
	}
	staging := "pg_temp." + t.staging
	if bad, err := t.copy(ctx, staging, rows, refuse); err != nil {
		return bad, err
	}
	statement := a.upsert(staging)
	_, err := t.conn.ExecContext(ctx, statement)
	return -1, dialect.Failed(t.d, err, statement)
}

// upsert returns the statement that writes the rows of a table expression.
func (a *arrayTable) upsert(from string) string {
	t := a.t
	const text = "INSERT INTO %s (%s)%s SELECT * FROM %s ORDER BY %s%s"
	return fmt.Sprintf(text, t.d.Table(t.s.Path), t.names, t.d.Overriding(), from, t.sorted(), t.s.UpsertClause())
}

// bytesOf estimates the size of some rows.
func bytesOf(rows []dialect.Piece) (n int64) {
	for _, p := range rows {
		n += p.Batch.Bytes * int64(len(p.Rows)) / int64(p.Batch.Rows())
	}
	return n
}

func (a *arrayTable) Keyed() bool { return true }

// Grows implements dialect.BulkTable.
func (*arrayTable) Grows() bool { return false }

// ForChanges implements dialect.BulkTable.
func (*arrayTable) ForChanges() dialect.BulkTable { return nil }

// ForKnownKeys implements dialect.BulkTable.
func (*arrayTable) ForKnownKeys() dialect.BulkTable { return nil }

// Required implements dialect.BulkTable.
func (*arrayTable) Required() bool { return false }

func (a *arrayTable) Remove(ctx context.Context, rows []dialect.Piece, refuse func(b *record.Batch, row int, err error)) error {
	t := a.t
	statement := fmt.Sprintf("DELETE FROM %s t USING (SELECT * FROM %s ORDER BY %s OFFSET 0) k WHERE %s", t.s.Rows(), a.keys, t.sorted(), t.same())
	return a.exec(ctx, statement, t.keys.arrays(rows, refuse))
}

func (a *arrayTable) Left(ctx context.Context, rows []dialect.Piece) (left bool, err error) {
	t := a.t
	keys := t.keys.arrays(rows, func(*record.Batch, int, error) {})
	if keys == nil {
		return false, nil
	}
	statement := fmt.Sprintf("SELECT EXISTS (SELECT 1 FROM %s t JOIN %s ON %s)", t.s.Rows(), a.keys, t.same())
	err = t.conn.QueryRowContext(ctx, statement, keys...).Scan(&left)
	return left, dialect.Failed(t.d, err, statement)
}
