package mysql

import (
	"cmp"
	"context"
	"database/sql"
	"fmt"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/jdbcurl"
	"seikan/engine/connector/jdbc/sqltext"
	"seikan/engine/record"
)

// New returns the dialect of MySQL or MariaDB, or of a database with their protocol.
func New(t *jdbcurl.Target) dialect.Dialect {
	base := family{target: t, abilities: new(dialect.Abilities)}
	d := productOf(base)
	*base.abilities = dialect.Resolve(d)
	return d
}

func productOf(base family) dialect.Dialect {
	like := variant{base}
	switch base.target.Product {
	case jdbcurl.Doris:
		return dorisDialect{like}
	case jdbcurl.OceanBase:
		return oceanbaseDialect{like}
	case jdbcurl.StarRocks:
		return starrocksDialect{dorisDialect{like}}
	case jdbcurl.TiDB:
		return tidbDialect{like}
	}
	return server{base}
}

// server is MySQL or MariaDB itself. It has the capabilities that databases with the same protocol lack.
type server struct{ family }

var (
	_ dialect.Native = server{}
	_ dialect.Server = server{}
)

func (d server) Traits() dialect.Traits {
	t := d.family.Traits()
	t.KeepOrder = "LIMIT 18446744073709551615" // MariaDB ignores ORDER BY in a subquery without LIMIT, and MySQL may
	t.JoinsSnapshotEarly = true
	t.DefinitionStamp = "SELECT UNIX_TIMESTAMP(MAX(create_time)) FROM information_schema.tables " +
		"WHERE table_schema = COALESCE(NULLIF({schema}, ''), DATABASE()) AND table_name = {table}"
	t.SuspendForeignKeys = "SET foreign_key_checks = 0"
	t.ResumeForeignKeys = "SET foreign_key_checks = 1"
	t.System = string(jdbcurl.MySQL) // MariaDB understands the values of MySQL, and the reverse
	t.Flavor = sqltext.MySQL
	t.UnicodeTable = " CHARACTER SET utf8mb4"
	t.CompactUUIDs = true
	t.DDL = ddlTraits
	return t
}

// family is what MySQL shares with the databases that speak its protocol. It connects through go-sql-driver.
type family struct {
	dialect.ANSI
	target    *jdbcurl.Target
	abilities *dialect.Abilities // of the product that embeds the family
}

func (d family) Abilities() *dialect.Abilities { return d.abilities }

func (d family) Name() string { return string(d.target.Product) }

func (d family) Traits() dialect.Traits {
	t := d.ANSI.Traits()
	t.SchemaFirst = false
	t.MaxName = 64 // in characters
	t.BackslashEscapes = true
	t.PreparedStatementsWait = true
	t.Collations = "SELECT collation_name FROM information_schema.collations"
	t.ParsesJSON = true
	t.InvalidDates = true
	t.ZoneParameter = "serverTimezone="
	t.ZonedTexts = true
	t.ShowsComments = true
	return t
}

func (family) Quote(name string) string {
	return "`" + strings.ReplaceAll(name, "`", "``") + "`"
}

// Table takes a schema as a database, because MySQL has only one of them.
func (d family) Table(path record.TablePath) string {
	if database := cmp.Or(path.Database, path.Schema); database != "" {
		return d.Quote(database) + "." + d.Quote(path.Table)
	}
	return d.Quote(path.Table)
}

func (family) SameName(a, b string) bool { return strings.EqualFold(a, b) }

func (family) DefaultSchema(c dialect.Endpoint) string { return c.Target.Database }

// Compared gives the argument the type of the column. Otherwise, a decimal number and a text are compared as floating-point
// numbers, and different ones would be equal.
func (d family) Compared(_ int, c record.Column) string {
	switch {
	case d.readsInZone(c):
		return utcArgument
	case c.Type.Kind == record.Decimal && c.Type.Scale == 0:
		return "CAST(? AS DECIMAL(65,0))"
	case c.Type.Kind == record.Decimal: // the cast must hold the column's digits on both sides of the point
		whole := c.Type.Precision - c.Type.Scale
		return fmt.Sprintf("CAST(? AS DECIMAL(65,%d))", max(c.Type.Scale, min(maxScale, maxPrecision-whole)))
	case c.Type.Kind == record.Bytes && strings.HasPrefix(c.Source, "bit"):
		return "CAST(CONV(HEX(?), 16, 10) AS UNSIGNED)"
	case c.Name != "" && paddedInIndex(c): // no index applies to a bound that depends on the row
		return "COALESCE(?, " + d.Quote(c.Name) + ")"
	}
	return "?"
}

