//go:build databases

package jdbc

import (
	"fmt"
	"testing"

	"seikan/engine/record"
)

// loaded writes lines with a new writer, and returns it after its first transaction.
func loaded(t *testing.T, db, text string, schema *record.Schema, lines ...string) (*mysqlTable, []string) {
	t.Helper()
	task, bad := tolerant(t)
	s := mustSink(t, db, schema, text)
	w, err := s.Writer(t.Context(), task, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer w.Close()
	b := batch(t, schema, lines...)
	defer b.Release()
	if err := w.Write(t.Context(), b); err != nil {
		t.Fatal(err)
	}
	if _, err := w.Prepare(t.Context(), record.Barrier{Kind: record.CompletedPoint}); err != nil {
		t.Fatal(err)
	}
	var refused []string
	for _, row := range *bad {
		refused = append(refused, string(row.Raw)+": "+row.Err.Error())
	}
	return w.(*writer).bulk.(*mysqlTable), refused
}

// TestMariaDBLoadsRows by LOAD DATA, and as usual where that would change or lose one. The server of MySQL does not allow it.
func TestMariaDBLoadsRows(t *testing.T) {
	t.Parallel()
	schema := schemaOf("id int", "name string", "amount decimal(10,2)", "at timestamp", "ok boolean")
	lines := func(changed map[int]string) []string {
		out := make([]string, 3000)
		for i := range out {
			if out[i] = changed[i]; out[i] == "" {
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
		strikes int
		refused int
		before  []string
	}{
		"good rows":        {generated + "enable_upsert = false", odd, 0, 0, nil},
		"a text too long":  {generated + "enable_upsert = false", map[int]string{2000: "+I|2000|far longer than all others|1|∅|true"}, 1, 1, nil},
		"a key twice":      {generated + "enable_upsert = false", map[int]string{2000: "+I|1999|again|1|∅|true"}, 1, 1, nil},
		"a key to replace": {generated + "primary_keys = [id]", nil, 1, 0, []string{"INSERT INTO t (id) VALUES (1999)"}},
	} {
		for _, part := range []string{"mariadb", "mysql"} {
			t.Run(name+" "+part, func(t *testing.T) {
				t.Parallel()
				db := mysqlServer(t, part, append([]string{table}, c.before...)...)
				got, refused := loaded(t, db, c.text, schema, lines(c.rows)...)
				want := c.strikes
				if part == "mysql" {
					want = loadStrikes
				}
				if got.load.strikes < want || len(refused) != c.refused {
					t.Errorf("%d strikes, refused %q", got.load.strikes, refused)
				}
				other := mysqlServer(t, part, append([]string{table}, c.before...)...) // by INSERT
				for from := 0; from < 3000; from += loadRows / 2 {
					loaded(t, other, c.text, schema, lines(c.rows)[from:from+loadRows/2]...)
				}
				const all = "SELECT id, HEX(name), amount, at, ok FROM t ORDER BY id"
				wantRows(t, rows(t, db, all), rows(t, other, all)...)
			})
		}
	}
	t.Run("a column of bits", func(t *testing.T) {
		t.Parallel()
		in := schemaOf("id int", "ok boolean")
		if got, _ := loaded(t, mysqlServer(t, "mariadb", "CREATE TABLE t (id int, ok bit(1))"), generated, in, "+I|1|true"); got != nil && got.load != nil {
			t.Error("bits have other texts in LOAD DATA")
		}
	})
}
