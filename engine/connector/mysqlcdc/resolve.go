package mysqlcdc

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"time"

	jdbcmysql "seikan/engine/connector/jdbc/mysql"

	"seikan/engine/connector/framework/cdc"
	"seikan/engine/foundation/clock"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/foundation/retry"
)

// On a busy server, some transactions end while MySQL takes a snapshot, and nothing says which of them it contains. But the log has
// their rows, and the snapshot shows in which state these rows are (indoubt.go).

const (
	resolveTime = 10 * time.Second // for which the end of these transactions is awaited
	resolveRows = 10_000           // that are compared at most
)

// errUnresolved says that the transactions could not be compared, although the server works.
var errUnresolved = errors.New("it is not known whether a snapshot contains them")

// errKeyless is the errUnresolved of a table without a key. Another snapshot may avoid it.
var errKeyless = fmt.Errorf("%w: the table has no key", errUnresolved)

// owner follows a GTID in gtid_owned: the number of the session that has it.
var owner = lazyregexp.New(`#\d+`)

// settle waits until all transactions that are about to end have ended. It returns a place in the log before all later ones.
func (db *database) settle(ctx context.Context, conn *sql.Conn) (from offset, err error) {
	if from, err = db.end(ctx, conn); err != nil {
		return from, err
	}
	from.server = db.server()
	owned, err := db.value(ctx, conn, "SELECT @@GLOBAL.gtid_owned")
	if err != nil {
		return from, err
	}
	ending := parseGTIDs(owner.ReplaceAllString(owned, ""), false)
	for ending != nil {
		done, err := db.executed(ctx, conn)
		if set := parseGTIDs(done, false); err != nil || (set != nil && set.Contain(ending)) {
			return from, err
		}
		if err := clock.Sleep(ctx, time.Millisecond); err != nil {
			return from, err
		}
	}
	return from, nil
}

// resolve returns the transactions that the snapshot of conn, from which table is read, contains. It contains those in before, and none
// that is not in within.
func (db *database) resolve(ctx context.Context, conn *sql.Conn, table string, from offset, before, within string) (_ string, err error) {
	defer func() {
		if retry.IsPermanent(err) { // a table has other columns than in the plan, and can be read anyway
			err = fmt.Errorf("%w: %w", errUnresolved, err)
		}
	}()
	contained := parseGTIDs(before, false)
	all := parseGTIDs(within, false)
	if contained == nil || all == nil {
		return before, nil
	}
	from.gtids = before
	limited, cancel := context.WithTimeout(ctx, resolveTime)
	defer cancel()
	d, err := db.collect(limited, table, from, contained, all)
	if err != nil && limited.Err() != nil && ctx.Err() == nil {
		err = fmt.Errorf("%w: transactions take more than %v to end", errUnresolved, resolveTime)
	}
	if err != nil {
		return before, err
	}
	gtids, err := d.decide(func(table int, key []any) ([]driver.Value, error) {
		return jdbcmysql.Row(ctx, conn, db.conn.Target, db.tables[table], key)
	})
	if err != nil {
		return before, err
	}
	for _, gtid := range gtids {
		if err := contained.Update(gtid); err != nil {
			return before, err
		}
	}
	return contained.String(), nil
}

// collect reads what the transactions in all do to the rows of the job.
func (db *database) collect(ctx context.Context, table string, from offset, contained, all gtidSet) (*inDoubtSet, error) {
	l, err := db.openAt(ctx, from, db.tables, randomID)
	if err != nil {
		return nil, err
	}
	defer l.Close()
	decoders := make([]*decoder, len(l.tables))
	for i, t := range l.tables {
		if decoders[i], err = l.newDecoder(t); err != nil {
			return nil, err
		}
		defer decoders[i].Release()
	}
	out := new(inDoubtSet)
	var now *inDoubtTransaction
	for rows := 0; !l.gtids.Contain(all); {
		e, err := l.Next(ctx, time.Millisecond)
		if err != nil {
			return nil, err
		}
		switch {
		case e == nil || e.Kind == cdc.Idle || e.Kind == cdc.Commit:
		case e.Kind == cdc.Begin:
			now = nil
			if one := parseGTIDs(e.Transaction.Name, false); one != nil && all.Contain(one) {
				now = out.begin(e.Transaction.Name, contained.Contain(one))
			}
		case e.Kind == cdc.Columns, e.Kind == cdc.Broken:
			return nil, fmt.Errorf("%w: the columns of table %s change", errUnresolved, db.tables[e.Table].Table())
		case now != nil && e.Kind != cdc.Cleared && e.Kind != cdc.Altered:
			rows++
			if rows > resolveRows {
				return nil, fmt.Errorf("%w: transaction %s is too large", errUnresolved, now.gtid)
			}
			d := decoders[e.Table]
			if d.schema.PrimaryKey == nil {
				if now.in || d.schema.Table() != table {
					continue
				}
				return nil, errKeyless
			}
			if e.Before != nil {
				out.change(now, e.Table, d.keyOf(e.Before), d.values(e.Before), nil)
			}
			if e.After != nil {
				out.change(now, e.Table, d.keyOf(e.After), nil, d.values(e.After))
			}
		}
	}
	return out, nil
}

// keyOf returns the primary key of a row of the log.
func (d *decoder) keyOf(row [][]byte) (key []any) {
	for _, name := range d.schema.PrimaryKey.Columns {
		i := d.schema.Index(name)
		key = append(key, d.Key(i, row[i]))
	}
	return key
}

// values returns a row of the log as a query would.
func (d *decoder) values(row [][]byte) (out []driver.Value) {
	for i, raw := range row {
		v, _ := d.value(i, raw) // a value that cannot be read differs from that of the snapshot
		if text, ok := v.([]byte); ok {
			v = string(text)
		}
		out = append(out, v)
	}
	return out
}