// Selected reads numbers that the server would round in a text, and truth values as numbers.
func (family) Selected(expr string, c record.Column) string {
	if c.Numeral != nil && !c.Numeral.OnlyText {
		return selectNumeral(expr, c.Numeral)
	}
	switch c.Type.Kind {
	case record.Float:
		return expr + " * 1e0" // adding zero would drop the sign of a negative zero
	case record.Boolean:
		return expr + " + 0"
	case record.TinyInt:
		if strings.HasPrefix(c.Source, "tinyint(1)") { // the driver would make a bool of it
			return expr + " + 0"
		}
	}
	return expr
}

// Ascending sorts enumerations by their texts, as comparisons do. Nulls come first by themselves.
func (d family) Ascending(expr string, c record.Column, exact bool) string {
	if enumerated(c) || paddedInIndex(c) {
		expr = "CONCAT(" + expr + ")"
	}
	if exact && c.Type.Kind == record.String {
		return d.Exact(expr)
	}
	return expr
}

// Exact implements dialect.KeyDeclarer.
func (family) Exact(expr string) string {
	return "CAST(CONVERT(" + expr + " USING utf8mb4) AS BINARY)"
}

func enumerated(c record.Column) bool {
	return strings.HasPrefix(c.Source, "enum") || strings.HasPrefix(c.Source, "set")
}

// paddedInIndex reports whether an index has the values of a column in a different order than comparisons, so that a range of it would
// miss rows. MariaDB pads a CHAR with spaces in an index even if its collation does not, which puts "a" after "a\t".
func paddedInIndex(c record.Column) bool {
	return strings.HasPrefix(c.Source, "char(") && strings.Contains(c.Collation, "_nopad_")
}

func (family) Hash(expr string, parts int) string {
	return fmt.Sprintf("(CRC32(%s) %% %d)", expr, parts)
}

// Upsert applies to every unique key of the table. If a row has the value of another row in a key that is not the sink's, it
// must not replace that row, so the statement fails with a text that says why.
func (d family) Upsert(keys, others []string) string {
	key := d.Quote(keys[0])
	same := make([]string, len(keys))
	for i, k := range keys {
		same[i] = fmt.Sprintf("%s <=> VALUES(%s)", d.Quote(k), d.Quote(k))
	}
	// Both results have the type of the key, because MariaDB does not mix a uuid with a number.
	sets := []string{fmt.Sprintf("%s = IF(IF(%s, 1, CAST('%s' AS SIGNED)), %[1]s, %[1]s)", key, strings.Join(same, " AND "), otherKey)}
	for _, c := range others {
		sets = append(sets, d.Quote(c)+" = VALUES("+d.Quote(c)+")")
	}
	return " ON DUPLICATE KEY UPDATE " + strings.Join(sets, ", ")
}

const otherKey = "another row has the same value in a different unique key"

// Constant makes an expression for long texts, which have no other defaults.
func (family) Constant(value, typ string) string {
	if strings.EqualFold(typ, "bit(1)") && (value == "0" || value == "1") { // a text would stand for its bytes
		return value
	}
	typ = strings.ToUpper(typ)
	needsExpression := strings.HasSuffix(typ, "TEXT") || typ == "JSON"
	dependsOnMode := strings.Contains(value, `\`) // see NO_BACKSLASH_ESCAPES
	switch {
	case needsExpression && dependsOnMode: // the server would store a hexadecimal literal as a quoted one
		return fmt.Sprintf("(CONVERT(UNHEX('%x') USING utf8mb4))", value)
	case dependsOnMode:
		return fmt.Sprintf("_utf8mb4 X'%x'", value)
	case needsExpression:
		return "(" + sqltext.String(value, sqltext.MySQL) + ")"
	}
	return sqltext.String(value, sqltext.MySQL)
}

// Retype repeats everything that belongs to the column, since it would be lost.
func (d family) Retype(table string, _, c record.Column, typ string) string {
	text := "ALTER TABLE " + table + " MODIFY COLUMN " + d.Quote(c.Name) + " " + typ + dialect.Collate(typ, c.Collation)
	if c.NotNull {
		text += " NOT NULL"
	}
	if value, ok := dialect.DefaultValue(c, typ); ok && c.Default != nil {
		text += " DEFAULT " + d.Constant(value, typ)
	}
	if c.Comment != "" {
		text += d.Comment(c.Comment, false)
	}
	return text
}

// Session returns the ID of the connection, as KILL takes it.
func (d family) Session(ctx context.Context, conn *sql.Conn) (id string, err error) {
	const ask = "SELECT CONNECTION_ID()"
	return id, dialect.Failed(d, conn.QueryRowContext(ctx, ask).Scan(&id), ask)
}

// LedgerDDL keeps the key below the 3072 bytes of an index. IDs of splits may contain long paths.
func (d family) LedgerDDL(table string) string {
	return "CREATE TABLE IF NOT EXISTS " + d.Quote(table) + ` (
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
