//go:build cdc

package differential

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/contract"
	"seikan/appliance/testbed/lakes"
	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/seeds"
	"seikan/appliance/testbed/wait"
)

func TestChangesArriveInIceberg(t *testing.T) {
	t.Parallel()
	session := startLakeReaders(t, "")
	target := func(t *testing.T, _, _ string) server { return lake{session: session, dir: t.TempDir()} }
	eachStream(t, []streamCase{
		{mirrored, "postgres", "Iceberg", gate},
		{mirrored, "MySQL", "Iceberg", variation},
		{withoutMirror, "postgres", "Iceberg", variation},
		{duringCopy, "MySQL", "Iceberg", variation},
	}, 8, target)
	native := lake{session: session, dir: t.TempDir()}
	sqlFeedsKeepMeaning(t, "MySQL", native.url(), contract.InIceberg(session, native.dir+"/"))
	t.Run("killed_before_the_first_checkpoint", func(t *testing.T) {
		seeds.Variation(t)
		t.Parallel()
		alterBeforeFirstCheckpoint(t, newServer(t, "MySQL", "early_i"), target(t, "", ""), "savemode.after", true)
	})
	t.Run("swap", func(t *testing.T) {
		seeds.Variation(t)
		t.Parallel()
		swapKeyless(t, "postgres", target(t, "", ""), []string{"iceberg.committed", "swap.read", "switch.before"})
	})
	t.Run("swap_beside_foreign_column", func(t *testing.T) {
		t.Parallel()
		keepForeignColumn(t, target(t, "", ""))
	})
	t.Run("swap_before_a_late_row", func(t *testing.T) {
		t.Parallel()
		keepLateRow(t, target(t, "", ""))
	})
	t.Run("renamed_with_uncommitted_work", func(t *testing.T) {
		t.Parallel()
		renameBeforeCommit(t, newServer(t, "postgres", "renamed"), target(t, "", ""))
	})
}

// keepForeignColumn truncates two tables without a key. The target of one has a column that the job does not write.
func keepForeignColumn(t *testing.T, to server) {
	r := newSwapRun(t, "postgres", "CREATE TABLE labeled (n int, label text); CREATE TABLE own (n int)", to.url())
	r.Must(r.Run("copy", r.from.url(), to.url()))
	r.from.run(t, `ALTER TABLE labeled DROP label, REPLICA IDENTITY FULL; ALTER TABLE own REPLICA IDENTITY FULL;
		INSERT INTO labeled VALUES (1); INSERT INTO own VALUES (1)`)
	r.start()
	r.shows("labeled: following")
	r.from.run(t, "TRUNCATE labeled, own; INSERT INTO own VALUES (2)")
	r.equals(to, "own")
	r.shows("labeled: out of sync")
	r.Must(hasNumbers(to, "labeled", "1"))
	r.stop(r.running)
}

// renameBeforeCommit kills a mirror whose checkpoint has uncommitted rows of a table, renames the table, and restores the job.
func renameBeforeCommit(t *testing.T, from, to server) {
	s := contract.NewShell(t)
	from.run(t, "CREATE TABLE parts (id int PRIMARY KEY); INSERT INTO parts VALUES (1), (2)")
	printed, err := testbed.Command(t, s.Dir, "copy", from.url(), to.url(), "--follow", "--print").Output()
	job := s.File(".conf", must(t, string(printed), err)+"env { checkpoint.interval = 200 }")
	s.Must(s.KilledAt("iceberg.commit", 1, "run", job)) // the first commit only begins the copy
	from.run(t, "ALTER TABLE parts RENAME TO items")
	s.Start("run", job, "--restore", "last")
	wait.Arrived(t, "the rows have arrived under the new name", func() bool {
		sum, _ := to.try("SELECT sum(id) FROM items") // it may not exist yet
		return sum == "3\n"
	})
	if sum, err := to.try("SELECT sum(id) FROM parts"); sum != "3\n" {
		t.Errorf("the old target has the sum %q: %v", sum, err)
	}
}

func startLakeReaders(t *testing.T, catalogURL string) *lakes.Session {
	session, err := lakes.Start(catalogURL)
	must(t, "", err)
	t.Cleanup(func() { session.Close() })
	return session
}

// lake is a namespace of a Hadoop catalog, which DuckDB reads. It lacks the methods of a source.
type lake struct {
	server
	session *lakes.Session
	dir     string
}

func (lake) product() string { return "Iceberg" }
func (lake) family() string  { return "Iceberg" }
func (d lake) url() string   { return "iceberg+file://" + d.dir + "/" }

func (d lake) try(script string) (string, error) {
	time.Sleep(50 * time.Millisecond) // all jobs of the test poll one session
	return d.session.Run(`c, script = db.cursor(), %q
c.execute("SET TimeZone = 'UTC'")
for hint in glob.glob(%q + ("/progress" if "mark FROM" in script else "/*") + "/metadata/version-hint.text"):
    table = hint.rsplit("/", 2)[0]
    c.execute(f"""CREATE TEMP VIEW "{table.split("/")[-1]}" AS FROM iceberg_scan('{table}')""")
for sql in script.splitlines():
    for row in c.execute(sql).fetchall():
        print(*row, sep=",")`, script, d.dir)
}

func (lake) catalog() string {
	return "SELECT hex(table_name), hex(column_name), hex(data_type), hex(data_type) FROM information_schema.columns ORDER BY table_name, ordinal_position"
}

