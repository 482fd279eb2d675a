package source

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
)

// surveyingJob returns a job that copies to PostgreSQL, as seikan copy does.
func surveyingJob(t *testing.T) plugin.Job {
	job := jdbctest.Job(t)
	job.Surveys, job.NativeTypes = true, true
	job.TargetSystem = "PostgreSQL"
	return job
}

func sourceFor(t *testing.T, job plugin.Job, path, text string) plugin.Source {
	t.Helper()
	s, err := New(t.Context(), job, jdbctest.Options(t, Spec(), path, text))
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// typesOf returns the types of all columns, with their lengths.
func typesOf(s plugin.Source) string {
	var types []string
	for _, table := range s.Tables() {
		for _, c := range table.Columns {
			name := c.Type.Kind.String()
			if c.Type.Precision+c.Type.Scale > 0 {
				name += fmt.Sprintf("(%d,%d)", c.Type.Precision, c.Type.Scale)
			}
			if c.Length != nil {
				name += fmt.Sprintf("[%d]", *c.Length)
			}
			types = append(types, name)
		}
	}
	return strings.Join(types, " ")
}

func TestSQLiteColumnsGetTypesThatHoldTheirValues(t *testing.T) {
	const nanos = "('2024-03-01 10:11:12.123456789+00:00')"
	for _, c := range []struct{ declared, values, typ, last string }{
		{"INT", "(NULL), (7)", "INT", "7"},
		{"INT", "(1), (5000000000)", "BIGINT", "5000000000"},
		{"INT", "(1), (1.5)", "DOUBLE", "1.5"},
		{"INT", "(1.5), (9007199254740993)", "STRING", "9007199254740993"},
		{"INT", "(''), (1)", "STRING", "1"},
		{"INT NOT NULL PRIMARY KEY", "(1), (2), ('a')", "STRING", "a"},
		{"REAL", "('n/a'), (0.25)", "STRING", "0.25"},
		{"VARCHAR(3)", "('äöü')", "STRING[3]", "äöü"},
		{"VARCHAR(3)", "('four')", "STRING", "four"},
		{"BOOLEAN", "(0), ('true'), ('f'), ('t')", "BOOLEAN", "true"},
		{"BOOLEAN", "(0), (-1)", "BIGINT", "-1"},
		{"BOOLEAN", "(0), ('maybe')", "STRING", "maybe"},
		{"DECIMAL(10,2)", "(0.1 + 0.2)", "DECIMAL(10,2)", "0.3"},
		{"DECIMAL(4,2)", "(12345), (1.005)", "DECIMAL(8,3)", "1.005"},
		{"NUMERIC", "(1), (1e-30)", "DOUBLE", "1e-30"},
		{"DATETIME", "(1717243200), ('2024-03-01')", "TIMESTAMP", ""},
		{"DATETIME(3)", "('2024-03-01 10:11:12.1234')", "TIMESTAMP", "2024-03-01T10:11:12.1234"},
		{"DATETIME", nanos, "TIMESTAMP(0,9)", "2024-03-01T10:11:12.123456789"},
		{"DATETIME", nanos + ", ('0001-01-01 00:00:00+00:00')", "STRING", "0001-01-01 00:00:00+00:00"},
		{"DATETIME", "('2024-03-01 10:11:12'), ('never')", "STRING", "never"},
		{"DATE", "('2024-03-01'), ('2024-03-01 10:11:12')", "TIMESTAMP", "2024-03-01T10:11:12"},
		{"TIME", "('10:11:12.123456789')", "TIME(0,9)", "10:11:12.123456789"},
		{"TEXT", "('a'), (x'ff')", "BYTES", ""},
		{"BLOB", "('a'), (7)", "STRING", "7"},
		{"", "(1), (2)", "BIGINT", "2"},
		{"", "(1), ('2')", "STRING", "2"},
	} {
		path := jdbctest.SQLiteFile(t, "CREATE TABLE t (v "+c.declared+")", "INSERT INTO t VALUES "+c.values)
		s := sourceFor(t, surveyingJob(t), path, "table_path = t")
		if got := typesOf(s); got != c.typ {
			t.Errorf("%s with %s: got %s, want %s", c.declared, c.values, got, c.typ)
		}
		rows, err := jdbctest.ReadAll(t, s, plugintest.Task(t, 1), jdbctest.SplitsOf(t, s)...)
		if err != nil || len(rows) != strings.Count(c.values, "(") || (c.last != "" && rows[len(rows)-1] != "+I|"+c.last) {
			t.Errorf("%s with %s: read %q, %v", c.declared, c.values, rows, err)
		}
	}
}

func TestForeignKeysFollowTheTypeOfTheirParent(t *testing.T) {
	path := jdbctest.SQLiteFile(t,
		"CREATE TABLE a (id INT PRIMARY KEY REFERENCES b, code VARCHAR(2) REFERENCES c (code))",
		"CREATE TABLE b (id INT PRIMARY KEY REFERENCES C, empty REFERENCES c, code REFERENCES c (code))",
		"CREATE TABLE c (id INT PRIMARY KEY, code VARCHAR(2) UNIQUE, day DATE UNIQUE)",
		"INSERT INTO c VALUES (5000000000, 'long', 'never'), (1, '7', NULL)",
		"INSERT INTO b VALUES (1, NULL, 7)")
	got := typesOf(sourceFor(t, surveyingJob(t), path, "table_path = \".*\"\n use_regex = true"))
	// As text, the dates of a key would not match those of an earlier copy.
	if want := "BIGINT STRING BIGINT BIGINT STRING BIGINT STRING DATE"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestOnlyANewCopyToADatabaseChoosesTypesByValues(t *testing.T) {
	path := jdbctest.SQLiteFile(t, "CREATE TABLE t (a DATE, b INT)", "INSERT INTO t VALUES ('never', 1)")
	for name, change := range map[string]func(*plugin.Job){
		"compatible types": func(j *plugin.Job) { j.NativeTypes = false },
		"a cluster":        func(j *plugin.Job) { j.Surveys = false },
		"files":            func(j *plugin.Job) { j.TargetSystem = "" },
	} {
		job := surveyingJob(t)
		change(&job)
		if got := typesOf(sourceFor(t, job, path, "table_path = t")); got != "DATE INT" {
			t.Errorf("%s: got %s", name, got)
		}
	}

	job := surveyingJob(t)
	e, err := sourceFor(t, job, path, "table_path = t").Enumerator(t.Context(), plugintest.Task(t, 1), nil)
	if err != nil {
		t.Fatal(err)
	}
	defer e.Close()
	state, err := e.Snapshot()
	if err != nil {
		t.Fatal(err)
	}
	jdbctest.Exec(t, path, "UPDATE t SET a = '2024-01-01', b = 'x'")
	job.Saved = func(context.Context, int) (*plugin.State, error) { return &state, nil }
	if got := typesOf(sourceFor(t, job, path, "table_path = t")); got != "STRING INT" {
		t.Errorf("a restored job: got %s", got)
	}
}
