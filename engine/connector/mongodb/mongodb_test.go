//go:build connectors

package mongodb_test

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/contract"
	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/pymongo"
	"seikan/appliance/testbed/wait"
	"seikan/engine/connector/mongodb"
	_ "seikan/engine/connector/mongodbcdc"
	"seikan/engine/jobfile/conf"
	"seikan/engine/manage/jobgen"
	"seikan/engine/plugin"
)

func TestMain(m *testing.M) { contract.Main(m) }

func TestMongoDBKeepsTheContract(t *testing.T) {
	t.Parallel()
	server := parts.Own(t, "mongodb")
	py := pymongo.Open(t, server.Env, "parts")
	py.Run(`plain = lambda v: base64.b64encode(v).decode() if isinstance(v, bytes) else (v + datetime.timedelta(hours=12)).date().isoformat()`) // midnight in the machine's zone
	const block = `MongoDB { uri = "mongodb://parts:@PASSWORD@@@ADDR@/?directConnection=true", database = parts, collection = "@TABLE@", `
	target := contract.InMongoDB(py)
	target.Options += ", timestamp_as = date" // overrides the strings of the other checks
	contract.Run(t, contract.Case{Addr: server.Env["MONGODB_ADDR"], Password: server.Env["MONGODB_PASSWORD"], Keyed: true, SaveModes: true, Without: []string{"c_decimal"},
		Sink: block + "upsert-enable = true, primary-key = [id], timestamp_as = string", Source: block + "@SCHEMA@",
		Rows: func(table string) (string, error) {
			return py.Try(`for d in db.` + table + `.find({}, {"_id": 0}): print(json.dumps(d, default=plain))`)
		},
		Target: target,
		Tables: func() (string, error) { return py.Try(`print(db.list_collection_names())`) },
		Refuse: func(table string) error {
			_, err := py.Try(`db.create_collection("` + table + `", validator={"name": {"$ne": "bad"}})`)
			return err
		},
		Restart: func() {
			server.Kill()
			server.Start()
		}})
}

// site is a database of its own.
type site struct {
	*contract.Shell
	t          *testing.T
	py         *pymongo.Session
	root, name string
}

// url returns the URL of the database with a suffix, such as "/orders".
func (s site) url(suffix string) string { return s.root + "/" + s.name + suffix + "?authSource=admin" }

func (s site) block(options string) string {
	return fmt.Sprintf("MongoDB { uri = %q, %s }", s.url(""), options)
}

func TestWithAServer(t *testing.T) {
	t.Parallel()
	env := parts.Own(t, "mongodb").Env
	for name, test := range map[string]func(site){"copies": site.copiesKeepEveryByte, "inference": site.inferenceDropsNothing, "splits": site.splitsHaveEachDocumentOnce,
		"restore": site.aRestoreKeepsColumnsAndPosition, "sink": site.sinkOptions, "guards": site.guards, "manual": site.manual, "named": site.namedConnections,
		"transforms": site.transformsKeepTypes, "exports": site.exportsGetTheirTypes, "merges": site.aCopyKeepsOtherFields, "swaps": site.uniqueValuesAreExchanged, "losses": site.lossesAreAnnounced,
		"deadlines": site.readsWithADeadline, "arrays": site.aKeyDoesNotMatchWithinAnArray, "identical": site.identicalDocumentsAreReported,
		"replace": site.aFailedReplaceKeepsTheOldDocuments, "switch": site.aSwitchSurvivesKills, "first": site.deletingFirstIsAnnounced,
		"cluster": site.aClusterSwitchesOnce, "encodings": site.collectionsKeepTheirEncoding, "ids": site.declaredIDsFindObjectIDs,
		"micros": site.microsecondsAreTruncatedOutsideKeys, "narrow": site.narrowUsersKeepWriting, "cancel": site.cancelingEndsAWrite,
		"absent": site.absentFieldsStayAbsent, "repeated": site.changesReachEachDocumentWithTheirKey,
		"mixed": site.mixedFieldsHaveTheChosenForm, "existing": site.existingTablesNeedNoExtraColumn} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(site{contract.NewShell(t), t, pymongo.Open(t, env, name), env["MONGODB_URL"], name})
		})
	}
}

