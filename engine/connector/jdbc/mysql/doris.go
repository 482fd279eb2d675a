package mysql

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"fmt"
	"strings"

	"github.com/go-sql-driver/mysql"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/record"
)

// dorisDialect is for Apache Doris. Its transactions cannot read, so here it has none: each INSERT is final, and replaces the rows
// of a table with a unique key.
type dorisDialect struct{ variant }

func (d dorisDialect) Traits() dialect.Traits {
	t := d.variant.Traits()
	t.RowComparisons = false
	t.Savepoints = false
	t.Collations = ""
	t.QueriesInServerZone = true
	return t
}

func (dorisDialect) Begin() string                    { return "" }
func (dorisDialect) Upsert([]string, []string) string { return "" }
func (dorisDialect) LedgerDDL(string) string          { return "" }

// Ascending and Exact compare texts by their bytes, as Doris always does.
func (dorisDialect) Ascending(expr string, _ record.Column, _ bool) string { return expr }
func (dorisDialect) Exact(expr string) string                              { return expr }

func (dorisDialect) Hash(expr string, parts int) string {
	return fmt.Sprintf("(ABS(MURMUR_HASH3_32(%s)) %% %d)", expr, parts)
}

// Compared keeps to the 38 digits of a DECIMAL.
func (dorisDialect) Compared(_ int, c record.Column) string {
	if c.Type.Kind == record.Decimal {
		return fmt.Sprintf("CAST(? AS DECIMAL(%d,%d))", c.Type.Precision, c.Type.Scale)
	}
	return "?"
}

// Describe adds the unique key, which is not among the indexes.
func (d dorisDialect) Describe(ctx context.Context, conn *sql.Conn, path record.TablePath) (*dialect.TableInfo, error) {
	info, err := d.family.Describe(ctx, conn, path)
	if err != nil || info == nil {
		return info, err
	}
	const list = "SELECT column_name FROM information_schema.columns WHERE table_schema = COALESCE(?, DATABASE()) AND table_name = ? AND column_key IN ('PRI', 'UNI') ORDER BY ordinal_position"
	var key []string
	err = dialect.EachRow(ctx, conn, d, list, d.named(path), func(row []driver.Value) bool {
		key = append(key, fmt.Sprint(row[0]))
		return true
	})
	if len(key) > 0 {
		info.Schema.PrimaryKey = &record.PrimaryKey{Columns: key}
	}
	return info, err
}

// DeclareKey implements dialect.KeyDeclarer. A key cannot be a STRING. The length of a VARCHAR is in bytes.
func (d dorisDialect) DeclareKey(c record.Column, _ string) (string, error) {
	switch c.Type.Kind {
	case record.Float, record.Double:
		return "", fmt.Errorf("column %s: %s has no keys of type %s; name other columns in primary_keys", c.Name, d.Name(), c.Type)
	case record.String:
		size := int64(65533)
		if c.Length != nil && *c.Length > 0 {
			size = min(*c.Length*4, size)
		}
		return fmt.Sprintf("VARCHAR(%d)", size), nil
	}
	return d.Declare(c, false)
}

// Shape implements dialect.TableShaper. The columns of the key come first.
func (d dorisDialect) Shape(t dialect.NewTable) []string {
	text := d.Keyed(t, "UNIQUE KEY")
	if len(t.Keys) == 0 {
		text += "\nDISTRIBUTED BY RANDOM"
	}
	return []string{text + " BUCKETS AUTO"}
}

// Keyed returns a CREATE TABLE whose key comes after the columns.
func (d dorisDialect) Keyed(t dialect.NewTable, model string) string {
	var lines []string
	inKey := map[int]bool{}
	for _, i := range t.Key {
		inKey[i] = true
		lines = append(lines, t.Columns[i])
	}
	for i, line := range t.Columns {
		if !inKey[i] {
			lines = append(lines, line)
		}
	}
	text := "CREATE TABLE " + t.Name + " (\n  " + strings.Join(lines, ",\n  ") + "\n)"
	key := strings.Join(t.Keys, ", ")
	if key != "" {
		text += "\n" + model + " (" + key + ")"
	}
	if t.Comment != "" {
		text += "\n" + strings.TrimSpace(d.Comment(t.Comment, true))
	}
	if key != "" {
		text += "\nDISTRIBUTED BY HASH (" + key + ")"
	}
	return text
}

var dorisOwn = mysqlOwn{kind: dorisKind, settings: []string{"SET query_timeout = 86400"}, few: true}

// dorisKind tells rows that do not fit from other errors.
func dorisKind(e *mysql.MySQLError) (dialect.Failure, bool) {
	if e.Number == 5025 || strings.Contains(e.Message, "filtered data") || strings.Contains(e.Message, "filtered rows") {
		return dialect.RejectedRow, true
	}
	passing := strings.Contains(e.Message, "timeout") || strings.Contains(e.Message, "too many") || MissingReplicas.MatchString(e.Message)
	return dialect.Transient, passing
}

// MissingReplicas matches the errors of Doris and StarRocks for a load or query while a backend is down. Their codes are
// those of invalid statements.
var MissingReplicas = lazyregexp.New(`(?i)replica num \d+ (<|is less)|lost replicas|no queryable replica|no available BE\b`)
