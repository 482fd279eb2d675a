package pushdown

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"seikan/appliance/testbed/seeds"
)

// column has values and the constants to compare them with, both separated by bars.
type column struct {
	name, typ, values, constants string
	pushed                       bool // a comparison must make the source skip rows
}

const (
	integers = "-32768|-1|0|1|2|70|32767"
	amounts  = "-1.50|0.00|0.10|1.00|1.01|1.50"
	numbers  = "-1.5|-1|0|0.1|1|1.005|1.5|'1'|1e0|2|70|32768|9007199254740992e0|9007199254740993|18446744073709551615|1 + 1|NULL"
	days     = "1500-03-01|1969-12-31|2024-03-30|2024-03-31|2024-10-27|9999-12-31"
	// The clocks of Berlin change at 01:00 UTC on both days.
	moments = "1971-06-01 00:00:00|2024-03-31 00:30:00|2024-03-31 01:00:00|2024-03-31 01:30:00|2024-06-01 10:00:00|" +
		"2024-06-01 12:00:00|2024-06-01 12:00:00.500001|2024-10-27 00:30:00|2024-10-27 00:45:00|2024-10-27 01:15:00|2024-10-27 01:30:00"
	times = "DATE '2024-03-31'|DATE '0001-01-01'|'1500-03-01'|'1969-12-31 12:00:00'|'2024-03-31 02:30:00'|'2024-03-31 03:00:00'|" +
		"TIMESTAMP '2024-06-01 12:00:00'|'2024-06-01 12:00:00.4'|'2024-06-01 12:00:00.500001'|'2024-10-27 02:30:00'|'2040-01-01'|NULL"
	words = "|A|B|a|a |it's|ä"
	texts = `''|'a'|'A'|'a '|'b'|'ä'|'it''s'|'?'|'\'|NULL`
)

var instants = strings.ReplaceAll(moments, "|", "Z|") + "Z"

var operators = []string{"=", "<>", "<", "<=", ">", ">="}

func pick[T any](r *rand.Rand, from ...T) T { return from[r.IntN(len(from))] }

func condition(r *rand.Rand, columns []column, depth int) string {
	not := pick(r, "", "", "NOT ")
	if depth > 0 {
		return fmt.Sprintf("%s(%s %s %s)", not, condition(r, columns, depth-1), pick(r, "AND", "OR"), condition(r, columns, r.IntN(depth)))
	}
	c := pick(r, columns...)
	constants := strings.Split(c.constants, "|")
	a, b := pick(r, constants...), pick(r, constants...)
	op := pick(r, operators...)
	return pick(r,
		fmt.Sprintf("%s(%s %s %s)", not, c.name, op, a),
		fmt.Sprintf("%s(%s %s %s)", not, a, op, c.name),
		fmt.Sprintf("(%s %s %s) IS %s%s", c.name, op, a, not, pick(r, "TRUE", "FALSE")),
		fmt.Sprintf("%s %sBETWEEN %s AND %s", c.name, not, a, b),
		fmt.Sprintf("%s %sIN (%s, %s)", c.name, not, a, b),
		fmt.Sprintf("%s IS %sNULL", c.name, not),
		fmt.Sprintf("(%s %s %s %s MOD(id, 2) = 0)", c.name, op, a, pick(r, "AND", "OR")))
}

// compare runs generated queries with and without pushdown. The source has the columns and id.
func compare(t *testing.T, env, source string, columns []column) {
	skipsRows := func(t *testing.T, list, where, engine string) bool {
		p := queried(t, env, source, "SELECT "+list+" FROM dual WHERE "+where, engine)
		pushed := p.Pushdown[p.Source.Tables[0].Table()]
		if list == "id" && len(pushed.Omitted) == 0 {
			t.Errorf("%s: no column is omitted", where)
		}
		got := run(t, p)
		p.Pushdown = nil
		want := run(t, p)
		if !slices.Equal(got.rows, want.rows) {
			t.Errorf("%s (%s), passed down as %s:\ngot  %q\nwant %q", where, engine, pushed.Condition, got.rows, want.rows)
		}
		return got.read < want.read
	}
	for _, c := range columns {
		skipped := false
		for constant := range strings.SplitSeq(c.constants, "|") {
			if skipped && !seeds.Soak() {
				break
			}
			for _, op := range operators[:seeds.Count(1, len(operators))] {
				skipped = skipsRows(t, "id", c.name+" "+op+" "+constant, "ZETA") || skipped
			}
		}
		if skipped != c.pushed {
			t.Errorf("%s %s: rows are skipped: got %t, want %t", c.name, c.typ, skipped, c.pushed)
		}
	}
	seeds.Each(t, 1, 20, func(t *testing.T, seed uint64) {
		r := rand.New(rand.NewPCG(seed, 0))
		skipping := 0
		for range seeds.Count(40, 100) {
			list := pick(r, "id", "*", "id + 1, "+pick(r, columns...).name)
			if skipsRows(t, list, condition(r, columns, r.IntN(3)), pick(r, "ZETA", "ANSI")) {
				skipping++
			}
		}
		if skipping == 0 {
			t.Error("no query has skipped a row")
		}
	})
}

// rows is the size of the tables. Each value is in two consecutive rows, and nulls follow the last.
const rows = 30

func (c column) value(row int) (text string, valid bool) {
	values := strings.Split(c.values, "|")
	if i := row / 2 % (len(values) + 2); i < len(values) {
		return values[i], true
	}
	return "", false
}
