//go:build databases || cdc

package differential

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
)

// columnType is a type with its values, as SQL expressions.
type columnType struct {
	name   string
	values []string                // must arrive in every database
	limits []string                // may be rejected by another kind of database
	random func(*rand.Rand) string // more values that must arrive; may be nil
	key    bool                    // it can be indexed
	wide   bool                    // its values exceed a DECIMAL, or a decimal of MySQL
	plain  bool                    // MySQL loads it by LOAD DATA
}

// shortValue is the maximum length of an expression that is used in keys, or more than once.
const shortValue = 200

// pick returns a short value that must arrive.
func (c columnType) pick(r *rand.Rand) string {
	if c.random != nil && r.IntN(3) > 0 {
		return c.random(r)
	}
	return oneOf(r, short(c.values))
}

func short(values []string) []string {
	return slices.DeleteFunc(slices.Clone(values), func(v string) bool { return len(v) > shortValue })
}

type column struct {
	columnType
	label   string
	notNull bool
}

// row has a value for each column. The first is its number, by which it is found in the target.
type row struct {
	values []string
	limit  int // the only column with a value that may be rejected, or 0
}

type table struct {
	name            string
	columns         []column
	primary, unique []int
	index           []int
	rows            []row
}

// rowNumber is the name of the first column.
const rowNumber = "row_no"

// Sinks write fewer than bulkRows rows by prepared statements, and at least loadRows by LOAD DATA.
const (
	bulkRows = 16
	loadRows = 1000
)

// names are valid in all databases, and differ in more than case and accents.
var names = []string{"order", "select", "Group", "user", "two words", `a"b`, "a`b", "it's", "a.b", "what?", "100%", ":name", "$1", `back\slash`, "a,b", "(x)",
	"[x]", "a;b", "--x", "/*x*/", "größe", "名前", "Ελλάδα", "1st", "2", "MixedCase", "null", "rowid", "tmp", "a-b", "#x", "@x", "*", "${x}", " lead", "a=b",
	strings.Repeat("long_", 12) + "end", strings.Repeat("я", 30)}

// namer returns distinct names, half of them awkward.
func namer(r *rand.Rand, prefix string) func() string {
	left, n := shuffled(r, names), 0
	return func() string {
		n++
		if n > len(left) || r.IntN(2) == 0 {
			return fmt.Sprintf("%s%03d", prefix, n)
		}
		return left[n-1]
	}
}

// keyTables returns a table for each of some types, whose key begins with it.
func keyTables(r *rand.Rand, types []columnType) []table {
	keys := slices.DeleteFunc(shuffled(r, types), func(c columnType) bool { return !c.key })
	name := namer(r, "t")
	return mapped(keys[:min(len(keys), 10)], func(c columnType) table {
		t := newTable(r, []columnType{c})
		t.name, t.primary = name(), oneOf(r, [][]int{{1}, {1, 0}})
		t.fill(r)
		return t
	})
}

// generate returns tables that have every type once, tables with awkward keys, and a long table.
func generate(r *rand.Rand, types []columnType) []table {
	var out []table
	for some := range slices.Chunk(shuffled(r, types), max(12, len(types)/10)) {
		t := newTable(r, some)
		if r.IntN(4) > 0 {
			t.primary = []int{0}
		}
		out = append(out, t)
	}
	keys := slices.DeleteFunc(slices.Clone(types), func(c columnType) bool { return !c.key })
	texts := slices.DeleteFunc(slices.Clone(keys), func(c columnType) bool { return !slices.ContainsFunc(c.values, isSimilarText) })
	for _, shape := range []table{{primary: []int{1}}, {primary: []int{2}}, {primary: []int{2, 1}}, {unique: []int{1 + r.IntN(2)}},
		{primary: []int{0}, unique: []int{1, 2}[:1+r.IntN(2)], index: []int{2}}} {
		t := newTable(r, []columnType{oneOf(r, texts), oneOf(r, keys), oneOf(r, types)})
		t.primary = shape.primary
		t.unique = shape.unique
		t.index = shape.index
		out = append(out, t)
	}
	name := namer(r, "t")
	for i := range out {
		t := &out[i]
		t.name = name()
		t.fill(r)
		switch r.IntN(12) {
		case 0:
			t.rows = t.rows[:min(len(t.rows), r.IntN(2))]
		case 1, 2, 3, 4:
			t.rows = t.rows[:min(len(t.rows), bulkRows-1-r.IntN(3))]
		}
		if len(t.rows) > 0 && len(t.primary)+len(t.unique) == 0 && len(t.rows) != bulkRows-1 {
			t.rows = append(t.rows, t.rows[0])
		}
	}
	plain := slices.DeleteFunc(shuffled(r, types), func(c columnType) bool { return !c.plain })
	long := newTable(r, plain[:3])
	long.name, long.primary = name(), []int{0}
	for range loadRows + 50 {
		long.add(r)
	}
	return append(out, long)
}