func (s site) copiesKeepEveryByte() {
	s.py.Run(`ids = [None, 1, "1", ObjectId("a" * 24), "a" * 24, {"a": 1}, 2.5, Binary(b"x" * 16, 4), MinKey(), MaxKey(), DatetimeMS(-2**62), Timestamp(1, 2), Decimal128("1E+6000")]
db["all.types"].insert_many({"_id": v, "v": v, "a.b": [Int64(1), 1, -0.0, Regex("a", "i"), Code("f()")]} for v in ids)
db.create_collection("empty"); db.skipped.insert_one({}); db.large.insert_one({"v": "x" * (2**24 - 100)})`)
	s.Must(s.Run("copy", s.url(""), s.url("2"), "--exclude", "skip*,c*")) // the name of the database does not count
	s.Must(s.Run("copy", s.url("/all.types"), s.url("2/one"), "--replace"))
	s.py.Run(`to = client.copies2
assert sorted(to.list_collection_names()) == ["all.types", "empty", "large", "one"], to.list_collection_names()
assert stored(db["all.types"]) == stored(to["all.types"]) == stored(to.one) and stored(db.large) == stored(to.large)`)
	inserts := s.Job("", s.block(`collection-pattern = "all.*|large", collection-exclude-pattern = large`), s.block("collection = inserted"))
	s.Must(s.Run("run", inserts))
	s.Must(s.Run("run", inserts)) // the same documents are no conflict
	s.Must(s.Run("verify", inserts))
	s.py.Run(`assert stored(db.inserted) == stored(to.one); db.inserted.update_one({"_id": 1}, {"$set": {"v": 2}})`)
	s.Fails("duplicate key", s.Run("run", inserts))
}

func (s site) inferenceDropsNothing() {
	s.py.Run(`db.orders.insert_many({"_id": i, "price": Decimal128("1.25"), "at": DatetimeMS(i), "to": {"city": "Bern"}, "items": [{"n": i}]} for i in range(10001))
db.orders.update_one({"_id": 10000}, {"$set": {"price": "free", "to.zip": 3000, "late": Timestamp(1, 2)}})`)
	s.Must(s.Run("look", s.url("")))
	s.Must(s.Run("look", s.url("/orders")))
	s.Says(`(?is)MongoDB 8.*orders.*decimal\(38, ?2\).*_extra_fields`)
	s.Must(s.Run("copy", s.url("/orders"), "orders.parquet"))
	s.Says("do not fit their column.*price")
	s.Says("a field has no column.*late")
	s.Must(s.Run("copy", "orders.parquet", s.url("/back")))
	s.py.Run(`assert list(db.orders.find().sort("_id")) == list(db.back.find().sort("_id"))`)
	s.Must(s.Run("copy", s.url("/orders"), "sqlite:one.db/orders"))
	s.Must(s.Run("copy", s.url(""), "sqlite:all.db", "--tables", "ord*"))
	s.py.Run(fmt.Sprintf(`import sqlite3
first = lambda file, sql: sqlite3.connect(%q + file).execute(sql).fetchone()
assert first("/one.db", "SELECT count(*), count(to_city), count(_extra_fields) FROM orders") == (10001, 10000, 1)
assert first("/all.db", 'SELECT "to" FROM orders WHERE _id = 10000') == ('{"city":"Bern","zip":3000}',)`, s.Dir))
	s.Fails(`10000.*field price: the string "free" does not fit`, s.Reads("", s.block("collection = orders, schema { fields { price = double } }"), ""))
	s.Must(s.Reads("", s.block(`collection = orders, flat.sync-string = true, match.query = "{_id: 1}", match.projection = "{to: 1}"`), `{"data":"{\"_id\":1,\"to\":{\"city\":\"Bern\"}}"}`))
}

