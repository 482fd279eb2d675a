//go:build connectors

package iceberg_test

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/contract"
	"seikan/appliance/testbed/seeds"
	"seikan/appliance/testbed/wait"
)

func TestReadsTheDeletesOfOtherWriters(t *testing.T) {
	s := newSite(t)
	for name, options := range map[string]string{"v2": "", "v3": version3} {
		s.append(name, 1, 3, options)
		s.append(name, 4, 6, "")
		s.python(name, `java("position", T, id=0); java("equality", T, id=2); java("equality", T, id=3); java("append", T, id=3)`)
		s.holds(name, `{"id":3}`+contract.Numbered(5, 6), "Java")
		s.Must(s.read(name, `query = "SELECT name FROM t"`, `{} {"name":"5"} {"name":"6"}`))
		s.python(name, `for id in range(20, 35): java("equality", T, id=id)`)
		s.Must(s.write(contract.Changes("-D 5 5"), name, keyed)) // maintenance resolves the equality deletes, which PyIceberg cannot read
		s.holds(name, `{"id":3}`+contract.Numbered(6, 6))
	}
	s.python("duck", `db.execute(f"""ATTACH '' AS r (TYPE iceberg, ENDPOINT '{URL}', AUTHORIZATION_TYPE none); CREATE TABLE r.{T} (id bigint, name text)""")
__import__("os").makedirs(load(T).location().removeprefix("file://") + "/data")
db.execute(f"INSERT INTO r.{T} SELECT i, i FROM range(6) t(i); DELETE FROM r.{T} WHERE id = 0; UPDATE r.{T} SET id = 4, name = '4' WHERE id = 5; DETACH r")`)
	s.Must(s.read("duck", "", contract.Numbered(1, 4)+contract.Numbered(4, 4)))
}

func TestColumnsAreFoundByID(t *testing.T) {
	s := newSite(t)
	first := s.python("t", `from pyiceberg.types import *
rest.create_namespace(T[:-2])
point = pa.struct({"x": pa.int32(), "y": pa.int32()})
rows = pa.Table.from_pylist([{"id": 1, "a": "a", "b": "b", "gone": 1, "l": [{"x": 1, "y": 2}], "m": {"k": {"x": 3, "y": 4}}}],
    pa.schema({"id": pa.int32(), "a": pa.string(), "b": pa.string(), "gone": pa.int32(), "l": pa.list_(point), "m": pa.map_(pa.string(), point)}))
t = rest.create_table(T, rows.schema, properties={"format-version": "1"})
t.update_spec().add_identity("id").commit()
t.append(rows)
print(t.current_snapshot().snapshot_id)
t.update_schema().rename_column("a", "c").delete_column("gone").update_column("id", LongType()).rename_column("l.x", "z").delete_column("m.value.x").commit()
t.update_schema().rename_column("b", "a").add_column("gone", IntegerType()).add_column(("l", "x"), IntegerType()).commit()
imported = rest.create_table(T + "i", rows.schema)
pq.write_table(rows, imported.location() + "/plain.parquet")
imported.add_files([imported.location() + "/plain.parquet"])
imported.update_schema().rename_column("a", "c").commit()`)
	const before, after = `{"id":1,"a":"a","b":"b","gone":1,"l":[{"x":1,"y":2}],"m":{"k":{"x":3,"y":4}}}`, `{"id":1,"c":"a","a":"b","l":[{"z":1,"y":2}],"m":{"k":{"y":4}}}`
	s.Must(cmp.Or(s.read("t", `query = "SELECT * FROM t WHERE id = 1"`, after), s.read("t", "use_snapshot_id = "+first, before), s.read("ti", "", strings.Replace(before, `"a":`, `"c":`, 1))))
	s.Must(s.read("t", "table_list = [{ table = t, useSnapshotId = "+first+" }]", before))
	s.Fails("another name of use_snapshot_id", s.read("t", "table_list = [{ table = t, useSnapshotId = 1, use_snapshot_id = 1 }]", ""))
	for range 3 {
		s.Must(s.write(s.Input("schema { fields { id = int } }", `{"id":1}`), "t", "maintenance = true"))
	}
	s.python("t", "assert len(load(T).scan().plan_files()) == 1")
	s.holds("t", after+strings.Repeat(`{"id":1}`, 3), "Java")
}

