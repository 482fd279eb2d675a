//go:build connectors

package iceberg_test

import (
	"cmp"
	"fmt"
	"os/exec"
	"strings"
	"syscall"
	"testing"

	"seikan/appliance/testbed/contract"
	"seikan/appliance/testbed/lakes"
	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/seeds"
	"seikan/appliance/testbed/wait"
	"seikan/engine/plugin"
)

func TestContract(t *testing.T) {
	s := newSite(t)
	server := parts.Own(t, "iceberg")
	address := server.Env["ICEBERG_URL"]
	own, err := lakes.Start(address)
	s.Must(err)
	defer own.Close()
	const block = `Iceberg { catalog_name = c, iceberg.catalog.config { type = rest, uri = "http://@ADDR@" }, table = "@TABLE@", `
	c := contract.Case{Addr: strings.TrimPrefix(address, "http://"), SaveModes: true, Sink: block, Source: block + "@SCHEMA@", Restart: func() {
		server.Kill()
		server.Start()
	},
		Rows: func(table string) (string, error) {
			return own.Run(`rest.table_exists(%q) and java("read", %[1]q)`, "default."+table)
		}}
	c.Conditions = keyed
	c.Target = contract.InIceberg(own, "default.")
	c.Untested = map[plugin.Promise]string{plugin.Retries: "a table cannot refuse a text"}
	contract.Run(t, c)
	c.Sink, c.Keyed = block+keyed, true
	contract.Run(t, c, "kill")
}

// Java computes the partition and compares the bounds of each value itself, so it finds a row only if Seikan's are right.
func TestTypesPartitionsAndBounds(t *testing.T) {
	seeds.Variation(t)
	const schema = `schema { fields { id = int, l = bigint, "s ü" = string, d = date, ts = timestamp, tz = timestamp_tz, tm = time, b = bytes, ok = boolean, f = double
d9 = "decimal(9,2)", d18 = "decimal(18,2)", d30 = "decimal(30,2)", a = "array<int>", m = "map<string,array<int>>", r { x = int } } }`
	const rows = `{"id":-11,"l":-5000000000,"s ü":"東京/a=b","d":"1969-12-31","ts":"1969-12-31T23:59:59.999999","tz":"1960-01-01T00:00:00Z","tm":"00:00:01","b":"/wA=","ok":false,"f":-0.5,"d9":-1.25,"d18":-1234567890.25,"d30":-3.5,"a":[1,null],"m":{"k":[2]},"r":{"x":1}}
{"id":7,"l":34,"s ü":"","d":"2024-02-29","ts":"2024-02-29T10:00:00","tz":"2024-03-01T00:30:00Z","tm":"23:00:00","b":"AQID","ok":true,"f":1.5,"d9":655.36,"d18":1.28,"d30":7.75,"a":[],"m":{},"r":{}}
{"id":0}`
	usuallyInCatalog(t, "rest", func(s *site) {
		for i, partitions := range []string{"", "id, l, s ü, d, ts, tz, tm, b, ok, f, d30", "year(d), months(ts), day(tz)", "day(d), hour(ts), truncate(id, 10), truncate(s ü, 1), truncate(d9, 50), truncate(b, 1)",
			"bucket(id, 7), bucket(9, l), bucket(s ü, 5), bucket(d, 5), bucket(ts, 5), bucket(tm, 5), bucket(d18, 5), bucket(b, 5)"} {
			name := fmt.Sprint("t", i)
			for range 2 { // the second run rewrites the manifests
				s.Must(s.write(s.Input(schema, rows), name, fmt.Sprintf("%siceberg.table.partition-keys = %q", keyed, partitions)))
			}
			s.holds(name, rows, "Java")
			s.python(name, `
t = load(T)
duck, py = (sorted(x.to_pylist(), key=lambda r: r["id"]) for x in (db.sql(f"FROM iceberg_scan('{t.metadata_location}')").to_arrow_table(), t.scan().to_arrow()))
assert duck == py and str(py[0]["d18"]) == "-1234567890.25", (duck, py)
for row in py[0], py[2]:
    for column, v in list(row.items())[:13]:
        with contextlib.redirect_stdout(io.StringIO()) as found:
            java("read", T, filter=json.dumps({"type": "eq", "term": column, "value": v.hex() if column == "b" else v}, default=plain))
        assert f'"id":{row["id"]},' in found.getvalue(), (T, column, v)`)
			s.Must(s.read(name, "query = \"SELECT id FROM t WHERE id < -10 AND l = -5000000000 AND `s ü` >= '東' AND d = '1969-12-31' AND ts BETWEEN '1969-12-31 23:00:00' AND '1970-01-01 00:00:00' AND d9 IN (-1.25) OR tz IS NULL\"", `{"id":-11} {"id":0}`))
		}
	})
}