func (s site) existingTablesNeedNoExtraColumn() {
	s.py.Run(fmt.Sprintf(`import sqlite3
shop = sqlite3.connect(%q + "/shop.db")
shop.execute("CREATE TABLE a (_id integer PRIMARY KEY, n integer)")
rows = lambda table: shop.execute("SELECT * FROM " + table).fetchall()
db.a.insert_many([{"_id": 1, "n": 1}, {"_id": 2, "n": 2}]); db.b.insert_one({"_id": 1})`, s.Dir))
	s.Must(s.Run("copy", s.url("/a"), "sqlite:shop.db/a"))
	s.Must(s.Run("copy", s.url(""), "sqlite:shop.db"))
	s.py.Run(`assert rows("a") == [(1, 1), (2, 2)] and rows("b") == [(1, None)]; db.a.insert_one({"_id": 3, "n": "none"})`)
	s.Fails("(?s)field n: no column holds.*--evolve", s.Run("copy", s.url("/a"), "sqlite:shop.db/a"))
	s.py.Run(`db.a.replace_one({"_id": 3}, {"x.y": 1})`)
	s.Fails("field x.y: no column holds", s.Run("copy", s.url("/a"), "sqlite:shop.db/a"))
	s.Must(s.Reads("", s.block(`collection = b, without-extra-fields = ["existing.b"]`), `{"_id":1}`))
	s.Must(s.Run("copy", s.url("/a"), "sqlite:shop.db/a", "--evolve"))
	s.py.Run(`assert rows("a")[2] == (3, None, '{"x.y":1}'), rows("a")`)
}

func (s site) mixedFieldsHaveTheChosenForm() {
	s.py.Run(`db.a.insert_many([{"_id": 1, "n": 1, "s": "a"}, {"_id": 2, "n": 2, "s": "b"}, {"_id": "x", "n": "none", "s": 3}])`)
	source := s.block(`collection = a, mixed-types = usual, json-fields = ["mixed.a.s"]`)
	s.Must(s.Reads("", source, `{"_id":"1","n":1,"s":"\"a\""}
{"_id":"2","n":2,"s":"\"b\""}
{"_id":"x","s":"3","_extra_fields":"{\"n\":\"none\"}"}`))

	const to, doubled = "sqlite:all.db", "_id in another form.*--replace"
	s.Must(s.Run("copy", s.url(""), to))
	s.Fails(doubled, s.Run("copy", s.url(""), to, "--set", "mixed-types=json"))
	s.py.Run(`db.a.insert_many({"_id": "user%d" % i} for i in range(5))`) // the usual type of the key changes
	s.Fails(doubled, s.Run("copy", s.url(""), to))
	s.Must(s.Run("copy", s.url(""), to, "--replace"))
	s.Must(s.Run("copy", s.url(""), to))
}

func (s site) splitsHaveEachDocumentOnce() {
	s.py.Run(`db.create_collection("collated", collation={"locale": "de", "strength": 2}); db.create_collection("clustered", clusteredIndex={"key": {"_id": 1}, "unique": True})
db.create_collection("view", viewOn="plain", pipeline=[])
for name in "plain", "collated", "clustered":
    db[name].insert_many({"_id": [i, "aB"[i % 2] + str(i), ObjectId(), {"a": i}, i + .5][i % 5], "k": [i, i, i, None, [i, 900 - i], "x"][i % 6], "id": i, "name": str(i)} for i in range(1, 901))`)
	for _, options := range []string{"plain", "collated", "clustered", "view", "plain, partition.split-key = k, cursor.no-timeout = false, max.time-min = 1", `collated, match.query = "{id: {$gt: 0}}"`} {
		s.t.Log(options)
		s.Must(s.Reads("parallelism = 4", s.block("partition.split-size = 4000, fetch.size = 20, "+contract.SimpleSchema+", collection = "+options), contract.Numbered(1, 900)))
	}
}

