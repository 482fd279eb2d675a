//go:build cdc

package differential

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"seikan/appliance/testbed/seeds"
)

// liveTable is a table that a workload changes. Besides its columns, it has id and tenant, which identify a row, the number slot, which may
// be unique, and the text body, which may be large.
type liveTable struct {
	name, id    string
	columns     []column
	partitioned bool
	label       func() string // returns an unused name of a column
}

// workload runs generated statements. The server refuses some of them, which then have no effect.
type workload struct {
	t        *testing.T
	r        *rand.Rand
	db       server
	postgres bool
	types    []columnType
	tables   []*liveTable
	limits   bool // values at the limits of their types must arrive, too
	serial   int  // the newest number of a row or a name
	total    *streamCounts
	history  strings.Builder

	keepsTypes bool // see scenario
}

func newWorkload(t *testing.T, r *rand.Rand, db server, limits bool, total *streamCounts) *workload {
	w := &workload{t: t, r: r, db: db, postgres: db.family() == "PostgreSQL", limits: limits, total: total}
	t.Cleanup(func() {
		if t.Failed() || seeds.Replaying() {
			t.Logf("the statements:\n%s", &w.history)
		}
	})
	types, script := db.types(t, r)
	db.run(t, script)
	w.types = slices.DeleteFunc(types, func(c columnType) bool { return c.wide && !limits }) // another kind of database gets a DECIMAL
	for i := range 4 {
		table := &liveTable{name: fmt.Sprint("t", i), id: "id", partitioned: i == 0, label: namer(r, "c")}
		if _, plain := db.(plainSource); plain {
			table.label = func() string {
				w.serial++
				return fmt.Sprint("c", w.serial)
			}
		}
		for range 2 + r.IntN(4) {
			table.columns = append(table.columns, w.newColumn(table))
		}
		if !w.try(table, w.creation(table)) {
			t.Fatal("a table cannot be created")
		}
		w.tables = append(w.tables, table)
		w.insert(table)
	}
	return w
}

func (w *workload) names() []string {
	return mapped(w.tables, func(t *liveTable) string { return t.name })
}

func (w *workload) either(postgres, mysql string) string {
	if w.postgres {
		return postgres
	}
	return mysql
}

func (w *workload) quote(name string) string { return w.either(quoteName(name), backticks(name)) }

func (w *workload) newColumn(t *liveTable) column {
	for {
		c := oneOf(w.r, w.types)
		if !t.partitioned || !strings.Contains(c.values[0], "ST_Geom") { // MySQL does not partition geometries
			return column{columnType: c, label: t.label()}
		}
	}
}

// creation returns the statements that create a table.
func (w *workload) creation(t *liveTable) string {
	out := "CREATE TABLE <t> (<id> int PRIMARY KEY, tenant int NOT NULL, slot int, body " + w.either("text", "mediumtext")
	for _, c := range t.columns {
		out += ", " + w.quote(c.label) + " " + c.name + " NULL"
	}
	if t.partitioned {
		return out + ") PARTITION BY RANGE (<id>)" + w.either("; CREATE TABLE <t>_low PARTITION OF <t> FOR VALUES FROM (MINVALUE) TO (4); CREATE TABLE <t>_high PARTITION OF <t> DEFAULT",
			" (PARTITION low VALUES LESS THAN (4), PARTITION high VALUES LESS THAN (1000000))")
	}
	return out + oneOf(w.r, []string{")", ", CONSTRAINT <t>_slot UNIQUE (slot))"})
}

// try runs statements on a table, and reports whether the server has accepted them. <t> is the table, <id> its first column, <n> a new
// number, and <some> a condition.
func (w *workload) try(t *liveTable, script string) bool {
	w.serial++
	script = strings.NewReplacer("<t>", t.name, "<id>", w.quote(t.id), "<n>", fmt.Sprint(w.serial),
		"<some>", fmt.Sprintf("%s %% 3 = %d", w.quote(t.id), w.r.IntN(3))).Replace(script)
	_, err := w.db.try(w.either("", "SET sql_mode = 'STRICT_ALL_TABLES,ALLOW_INVALID_DATES,NO_BACKSLASH_ESCAPES';\n") + script)
	if err != nil {
		fmt.Fprintf(&w.history, "-- refused: %.200q: %q\n", script, err.Error()[max(0, len(err.Error())-200):])
		return false
	}
	fmt.Fprintf(&w.history, "%.500q\n", script)
	return true
}