func TestEmptyPartitionValuesAreNotNull(t *testing.T) {
	s := newSite(t)
	const row = `{"s":"","b":""}`
	for _, merge := range []string{"true", "false"} {
		for range 2 {
			s.Must(s.write(s.Input("schema { fields { s = string, b = bytes } }", row), merge, `iceberg.table.partition-keys = "s, b", iceberg.table.write-props { commit.manifest-merge.enabled = `+merge+" }"))
		}
		s.Must(contract.Equal(s.python(merge, `for c in "sb": java("read", T, filter=json.dumps({"type": "eq", "term": c, "value": ""}))`), strings.Repeat(row, 4)))
	}
}

func TestCompactionKeepsRowIDs(t *testing.T) {
	s := newSite(t)
	const query = `print(len(load(T).scan().plan_files()), db.sql(f"SELECT id, _row_id, _last_updated_sequence_number FROM iceberg_scan('{load(T).metadata_location}') WHERE id < 6 ORDER BY id").fetchall())`
	for i := range 3 {
		s.append("t", 2*i, 2*i+1, version3)
	}
	before := s.python("t", query)
	s.append("t", 6, 6, "")
	if s.python("t", query) != "1"+before[1:] {
		t.Errorf("files and rows: %s became %s", before, s.python("t", query))
	}
}

func TestChangesInEachFormOfDelete(t *testing.T) {
	usuallyInCatalog(t, "hadoop", func(s *site) {
		for name, options := range map[string]string{"position": "multi_table_sink_replica = 1", "vector": version3, "equality": "delete_mode = equality", "partitioned": `iceberg.table.partition-keys = "truncate(name, 1)"`} {
			options, readers := keyed+expireAll+options, lakes.Readers
			if name == "equality" {
				readers = readers[:2]
			}
			s.append(name, 1, 30, options)
			for i := range 5 {
				s.Must(s.write(contract.Changes(fmt.Sprintf("-D %d null", 30-i), fmt.Sprintf("+I %d x", 40+i), "+U 1 a", "-U 1 a", "+U 1 moved", fmt.Sprintf("-D %d null", 38+i)), name, options))
				if i%2 == 0 {
					rows := `{"id":1,"name":"moved"}` + contract.Numbered(2, 29-i)
					for id := max(40, 39+i); id <= 40+i; id++ {
						rows += fmt.Sprintf(`{"id":%d,"name":"x"}`, id)
					}
					s.holds(name, rows, readers...)
				}
				if i == 0 {
					s.python(name, fmt.Sprintf(`assert (load(T).current_snapshot().summary["total-equality-deletes"] != "0") == (%q == "equality")`, name))
				}
			}
			s.python(name, noOrphans+"\nassert len(t.snapshots()) <= 2")
		}
	})
}

