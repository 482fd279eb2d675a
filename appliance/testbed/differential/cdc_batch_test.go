//go:build cdc

package differential

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/seeds"
	"seikan/appliance/testbed/wait"
)

// TestFollowEqualsBatch sends one generated database through copy --follow with a cutover, and through a plain copy.
func TestFollowEqualsBatch(t *testing.T) {
	t.Parallel()
	for n, to := range []string{"postgres", "MySQL", "ClickHouse", "Iceberg"} {
		t.Run("to_"+to, func(t *testing.T) {
			if to != "MySQL" {
				seeds.Variation(t)
			}
			target := targetsIn(t, to)
			for _, from := range seeds.Plus([]string{"postgres"}, "MySQL") {
				t.Run(from, func(t *testing.T) {
					seeds.Each(t, 1, 20, func(t *testing.T, seed uint64) {
						r := rand.New(rand.NewPCG(seed, uint64(n)))
						copyBothWays(t, r, newServer(t, from, "both"), target(t, "followed"), target(t, "batch"))
					})
				})
			}
		})
	}
}

// targetsIn returns a function that creates empty targets in a product.
func targetsIn(t *testing.T, product string) func(t *testing.T, role string) server {
	switch product {
	case "ClickHouse":
		admin := clickHouse{address: parts.Own(t, "clickhouse").Env["CLICKHOUSE_HTTP"], name: "default"}
		return func(t *testing.T, role string) server {
			out, err := admin.try("DROP DATABASE IF EXISTS " + role)
			must(t, out, err)
			return clickHouse{address: admin.address, name: role}
		}
	case "Iceberg":
		session := startLakeReaders(t, "")
		return func(t *testing.T, _ string) server { return lake{session: session, dir: t.TempDir()} }
	}
	return func(t *testing.T, role string) server { return newServer(t, product, role) }
}

func isRelational(d server) bool { return d.family() == "PostgreSQL" || d.family() == "MySQL" }

func copyBothWays(t *testing.T, r *rand.Rand, from, followed, batch server) {
	before, during := generateChanging(t, r, from, followed)
	from.run(t, before)
	var options []string
	if !isRelational(followed) {
		options = []string{"--set", "out_of_range=CLAMP"}
	}
	j := newStream(t, r, from, followed, nil, true)
	j.command = append([]string{"copy", from.url(), followed.url(), "--follow", "--yes", "--set", "checkpoint.interval=500"}, options...)
	j.start()
	wait.For(t, "the tables are copied", func() bool { return strings.Contains(j.log(), "Following the changes") || !j.running() })
	from.run(t, during)
	j.catchUp()
	j.kill()
	cutover := append(j.command, "--cutover")
	if _, emptiesNullArrays := followed.(clickHouse); emptiesNullArrays && from.family() == "PostgreSQL" {
		out, err := testbed.Command(t, j.dir, cutover...).CombinedOutput()
		if err == nil || !strings.Contains(string(out), "accept the values with --verify=false") {
			t.Fatalf("the cutover does not stop at the changed values: %v\n%s", err, out)
		}
		cutover = append(cutover, "--verify=false")
	}
	for _, args := range [][]string{cutover, append([]string{"copy", from.url(), batch.url()}, options...)} {
		if out, err := testbed.Command(t, j.dir, args...).CombinedOutput(); err != nil {
			t.Fatalf("%s: %v\n%s", args, err, out)
		}
	}
	want, got := dumpTarget(t, batch), dumpTarget(t, followed)
	if tables := strings.Count(before, "CREATE TABLE") + 1; len(want) != tables || len(got) != tables {
		t.Fatalf("of %d tables, the batch copy has %d, and the other one %d", tables, len(want), len(got))
	}
	for name := range want {
		compareCopies(t, want[name], got[name])
	}
}

