package jdbctest

import (
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"

	"seikan/engine/plugin"
	"seikan/engine/plugin/connpool"
	"seikan/engine/record"
)

// PoolingJob returns a job on a node that keeps connections for the next job.
func PoolingJob(t *testing.T) plugin.Job {
	p := connpool.New(connpool.IdleTimeout, connpool.MaxIdle, slog.New(slog.DiscardHandler))
	t.Cleanup(p.Close)
	j := Job(t)
	j.Connections = p
	return j
}

// MySQLSeries returns the statements that fill a table with n rows.
func MySQLSeries(table, columns string, n int, expressions string) []string {
	return []string{
		"CREATE TABLE " + table + " (" + columns + ")",
		fmt.Sprintf("INSERT INTO %s WITH RECURSIVE s (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM s WHERE i < %d) SELECT %s FROM s", table, n, expressions),
	}
}

// PostgresSeries returns the statements that fill a table with n rows.
func PostgresSeries(table, columns string, n int, expressions string) []string {
	return []string{
		"CREATE TABLE " + table + " (" + columns + ")",
		fmt.Sprintf("INSERT INTO %s SELECT %s FROM generate_series(1, %d) i", table, expressions, n),
	}
}

// SchemaOf returns the table db.t with columns of the form "name type".
func SchemaOf(columns ...string) *record.Schema {
	s := &record.Schema{Path: record.TablePath{Database: "db", Table: "t"}}
	for _, c := range columns {
		name, typ, _ := strings.Cut(c, " ")
		parsed, err := record.ParseType(typ)
		if err != nil {
			panic(err)
		}
		s.Columns = append(s.Columns, record.Column{Name: name, Type: parsed})
	}
	return s.Freeze()
}

// Series returns the statements that fill a table with n rows.
func Series(table, columns string, n int, expressions string) []string {
	return []string{
		"CREATE TABLE " + table + " (" + columns + ")",
		fmt.Sprintf("WITH RECURSIVE s(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM s WHERE i < %d) INSERT INTO %s SELECT %s FROM s", n, table, expressions),
	}
}

// Distinct returns the distinct rows, sorted.
func Distinct(in []string) []string {
	out := slices.Clone(in)
	slices.Sort(out)
	return slices.Compact(out)
}