func TestNewTablesHaveALimitedHistory(t *testing.T) {
	seeds.Variation(t)
	s := newSite(t)
	s.append("chosen", 0, 0, expireAll)
	s.python("chosen", `assert "seikan.max-snapshots" not in load(T).properties`)
	s.append("t", 0, 0, "")
	s.python("t", `assert load(T).properties["seikan.max-snapshots"] == "500"
load(T).transaction().remove_properties("seikan.max-snapshots").commit_transaction()`) // as in a table of release 0.3.0
	s.append("t", 0, 0, "schema_save_mode = RECREATE_SCHEMA")
	s.append("t", 9, 9, "iceberg.table.commit-branch = audit")
	s.append("t", 1, 1, "")
	s.python("t", `t = load(T)
assert "seikan.max-snapshots" not in t.properties and len(t.snapshots()) == 4
t.manage_snapshots().create_tag(t.current_snapshot().snapshot_id, "early").commit()
with t.transaction() as x:
    for _ in range(22):
        x.append(t.schema().as_arrow().empty_table())`)
	s.append("t", 2, 2, "")
	s.python("t", "assert len(load(T).snapshots()) >= 27")
	s.append("t", 3, 3, "iceberg.table.write-props { seikan.max-snapshots = 2 }")
	s.python("t", noOrphans+`
assert len(t.snapshots()) == 6, len(t.snapshots())
assert sum(key.startswith("seikan.committed.") for key in t.properties) == 6`)
	s.holds("t", contract.Numbered(0, 3))
	s.Must(s.read("t", "ref = early", contract.Numbered(0, 1)))
	s.Must(s.read("t", "ref = audit", contract.Numbered(0, 0)+contract.Numbered(9, 9)))
}

func TestMaintenanceOfOtherTablesIsOptIn(t *testing.T) {
	s := newSite(t)
	s.python("t", `rest.create_namespace(T[:-2])
rest.create_table(T, pa.schema({"ID": pa.int64(), "name": pa.string()}), properties={"history.expire.max-snapshot-age-ms": "0"})`)
	s.Fails("no column id", s.Writes(contract.Numbered(1, 1), s.block("t", "case_sensitive = true")))
	s.python("t", `load(T).update_schema().rename_column("ID", "id").commit()`)
	for i := range 4 {
		s.append("t", i, i, "iceberg.table.config { a = b }")
	}
	s.append("t", 9, 9, "iceberg.table.commit-branch = audit")
	s.python("t", `t = load(T)
assert len(t.snapshots()) == 5 and len(t.scan().plan_files()) == 4
t.manage_snapshots().create_tag(t.history()[1].snapshot_id, "early").commit()`)
	s.append("t", 4, 4, "maintenance = true")
	s.python("t", noOrphans+"\nassert len(t.snapshots()) == 3 and len(t.scan().plan_files()) == 1")
	s.holds("t", contract.Numbered(0, 4))
	s.Must(cmp.Or(s.read("t", "ref = early", contract.Numbered(0, 1)), s.read("t", "ref = audit", contract.Numbered(0, 3)+contract.Numbered(9, 9))))
}

// Another job compacts and expires everything between the kill and the restore.
func TestACommitIsAppliedOnceDespiteOtherWriters(t *testing.T) {
	usuallyInCatalog(t, "rest", func(s *site) {
		other := *s
		other.Shell = contract.NewShell(s.t)
		for i, point := range []string{"writer.prepared", "iceberg.commit", "iceberg.committed"} {
			name := fmt.Sprint("t", i)
			other.append(name, 1, 3, expireAll)
			job := s.Job("", s.Input(contract.SimpleSchema, contract.Numbered(7, 7)), s.block(name, ""))
			want := contract.Numbered(1, 7)
			if point == "iceberg.commit" {
				job = s.Job("", contract.Changes("-D 1 1", "+I 7 7"), s.block(name, keyed))
				want = contract.Numbered(2, 7)
			}
			s.Must(s.KilledAt(point, 0, "run", job))
			for id := 4; id <= 6; id++ {
				other.append(name, id, id, "")
			}
			s.Must(s.Run("run", job, "--restore", "last"))
			s.holds(name, want)
		}
	})
}