// generateChanging returns a script that creates tables with half of their rows, and one that adds the rest and changes some. All
// values fit the target. Some tables have generated columns, and in PostgreSQL one is unlogged.
func generateChanging(t *testing.T, r *rand.Rand, from, to server) (before, during string) {
	types, before := from.types(t, r)
	isPostgres := from.family() == "PostgreSQL"
	quote := backticks
	if isPostgres {
		quote = quoteName
	}
	tables := generate(r, typesFor(types, from, to))
	unloggedTable := r.IntN(len(tables))
	for i, table := range tables {
		if !isRelational(to) { // it needs a key, and restricts names
			table.name = fmt.Sprint("t", i)
			table.primary = []int{0}
		}
		// Only a batch copy uses a unique index with nulls as the key, for which MySQL needs a shorter type.
		if table.unique != nil && !table.columns[table.unique[0]].notNull && from.family() != to.family() {
			table.primary = []int{0}
		}
		name := quote(table.name)
		later := table
		table.rows, later.rows = table.rows[:len(table.rows)/2], table.rows[len(table.rows)/2:]
		before += from.create(i, &table)
		before += "ALTER TABLE " + name + " ADD twice bigint GENERATED ALWAYS AS (row_no * 2) STORED;\n"
		c := oneOf(r, table.columns)
		if isPostgres {
			before += fmt.Sprintf("ALTER TABLE %s ADD same %s GENERATED ALWAYS AS (%s) STORED;\n", name, c.name, quote(c.label))
		}
		// A batch copy uses a unique index as the key, which the other one does only if the log has its columns.
		if isPostgres && (r.IntN(2) == 0 || table.unique != nil) {
			before += "ALTER TABLE " + name + " REPLICA IDENTITY FULL;\n"
		}
		if isPostgres && i == unloggedTable {
			before += "ALTER TABLE " + name + " SET UNLOGGED;\n"
		}
		during += insertion(from, later)
		during += fmt.Sprintf("DELETE FROM %[1]s WHERE row_no %% 7 = 0; UPDATE %[1]s SET row_no = -row_no WHERE row_no %% 3 = 0;\n", name)
	}
	return before, during
}

// typesFor returns the types without the values that a batch copy may reject.
func typesFor(types []columnType, from, to server) (out []columnType) {
	for _, c := range types {
		if from.product() != to.product() {
			c.limits = nil
		}
		if c.wide && !isRelational(to) {
			c.values = []string{"0", "1.5", "-0.25"}
			c.random = nil
		}
		out = append(out, c)
	}
	return out
}

// insertion returns the statement that adds the rows of a table, which has got generated columns at its end.
func insertion(d server, t table) string {
	if len(t.rows) == 0 {
		return ""
	}
	rows := strings.Join(mapped(t.rows, func(r row) string { return "(" + strings.Join(r.values, ", ") + ", DEFAULT)" }), ",\n")
	if d.family() == "PostgreSQL" {
		return "INSERT INTO " + quoteName(t.name) + " VALUES " + rows + " ON CONFLICT DO NOTHING;\n"
	}
	return "SET sql_mode = 'ALLOW_INVALID_DATES,NO_BACKSLASH_ESCAPES';\nINSERT IGNORE INTO " + backticks(t.name) + " VALUES " + rows + ";\n"
}

func dumpTarget(t *testing.T, d server) map[string]*content {
	reader := &changingServer{server: d}
	tables := dump(t, reader)
	must(t, "", reader.err)
	return tables
}

var nullableType = regexp.MustCompile(`^Nullable\((.*)\)$`)

// compareCopies requires the same columns, types and rows. In ClickHouse, a mirror is prepared for later values: its columns are
// nullable, and a numeric without a precision has more digits.
func compareCopies(t *testing.T, batch, followed *content) {
	describe := func(c storedColumn) string {
		return c.name + " " + strings.Replace(nullableType.ReplaceAllString(c.definition, "$1"), "Decimal(76, 38)", "Decimal(38, 18)", 1)
	}
	if want, got := mapped(batch.columns, describe), mapped(followed.columns, describe); !slices.Equal(want, got) {
		t.Errorf("table %s has the columns %q instead of %q, or another order", batch.name, without(got, want), without(want, got))
		return
	}
	for _, c := range batch.columns {
		want, got := valuesOf(batch, c), valuesOf(followed, c)
		if !slices.Equal(want, got) {
			t.Errorf("table %s, column %s has %d rows instead of %d, with %.100q instead of %.100q",
				batch.name, describe(c), len(got), len(want), without(got, want), without(want, got))
		}
	}
}

// valuesOf returns the values of a column, each with the number of its row.
func valuesOf(table *content, c storedColumn) (out []string) {
	at := slices.IndexFunc(table.columns, func(other storedColumn) bool { return other.name == c.name })
	for _, number := range slices.Sorted(maps.Keys(table.rows)) {
		for _, values := range table.rows[number] {
			out = append(out, fmt.Sprintf("%s: %v %s", number, values[at].class, values[at].printed))
		}
	}
	return out
}
