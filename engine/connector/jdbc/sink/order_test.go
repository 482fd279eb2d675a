//go:build databases

package sink

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/connector/jdbc/source"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

// replica is the writer of a job that captures changes. Its tables have the columns id, ref and note, unless a test changes them.
type replica struct {
	*testing.T
	db         string
	w          plugin.Writer
	inputs     []*record.Schema
	at         int64
	consistent bool
}

// newReplica opens a writer for tables such as "orders", or "shard=orders" if the target has another name.
func newReplica(t *testing.T, db string, mirror bool, text string, tables ...string) *replica {
	t.Helper()
	r := &replica{T: t, db: db, consistent: true}
	j := jdbctest.Job(t)
	j.Streaming = true
	j.Captured = true
	j.Mirror = mirror
	j.Source = &source.Source{}
	var sinks []plugin.Sink
	for _, table := range tables {
		names := strings.Split(table, "=")
		in := jdbctest.SchemaOf("id int", "ref int", "note string")
		in.Path.Table = names[0]
		in.PrimaryKey = &record.PrimaryKey{Columns: []string{"id"}}
		in.Constraints = []record.ConstraintKey{{Kind: record.UniqueKey, Columns: []record.KeyColumn{{Name: "note"}}}}
		s, err := factory.New(t.Context(), j, in.Freeze(), jdbctest.Options(t, Spec(), db, "generate_sink_sql = true, table = "+names[len(names)-1]+"\n"+text))
		r.must(err)
		j.Previous = s
		sinks = append(sinks, s)
		r.inputs = append(r.inputs, in)
	}
	task := plugintest.Task(t, 1)
	task.Completes = true
	var err error
	r.w, err = sinks[0].Join(sinks).Writer(t.Context(), task, make([][]plugin.State, len(sinks)))
	r.must(err)
	t.Cleanup(func() { r.w.Close() })
	return r
}

func (r *replica) must(err error) {
	r.Helper()
	if err != nil {
		r.Fatal(err)
	}
}

// window writes changes such as "0 +I|1|∅|a", which begin with the number of their table, as the source of a log does. A final ~ marks the
// old row of a moved key, a final ! a row that has left a filter, and a final ? an update that leaves out the note.
func (r *replica) window(continues bool, changes ...string) {
	r.Helper()
	from := record.Position{Rows: r.at}
	r.at += int64(len(changes))
	for table, v := range slices.Backward(r.inputs) {
		var lines []string
		var ordinals []int64
		var notes []record.RowNote
		for i, c := range changes {
			line, found := strings.CutPrefix(c, fmt.Sprint(table, " "))
			if !found {
				continue
			}
			note := record.RowNote{Moved: strings.HasSuffix(c, "~"), Unpaired: strings.HasSuffix(c, "!")}
			if strings.HasSuffix(c, "?") {
				note.Unchanged = []int{2}
			}
			lines = append(lines, strings.TrimRight(line, "~!?"))
			ordinals = append(ordinals, from.Rows+int64(i)+1)
			notes = append(notes, note)
		}
		if lines == nil {
			continue
		}
		b := batch(r, v, lines...)
		b.Split = "log"
		b.From = from
		b.To = from
		b.Ordinals = ordinals
		b.Notes = notes
		b.FromLog = true
		b.Continues = true
		b.Consistent = r.consistent
		r.must(r.w.Write(r.Context(), table, b))
		b.Release()
	}
	r.must(r.w.Write(r.Context(), plugin.AllTables, &record.Batch{Split: "log", From: from, To: record.Position{Rows: r.at}, FromLog: true, Continues: continues, Consistent: r.consistent}))
}

// apply commits a window.
func (r *replica) apply(changes ...string) error {
	r.Helper()
	r.window(false, changes...)
	_, err := r.w.Prepare(r.Context(), record.Barrier{Kind: record.Checkpoint})
	return err
}

// has checks the rows of a table, which are separated by spaces.
func (r *replica) has(table, want string) {
	r.Helper()
	if got := strings.Join(jdbctest.Rows(r, r.db, "SELECT id, ref, note FROM "+table+" ORDER BY 1, 2"), " "); got != want {
		r.Fatalf("table %s has %q, want %q", table, got, want)
	}
}

// tableFor returns the statement that creates a table of a replica.
func tableFor(name string, constraints ...string) string {
	return "CREATE TABLE " + name + " (" + strings.Join(append([]string{"id int NOT NULL PRIMARY KEY, ref int, note varchar(20)"}, constraints...), ", ") + ")"
}

