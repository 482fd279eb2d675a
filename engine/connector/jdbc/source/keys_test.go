//go:build databases

package source

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"

	"seikan/appliance/testbed/seeds"
	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
)

// keyCase is a table whose key has one kind of values. n is the number of a row, from 1 to keyRows.
type keyCase struct {
	name, columns, values, options string
	whole                          bool // no ranges can be made of it
}

const keyRows = 600

// Each kind of key comes with values that are hard to compare: extremes, texts that differ only in case, and nulls.
var postgresKeys = []keyCase{
	{"smallint", "k smallint PRIMARY KEY", "n * 54 - 32768", "", false},
	{"bigint", "k bigint PRIMARY KEY", "CASE n WHEN 1 THEN -9223372036854775808 WHEN 2 THEN 9223372036854775807 ELSE n END", "", false},
	{"numeric", "k numeric PRIMARY KEY", "CASE n WHEN 1 THEN 'NaN' ELSE power(10::numeric, 17) + n / 1000.0 END", "", false},
	{"real", "k real PRIMARY KEY", "n / 10.0::real", "", false},
	{"double", "k float8 PRIMARY KEY", "CASE n WHEN 1 THEN 'NaN' WHEN 2 THEN '-Infinity' WHEN 3 THEN 'Infinity' ELSE n / 3.0::float8 END", "", false},
	{"text", "k text PRIMARY KEY", "CASE WHEN n % 2 = 0 THEN 'K' ELSE 'k' END || n / 2 || ' é'", "", false},
	{"text in English", `k text COLLATE "en-x-icu" PRIMARY KEY`, "CASE WHEN n % 2 = 0 THEN 'K-' ELSE 'k' END || n / 2 || ' é'", "", false},
	{"char", "k char(9) PRIMARY KEY", "n::text", "", false},
	{"uuid", "k uuid PRIMARY KEY", "md5(n::text)::uuid", "", false},
	{"date", "k date PRIMARY KEY", "date '1890-01-01' + n * 100", "", false},
	{"infinite date", "k date PRIMARY KEY", "CASE n WHEN 1 THEN '-infinity' WHEN 2 THEN 'infinity' ELSE date '2000-01-01' + n END", "", false},
	{"timestamptz", "k timestamptz PRIMARY KEY", "timestamptz '2026-03-29 00:30 Europe/Berlin' + n * interval '1 minute 1 microsecond'", "", true},
	{"bytea", "k bytea PRIMARY KEY", "decode(md5(n::text), 'hex')", "", true},
	{"boolean", "k boolean, k2 int, PRIMARY KEY (k, k2)", "n % 2 = 0, n", "", false},
	{"inet", "k inet PRIMARY KEY", "'10.0.0.0'::inet + n", "", false},
	{"composite", "k int, k2 text, k3 date, PRIMARY KEY (k, k2, k3)", "n % 3, 'x' || n % 7, date '2000-01-01' + n", "", false},
	{"unique with nulls", "k int UNIQUE", "CASE WHEN n % 3 = 0 THEN NULL ELSE n END", "", false},
	{"text with nulls", "k text", "CASE n % 3 WHEN 0 THEN NULL ELSE 'K' || n % 50 END", "partition_column = k", false},
	{"date with nulls", "k date", "CASE WHEN n % 3 <> 0 THEN date '2000-01-01' + n % 90 END", "partition_column = k", false},
	{"numeric with nulls", "k numeric(10,2)", "CASE WHEN n % 3 <> 0 THEN n % 90 / 4.0 END", "partition_column = k", false},
	{"none", "k int", "n % 5", "", true},
}

var mysqlKeys = []keyCase{
	{"tinyint", "k tinyint, k2 int, PRIMARY KEY (k, k2)", "n % 256 - 128, n", "", false},
	{"bigint", "k bigint PRIMARY KEY", "CASE n WHEN 1 THEN -9223372036854775808 WHEN 2 THEN 9223372036854775807 ELSE n END", "", false},
	{"unsigned", "k bigint unsigned PRIMARY KEY", "CASE n WHEN 1 THEN 18446744073709551615 ELSE n END", "", false},
	{"decimal", "k decimal(38,18) PRIMARY KEY", "12345678901234567890 + n / 1000", "", false},
	{"float", "k float PRIMARY KEY", "n / 10", "", false},
	{"double", "k double PRIMARY KEY", "n / 3e0", "", false},
	{"text", "k varchar(30) PRIMARY KEY", "CONCAT('K', n, ' é')", "", false},
	{"binary text", "k varchar(30) CHARACTER SET utf8mb4 COLLATE utf8mb4_bin PRIMARY KEY", "CONCAT(IF(n % 2 = 0, 'K', 'k'), n DIV 2, ' é')", "", false},
	{"latin1", "k varchar(30) CHARACTER SET latin1 PRIMARY KEY", "CONCAT('é', n)", "", false},
	{"char", "k char(9) PRIMARY KEY", "n", "", false},
	{"uuid", "k char(36) PRIMARY KEY", "INSERT(INSERT(MD5(n), 9, 0, '-'), 14, 0, '-')", "", false},
	{"binary", "k binary(16) PRIMARY KEY", "UNHEX(MD5(n))", "", true},
	{"date", "k date PRIMARY KEY", "DATE_ADD('1890-01-01', INTERVAL n * 100 DAY)", "", false},
	{"datetime", "k datetime(6) PRIMARY KEY", "DATE_ADD('2026-03-29 01:30:00.000001', INTERVAL n MINUTE)", "", true},
	{"timestamp", "k timestamp(6) PRIMARY KEY", "DATE_ADD('2026-03-29 01:30:00.000001', INTERVAL n MINUTE)", "", true},
	{"time", "k time PRIMARY KEY", "SEC_TO_TIME(n * 60)", "", true},
	{"enum", "k enum('b','a','c'), k2 int, PRIMARY KEY (k, k2)", "ELT(1 + n % 3, 'a', 'b', 'c'), n", "", true},
	{"composite", "k int, k2 varchar(9), k3 date, PRIMARY KEY (k, k2, k3)", "n % 3, CONCAT('x', n % 7), DATE_ADD('2000-01-01', INTERVAL n DAY)", "", false},
	{"unique with nulls", "k int UNIQUE", "CASE WHEN n % 3 = 0 THEN NULL ELSE n END", "", false},
	{"text with nulls", "k varchar(9)", "CASE n % 3 WHEN 0 THEN NULL WHEN 1 THEN CONCAT('k', n % 50) ELSE CONCAT('K', n % 50) END", "partition_column = k", false},
	{"date with nulls", "k date", "IF(n % 3 <> 0, DATE_ADD('2000-01-01', INTERVAL n % 90 DAY), NULL)", "partition_column = k", false},
	{"decimal with nulls", "k decimal(10,2)", "IF(n % 3 <> 0, n % 90 / 4, NULL)", "partition_column = k", false},
	{"none", "k int", "n % 5", "", true},
}

