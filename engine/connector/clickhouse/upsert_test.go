//go:build connectors

package clickhouse

import (
	"fmt"
	"strings"
	"testing"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/contract"
	"seikan/appliance/testbed/seeds"
)

func TestAnUpsertErasesNoValuesUnasked(t *testing.T) {
	s := newSite(t)
	s.sql(`CREATE TABLE own (id Int64, name String, empty Nullable(Int32), zero Array(String), state String DEFAULT 'now(',
		loaded DateTime DEFAULT now(), short String DEFAULT left(name, 1), upper String MATERIALIZED upper(name), raw String EPHEMERAL,
		size UInt64 DEFAULT length(raw)) ENGINE = ReplacingMergeTree ORDER BY id`,
		"INSERT INTO own (id, name, loaded, raw) VALUES (1, 'old', 0, 'abc')",
		"CREATE TABLE plain (id Int64, name String, note String) ENGINE = MergeTree ORDER BY id SETTINGS "+window,
		"INSERT INTO plain VALUES (1, 'old', 'kept')")
	one := contract.Numbered(1, 1)
	s.Must(s.Writes(one, s.block("table = own, primary_key = id, support_upsert = true")))
	s.Must(s.Writes(one, s.block("table = plain")))

	s.sql("INSERT INTO own (id, name, state, short) VALUES (1, 'old', 'sold', 'written')")
	appends := s.Job("", s.Input(contract.SimpleSchema, one), s.block("table = own"))
	s.Fails("would erase the columns state, short, which", s.Run("check", appends))
	s.Fails("would erase the columns note, which", s.Writes(one, s.block("table = plain, primary_key = id, support_upsert = true")))
	s.returns("SELECT note FROM plain WHERE name = 'old'", "kept")
	s.Must(s.Writes(one, s.block("table = plain, primary_key = id, support_upsert = true, write_mode = replace")))
	s.returns("SELECT count(), max(note) = '' FROM plain", "1 1")
	s.Must(s.Writes(one, s.block("table = own, data_save_mode = DROP_DATA")))

	const generated = " (id Int64, name String, uid UUID DEFAULT generateUUIDv4(), joined DateTime DEFAULT now()) ENGINE = ReplacingMergeTree"
	s.sql("CREATE TABLE generated"+generated+" ORDER BY id", "INSERT INTO generated (id) VALUES (1)",
		"CREATE TABLE events"+generated+" ORDER BY (uid, joined)", "INSERT INTO events (id) VALUES (1)")
	s.Fails("would erase the columns uid, joined, which", s.Writes(one, s.block("table = generated, primary_key = id, support_upsert = true")))
	s.Must(s.Writes(one, s.block("table = events")))
	s.sql("CREATE TABLE versioned"+strings.Replace(generated, "uid UUID DEFAULT generateUUIDv4(), ", "", 1)+"(joined) ORDER BY id",
		"INSERT INTO versioned (id) VALUES (1)")
	s.Must(s.Writes(one, s.block("table = versioned, primary_key = id, support_upsert = true")))
}

// A part has the level 0 if the server has not merged it on insert.
func TestALargeUpsertKeepsTheLastRowOfEachKey(t *testing.T) {
	seeds.Variation(t)
	s := newSite(t)
	const rows, width = 1000, unmergedBytes / 900
	var input strings.Builder
	for id := range rows {
		fmt.Fprintf(&input, `{"id":%d,"name":"%s"}`+"\n", id, strings.Repeat("x", width))
	}
	input.WriteString(`{"id":7,"name":"last"}` + "\n")
	s.sql("CREATE TABLE t (id Int64, name String) ENGINE = ReplacingMergeTree ORDER BY id", "SYSTEM STOP MERGES t", "INSERT INTO t VALUES (8, 'old')")
	s.Must(s.Writes(input.String(), s.block("table = t, primary_key = id, support_upsert = true")))
	s.returns("SELECT count(), countIf(name = 'last'), countIf(name = 'old') FROM t FINAL", fmt.Sprint(rows, 1, 0))
	s.returns("SELECT rows FROM system.parts WHERE table = 't' AND level = 0 AND rows > 1", fmt.Sprint(rows))
}

func TestAnUpsertOfThePreviousReleaseContinuesAndReports(t *testing.T) {
	s := newSite(t)
	s.sql("CREATE TABLE t (id Int64, name String, note String) ENGINE = ReplacingMergeTree ORDER BY id")
	s.Env = []string{"CLICKHOUSE_PASSWORD=" + s.server.Env["CLICKHOUSE_PASSWORD"]}
	file := s.File(".csv", "id,name\n1,new\n")
	commands := [][]string{
		{"run", s.Job("", s.Input(contract.SimpleSchema, contract.Numbered(1, 1)), s.block("table = t, primary_key = id, support_upsert = true"))},
		{"copy", file, "clickhouse://parts@" + s.addr + "/parts/t", "--key", "id"},
	}
	s.Use(testbed.At(t, "79a65160"))
	for _, command := range commands {
		s.Must(s.Run(command...))
	}
	s.Use(testbed.Failpoints(t))
	for _, command := range commands {
		s.sql("INSERT INTO t VALUES (1, 'old', 'lost')")
		s.Must(s.Run(command...))
		s.returns("SELECT count() FROM t FINAL WHERE note = ''", "1")
	}
	s.Says("(?s)loses its values.*loses its values")
	s.sql("INSERT INTO t VALUES (1, 'old', 'kept')")
	s.Fails("would erase the columns note", s.Run(append(commands[0], "--name", "new")...))
	s.Fails("repair .*would erase the columns note", s.Run("verify", commands[0][1], "--repair", "--yes"))
	s.returns("SELECT note FROM t FINAL", "kept")
}

func TestARetryErasesNoValues(t *testing.T) {
	seeds.Variation(t)
	s := newSite(t)
	s.sql("CREATE TABLE t (id Int64, name String, note String) ENGINE = ReplacingMergeTree ORDER BY id")
	rows := contract.Numbered(1, 1) + `{"id":2,"name":null}`
	job := s.Job("dirty.max-count = 1", s.Input(contract.SimpleSchema, rows), s.block("table = t, primary_key = id, support_upsert = true"))
	s.Must(s.Run("run", job))
	s.sql("ALTER TABLE t MODIFY COLUMN name Nullable(String)", "INSERT INTO t VALUES (2, 'other', 'kept')")
	s.Fails("another row with this key", s.Run("job", "rejected", "-m", "local", "test", "--retry", "--file", job))
	s.returns("SELECT note FROM t FINAL WHERE id = 2", "kept")
}
