//go:build connectors

package mongodb_test

import (
	"fmt"
	"strings"

	"seikan/appliance/testbed/contract"
	"seikan/appliance/testbed/parts"
)

// typedRows has a key with a UUID and a date, and a local time that does not exist in Europe/Berlin.
const typedRows = `CREATE TABLE t (id uuid, day date, doc jsonb, ids uuid[], at timestamp(3), PRIMARY KEY (id, day));
INSERT INTO t VALUES ('01234567-89ab-cdef-0123-456789abcdef', '2024-02-29',
	'{"a": {"$oid": "x", "$ref": "y"}, "n": [1, 0.5, 18446744073709551616]}', '{01234567-89ab-cdef-0123-456789abcdef}', NULL);
CREATE TABLE skipped AS SELECT id, timestamp '2024-03-31 02:30' AS at FROM t`

const expectedForms = `text = "01234567-89ab-cdef-0123-456789abcdef"; key = Binary.from_uuid(uuid.UUID(text))
utc = lambda *parts: datetime.datetime(*parts, tzinfo=datetime.timezone.utc)
doc = {"a": {"$oid": "x", "$ref": "y"}, "n": [1, 0.5, Decimal128("18446744073709551616")]}
def has(name, native, **fields):
    found = list(db[name].find({}, {"_id": 0} | dict.fromkeys(fields, 1)))
    assert found == [fields] and ("_seikan_native_types" in db[name].index_information()) == native, found
is_native = lambda name: has(name, True, id=key, day=utc(2024, 2, 29), doc=doc, ids=[key])
is_old = lambda name: has(name, False, id=text, day=utc(2024, 2, 28, 23), ids=[text])`

func (s site) collectionsKeepTheirEncoding() {
	env := parts.Own(s.t, "postgres").Env
	postgres, _, _ := strings.Cut(env["POSTGRES_URL"], "?")
	_, err := contract.Client("psql", postgres, "-v", "ON_ERROR_STOP=1", "-c", typedRows)
	s.Must(err)
	s.py.Run(expectedForms)
	s.Env = []string{"TZ=Europe/Berlin"}
	copyTo := func(collection string, flags ...string) error {
		return s.Run(append([]string{"copy", postgres + "/t", s.url("/" + collection)}, flags...)...)
	}
	verify := func(collection string, flags ...string) error {
		const jdbc = `Jdbc { url = "jdbc:postgresql://%s/parts", user = %s, password = %q, table_path = public.t }`
		source := fmt.Sprintf(jdbc, env["POSTGRES_ADDR"], env["POSTGRES_USER"], env["POSTGRES_PASSWORD"])
		job := s.Job("", source, s.block("upsert-enable = true, collection = "+collection))
		return s.Run(append([]string{"verify", job}, flags...)...)
	}

	s.Must(copyTo("new", "--strict"))
	s.Must(copyTo("new", "--strict", "--types", "compatible"))
	s.py.Run(`is_native("new")`)
	s.Must(copyTo("new", "--types", "compatible", "--replace"))
	s.py.Run(`is_native("new"); db.new.update_one({}, {"$set": {"doc.n.0": 2}})
db.new.insert_one({"id": key, "day": utc(2020, 1, 1)})`)
	s.Fails("2 rows with differences", verify("new"))
	s.Must(verify("new", "--repair", "--yes"))
	s.py.Run(`is_native("new"); db.create_collection("empty")`)
	s.Must(s.Run("copy", postgres+"/skipped", s.url("/empty"), "--strict"))
	s.py.Run(`has("empty", True, id=key, at=utc(2024, 3, 31, 2, 30))`)

	s.Must(copyTo("old", "--types", "compatible"))
	s.Must(copyTo("old"))
	s.py.Run(`is_old("old")`)
	s.Says("UUIDs are stored as string")
	s.Says("time zone of the process")
	s.Must(copyTo("old", "--set", "schema_save_mode=RECREATE_SCHEMA"))
	s.py.Run(`is_old("old")`)
	s.Must(verify("old"))

	// The job deletes first, and so loses the documents that show the forms.
	s.py.Run(`db.create_collection("own", capped=True, size=4096); db.own.insert_one({"id": key, "doc": {}})`)
	s.Must(copyTo("own", "--types", "compatible", "--replace"))
	s.py.Run(`has("own", False, id=key, doc=doc, ids=[text])`)
}

