package jdbc

import (
	"strings"
	"testing"
)

// TestSQLiteValuesAreNotRoundedToTheirDeclaredType reads values that SQLite stores although they exceed the type of their column.
func TestSQLiteValuesAreNotRoundedToTheirDeclaredType(t *testing.T) {
	for _, c := range []struct{ typ, fits, read, exceeds string }{
		{"BOOLEAN", "1", "true", "2"},
		{"DECIMAL(10,2)", "0.1 + 0.2", "0.3", "1.005"},
		{"NUMERIC", "1e-18", "1e-18", "1e-30"},
		{"TIME", "'12:00:00.123456000'", "12:00:00.123456", "'12:00:00.1234567'"},
		{"DATETIME(3)", "'2024-01-01 12:00:00.123+00:00'", "2024-01-01T12:00:00.123", "'2024-01-01 12:00:00.1234'"},
	} {
		s := mustSource(t, plain(t, "CREATE TABLE t (v "+c.typ+")", "INSERT INTO t VALUES ("+c.fits+"), ("+c.exceeds+")"), "table_path = t")
		task, bad := tolerant(t)
		got, err := readAll(t, s, task, splitsOf(t, s)...)
		if err != nil || len(*bad) != 1 || !strings.Contains((*bad)[0].Err.Error(), "column v:") {
			t.Errorf("%s: %d rejected rows: %v", c.typ, len(*bad), err)
		}
		wantRows(t, got, "+I|"+c.read)
	}
}
