package jdbc

import (
	"cmp"
	"context"
	"database/sql"
	"fmt"
	"strings"

	"seikan/engine/connector/jdbc/jdbcurl"
	"seikan/engine/record"
)

func init() {
	of := func(t *jdbcurl.Target) dialect { return mysqlDialect{target: t} }
	servers[jdbcurl.MySQL], servers[jdbcurl.MariaDB] = of, of
}

// mysqlDialect accesses MySQL and MariaDB through go-sql-driver.
type mysqlDialect struct {
	server
	target *jdbcurl.Target
}

func (d mysqlDialect) name() string { return string(d.target.Product) }

func (mysqlDialect) quote(name string) string {
	return "`" + strings.ReplaceAll(name, "`", "``") + "`"
}

// table takes a schema as a database, because MySQL has only one of them.
func (d mysqlDialect) table(path record.TablePath) string {
	if database := cmp.Or(path.Database, path.Schema); database != "" {
		return d.quote(database) + "." + d.quote(path.Table)
	}
	return d.quote(path.Table)
}

func (mysqlDialect) schemaFirst() bool { return false }

func (mysqlDialect) sameName(a, b string) bool { return strings.EqualFold(a, b) }

func (mysqlDialect) defaultSchema(c connection) string { return c.target.Database }

// maxName is the length in characters.
func (mysqlDialect) maxName() int { return 64 }

func (mysqlDialect) parameter(int) string { return "?" }

// compared gives the argument the type of the column. Otherwise, a decimal number and a text are compared as floating-point
// numbers, and different ones would be equal.
func (mysqlDialect) compared(_ int, c record.Column) string {
	switch {
	case c.Type.Kind == record.Decimal && c.Type.Scale == 0:
		return "CAST(? AS DECIMAL(65,0))"
	case c.Type.Kind == record.Decimal:
		return "CAST(? AS DECIMAL(65,30))"
	case c.Type.Kind == record.Bytes && strings.HasPrefix(c.Source, "bit"):
		return "CAST(CONV(HEX(?), 16, 10) AS UNSIGNED)"
	}
	return "?"
}

// selected reads numbers that the server would round in a text, and truth values as numbers.
func (mysqlDialect) selected(expr string, c record.Column) string {
	switch c.Type.Kind {
	case record.Float:
		return expr + " + 0e0"
	case record.Boolean:
		return expr + " + 0"
	}
	return expr
}

// ascending sorts enumerations by their texts, as comparisons do. Nulls come first by themselves.
func (d mysqlDialect) ascending(expr string, c record.Column, exact bool) string {
	if enumerated(c) {
		expr = "CONCAT(" + expr + ")"
	}
	if exact && c.Type.Kind == record.String {
		return d.exact(expr)
	}
	return expr
}

// exact implements folder.
func (mysqlDialect) exact(expr string) string {
	return "CAST(CONVERT(" + expr + " USING utf8mb4) AS BINARY)"
}

func enumerated(c record.Column) bool {
	return strings.HasPrefix(c.Source, "enum") || strings.HasPrefix(c.Source, "set")
}

func (mysqlDialect) extreme(column, from string, greatest bool) string {
	return sqliteDialect{}.extreme(column, from, greatest)
}

func (mysqlDialect) hash(expr string, parts int) string {
	return fmt.Sprintf("(CRC32(%s) %% %d)", expr, parts)
}

func (mysqlDialect) overriding() string { return "" }

func (mysqlDialect) begin() string             { return "START TRANSACTION" }
func (mysqlDialect) abortsOnError() bool       { return false }
func (mysqlDialect) transactionalDDL() bool    { return false }
func (mysqlDialect) guard(string, bool) string { return "" }

// upsert applies to every unique key of the table. If a row has the value of another row in a key that is not the sink's, it
// must not replace that row, so the statement fails with a text that says why.
func (d mysqlDialect) upsert(keys, others []string) string {
	key := d.quote(keys[0])
	same := make([]string, len(keys))
	for i, k := range keys {
		same[i] = fmt.Sprintf("%s <=> VALUES(%s)", d.quote(k), d.quote(k))
	}
	sets := []string{fmt.Sprintf("%s = IF(%s, %s, CAST('%s' AS SIGNED))", key, strings.Join(same, " AND "), key, otherKey)}
	for _, c := range others {
		sets = append(sets, d.quote(c)+" = VALUES("+d.quote(c)+")")
	}
	return " ON DUPLICATE KEY UPDATE " + strings.Join(sets, ", ")
}

const otherKey = "another row has the same value in a different unique key"

// constant makes an expression for long texts, which have no other defaults.
func (mysqlDialect) constant(value, typ string) string {
	value = "'" + strings.NewReplacer("'", "''", `\`, `\\`).Replace(value) + "'"
	if typ = strings.ToUpper(typ); strings.HasSuffix(typ, "TEXT") || typ == "JSON" {
		return "(" + value + ")"
	}
	return value
}

// retype repeats everything that belongs to the column, since it would be lost.
func (d mysqlDialect) retype(table string, _, c record.Column, typ string) string {
	text := "ALTER TABLE " + table + " MODIFY COLUMN " + d.quote(c.Name) + " " + typ + collate(typ, c.Collation)
	if c.NotNull {
		text += " NOT NULL"
	}
	if value, ok := defaultValue(c, typ); ok && c.Default != nil {
		text += " DEFAULT " + d.constant(value, typ)
	}
	if c.Comment != "" {
		text += d.comment(c.Comment, false)
	}
	return text
}

// session returns the ID of the connection, as KILL takes it.
func (d mysqlDialect) session(ctx context.Context, conn *sql.Conn) (id string, err error) {
	const ask = "SELECT CONNECTION_ID()"
	return id, failed(d, conn.QueryRowContext(ctx, ask).Scan(&id), ask)
}

// ledgerDDL keeps the key below the 3072 bytes of an index. IDs of splits may contain long paths.
func (d mysqlDialect) ledgerDDL(table string) string {
	return "CREATE TABLE IF NOT EXISTS " + d.quote(table) + ` (
  run_id VARCHAR(60) NOT NULL,
  pipeline INT NOT NULL,
  sink VARCHAR(100) NOT NULL,
  table_name VARCHAR(150) NOT NULL,
  replica INT NOT NULL,
  split_id VARBINARY(1800) NOT NULL,
  position_rows BIGINT NOT NULL,
  token MEDIUMBLOB,
  done TINYINT NOT NULL,
  attempt BIGINT NOT NULL,
  session VARCHAR(100),
  written_rows BIGINT NOT NULL DEFAULT 0,
  PRIMARY KEY (run_id, pipeline, sink, table_name, replica, split_id)
) ENGINE = InnoDB ROW_FORMAT = DYNAMIC CHARACTER SET utf8mb4 COLLATE utf8mb4_bin`
}