// TestEveryRowComesOnceWhateverTheKey reads tables with several readers. Each of them stops once within each split, and another one
// continues.
func TestEveryRowComesOnceWhateverTheKey(t *testing.T) {
	t.Parallel()
	for _, part := range seeds.Plus([]string{"postgres", "mysql"}, "mariadb") {
		t.Run(part, func(t *testing.T) {
			t.Parallel()
			cases := mysqlKeys
			fill := "WITH RECURSIVE s (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM s WHERE n < %d) SELECT n, %s FROM s"
			var db string
			if part == "postgres" {
				cases = postgresKeys
				fill = "SELECT n, %[2]s FROM generate_series(1, %[1]d) n"
				db = jdbctest.PostgresDB(t)
			} else {
				db = jdbctest.MySQLDB(t, part)
			}
			j := jdbctest.PoolingJob(t)
			for i, c := range cases {
				table := fmt.Sprintf("t%d", i)
				jdbctest.Exec(t, db, fmt.Sprintf("CREATE TABLE %s (n int, %s)", table, c.columns), "INSERT INTO "+table+" "+fmt.Sprintf(fill, keyRows, c.values))
				for analyzed := range 2 { // with statistics, PostgreSQL gives the bounds
					if analyzed == 1 && part == "postgres" {
						jdbctest.Exec(t, db, "ANALYZE "+table)
					} else if analyzed == 1 {
						break
					}
					s, err := New(t.Context(), j, jdbctest.Options(t, Spec(), db, "table_path = "+table+"\n split.size = 200\n use_select_count = true\n"+c.options))
					if err != nil {
						t.Fatal(err)
					}
					got, splits := readByMany(t, s)
					if len(got) != keyRows || len(jdbctest.Distinct(got)) != keyRows {
						t.Errorf("key %s: %d rows, %d of them different; want %d", c.name, len(got), len(jdbctest.Distinct(got)), keyRows)
					}
					if splits < 2 && !c.whole {
						t.Errorf("key %s: the table is not split", c.name)
					}
				}
			}
		})
	}
}

// readByMany reads all splits with three readers at a time. It returns the column n of the rows, and the number of splits.
func readByMany(t *testing.T, s plugin.Source) (got []string, count int) {
	t.Helper()
	splits := jdbctest.SplitsOf(t, s)
	next := make(chan plugin.Split, len(splits))
	for _, split := range splits {
		next <- split
	}
	close(next)
	var mu sync.Mutex
	add := func(n string) {
		mu.Lock()
		defer mu.Unlock()
		got = append(got, n)
	}
	var readers sync.WaitGroup
	for range 3 {
		readers.Go(func() {
			task := plugintest.Task(t, 1)
			task.BatchRows = 30
			task.Dirty = func(_ context.Context, row plugin.DirtyRow) error { // NaN and infinity
				n, _, _ := strings.Cut(strings.TrimPrefix(string(row.Raw), "n = "), ",")
				add(n)
				return nil
			}
			for split := range next {
				for pause := s.Traits().Replayable; !split.At.Done; pause = false {
					if err := readPart(t, s, task, &split, pause, add); err != nil {
						t.Errorf("split %s: %v", split.ID, err)
						return
					}
				}
			}
		})
	}
	readers.Wait()
	return got, len(splits)
}

// readPart reads a split from its position to its end or, with pause, to the end of the next batch.
func readPart(t *testing.T, s plugin.Source, task plugin.Task, split *plugin.Split, pause bool, add func(n string)) error {
	r, err := s.Reader(t.Context(), task)
	if err != nil {
		return err
	}
	defer r.Close()
	if err := r.Add(t.Context(), *split); err != nil {
		return err
	}
	for !split.At.Done {
		e, err := r.Poll(t.Context())
		if err != nil {
			return err
		}
		if e.Batch == nil {
			continue
		}
		for _, row := range plugintest.Rows(e.Batch) {
			add(strings.Split(row, "|")[1])
		}
		split.At = e.Batch.To
		e.Batch.Release()
		if pause {
			break
		}
	}
	return nil
}