func (s site) aRestoreKeepsColumnsAndPosition() {
	s.py.Run(`db.a.insert_many({"_id": i, "n": i} for i in range(3000)); db.a.aggregate([{"$out": "b"}])`)
	for _, name := range []string{"a", "b"} {
		gate := testbed.NewGate(s.t, s.Dir, "test")
		gate.HoldAt(1500)
		job := s.Job("checkpoint.interval = 200, checkpoint.timeout = 120000, read_limit.rows_per_second = 1000", s.block("collection = "+name), "LocalFile { path = "+name+", tmp_path = tmp, file_format_type = json }")
		running := s.Start("run", job)
		wait.For(s.t, "a file is committed", func() bool {
			rows, _ := contract.Files(s.Dir + "/" + name)
			return rows != ""
		})
		_, _ = running.Process.Kill(), running.Wait()
		gate.Release()
		if name == "b" {
			s.py.Run(`db.b.drop(); db.create_collection("b")`)
			s.Fails("dropped, renamed or replaced", s.Run("run", job, "--restore", "last"))
			continue
		}
		s.py.Run(`db.a.update_one({"_id": 2999}, {"$set": {"new": 1}})`)
		s.Must(s.Run("run", job, "--restore", "last"))
		s.Holds(s.Dir+"/a", s.py.Run(`for i in range(3000): print(json.dumps({"_id": i, "n": i, "_extra_fields": '{"new":1}' if i == 2999 else None}))`))
	}
}

func (s site) sinkOptions() {
	s.Env = []string{"TZ=Asia/Shanghai"}
	const schema = `schema { fields { id = int, d = "decimal(38,2)", at = timestamp } }`
	write := func(row, options string) error {
		return s.Run("run", s.Job("", s.Input(schema, row), s.block("collection = a, "+options)))
	}
	const row, upsert = `{"id":1,"d":-12345678901234567890123456789012.34,"at":"2024-01-01T08:00:00.123456"}`, "upsert-enable = true, primary-key = [id], timestamp_as = truncated_date"
	s.Fails("only milliseconds", write(row, "retry.max = 1, retry.interval = 10, buffer-flush.max-rows = -1, buffer-flush.interval = -1"))
	s.Fails("34 significant digits", write(`{"d":123456789012345678901234567890123.45}`, "multi_table_sink_replica = 1, schema_save_mode = IGNORE"))
	s.Fails("best-effort", write(row, "transaction = true"))
	s.Fails("must not be null", write(`{"d":1}`, upsert))
	s.py.Run(`db.a.insert_one({"id": 1, "own": True})`)
	s.Must(write(row, upsert+", transaction = true"))
	s.py.Run(`assert db.a.count_documents({"own": True, "d": Decimal128("-12345678901234567890123456789012.34"), "at": DatetimeMS(1704067200123)}) == 1`)
	s.Must(write(row, upsert+", write_mode = replace"))
	s.py.Run(`assert "own" not in db.a.find_one()`)
	s.Must(s.Reads("", s.block("collection = a, "+schema), strings.Replace(row, ".123456", ".123", 1)))

	s.Must(s.Run("run", s.Job("", contract.Changes("+I 1 a", "+I 2 b", "-U 1 a", "+U 1 c", "-D 2 b"), s.block("collection = b, primary-key = [id]"))))
	s.py.Run(`assert list(db.b.find({}, {"_id": 0})) == [{"id": 1, "name": "c"}]`)
	s.Must(s.Writes(contract.Numbered(1, 1), s.block("collection = b, "+upsert)))
	s.Says("no unique index.*sink.b")
	s.py.Run(`db.twice.insert_many([{"id": 1}, {"id": 2}, {"other": 1}, {"other": 2}])`)
	twice := s.Job("", s.Input(contract.SimpleSchema, contract.Numbered(1, 1)), s.block("collection = twice, "+upsert))
	s.Must(s.Run("run", twice, "--strict"))
	s.py.Run(`db.twice.insert_one({"id": 1})`)
	s.Fails("several documents with the same key", s.Run("run", twice, "--strict"))
	s.Fails("no key for upserts", s.Writes(contract.Numbered(1, 1), s.block("collection = b, upsert-enable = true")))
	s.Must(s.Run("copy", s.File(".csv", "id,name\n2,d\n"), s.url("/b")))
	s.py.Run(`assert db.b.count_documents({}) == 2`)
	s.Fails("need primary-key", s.Run("run", s.Job("", contract.Changes("-D 1 c"), s.block("collection = b"))))
}

