//go:build databases

package sink

import (
	"fmt"
	"slices"
	"testing"

	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// loaded writes lines with a new writer, and returns how many LOAD DATA and INSERT statements the server has counted.
func loaded(t *testing.T, db, text string, schema *record.Schema, lines ...string) (loads, inserts int, refused []string) {
	t.Helper()
	task, bad := jdbctest.Tolerant(t)
	s := mustSink(t, db, schema, text)
	w, err := plugin.OpenWriter(t.Context(), s, task, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer w.Close()
	b := batch(t, schema, lines...)
	defer b.Release()
	if err := w.Write(t.Context(), 0, b); err != nil {
		t.Fatal(err)
	}
	if _, err := w.Prepare(t.Context(), record.Barrier{Kind: record.CompletedPoint}); err != nil {
		t.Fatal(err)
	}
	for _, row := range *bad {
		refused = append(refused, string(row.Raw)+": "+row.Err.Error())
	}
	for name, count := range map[string]*int{"Com_load": &loads, "Com_insert": &inserts} {
		if err := w.(*writer).conn.QueryRowContext(t.Context(), "SHOW SESSION STATUS LIKE '"+name+"'").Scan(&name, count); err != nil {
			t.Fatal(err)
		}
	}
	return loads, inserts, refused
}

// TestMariaDBLoadsRows by LOAD DATA, and as usual where that would change or lose one. The server of MySQL does not allow it.
func TestMariaDBLoadsRows(t *testing.T) {
	t.Parallel()
	schema := jdbctest.SchemaOf("id int", "name string", "amount decimal(10,2)", "at timestamp", "ok boolean")
	lines := func(changed map[int]string) []string {
		out := make([]string, 3000)
		for i := range out {
			out[i] = changed[i]
			if out[i] == "" {
				out[i] = fmt.Sprintf("+I|%d|n%d|%d.25|2026-01-02 03:04:05.678|true", i, i, i)
			}
		}
		return out
	}
	const table = "CREATE TABLE t (id int PRIMARY KEY, name varchar(20), amount decimal(10,2), at datetime(3), ok tinyint(1)) CHARACTER SET utf8mb4"
	odd := map[int]string{5: "+I|5|a\tb\nc\\d\\N'\x00\"ü😀\r|∅|∅|false", 6: "+I|6|∅|-0.01|1999-12-31 23:59:59|∅", 7: "+I|7||0|2026-01-02 00:00:00|true"}
	for name, c := range map[string]struct {
		text    string
		rows    map[int]string
		inserts bool // LOAD DATA is given up
		refused int
		before  []string
	}{
		"good rows":        {generated + "enable_upsert = false", odd, false, 0, nil},
		"a text too long":  {generated + "enable_upsert = false", map[int]string{2000: "+I|2000|far longer than all others|1|∅|true"}, true, 1, nil},
		"a key twice":      {generated + "enable_upsert = false", map[int]string{2000: "+I|1999|again|1|∅|true"}, true, 1, nil},
		"a key to replace": {generated + "primary_keys = [id]", nil, true, 0, []string{"INSERT INTO t (id) VALUES (1999)"}},
	} {
		for _, part := range []string{"mariadb", "mysql"} {
			t.Run(name+" "+part, func(t *testing.T) {
				t.Parallel()
				db := jdbctest.MySQLDB(t, part, append([]string{table}, c.before...)...)
				loads, inserts, refused := loaded(t, db, c.text, schema, lines(c.rows)...)
				if (part == "mariadb" && loads == 0) || inserts > 0 != (c.inserts || part == "mysql") || len(refused) != c.refused {
					t.Errorf("%d LOAD DATA, %d INSERT, refused %q", loads, inserts, refused)
				}
				other := jdbctest.MySQLDB(t, part, append([]string{table}, c.before...)...) // by INSERT
				for from := 0; from < 3000; from += 500 {
					loaded(t, other, c.text, schema, lines(c.rows)[from:from+500]...)
				}
				const all = "SELECT id, HEX(name), amount, at, ok FROM t ORDER BY id"
				jdbctest.WantRows(t, jdbctest.Rows(t, db, all), jdbctest.Rows(t, other, all)...)
			})
		}
	}
	t.Run("a column of bits", func(t *testing.T) {
		t.Parallel()
		in := jdbctest.SchemaOf("id int", "ok boolean")
		if loads, _, _ := loaded(t, jdbctest.MySQLDB(t, "mariadb", "CREATE TABLE t (id int, ok bit(1))"), generated, in, slices.Repeat([]string{"+I|1|true"}, 3000)...); loads > 0 {
			t.Error("bits have other texts in LOAD DATA")
		}
	})
}