func TestAnUpdateOfTheTargetsKey(t *testing.T) {
	t.Parallel()
	everywhere(t, func(t *testing.T, db string) {
		for i, option := range []string{"", "enable_upsert = false"} {
			table := fmt.Sprint("t", i)
			jdbctest.Exec(t, db, "CREATE TABLE "+table+" (id int, ref int PRIMARY KEY, note varchar(20))")
			r := newReplica(t, db, false, "primary_keys = [ref]\n"+option, table)
			r.must(r.apply("0 +I|1|10|a", "0 +I|2|20|b", "0 +I|3|30|c"))
			r.must(r.apply("0 -U|1|10|a", "0 +U|1|11|a", "0 -U|2|20|b", "0 +U|2|10|b", "0 -U|3|30|c"))
			r.has(table, "1|11|a 2|10|b 3|30|c")
		}
	})
}

func TestShardsKeepTheirOrder(t *testing.T) {
	t.Parallel()
	everywhere(t, func(t *testing.T, db string) {
		jdbctest.Exec(t, db, tableFor("t", "UNIQUE (note)"))
		r := newReplica(t, db, false, "", "a=t", "b=t")
		r.must(r.apply("0 +I|1|0|a", "1 +I|2|1|b", "0 +I|3|0|c", "0 +I|4|0|d"))
		r.must(r.apply("1 -D|2|1|b", "0 +I|2|0|b", "0 -D|1|0|a", "1 +I|1|1|a", "1 +I|3|1|c", "0 -D|3|0|c", "0 +U|4|0|e", "1 +I|5|1|d"))
		r.has("t", "1|1|a 2|0|b 3|1|c 4|0|e 5|1|d")
	})
}

func TestForeignKeysInTheTarget(t *testing.T) {
	t.Parallel()
	onServers(t, func(t *testing.T, db string) {
		jdbctest.Exec(t, db, tableFor("orders", "FOREIGN KEY (ref) REFERENCES orders (id)"), tableFor("items", "FOREIGN KEY (ref) REFERENCES orders (id) ON DELETE CASCADE ON UPDATE CASCADE"))
		r := newReplica(t, db, false, "", "orders", "items")
		r.must(r.apply("0 +I|9|∅|a", "1 +I|1|9|a", "0 +I|2|9|b", "1 +I|2|2|b", "0 +I|3|∅|c", "1 +I|3|3|c", "0 +U|9|2|a"))
		r.has("orders", "2|9|b 3|∅|c 9|2|a")
		// The log of MySQL lacks what cascades.
		r.must(r.apply("0 +U|9|∅|a", "0 -D|2|9|b", "0 +I|2|∅|again", "0 -D|3|∅|c~", "0 +I|4|∅|moved"))
		r.has("orders", "2|∅|again 4|∅|moved 9|∅|a")
		r.has("items", "1|9|a 3|4|c")

		var failed *plugin.TableError
		if err := r.apply("0 +I|5|∅|e", "1 +I|5|77|orphan"); !errors.As(err, &failed) || failed.Table != "db.items" || !retry.IsPermanent(err) {
			t.Errorf("a row without a parent: %v", err)
		}
	})
}

func TestTheFirstCopyWaitsForParents(t *testing.T) {
	t.Parallel()
	onServers(t, func(t *testing.T, db string) {
		jdbctest.Exec(t, db, tableFor("orders"), tableFor("items", "FOREIGN KEY (ref) REFERENCES orders (id) ON DELETE CASCADE"), "INSERT INTO orders VALUES (1, 0, 'a')", "INSERT INTO items VALUES (1, 1, 'a'), (2, 1, 'b')")
		r := newReplica(t, db, false, "", "orders", "items")
		copied := batch(t, r.inputs[1], "+I|3|2|c", "+I|4|3|d", "+I|5|2|e", "+I|6|4|gone")
		copied.Kinds = nil
		r.must(r.w.Write(t.Context(), 1, copied))
		_, err := r.w.Prepare(t.Context(), record.Barrier{})
		r.must(err)

		r = newReplica(t, db, false, "", "orders", "items") // another writer reads the log
		r.consistent = false
		r.must(r.apply("1 +U|1|3|∅?", "0 +I|2|0|b", "1 -D|2|1|b", "1 -D|5|2|e", "1 +U|3|2|new"))
		r.must(r.apply("0 +I|3|0|c"))
		r.consistent = true
		r.must(r.apply())
		r.has("items", "1|3|a 3|2|new 4|3|d")
		if left, err := stagedTables(t.Context(), r.w.(*writer).conn, r.w.(*writer).sinks, (*sink).holding, plugintest.Task(t, 1).JobID); left != nil || err != nil {
			t.Errorf("staging tables: %v, %v", left, err)
		}
	})
}