func (s site) guards() {
	s.py.Run(`db.a.insert_one({"_id": 1}); db.create_collection("view", viewOn="a", pipeline=[])
db.command("createRole", "narrow", privileges=[{"resource": {"db": "guards", "collection": "a"}, "actions": ["find"]}], roles=[])
db.command("createUser", "ann", pwd="p%z @/+:", roles=["narrow"])`)
	wipe := strings.Replace(s.block("collection = a, data_save_mode = DROP_DATA"), "127.0.0.1", "localhost", 1)
	for _, name := range []string{"a", "view"} {
		s.Fails("collection guards."+name, s.Run("run", s.Job("", s.block("collection = "+name), wipe)))
	}
	s.Fails("same database", s.Run("copy", s.url(""), s.url("")))
	s.Fails("overwrite what it reads", s.Run("copy", s.url("/a"), s.url("/a")))
	s.Fails("does not exist", s.Run("copy", s.url("/missing"), "out.csv"))
	s.Fails("no table matches typo", s.Run("copy", s.url(""), "out/", "--tables", "a,typo"))
	s.Must(s.Reads("", fmt.Sprintf(`MongoDB { uri = "%s/guards", username = ann, password = "p%%z @/+:", collection = a }`, s.root), `{"_id":1}`))
}

func (s site) manual() {
	example := func(n int) string { return contract.Example(s.t, "mongodb.md", n, "mongodb://localhost:27017", s.root) }
	s.Must(s.Writes(contract.Numbered(1, 3), example(0)))
	s.Must(s.Reads("", example(1), contract.Numbered(2, 3)))
}

func (s site) namedConnections() {
	s.py.Run(`db["fs.files"].insert_one({"_id": 1}); db.fs_files.insert_one({})`)
	endpoint := func(name, uri string) jobgen.Endpoint {
		s.Must(s.Run("connection", "set", name, "--type", "MongoDB", "uri="+uri))
		p, err := jobgen.NamedEndpoint(name, plugin.FindSpec("source", "MongoDB"), conf.ObjectOf("uri", uri), "")
		s.Must(err)
		return p
	}
	from := endpoint("server", s.root)
	to := endpoint("target", s.url("2"))
	found, err := from.Catalog(s.t.Context(), plugin.Job{}, true)
	s.Must(err)
	if !found.Follows || !strings.Contains(fmt.Sprint(found.Tables), "named.fs.files") {
		s.t.Errorf("New job offers %+v", found)
	}
	for command, follow := range map[string]bool{"run": false, "check": true} {
		text, err := jobgen.Guided{Name: "guided", Tables: []string{"named.fs.files"}, Follow: follow}.Text(s.t.Context(), from, to)
		s.Must(cmp.Or(err, s.Run(command, s.File(".conf", text))))
	}
	s.py.Run(`assert client.named2.list_collection_names() == ["fs.files"] and stored(client.named2["fs.files"]) == stored(db["fs.files"])`)
	s.Must(s.Run("look", "@target/fs.files"))
}

func (s site) transformsKeepTypes() {
	s.py.Run(`o = ObjectId(); db.a.insert_one({"n": {"o": o, "os": str(o), "items": [{"_id": o}]}, "refs": [o], "mixed": [1, "x"], "u": Binary(b"x" * 16, 4)})`)
	s.Must(s.Run("copy", s.url("/a"), s.url("/b"), "--query", "SELECT _id, n, refs, mixed, u FROM a"))
	s.py.Run(`assert db.a.find_one() == db.b.find_one(), db.b.find_one()`)
	job := s.File(".conf", fmt.Sprintf("env {}\nsource { %s }\ntransform { Sql { query = \"SELECT * FROM a\" } }\nsink { %s }", s.block("collection = a"), s.block("collection = b")))
	s.Must(s.Run("verify", job))
	s.py.Run(`db.b.update_one({}, {"$set": {"n.o": str(o)}})`)
	s.Fails("1 row with differences", s.Run("verify", job))
}

