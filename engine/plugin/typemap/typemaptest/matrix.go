// Package typemaptest records a decision about two columns for every pair of some common types.
package typemaptest

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"seikan/engine/record"
)

var update = flag.Bool("update-matrix", false, "write the matrices of types")

// columns returns the types of a matrix, as the catalogs of MySQL and PostgreSQL describe them.
func columns() []record.Column {
	of := func(source string, t record.Type) record.Column {
		return record.Column{Name: "c", Type: t, Origin: record.Origin{Source: source}}
	}
	plain := func(source string, k record.Kind) record.Column { return of(source, record.Of(k)) }
	decimal := func(p, s int) record.Column { return of(fmt.Sprintf("decimal(%d,%d)", p, s), record.DecimalOf(p, s)) }
	sized := func(name string, k record.Kind, length int64) record.Column {
		c := plain(fmt.Sprintf("%s(%d)", name, length), k)
		c.Length = &length
		return c
	}
	text := func(source string, meaning record.Meaning) record.Column {
		c := plain(source, record.String)
		c.Meaning = meaning
		return c
	}
	return []record.Column{
		plain("boolean", record.Boolean),
		plain("smallint", record.SmallInt), plain("int", record.Int), plain("int unsigned", record.BigInt), plain("bigint", record.BigInt),
		decimal(5, 0), decimal(12, 0), decimal(20, 0), decimal(8, 1), decimal(8, 3), decimal(14, 3), decimal(38, 0),
		of("numeric", record.DecimalOf(38, 18)),
		plain("float", record.Float), plain("double", record.Double),
		sized("char", record.String, 4), sized("varchar", record.String, 10), sized("varchar", record.String, 80),
		plain("text", record.String),
		text("uuid", record.Meaning{Content: record.UUID}), text("json", record.Meaning{Content: record.JSON}),
		text("decimal(65,0)", record.Meaning{Numeral: &record.Numeral{Precision: 65}}),
		sized("varbinary", record.Bytes, 16), plain("bytea", record.Bytes),
		plain("date", record.Date), plain("time", record.Time), plain("time(6)", record.Time),
		plain("datetime", record.Timestamp), of("datetime(3)", record.Type{Kind: record.Timestamp, Scale: 3}),
		plain("datetime(6)", record.Timestamp), of("datetime(9)", record.Type{Kind: record.Timestamp, Scale: 9}),
		plain("timestamp(6) with time zone", record.TimestampTZ),
		of("int[]", record.ArrayOf(record.Of(record.Int))), of("bigint[]", record.ArrayOf(record.Of(record.BigInt))),
		of("numeric(8,3)[]", record.ArrayOf(record.DecimalOf(8, 3))),
		plain("null", record.Null),
	}
}

// Mark returns the cell of a matrix for a decision between yes and no.
func Mark(yes bool) byte {
	if yes {
		return 'x'
	}
	return '.'
}

// TypeMark returns the cell of a matrix for the type that a column gets: n for that of the new values, t for text, and o for
// another one.
func TypeMark(got, next record.Column) byte {
	switch {
	case got.Type.Equal(next.Type):
		return 'n'
	case got.Type.Kind == record.String:
		return 't'
	}
	return 'o'
}

// Matrix compares decisions with the file testdata/NAME.txt, which has a line for each old type and, in the same order, a
// character for each next type. With -update-matrix, it writes that file.
func Matrix(t *testing.T, name string, decide func(old, next record.Column) byte) {
	t.Helper()
	all := columns()
	var got []string
	for _, old := range all {
		var cells []byte
		for _, next := range all {
			cells = append(cells, decide(old, next))
		}
		got = append(got, fmt.Sprintf("%s %s\n", cells, old.Source))
	}
	path := filepath.Join("testdata", name+".txt")
	if *update {
		if err := os.WriteFile(path, []byte(strings.Join(got, "")), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if len(text) != len(strings.Join(got, "")) {
		t.Fatalf("%s has other types than the matrix", path)
	}
	want := strings.Split(string(text), "\n")
	for i, old := range all {
		for j, next := range all {
			if got[i][j] != want[i][j] {
				t.Errorf("%s: from %s to %s: got %c, want %c", name, old.Source, next.Source, got[i][j], want[i][j])
			}
		}
	}
}