func newTable(r *rand.Rand, types []columnType) table {
	t := table{columns: []column{{columnType: columnType{name: "integer"}, label: rowNumber, notNull: true}}}
	name := namer(r, "c")
	for _, c := range types {
		t.columns = append(t.columns, column{columnType: c, label: name(), notNull: r.IntN(5) == 0})
	}
	return t
}

// fill adds rows with all values of the columns, in random order. The database skips those whose key it has already.
func (t *table) fill(r *rand.Rand) {
	for _, i := range t.primary {
		t.columns[i].notNull = true
	}
	for _, i := range slices.Concat(t.primary, t.unique, t.index) {
		c := &t.columns[i]
		c.values, c.limits = short(c.values), short(c.limits)
	}
	for range bulkRows + 4 {
		t.add(r)
	}
	for i, c := range t.columns {
		for n, v := range shuffled(r, c.values) {
			if n == len(t.rows) {
				t.add(r)
			}
			t.rows[n].values[i] = v
		}
	}
	for i, c := range t.columns {
		for _, v := range c.limits {
			added := t.add(r)
			added.values[i], added.limit = v, i
		}
	}
	t.rows = shuffled(r, t.rows)
}

// add appends a row of values that must arrive.
func (t *table) add(r *rand.Rand) *row {
	values := []string{strconv.Itoa(len(t.rows) + 1)}
	for _, c := range t.columns[1:] {
		if !c.notNull && r.IntN(6) == 0 {
			values = append(values, "NULL")
		} else {
			values = append(values, c.pick(r))
		}
	}
	t.rows = append(t.rows, row{values: values})
	return &t.rows[len(t.rows)-1]
}

// script returns the statements that create and fill the table. insert has verbs for the table and the rows, and skips duplicate keys.
func (t *table) script(number int, quote func(string) string, insert string) string {
	list := func(columns []int) string {
		return "(" + strings.Join(mapped(columns, func(i int) string { return quote(t.columns[i].label) }), ", ") + ")"
	}
	parts := mapped(t.columns, func(c column) string {
		if c.notNull {
			return quote(c.label) + " " + c.name + " NOT NULL"
		}
		return quote(c.label) + " " + c.name + " NULL"
	})
	if t.primary != nil {
		parts = append(parts, "PRIMARY KEY "+list(t.primary))
	}
	if t.unique != nil {
		parts = append(parts, "UNIQUE "+list(t.unique))
	}
	out := fmt.Sprintf("CREATE TABLE %s (%s);\n", quote(t.name), strings.Join(parts, ", "))
	if t.index != nil {
		out += fmt.Sprintf("CREATE INDEX index_%d ON %s %s;\n", number, quote(t.name), list(t.index))
	}
	if len(t.rows) > 0 {
		rows := mapped(t.rows, func(r row) string { return "(" + strings.Join(r.values, ", ") + ")" })
		out += fmt.Sprintf(insert+";\n", quote(t.name), strings.Join(rows, ",\n"))
	}
	return out
}

func oneOf[T any](r *rand.Rand, list []T) T { return list[r.IntN(len(list))] }

func shuffled[T any](r *rand.Rand, list []T) []T {
	out := slices.Clone(list)
	r.Shuffle(len(out), func(i, k int) { out[i], out[k] = out[k], out[i] })
	return out
}

func mapped[T, U any](list []T, f func(T) U) []U {
	out := make([]U, len(list))
	for i, v := range list {
		out[i] = f(v)
	}
	return out
}