func (s site) exportsGetTheirTypes() {
	s.py.Run(`db.a.insert_many({"at": DatetimeMS(5), "born": DatetimeMS(i), "d": Decimal128("1.10"), "n": [Int64(2**60), 1][i > 0], "b": b"x", "refs": [ObjectId()]} for i in (-1, 1))`)
	for _, mode := range []string{"RELAXED", "CANONICAL"} {
		s.Must(s.Run("copy", s.File(".jsonl", s.py.Run(`for d in db.a.find(): print(json_util.dumps(d, json_options=json_util.`+mode+`_JSON_OPTIONS))`)), s.url("/b"), "--replace"))
		s.py.Run(`assert list(db.a.find().sort("_id")) == list(db.b.find().sort("_id")), list(db.b.find())`)
	}
}

func (s site) aCopyKeepsOtherFields() {
	s.py.Run(`db.a.insert_one({"_id": 7, "id": 1, "own": True})`)
	s.Must(s.Run("copy", s.File(".csv", "id,price\n1,5\n"), s.url("/a"), "--key", "id"))
	s.Must(s.Run("copy", s.File(".csv", "_id,id,a.b\n8,1,$x\n9,2,y\n"), s.url("/a"), "--key", "id"))
	s.py.Run(`assert list(db.a.find()) == [{"_id": 7, "id": 1, "own": True, "price": 5, "a.b": "$x"}, {"_id": 9, "id": 2, "a.b": "y"}], list(db.a.find())`)
}

func (s site) aKeyDoesNotMatchWithinAnArray() {
	s.py.Run(`db.a.insert_one({"id": [1, 2], "name": "both"})`)
	s.Must(s.Run("run", s.Job("", contract.Changes("+I 1 a", "-D 2 b"), s.block("collection = a, upsert-enable = true, primary-key = [id]"))))
	s.py.Run(`assert list(db.a.find({}, {"_id": 0})) == [{"id": [1, 2], "name": "both"}, {"id": 1, "name": "a"}], list(db.a.find())`)
}

func (s site) identicalDocumentsAreReported() {
	s.py.Run(`db.a.insert_one({"tag": ["x", "x"]}); db.create_collection("view", viewOn="a", pipeline=[{"$unwind": "$tag"}])`)
	s.Must(s.Run("copy", s.url("/view"), s.url("/b")))
	s.Says(`(?s)identical documents.*identical\.b.*match\.projection`)
	s.Must(s.Run("copy", s.url("/view"), s.url("/c"), "--strict", "--set", "match.projection={_id: 0}"))
	s.py.Run(`assert db.c.count_documents({"tag": "x"}) == 2`)
}

func (s site) changesReachEachDocumentWithTheirKey() {
	s.py.Run(`for c in db.merged, db.replaced: c.insert_many({"_id": i, "id": i // 2, "name": "old", "own": 1} for i in range(2, 8))`)
	changes := contract.Changes("-U 1 old", "+U 1 new", "-D 2 old", "+I 4 new")
	s.Must(s.Run("run", s.Job("", changes, s.block("collection = merged, primary-key = [id]"))))
	s.Must(s.Run("run", s.Job("", changes, s.block("collection = replaced, primary-key = [id], upsert-enable = true, write_mode = replace"))))
	s.py.Run(`for c, own in (db.merged, 1), (db.replaced, None):
    got = [(d["_id"], d["name"], d.get("own")) for d in c.find({"id": {"$lt": 4}})]
    assert got == [(2, "new", own), (3, "new", own), (6, "old", 1), (7, "old", 1)], got
    assert [d["name"] for d in c.find({"id": 4, "_id": {"$type": "objectId"}})] == ["new"]`)

	s.py.Run(`db.ids.insert_many({"_id": i, "id": min(i // 2, 3) + i // 7, "name": "old"} for i in range(2, 8))`)
	withIDs := s.Input("schema { fields { _id = int, id = int, name = string } }",
		`{"_id":2,"id":1,"name":"new"}`+"\n"+`{"_id":6,"id":3,"name":"new"}`)
	s.Must(s.Run("run", s.Job("", withIDs, s.block("collection = ids, primary-key = [id], upsert-enable = true, write_mode = replace"))))
	s.Says(`reached only one of several documents`)

	deletes := s.Job("", contract.Changes("-D 1 old", "-D 2 old", "-D 3 old"), s.block("collection = old, primary-key = [id]"))
	s.Use(testbed.At(s.t, "79a65160"))
	s.Must(s.Run("run", deletes, "--name", "old"))
	s.Use(testbed.Failpoints(s.t))
	s.py.Run(`db.old.insert_many([{"id": 1}, {"id": 1}, {"id": 2}])`)
	s.Must(s.Run("run", deletes, "--name", "old", "-o", "json"))
	s.Says(`"code": *"changes_missed"[^}]*"count": *1\b`)
	s.py.Run(`assert db.old.count_documents({}) == 1`)
}

