package mysql

import (
	"context"
	"database/sql"
	"fmt"
	"strconv"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/sqltext"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/record"
)

var nextKeyOption = lazyregexp.New(`^[^']* AUTO_INCREMENT=(\d+)`)

// nextKey returns the next value of AUTO_INCREMENT in the options of a table, or 0.
func nextKey(options string) (next uint64) {
	if m := nextKeyOption.FindStringSubmatch(options); m != nil {
		next, _ = strconv.ParseUint(m[1], 10, 64) // the server's counter has 64 bits
	}
	return next
}

// nextKeyOf returns nextKey of a table. information_schema would have an old value.
func (d family) nextKeyOf(ctx context.Context, conn *sql.Conn, path record.TablePath) (next uint64, err error) {
	err = dialect.Texts(ctx, conn, d, "SHOW CREATE TABLE "+d.Table(path), nil, func(row []string) {
		if t, isTable := sqltext.ParseTable(row[1], sqltext.MySQL); isTable { // a view generates no keys
			next = nextKey(t.Options)
		}
	})
	return next, err
}

// restart returns the statement that sets the next key of a table. The server keeps it above the keys in the table.
func (d family) restart(path record.TablePath, next uint64) string {
	return fmt.Sprintf("ALTER TABLE %s AUTO_INCREMENT = %d", d.Table(path), next)
}

// Advances implements dialect.Native. A table follows its keys by itself, but not those that the source has deleted.
func (d server) Advances(ctx context.Context, conn *sql.Conn, tables []record.TablePath, reached func(int, string) (*int64, bool)) (out []dialect.Object, err error) {
	for n, path := range tables {
		if last, wanted := reached(n, ""); wanted && last != nil && *last > 0 {
			next, err := d.nextKeyOf(ctx, conn, path)
			if err != nil {
				return nil, err
			}
			if next <= uint64(*last) {
				out = append(out, dialect.Object{About: "counter of table " + path.String(), SQL: d.restart(path, uint64(*last)+1)})
			}
		}
	}
	return out, nil
}

// keepNextKey lets a staging table continue after the keys that its table has generated.
func (d family) keepNextKey(ctx context.Context, conn *sql.Conn, r dialect.Replacement) error {
	if there, err := d.exists(ctx, conn, r.Table); err != nil || !there || r.Recreate || !mysqlOrMariaDB(d.Name()) {
		return err
	}
	next, err := d.nextKeyOf(ctx, conn, r.Table)
	if err != nil || next == 0 {
		return err
	}
	return dialect.ExecAll(ctx, conn, d, d.restart(r.Staging, next))
}
