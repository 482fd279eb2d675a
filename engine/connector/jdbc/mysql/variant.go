package mysql

import (
	"context"
	"database/sql"
	"errors"

	"github.com/go-sql-driver/mysql"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/jdbcurl"
	"seikan/engine/record"
)

// variant is for databases that imitate MySQL. Their plans have another form.
type variant struct{ family }

func (d variant) Traits() dialect.Traits {
	t := d.family.Traits()
	t.LimitedTransactions = true
	return t
}

// Estimate uses the statistics of the last ANALYZE. Without them, the rows are counted.
func (d variant) Estimate(ctx context.Context, conn *sql.Conn, path record.TablePath) (int64, bool, error) {
	const ask = "SELECT table_rows FROM information_schema.tables WHERE table_schema = COALESCE(?, DATABASE()) AND table_name = ?"
	var n sql.NullInt64
	err := conn.QueryRowContext(ctx, ask, d.named(path)...).Scan(&n)
	if errors.Is(err, sql.ErrNoRows) {
		err = nil
	}
	return n.Int64, n.Int64 > 0, dialect.Failed(d, err, ask)
}

// MayCreate implements dialect.Transactions. Not all of these databases can prepare a CREATE TABLE, so the first one will tell.
func (variant) MayCreate(context.Context, *sql.Conn, string) error { return nil }

// mysqlOwn is what a database has for itself and the methods of family need to know.
type mysqlOwn struct {
	kind     func(e *mysql.MySQLError) (kind dialect.Failure, known bool) // of errors
	settings []string                                                     // of each session
	few      bool                                                         // it has neither the other settings nor prepared statements that write, nor _binary
}

var mysqlOwns = map[jdbcurl.Product]mysqlOwn{jdbcurl.Doris: dorisOwn, jdbcurl.StarRocks: dorisOwn, jdbcurl.OceanBase: oceanbaseOwn, jdbcurl.TiDB: {kind: tidbKind}}
