//go:build connectors

package mongodb_test

import (
	"fmt"
	"strings"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/contract"
	"seikan/appliance/testbed/seeds"
	"seikan/appliance/testbed/wait"
	"seikan/engine/foundation/failpoint"
)

// replacing returns a job without retries that replaces the documents of a collection by JSON lines.
func (s site) replacing(collection, rows string) string {
	sink := s.block("data_save_mode = DROP_DATA, collection = " + collection)
	return s.Job("job.retry.times = 0", s.Input(contract.SimpleSchema, rows), sink)
}

// has checks the IDs of the rows in the collection live, and how many staging collections there are.
func (s site) has(ids string, staging int) {
	s.t.Helper()
	s.py.Run(fmt.Sprintf(`ids, names = sorted(d["id"] for d in db.live.find()), db.list_collection_names()
assert ids == [%s] and sum("seikan" in name for name in names) == %d, (ids, names)`, ids, staging))
}

func (s site) aFailedReplaceKeepsTheOldDocuments() {
	s.py.Run(`db.create_collection("live", validator={"name": {"$ne": "bad"}}, collation={"locale": "de"})
db.live.create_index("id", unique=True, collation={"locale": "simple"})
db.live.create_index([("name", -1), ("id", 1)], partialFilterExpression={"id": {"$gt": 0}})
db.live.create_index("at", expireAfterSeconds=60)
db.live.insert_one({"id": 1})
definition = lambda: (db.live.options(), db.live.index_information())
before = definition()`)
	job := s.replacing("live", `{"id":2}`+"\n"+`{"id":3,"name":"bad"}`)
	s.Must(s.Run("check", job))
	s.Fails("failed validation", s.Run("run", job))
	s.has("1", 0)

	s.py.Run(`db.command("collMod", "live", validator={"name": {"$ne": "worse"}}); before = definition()`)
	s.Must(s.Run("run", job, "--restore", "last")) // it loads a new staging collection
	s.has("2, 3", 0)
	s.py.Run(`assert definition() == before, (definition(), before)`)

	s.py.Run(`db.a.insert_one({"id": 4}); db.b.insert_one({"id": 5})`)
	sink := s.block("collection = live, data_save_mode = DROP_DATA")
	s.Must(s.Run("run", s.Job("strict = true", s.block(`collection-pattern = "a|b"`), sink)))
	s.has("4, 5", 0)
	repeated := s.Input(contract.SimpleSchema, `{"id":6,"name":"a"}`+"\n"+`{"id":6,"name":"b"}`)
	upserts := s.block("collection = live, schema_save_mode = RECREATE_SCHEMA, upsert-enable = true, primary-key = [id]")
	s.Fails("rows_replaced", s.Run("run", s.Job("strict = true", repeated, upserts))) // only the count finds it
	s.has("4, 5", 0)
	s.Must(s.Run("run", s.replacing("live", "")))
	s.has("", 0)
	if strings.Contains(s.Output(), "deletes the old data") {
		s.t.Error(s.Output())
	}
}

func (s site) aSwitchSurvivesKills() {
	s.py.Run(`db.live.insert_one({"id": 9})`)
	for id, point := range failpoint.SwitchPoints {
		job := s.replacing("live", fmt.Sprintf(`{"id":%d}`, id))
		s.Must(s.KilledAt(point, 0, "run", job))
		s.Must(s.Run("run", job, "--restore", "last"))
		s.has(fmt.Sprint(id), 0)
	}
	killed := s.replacing("live", `{"id":2}`)
	s.Must(s.KilledAt("switch.before", 0, "run", killed, "--job-id", "7"))
	s.has("1", 1)
	s.Must(s.Run("run", s.replacing("live", `{"id":3}`)))
	s.has("3", 0)
	s.Fails("submit the job again", s.Run("run", killed, "--restore", "7"))
	s.has("3", 0)
}

func (s site) deletingFirstIsAnnounced() {
	s.py.Run(`db.create_collection("capped", capped=True, size=4096, validator={"id": 1})
for name in "capped", "watched", "live": db[name].insert_one({"id": 1})
stream = db.watched.watch()
db.command("createRole", "one", roles=[],
    privileges=[{"resource": {"db": db.name, "collection": "live"}, "actions": ["find", "insert", "remove"]}])
db.command("createUser", "ann", pwd="secret", roles=["one"])`)
	s.Must(s.Run("check", s.replacing("watched", `{"id":2}`)))
	s.Says("deletes first: .*collection first.watched.*a change stream")
	s.Fails("empty or incomplete: .*the capped collection", s.Run("run", s.replacing("capped", `{"id":2}`)))

	_, host, _ := strings.Cut(s.root, "@")
	uri := "mongodb://ann:secret@" + host + "/" + s.name
	sink := fmt.Sprintf("MongoDB { uri = %q, collection = live, data_save_mode = DROP_DATA }", uri)
	s.Must(s.Writes(`{"id":2}`, sink))
	s.Says("the user lacks .*renameCollectionSameDB.*readWrite")
	s.has("2", 0)
	s.py.Run(`db.command("grantRolesToUser", "ann", roles=["readWrite"]); db.live.create_index("id", unique=True)`)
	s.Fails("duplicate key", s.Writes(`{"id":3}`+"\n"+`{"id":3}`, sink))
	s.has("2", 0)

	source := func(name string, id int) string {
		return s.Input(contract.SimpleSchema+", plugin_output = "+name, fmt.Sprintf(`{"id":%d}`, id))
	}
	sink = s.block("collection = live, data_save_mode = DROP_DATA, plugin_input = [a, b]")
	s.Must(s.Run("run", s.Job("", source("a", 4)+"\n"+source("b", 5), sink)))
	s.Says("several pipelines write to it")
	s.has("4, 5", 0)
}

func (s site) aClusterSwitchesOnce() {
	seeds.Variation(s.t)
	s.py.Run(`db.create_collection("live", validator={"id": {"$ne": 0}}); db.live.insert_one({"id": 9})
db.rows.insert_many({"id": i} for i in range(4))`)
	c := testbed.StartCluster(s.t, 3, testbed.Options{Masters: 1})
	job := func(env string) string {
		return fmt.Sprintf("env { parallelism = 2, %s }\nsource { %s }\nsink { %s }", env,
			s.block("collection = rows"), s.block("collection = live, data_save_mode = DROP_DATA"))
	}
	c.WaitStatus(c.Submit(c.Nodes[0], job("job.retry.times = 0")), "FAILED")
	s.has("9", 0)

	s.py.Run(`db.rows.delete_one({"id": 0})`)
	for _, worker := range c.Nodes[1:] {
		worker.Arm("switch.after")
	}
	id := c.Submit(c.Nodes[0], job("strict = true"))
	var dead *testbed.Node
	wait.For(s.t, "a worker dies after the switch", func() bool {
		for _, worker := range c.Nodes[1:] {
			if !worker.Running() {
				dead = worker
			}
		}
		return dead != nil
	})
	dead.Start()
	c.WaitStatus(id, "FINISHED")
	s.has("1, 2, 3", 0)
}