func TestATableThatWasRecreatedBeforeARestoreIsReported(t *testing.T) {
	s := newSite(t)
	other := *s
	other.Shell = contract.NewShell(t)
	job := func(pause int) string {
		source := fmt.Sprintf("FakeSource { row.num = 3, split.num = 3, split.read-interval = %d, %s }", pause, contract.SimpleSchema)
		return s.Job("job.mode = STREAMING, checkpoint.interval = 100", source, s.block("t", ""))
	}
	running := s.Start("run", job(3_600_000))
	wait.For(t, "the first row is committed", func() bool {
		rows, _ := session.Read(lakes.Readers[0], s.name("t"))
		return strings.Contains(rows, "id")
	})
	s.Must(running.Process.Signal(syscall.SIGTERM))
	_ = running.Wait() // its savepoint has no pending commit
	other.append("t", 9, 9, recreated)
	s.Start("run", job(1), "--restore", "last")
	wait.For(t, "the job warns", func() bool {
		return strings.Contains(s.Output(), "dropped and created again since the last checkpoint")
	})
}

func TestCanceledJobLeavesNoFiles(t *testing.T) {
	s := newSite(t)
	s.append("t", 1, 2, "")
	failing := s.Input(contract.SimpleSchema, contract.Numbered(1, 200_000)+"broken")
	s.Fails("broken|line 200001", s.write(failing, "t", "data_save_mode = DROP_DATA, iceberg.table.write-props { write.target-file-size-bytes = 1000 }"))
	s.holds("t", contract.Numbered(1, 2))
	s.python("t", noOrphans)
	s.Fails("would replace table", s.write(s.block("t", ""), "t", "data_save_mode = DROP_DATA"))
	s.Must(s.Writes("", s.block("t", "data_save_mode = DROP_DATA")))
	s.holds("t", "")
}

func TestConcurrentJobsLoseNoCommit(t *testing.T) {
	usuallyInCatalog(t, "hadoop", func(s *site) {
		var running []*exec.Cmd
		for i := range 3 {
			own := contract.NewShell(s.t)
			running = append(running, own.Start("run", own.Job("checkpoint.interval = 100, read_limit.rows_per_second = 500", own.Input(contract.SimpleSchema, contract.Numbered(i*1000, i*1000+999)), s.block("t", ""))))
		}
		for _, c := range running {
			s.Must(c.Wait())
		}
		s.holds("t", contract.Numbered(0, 2999))
	})
}

func TestValuesThatDoNotFitAreRejected(t *testing.T) {
	seeds.Variation(t)
	s := newSite(t)
	s.python("t", `from pyiceberg.types import *
from pyiceberg.schema import Schema
rest.create_namespace(T[:-2])
t = rest.create_table(T, Schema(NestedField(1, "id", IntegerType(), required=True), NestedField(2, "u", UUIDType()), NestedField(3, "f", FixedType(2)), NestedField(4, "r", StructType(NestedField(5, "a", IntegerType(), required=True)))))
t.update_spec().add_field("u", "bucket[4]").commit()`)
	const good = `{"id":1,"u":"f79c3e09-677c-4bbd-a479-3f349cb785e7","f":"/wA=","r":{"a":1}}` + "\n" + `{"id":2}`
	source := s.Input("schema { fields { id = bigint, u = string, f = bytes, r { a = int } } }", good+"\n"+strings.ReplaceAll(`{"id":3000000000} {"u":null} {"id":3,"u":"x"} {"id":4,"f":"AA=="} {"id":5,"r":{}}`, " ", "\n"))
	s.Fails("3000000000 does not fit", s.write(source, "t", ""))
	s.Must(s.Run("run", s.Job("dirty.max-count = 5", source, s.block("t", ""))))
	s.holds("t", good, "Java", "DuckDB")
	const wider = `{"id":3000000000,"r":{"a":1,"b":"x"},"more":true}`
	source = s.Input("schema { fields { id = bigint, r { a = int, b = string }, more = boolean } }", wider)
	s.Fails("no field r.b", s.write(source, "t", ""))
	s.Must(s.write(source, "t", "iceberg.table.schema-evolution-enabled = true"))
	s.holds("t", good+wider, "Java", "DuckDB")
	s.Fails("updates and deletes need a key", s.write(contract.Changes("-D 1 a"), "keyless", ""))
	s.Fails("cannot compute the partition", s.write(contract.Changes("+I 1 a"), "p", `iceberg.table.partition-keys = "day(name)"`))
}