func TestATransactionOfTheSourceIsNotCut(t *testing.T) {
	t.Parallel()
	db := jdbctest.SQLiteFile(t)
	var tables, changes []string
	for i := range tablesPerTransaction + 2 {
		tables = append(tables, fmt.Sprint("t", i))
		changes = append(changes, fmt.Sprint(i, " +I|1|0|a"))
		jdbctest.Exec(t, db, tableFor(tables[i]))
	}
	r := newReplica(t, db, false, "batch_size = 1", tables...)
	r.window(true, changes...)
	r.has("t0", "")
	r.has(tables[len(tables)-1], "")
	r.window(false, "0 +I|2|0|b")
	r.has("t0", "1|0|a 2|0|b")
}

func TestTheRestOfACutTransactionIsWrittenInSmallerParts(t *testing.T) {
	t.Parallel()
	db := jdbctest.SQLiteFile(t)
	jdbctest.Exec(t, db, tableFor("t"))
	r := newReplica(t, db, false, "batch_size = 1", "t")
	for i, step := range []struct {
		bytes     int64
		continues bool
		committed int
	}{
		{transactionBytes - 1, true, 0}, {1, true, 2},
		{remainderBytes - 1, true, 2}, {1, true, 4}, {1, false, 5},
		{transactionBytes - 1, true, 5}, {1, false, 7}, // the next transaction stays whole
	} {
		b := batch(r, r.inputs[0], fmt.Sprintf("+I|%d|0|%[1]d", i))
		b.Split = "log"
		b.From, b.To = record.Position{Rows: int64(i)}, record.Position{Rows: int64(i + 1)}
		b.FromLog = true
		b.Bytes, b.Continues = step.bytes, step.continues
		r.must(r.w.Write(t.Context(), 0, b))
		b.Release()
		if got := len(jdbctest.Rows(t, db, "SELECT id FROM t")); got != step.committed {
			t.Fatalf("step %d: %d rows are committed, want %d", i, got, step.committed)
		}
	}
}

func TestUpdatesLeaveOutUnchangedValues(t *testing.T) {
	t.Parallel()
	everywhere(t, func(t *testing.T, db string) {
		jdbctest.Exec(t, db, tableFor("t", "CHECK (note IS NOT NULL)"), "INSERT INTO t VALUES (1, 0, 'a'), (2, 0, 'b'), (3, 0, 'c')")
		r := newReplica(t, db, false, "", "t")
		r.must(r.apply("0 +U|1|1|∅?", "0 +U|1|2|∅?", "0 +U|2|1|new", "0 +U|2|2|∅?", "0 +U|3|1|∅?", "0 +U|3|2|last", "0 +U|4|1|∅?", "0 +I|5|0|e", "0 +U|5|1|∅?"))
		r.has("t", "1|2|a 2|2|new 3|2|last 5|1|e")
	})
}

func TestAMirrorReplacesOutdatedRows(t *testing.T) {
	t.Parallel()
	everywhere(t, func(t *testing.T, db string) {
		jdbctest.Exec(t, db, tableFor("t", "UNIQUE (note)", "UNIQUE (ref)"), "INSERT INTO t VALUES (1, 1, 'a'), (2, 2, 'b'), (3, 3, 'c')")
		jdbctest.WantError(t, newReplica(t, db, false, "", "t").apply("0 +I|4|4|a"), "rejected the row")
		r := newReplica(t, db, true, "", "t")
		copied := batch(t, r.inputs[0], "+I|4|4|a", "+I|5|5|e")
		copied.Kinds = nil
		r.must(r.w.Write(t.Context(), 0, copied))
		r.must(r.apply("0 +U|3|3|b", "0 +I|6|6|f"))
		r.has("t", "3|3|b 4|4|a 5|5|e 6|6|f")
		jdbctest.WantError(t, r.apply("0 +I|7|3|g"), "rejected the row") // only the target has this unique key
	})
}