func (s site) uniqueValuesAreExchanged() {
	s.py.Run(`db.a.insert_many({"_id": i, "u": 3} for i in (1, 2)); db.b.insert_many({"_id": i, "u": i, "old": 1} for i in (1, 2, 3)); db.b.create_index("u", unique=True); before = stored(db.b)`)
	s.Fails("duplicate key", s.Run("copy", s.url("/a"), s.url("/b")))
	s.py.Run(`assert stored(db.b) == before; db.a.update_many({}, [{"$set": {"u": {"$subtract": [3, "$_id"]}}}])`)
	s.Must(s.Run("copy", s.url("/a"), s.url("/b")))
	s.py.Run(`assert stored(db.b) == stored(db.a) + before[2:]`)
}

func (s site) lossesAreAnnounced() {
	s.py.Run(`db.create_collection("a", capped=True, size=4096, collation={"locale": "en", "strength": 2})`)
	s.Must(s.Run("copy", s.File(".csv", "id,at\na,2024-01-01T00:00:00.0001Z\n"), s.url("/a"), "--key", "id,at", "--set", "timestamp_as=truncated_date"))
	s.Says("(?s)less than a millisecond.*is capped.*has a collation")
	s.Must(s.Run("check", s.Job("job.mode = STREAMING", fmt.Sprintf("MongoDB-CDC { uri = %q, collection = [a], schema { fields { id = string } } }", s.url("")), "Console {}")))
	s.Says("lacks _id")
}

// readsWithADeadline infers columns as the console does, within a time limit.
func (s site) readsWithADeadline() {
	s.py.Run(`db.c.insert_one({"_id": 1})`)
	s.Must(s.Reads("", fmt.Sprintf("MongoDB { uri = %q, collection = c, schema { fields { _id = int } } }", s.url("")+"&timeoutMS=600000"), `{"_id":1}`))
	ctx, cancel := context.WithTimeout(s.t.Context(), time.Hour)
	defer cancel()
	factory, _ := plugin.FindSource("MongoDB")
	opts, problems := factory.Spec.Parse(conf.ObjectOf("uri", s.url(""), "collection", "c"))
	s.Must(problems.Err())
	source, err := factory.New(ctx, plugin.Job{Log: slog.New(slog.DiscardHandler)}, opts)
	s.Must(err)
	if source.Tables()[0].Index("_id") < 0 {
		s.t.Errorf("columns: %v", source.Tables()[0].Names())
	}
}

// The server itself gives up a find whose client has gone, but not a write.
func (s site) cancelingEndsAWrite() {
	s.py.Run(`db.c.insert_many({"_id": i} for i in range(1000))`)
	factory, _ := plugin.FindSource("MongoDB")
	opts, problems := factory.Spec.Parse(conf.ObjectOf("uri", s.url(""), "collection", "c"))
	s.Must(problems.Err())
	server, err := mongodb.NewServer(plugin.Job{}, opts, "uri", s.url(""))
	s.Must(err)
	ctx, cancel := context.WithCancel(s.t.Context())
	defer cancel()
	failed := make(chan error, 1)
	go func() {
		failed <- server.Do(ctx, func(c mongodb.Client) error {
			_, err := c.Database(s.name).Collection("c").DeleteMany(ctx, map[string]string{"$where": "sleep(1000) || false"})
			return err
		})
	}()
	await := func(want string) {
		wait.For(s.t, want+" operations on the server", func() bool {
			const count = `print(len(client.admin.command("currentOp", ns=db.name + ".c", op="remove")["inprog"]))`
			return strings.TrimSpace(s.py.Run(count)) == want
		})
	}
	await("1")
	cancel()
	if <-failed == nil {
		s.t.Error("the write has succeeded")
	}
	await("0")
}