func TestCopyLookAndVerify(t *testing.T) {
	usuallyInCatalog(t, "hadoop", func(s *site) {
		place := "iceberg+" + cmp.Or(s.warehouse, s.url) + "/" + s.namespace + "/t"
		in := s.File(".csv", "id,name\n1,a\n2,b\n")
		job := s.Job("", contract.Changes("+I 1 a", "+I 2 b"), s.block("t", keyed))
		s.Must(cmp.Or(s.Run("copy", in, place, "--key", "id"), s.Run("copy", in, place, "--key", "id"), s.Run("look", place), s.Run("verify", job)))
		s.holds("t", `{"id":1,"name":"a"} {"id":2,"name":"b"}`)
		s.python("t", `java("equality", T, id=2)`)
		s.Fails("only in the source", s.Run("verify", job))
		s.Must(s.Run("copy", s.File(".csv", "id,name\n5,e\n"), place, "--replace"))
		s.holds("t", `{"id":5,"name":"e"}`)
	})
}

func TestCopyRespectsAnExistingTable(t *testing.T) {
	s := newSite(t)
	place := "iceberg+" + s.url + "/" + s.namespace + "/t"
	s.append("t", 1, 1, "")
	s.Must(s.Run("copy", s.File(".csv", "id,name\n1,31.12.2024\n"), place, "--key", "id"))
	s.Fails("would erase the columns name", s.Run("copy", s.File(".csv", "id\n1\n"), place, "--key", "id"))
	s.Fails("would drop all branches", s.Writes("", s.block("t", "iceberg.table.commit-branch = b, schema_save_mode = RECREATE_SCHEMA")))
	s.Must(s.Run("copy", place, "-", "--set", "query=SELECT name FROM t"))
	s.Says("(?m)^31.12.2024")
	s.Must(s.Run("connection", "set", "-m", "local", "lake", "--type", "Iceberg", fmt.Sprintf(`iceberg.catalog.config={"type":"rest","uri":%q,"header.Cookie":"c00kie-value"}`, s.url)))
	s.Must(cmp.Or(s.Run("connection", "list", "-m", "local", "-o", "json"), s.Run("look", "@lake/"+s.name("t"))))
	s.Says(`"address": ?"` + s.url)
	if strings.Contains(s.Output(), "c00kie-value") {
		t.Errorf("the output has the secret:\n%s", s.Output())
	}
}

func TestUpsertAfterAPartitionColumnWasDropped(t *testing.T) {
	s := newSite(t)
	s.Must(s.write(s.Input("schema { fields { id = bigint, name = string, n = int } }", strings.ReplaceAll(contract.Numbered(1, 3), "}", `,"n":1}`)), "t", "iceberg.table.partition-keys = n"))
	s.python("t", `load(T).update_spec().remove_field("n").commit(); load(T).update_schema().delete_column("n").commit()`)
	s.append("t", 3, 4, keyed)
	s.holds("t", contract.Numbered(1, 4), "Java", "PyIceberg")
}

func TestLongDefaultsStayExact(t *testing.T) {
	s := newSite(t)
	s.append("t", 1, 1, version3)
	s.python("t", `from pyiceberg.types import LongType
load(T).update_schema().add_column("n", LongType(), default_value=9007199254740993).commit()`)
	s.Must(s.write(s.Input("schema { fields { id = bigint, more = int } }", `{"id":2}`), "t", "iceberg.table.schema-evolution-enabled = true"))
	s.holds("t", `{"id":1,"name":"1","n":9007199254740993} {"id":2,"n":9007199254740993}`, "Java")
}

func TestExamples(t *testing.T) {
	s := newSite(t)
	example := func(n int) string {
		return contract.Example(t, "iceberg.md", n, "http://localhost:8181", s.url, "shop", s.namespace)
	}
	rows := s.Input("schema { fields { id = bigint, created = timestamp } }", `{"id":1,"created":"2025-06-01T10:00:00"}`+"\n"+`{"id":2,"created":"2026-06-01T10:00:00"}`)
	s.Must(cmp.Or(s.Run("run", s.Job("", rows, example(0))), s.Reads("", example(1), `{"id":2}`)))
}