// step changes the definition of a table, or its rows, or both.
func (w *workload) step() {
	t := oneOf(w.r, w.tables)
	for attempts := 2 * min(w.r.IntN(4), 1); attempts > 0; attempts-- {
		if w.alter(t) {
			w.total.alterations.Add(1)
			break
		}
	}
	for range w.r.IntN(3) {
		if w.try(t, w.transaction(t)) {
			w.total.statements.Add(1)
		}
	}
}

func (w *workload) value(c column) string {
	switch n := w.r.IntN(12); {
	case n == 0 && !c.notNull:
		return "NULL"
	case n == 1 && w.limits:
		return oneOf(w.r, slices.Concat(c.limits, c.values[:1]))
	case n == 2:
		return oneOf(w.r, c.values)
	}
	return c.pick(w.r)
}

// body returns a text, which may be so large that PostgreSQL stores it out of line.
func (w *workload) body() string {
	return oneOf(w.r, []string{"'short é <n>'", w.either("(SELECT string_agg(md5(g || '<n>'), '') FROM generate_series(1, 200) g)", "REPEAT('ü<n>', 2000)")})
}

func (w *workload) insert(t *liveTable) { w.try(t, w.insertion(t)) }

func (w *workload) insertion(t *liveTable) string {
	rows := make([]string, oneOf(w.r, []int{1, 5, bulkRows + 2}))
	for i := range rows {
		w.serial++
		rows[i] = fmt.Sprintf("(%d, 0, %[1]d, %s, %s)", w.serial, w.body(), strings.Join(mapped(t.columns, w.value), ", "))
	}
	return w.insertInto(t, "VALUES "+strings.Join(rows, ", "))
}

func (w *workload) labels(t *liveTable) string {
	return strings.Join(mapped(t.columns, func(c column) string { return w.quote(c.label) }), ", ")
}

func (w *workload) insertInto(t *liveTable, rows string) string {
	return w.either("INSERT", "INSERT IGNORE") + " INTO <t> (<id>, tenant, slot, body, " + w.labels(t) + ") " + rows + w.either(" ON CONFLICT DO NOTHING", "")
}

// change returns statements that change rows.
func (w *workload) change(t *liveTable) string {
	swap := func(c string) string { // of neighbours
		return fmt.Sprintf("UPDATE <t> SET %s = -%[1]s; UPDATE <t> SET %[1]s = -%[1]s + 1 + 2 * (%[1]s %% 2)", c)
	}
	c := oneOf(w.r, t.columns)
	return oneOf(w.r, []string{
		w.insertion(t), w.insertion(t), swap("<id>"), swap("slot"),
		w.either("UPDATE", "UPDATE IGNORE") + " <t> SET " + w.quote(c.label) + " = " + w.value(c) + " WHERE <some>",
		"UPDATE <t> SET body = " + w.body() + " WHERE <some>",
		"UPDATE <t> SET slot = slot + 10000",
		"UPDATE <t> SET <id> = <id> + 10000 WHERE <some>",
		"DELETE FROM <t> WHERE <some>",
		w.insertInto(t, "SELECT <id>, <n>, NULL, body, "+w.labels(t)+" FROM <t> WHERE <some>"), // new rows if tenant is in the key
	})
}

func (w *workload) transaction(t *liveTable) string {
	out := "BEGIN; " + w.change(t)
	for range w.r.IntN(3) {
		out += "; SAVEPOINT s; " + w.change(t) + oneOf(w.r, []string{"", "; RELEASE SAVEPOINT s", "; ROLLBACK TO SAVEPOINT s"})
	}
	return out + "; COMMIT"
}
