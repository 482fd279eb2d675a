package source

import (
	"log/slog"
	"strings"
	"testing"

	"seikan/engine/connector/jdbc/jdbctest"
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
		s := mustSource(t, jdbctest.SQLiteFile(t, "CREATE TABLE t (v "+c.typ+")", "INSERT INTO t VALUES ("+c.fits+"), ("+c.exceeds+")"), "table_path = t")
		task, bad := jdbctest.Tolerant(t)
		got, err := jdbctest.ReadAll(t, s, task, jdbctest.SplitsOf(t, s)...)
		if err != nil || len(*bad) != 1 || !strings.Contains((*bad)[0].Err.Error(), "column v:") {
			t.Errorf("%s: %d rejected rows: %v", c.typ, len(*bad), err)
		}
		jdbctest.WantRows(t, got, "+I|"+c.read)
	}
}

func TestSQLiteKeysInSeveralFormsCauseAWarning(t *testing.T) {
	for _, c := range []struct {
		typ, values string
		warnings    int
	}{
		{"", "(1), ('1'), (x'31')", 1},
		{"DATETIME", "('2024-01-01 10:00:00'), ('2024-01-01T10:00:00')", 1},
		{"DATETIME", "('2024-01-01 10:00:00'), ('2024-01-01 10:00:00.5'), (NULL)", 0},
		{"NUMERIC", "(1), (1.5), ('rejected')", 0},
	} {
		s := mustSource(t, jdbctest.SQLiteFile(t, "CREATE TABLE t (k "+c.typ+" PRIMARY KEY)", "INSERT INTO t VALUES "+c.values), "table_path = t")
		task, _ := jdbctest.Tolerant(t)
		var log strings.Builder
		task.Log = slog.New(slog.NewTextHandler(&log, nil))
		if _, err := jdbctest.ReadAll(t, s, task, jdbctest.SplitsOf(t, s)...); err != nil || strings.Count(log.String(), "column=k") != c.warnings {
			t.Errorf("%s: %v, and the log\n%s", c.values, err, &log)
		}
	}
}
