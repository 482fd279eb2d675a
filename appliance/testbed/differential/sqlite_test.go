//go:build databases

package differential

import (
	endian "encoding/binary"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
)

type sqlite struct{ file string }

func newSQLite(t *testing.T) database {
	return sqlite{filepath.Join(t.TempDir(), "data", "tables.db")}
}

func (sqlite) product() string { return "SQLite" }
func (sqlite) family() string  { return "SQLite" }
func (d sqlite) url() string   { return "sqlite:" + d.file }

func (d sqlite) run(t *testing.T, script string) string {
	t.Helper()
	return client(t, "PRAGMA synchronous = OFF;\n"+script+";", nil, "sqlite3", "-init", os.DevNull, "-batch", "-bail", "-separator", ",", d.file)
}

func (d sqlite) reset(t *testing.T) {
	if err := os.RemoveAll(filepath.Dir(d.file)); err != nil {
		t.Fatal(err)
	}
	if err := os.Mkdir(filepath.Dir(d.file), 0o700); err != nil {
		t.Fatal(err)
	}
}

func (sqlite) create(number int, table *table) string {
	return table.script(number, quoteName, "INSERT OR IGNORE INTO %s VALUES %s")
}

func (sqlite) catalog() string {
	return `SELECT hex(t.name), hex(c.name), hex(c.type), hex(upper(c.type) || iif(c."notnull", ' not null', '') || ' key ' || c.pk)
FROM sqlite_schema t, pragma_table_info(t.name) c WHERE t.type = 'table' ORDER BY t.name, c.cid`
}

// selectRows puts the first letter of the storage class before each value.
func (sqlite) selectRows(number int, table *content) string {
	fields := mapped(table.columns, func(c storedColumn) string {
		return fmt.Sprintf("iif(%[1]s IS NULL, 'N', hex(substr(typeof(%[1]s), 1, 1)) || hex(iif(typeof(%[1]s) = 'real', ieee754_to_blob(%[1]s), %[1]s)))", quoteName(c.name))
	})
	return fmt.Sprintf("SELECT %d, %s FROM %s", number, strings.Join(fields, ", "), quoteName(table.name))
}

func (sqlite) decode(typ string, field []byte) value {
	v := value{class: text, text: string(field[1:])}
	switch field[0] {
	case 'i':
		v.class = number
	case 'r':
		v.class = float
		v.text = strconv.FormatFloat(math.Float64frombits(endian.BigEndian.Uint64(field[1:])), 'g', -1, 64)
	case 'b':
		v.class = binary
	}
	v.printed = string(field[:1]) + ":" + v.text
	return v
}

// sqliteText spells out the texts that the client might change.
func sqliteText(s string) string {
	if strings.ContainsAny(s, "\x00\r") {
		return fmt.Sprintf("CAST(x'%x' AS TEXT)", s)
	}
	return quoteText(s)
}

// types returns declared types of each affinity. In SQLite, each of them also takes values of the other storage classes.
func (sqlite) types(*testing.T, *rand.Rand) ([]columnType, string) {
	integer := func(name string) columnType { return integerType(name, math.MinInt64, math.MaxInt64) }
	texts := func(name string, length int) columnType {
		return textType(name, length, sqliteText).beyond(sqliteText("a\x00b"), "CAST(x'ff' AS TEXT)")
	}
	all := []columnType{
		integer("BIGINT"), integer("UNSIGNED BIG INT"), integerType("INT", math.MinInt32, math.MaxInt32), integerType("SMALLINT", math.MinInt16, math.MaxInt16),
		integerType("TINYINT", math.MinInt8, math.MaxInt8), {name: "BOOLEAN", key: true, values: []string{"0", "1"}},
		floatType("REAL", 64), floatType("DOUBLE", 64), floatType("FLOAT", 64),
		decimalType("NUMERIC", 9, 0).with("0.5", "-1234.25"), decimalType("DECIMAL(10,2)", 8, 0).with("0.25", "0.1", "-99999999.99"),
		texts("TEXT", math.MaxInt), texts("CLOB", 1000), texts("VARCHAR(5)", 5).beyond("'too long'", "'a      '"), texts("CHAR(20)", 20),
		texts("TEXT COLLATE NOCASE", 100), texts("TEXT COLLATE RTRIM", 100), bytesType("BLOB", math.MaxInt, "x'%x'"),
		texts("", 100).with("7", "0.5"), listed("JSON", false, documents[1], documents[7], documents[8]), listed("UUID", true, "123e4567-e89b-12d3-a456-426614174000"),
		temporalType("DATE", dateLayout, 0, 1, 9999).beyond("'2023-02-31'", "'2024-01-01 12:00:00'"),
		temporalType("TIME", timeLayout, 3, 1, 9999).beyond("'25:00:00'", "'12:00:00.123456789'"),
		temporalType("DATETIME", dateTimeLayout, 0, 1, 9999).with("'2024-01-01T12:00:00Z'", "'2024-01-01'").beyond("'2024-01-01 12:00:00.123456789'"),
		temporalType("TIMESTAMP", dateTimeLayout, 6, 1, 9999).beyond("'2024-01-01 12:00:00+02:00'"),
	}
	for i, c := range all {
		if strings.Contains(c.name, "DATE") || strings.Contains(c.name, "TIME") { // a number is a moment there, by a convention of the driver
			all[i] = c.beyond("'text'", "''", "x'00ff'")
		} else {
			all[i] = c.beyond("'text'", "''", "x'00ff'", "x'61'", "2", "9007199254740993", "1.005", "1e100", "1e-30", "9e999")
		}
	}
	rowID := integer("INTEGER") // as the primary key, it takes only integers
	return append(all, rowID, rowID.keyless().beyond("'text'", "0.5")), ""
}