// The files that a query must skip are deleted.
func TestPruning(t *testing.T) {
	s := newSite(t)
	s.append("t", 1, 40, `iceberg.table.partition-keys = "bucket(name, 4)"`)
	s.append("t", 41, 80, "")
	s.python("t", `t = load(T)
for task in t.scan().plan_files():
    if 25 not in pq.read_table(task.file.file_path)["id"].to_pylist():
        t.io.delete(task.file.file_path)`)
	s.Must(s.read("t", `query = "select * from t where (name = '25' and 41 > id)"`, contract.Numbered(25, 25)))
	s.Fails("no such file", s.read("t", "", ""))
}

func TestTimeTravelAndIncrementalReads(t *testing.T) {
	seeds.Variation(t)
	s := newSite(t)
	for id := range 5 { // the fourth is followed by a compaction
		s.append("t", id, id, "")
	}
	ids := strings.Fields(s.python("t", "for e in load(T).history(): print(e.snapshot_id)"))
	times := strings.Fields(s.python("t", "for e in load(T).history(): print(e.timestamp_ms)"))
	s.Must(s.read("t", "use_snapshot_timestamp = "+times[1], contract.Numbered(0, 1)))
	s.Must(s.read("t", "start_snapshot_id = "+ids[1], contract.Numbered(2, 4)))
	s.Must(s.Reads("", fmt.Sprintf("Iceberg { %s, table_list = [{ namespace = %s, table = t, start_snapshot_id = %s, end_snapshot_id = %s }] }", s.catalog, s.namespace, ids[0], ids[2]), contract.Numbered(1, 2)))
	s.Fails("no snapshot as old as", s.read("t", "use_snapshot_timestamp = 5", ""))
	s.Fails("is not an ancestor", s.read("t", "start_snapshot_id = 5", ""))
	var checks []func(last int)
	var ends []func()
	for strategy, first := range map[string]int{"TABLE_SCAN_THEN_INCREMENTAL": 0, "FROM_EARLIEST_SNAPSHOT": 0, "FROM_LATEST_SNAPSHOT": 4,
		"FROM_SNAPSHOT_ID, start_snapshot_id = " + ids[1]: 1, "FROM_SNAPSHOT_TIMESTAMP, start_snapshot_timestamp = " + times[2]: 2} {
		own := contract.NewShell(t)
		job := own.Job("job.mode = STREAMING, checkpoint.interval = 500", s.block("t", "increment.scan-interval = 500, stream_scan_strategy = "+strategy), "LocalFile { path = out, tmp_path = tmp, file_format_type = json }")
		running := own.Start("run", job)
		checks = append(checks, func(last int) {
			wait.NoError(t, strategy, func() error {
				got, err := contract.Files(own.Dir + "/out")
				return cmp.Or(err, contract.Equal(got, contract.Numbered(first, last)))
			})
			if last == 4 {
				_, _ = running.Process.Kill(), running.Wait()
				running = own.Start("run", job, "--restore", "last")
			}
		})
		ends = append(ends, func() { own.Fails("an incremental read cannot express", running.Wait()) })
	}
	for last := 4; last <= 5; last++ {
		for _, check := range checks {
			check(last)
		}
		s.append("t", last+1, last+1, "")
	}
	s.python("t", `java("equality", T, id=1)`)
	for _, end := range ends {
		end()
	}
}

func TestSourceResumesWithinAFile(t *testing.T) {
	s := newSite(t)
	s.append("t", 1, 3000, "")
	s.Must(s.write(contract.Changes("-D 1 1", "-D 3000 3000"), "t", keyed))
	gate := testbed.NewGate(t, s.Dir, "test")
	gate.HoldAt(2000)
	job := s.Job("checkpoint.interval = 200, read_limit.rows_per_second = 1000", s.block("t", ""), s.block("copy", ""))
	s.Must(s.KilledAt("iceberg.committed", 0, "run", job))
	gate.Release()
	s.Must(s.Run("run", job, "--restore", "last"))
	s.holds("copy", contract.Numbered(2, 2999))
}