func (s site) declaredIDsFindObjectIDs() {
	s.py.Run(`o = ObjectId(); db.a.insert_one({"_id": o, "name": "new", "to": {"o": o}}); db.b.insert_one({"_id": o, "to": {}})
db.c.insert_many([{"_id": i == 1200 and str(o) or ObjectId()} for i in range(2400)])`)
	job := func(collection string) string {
		source := s.block("collection = a, schema { fields { _id = string, name = string, to = string } }")
		return s.Job("", source, s.block("upsert-enable = true, collection = "+collection))
	}
	s.Must(s.Run("run", job("b"), "--strict"))
	s.py.Run(`assert list(db.b.find()) == list(db.a.find()), list(db.b.find())`)
	s.Must(s.Run("verify", job("b")))
	s.Must(s.Run("run", job("c"))) // an earlier release has written the key as text, beyond the sample
	s.py.Run(`assert db.c.count_documents({}) == 2400 and db.c.find_one({"name": "new"})["_id"] == str(o)`)
	s.Says("finds only one of these forms")
	s.Says("reads an ObjectId as its text")

	s.py.Run(`db.a.delete_many({}); db.a.insert_one({"_id": {"n": -1}, "name": "new"})
db.d.insert_many([{"_id": i == 1200 and '{"n":-1}' or {"n": i}} for i in range(2400)])`)
	s.Must(s.Run("run", job("d")))
	s.py.Run(`assert db.d.count_documents({}) == 2400 and db.d.find_one({"name": "new"})["_id"] == '{"n":-1}'`)
}

func (s site) microsecondsAreTruncatedOutsideKeys() {
	file := s.File(".csv", "id,at\n1,2024-01-01T00:00:00.001999Z\n2,2024-01-01T00:00:00.001Z\n")
	s.Must(s.Run("copy", file, s.url("/a"), "--key", "id", "-o", "json"))
	s.Says(`"code": *"values_rounded"[^}]*"column": *"at"[^}]*"count": *1\b`)
	s.py.Run(`assert [d["at"].microsecond for d in db.a.find()] == [1000, 1000]`)
	source := s.Input(`schema { fields { id = int, at = timestamp_tz, all = "array<timestamp_tz>" } }`,
		`{"id":1,"at":"2024-01-01T00:00:00.001999Z","all":["1960-01-01T00:00:00.001999Z"]}`)
	job := s.Job("", source, s.block("collection = c, primary-key = [id], rounding = ALLOW"))
	s.Must(s.Run("run", job))
	s.Must(s.Run("verify", job))
	s.Says("lower precision of the target: a(t, all|ll, at)")
	s.py.Run(`db.c.update_one({}, {"$set": {"at": DatetimeMS(1704067200002)}})`)
	s.Fails("1 row with differences", s.Run("verify", job))
	s.Fails("a key must stay exact", s.Run("copy", file, s.url("/b"), "--key", "at"))
	s.Must(s.Run("copy", file, s.url("/b"), "--key", "at", "--set", "timestamp_as=string", "--replace", "--strict"))
	s.py.Run(`assert db.b.count_documents({"at": {"$type": "string"}}) == db.b.count_documents({}) == 2`)
}

func (s site) narrowUsersKeepWriting() {
	s.py.Run(`db.create_collection("inserts"); db.create_collection("indexes")
def add(name, *actions):
    db.command("createRole", name, privileges=[{"resource": {"db": db.name, "collection": name}, "actions": actions}], roles=[])
    db.command("createUser", name, pwd="her-secret", roles=[name])
add("inserts", "insert"); add("indexes", "insert", "find", "listIndexes")
db.command("createUser", "all", pwd="her-secret", roles=["readWrite"])`)
	source := s.Input("schema { fields { name = string, day = date } }", `{"name":"a","day":"2024-02-29"}`)
	for _, user := range []string{"inserts", "indexes", "all"} {
		const block = `MongoDB { uri = "%s/%s", username = %s, password = her-secret, collection = %[3]s }`
		s.Must(s.Run("run", s.Job("types = native", source, fmt.Sprintf(block, s.root, s.name, user))))
		s.py.Run(fmt.Sprintf(`assert db[%q].count_documents({"name": "a"}) == 1`, user))
	}
	s.py.Run(`assert [n for n in db.list_collection_names() if "_seikan_native_types" in db[n].index_information()] == ["all"]`)
}