func (lake) selectRows(number int, table *content) string {
	fields := mapped(table.columns, func(c storedColumn) string {
		value := `"` + strings.ReplaceAll(c.name, `"`, `""`) + `"`
		if strings.HasSuffix(c.typ, "[]") {
			value = "to_json(" + value + ")"
		}
		return "coalesce(hex(" + value + cmp.Or(map[string]string{"BLOB": "::blob", "BOOLEAN": "::int::text", "FLOAT": "::double::text"}[c.typ], "::text") + "), 'N')"
	})
	return fmt.Sprintf(`SELECT %d, %s FROM "%s"`, number, strings.Join(fields, ", "), table.name)
}

func (lake) decode(typ string, field []byte) value {
	v := value{class: number, text: string(field), printed: string(field)}
	switch {
	case typ == "VARCHAR" || typ == "BLOB" || strings.HasSuffix(typ, "[]"):
		v.class = text
	case typ == "DATE" || strings.HasPrefix(typ, "TIME"):
		v.class = temporal
	case typ == "FLOAT" || typ == "DOUBLE":
		f, _ := strconv.ParseFloat(v.text, 64)
		v.class, v.text = float, strconv.FormatFloat(f, 'g', -1, 64)
	}
	return v
}

// TestIcebergKeepsEachRowOnce kills a CDC job around its commits. In a soak test, Spark compacts and expires the table while a commit is pending.
func TestIcebergKeepsEachRowOnce(t *testing.T) {
	seeds.Variation(t) // the connector's tests kill batch jobs around their commits
	t.Parallel()
	address := parts.Own(t, "iceberg").Env["ICEBERG_URL"]
	session := startLakeReaders(t, address)
	from := newServer(t, "postgres", "lake")
	s := contract.NewShell(t)
	from.run(t, "CREATE TABLE orders (id int PRIMARY KEY, n int, state text); INSERT INTO orders SELECT i, 0, 'new' FROM generate_series(1, 3000) i")
	printed, err := testbed.Command(t, s.Dir, "copy", from.url(), "iceberg+"+address+"/shop/", "--follow", "--print").Output()
	job := strings.Replace(must(t, string(printed), err), "Iceberg {", "Iceberg {\niceberg.table.partition-keys = state", 1) + "env { checkpoint.interval = 200, parallelism = 2 }"
	args := []string{"run", s.File(".conf", job)}
	arrives := func(readers ...string) {
		want := from.run(t, "SELECT row_to_json(o) FROM orders o")
		running := s.Start(args...)
		for _, reader := range readers {
			s.Must(wait.Poll(func() error {
				got, err := session.Read(reader, "shop.orders")
				return cmp.Or(err, contract.Equal(got, want))
			}))
		}
		_, _ = running.Process.Kill(), running.Wait()
	}
	arrives("Java")
	args = append(args, "--restore", "last")
	points := []string{"iceberg.commit", "iceberg.committed", "writer.prepared", "row.complete.after", "commit.acknowledged"}
	for i := range seeds.Count(5, 50) {
		from.run(t, fmt.Sprintf(`UPDATE orders SET n = n + 1, state = 's' || (id + %d) %% 3 WHERE id %% 41 = %[1]d %% 41; DELETE FROM orders WHERE id %% 997 = %[1]d;
UPDATE orders SET id = -id WHERE id %% 499 = %[1]d; INSERT INTO orders SELECT 10000 + %[1]d * 50 + i, 0, 'new' FROM generate_series(1, 50) i`, i))
		s.Must(s.KilledAt(points[i%len(points)], 0, args...))
		if i == 25 || i == 31 {
			spark := parts.Command("spark", "sql", "CALL rest.system.rewrite_data_files(table => 'shop.orders', options => map('rewrite-all', 'true'))",
				"CALL rest.system.expire_snapshots('shop.orders', TIMESTAMP '2999-01-01 00:00:00')", "SELECT assert_true(count(*) = count(DISTINCT id)) FROM rest.shop.orders")
			spark.Env = append(os.Environ(), "ICEBERG_URL="+address)
			out, err := spark.CombinedOutput()
			t.Logf("Spark: %s", out)
			s.Must(err)
		}
	}
	arrives(lakes.Readers...)
	from.run(t, "ALTER TABLE orders ADD flag int DEFAULT 7; ALTER TABLE orders RENAME n TO m; UPDATE orders SET flag = 8 WHERE id > 10000")
	arrives(lakes.Readers...)
}

func TestAMirrorReportsALostIcebergTableAndResyncRestoresIt(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	from := newServer(t, "postgres", "lost")
	to := lake{session: startLakeReaders(t, ""), dir: t.TempDir()}
	from.run(t, "CREATE TABLE orders (id int PRIMARY KEY); INSERT INTO orders VALUES (1)")
	j := newStream(t, rand.New(rand.NewPCG(1, 1)), from, to, []string{"orders"}, true)
	j.catchUp()
	j.catchUp() // the commits of the first checkpoint are complete
	must(t, "", os.RemoveAll(to.dir+"/orders"))
	from.run(t, "INSERT INTO orders VALUES (2)")
	wait.For(t, "the table has failed", func() bool { return j.catchUp() && strings.HasPrefix(j.states()["orders"], "failed") })
	out, err := testbed.Command(t, j.dir, "job", "resync", jobID.FindString(j.log()), "orders", "-m", "local", "--yes").CombinedOutput()
	must(t, string(out), err)
	wait.Arrived(t, "the table is complete", func() bool {
		sum, _ := to.try("SELECT sum(id) FROM orders") // it may not exist yet
		return sum == "3\n"
	})
}
