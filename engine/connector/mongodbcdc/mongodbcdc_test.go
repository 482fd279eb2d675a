//go:build connectors

package mongodbcdc_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/contract"
	"seikan/appliance/testbed/seeds"
	"seikan/appliance/testbed/wait"
)

func TestPostgreSQLEqualsMongoDBAfterKills(t *testing.T) {
	seeds.Variation(t) // TestATokenExpiresOnlyWhileItsJobIsStopped also kills and restores jobs
	all := start(t)
	seeds.Each(t, 1, 2, func(t *testing.T, seed uint64) {
		s := all.site(t, fmt.Sprint("seed", seed))
		random := rand.New(rand.NewPCG(seed, 0))
		s.py.Run(fmt.Sprintf("w = Workload(%d)", seed))
		mirror := seed%2 == 1
		source := s.source(`collection = [".*"], incremental.snapshot.chunk.size.mb = 1, batch.size = 100, poll.max.batch.size = 3`)
		s.limit = "read_limit.rows_per_second = 300" // the first kills interrupt the snapshot
		s.follow(mirror, source)
		s.await(`assert sql("SELECT 1 FROM mixed LIMIT 1")`) // the columns are in a checkpoint
		s.py.Run("w.start(); w.advance(60)")
		for i := range seeds.Count(5, 50) {
			s.kill()
			if i == 2 {
				s.limit = ""
			}
			s.follow(mirror, source)
			if i%3 == 2 { // on a slow machine, all kills would otherwise hit the start
				s.py.Run(fmt.Sprintf(`fill("numbers", %d, 1)`, -i))
				s.await(fmt.Sprintf(`assert sql("SELECT 1 FROM numbers WHERE _id = %d")`, -i))
				s.Must(s.Run("jobs", "resync", "test", "oids", "--yes"))
			}
			s.py.Run(fmt.Sprintf("w.advance(%d)", random.IntN(60)))
		}
		t.Log(s.py.Run(`w.advance(1); w.stop.set(); w.join(); print(w.steps, "steps")`))
		s.await("equal(*w.KEYS)")
		all.mongo.Kill()
		all.mongo.Start()
		s.await("for _ in range(20): w.change()")
		s.py.Run(`db.numbers.insert_one({"_id": -99, "n": 0.5})`) // in case the workload has written no such value
		s.await("equal(*w.KEYS)")
		s.state("numbers", "out of sync.*do not fit")
	})
}

func TestWithServers(t *testing.T) {
	all := start(t)
	t.Run("uncommitted", func(t *testing.T) { all.site(t, "uncommitted").anOpenTransactionStopsACutover() })
	for name, test := range map[string]func(*site){"mirrored": (*site).aMirrorFollowsDropsAndRenames, "reported": (*site).aReplacedCollectionIsReported,
		"oversized": (*site).oversizedEvents, "shop": (*site).options, "copies": (*site).copyFollows,
		"fraction": (*site).aFractionInAnIntegerColumn, "unsampled": (*site).aFractionBeyondTheSample,
		"growing": (*site).columnsFollowDocuments, "outgrown": (*site).aSnapshotOutgrowsItsColumns, "nul": (*site).aNULNamesItsDocument,
		"sqlite": (*site).sqliteColumnsWiden} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(all.site(t, name))
		})
	}
}

func (s *site) aMirrorFollowsDropsAndRenames() {
	s.py.Run(`fill("a"); fill("b"); fill("tmp", 100)`)
	s.follow(true, s.source(`collection = [".*"], collection-exclude-pattern = tmp, table-discovery.interval-millis = 200`))
	s.await(`equal("a", "b")`)
	s.py.Run(`db.a.create_index("n"); db.tmp.rename("a", dropTarget=True); db.b.rename("c")`)
	s.await(`equal("a", "c")`)
	s.state("b", "out of sync.*renamed to mirrored.c")
	s.state("a", "following")
	s.state("c", "following")
	s.py.Run(`client.drop_database(db)`)
	s.state("a", "out of sync.*dropped")
	s.kill()
	s.resume()
	s.py.Run(`assert sql("SELECT count(*) FROM a") == "5"; fill("a", 200)`)
	s.await(`equal("a")`)
	s.state("a", "following")
}

func (s *site) aReplacedCollectionIsReported() {
	s.py.Run(`fill("a"); client.reported2.b.insert_one({"_id": 1})`)
	s.follow(false, s.source(`database = ["reported.?"], collection = [reported.a, reported2.b]`))
	s.await(`equal("a")`)
	s.py.Run(`db.a.drop(); fill("a", 100); client.reported2.b.insert_one({"_id": 2})`)
	s.await(`assert sql("SELECT count(*) FROM a, b") == "20"`)
	s.state("a", "out of sync.*dropped")
	s.Must(s.Run("jobs", "resync", "test", "a", "--yes"))
	s.await(`equal("a")`)
	s.state("a", "following")
	s.Must(s.Run("verify", s.job))
}

const misfit = "out of sync.*field n do not fit the type BIGINT"

func (s *site) aFractionInAnIntegerColumn() {
	s.py.Run(`fill("a"); fill("b")`)
	s.follow(false, s.source("collection = [a, b]"))
	s.state("a", "following")
	s.py.Run(`db.a.insert_one({"_id": 9, "n": 19.5}); db.b.insert_one({"_id": 9, "n": 19.0, "new": 1})`)
	s.state("a", misfit)
	s.await(`equal("a", "b"); assert sql("SELECT _extra_fields::json->>'n' FROM a WHERE n IS NULL") == "19.5"`)
	s.state("b", "following")
	s.Says("correct these values in the source")

	s.Must(s.Run("jobs", "resync", "test", "a", "--yes")) // it finds the same value
	wait.For(s.t, "the resync has ended", func() bool { return strings.Contains(s.Output(), "the table is copied") })
	s.state("a", misfit)
	s.py.Run(`db.a.update_one({"_id": 9}, {"$set": {"n": 20}})`)
	s.await(`equal("a")`)
	s.Must(s.Run("jobs", "resync", "test", "a", "--yes"))
	s.state("a", "following")
}

// aFractionBeyondTheSample kills the first copy after it has delivered the value, so only its position knows of it.
func (s *site) aFractionBeyondTheSample() {
	s.py.Run(`fill("a", 0, 12500); db.a.update_one({"_id": 10001}, {"$set": {"n": 19.5}})`)
	gate := testbed.NewGate(s.t, s.Dir, "test")
	gate.HoldAt(12400)                            // in the batch after that of the value
	s.limit = "read_limit.rows_per_second = 5000" // a gate needs a limit
	s.follow(true, s.source("collection = [a]"))
	s.await(`assert sql("SELECT _id FROM a WHERE n IS NULL") == "10001"`)
	s.checkpoints(2)
	s.kill()
	gate.Release()
	s.resume()
	s.state("a", misfit)
	s.await(`assert sql("SELECT count(*) FROM a") == "12500"`)
}

func (s *site) oversizedEvents() {
	s.py.Run(`db.a.insert_one({"_id": "a", "v": ""})`)
	s.follow(false, s.source("collection = [a]"))
	s.await(`equal("a")`)
	s.py.Run(`db.a.update_one({}, {"$set": {"v": "x" * (2**24 - 100)}})`) // twice the limit with its description
	s.await(`assert sql("SELECT length(v) FROM a") == str(2**24 - 100)`)
	s.state("a", "following")
	s.py.Run(`db.a.delete_one({}); db.a.insert_one({"_id": "k" * 30000, "v": "x" * (2**24 - 31000)})`) // the event repeats the key
	s.state("a", "out of sync.*exceeds 16 MiB")
	s.Must(s.Run("jobs", "resync", "test", "a", "--yes"))
	s.await(`assert sql("SELECT length(_id) FROM a") == "30000"`)
}

func (s *site) options() {
	s.py.Run(`db.orders.insert_one({"total": Decimal128("1.50")}); fill("a"); fill("b")`)
	s.follow(false, contract.Example(s.t, "mongodb.md", 2, "localhost:27017", s.env["MONGODB_ADDR"], "seikan", s.env["MONGODB_USER"], "secret", s.env["MONGODB_PASSWORD"]))
	s.await(`equal("orders")`)
	s.py.Run(`db.orders.delete_one({})`)
	s.await(`equal("orders")`)
	s.kill()
	s.Fails("differs from that in the checkpoint", s.Run("run", s.write(false, s.source("collection = [orders], schema { fields { _id = string } }")), "--restore", "last"))

	s.Shell = contract.NewShell(s.t)
	s.follow(false, fmt.Sprintf(`MongoDB-CDC { hosts = %q, username = %s, password = %q, connection.options = "replicaSet=parts", collection = ["shop.a"], startup.mode = latest, stop.mode = never
format = default, poll.await.time.ms = 1000, heartbeat.interval.ms = 0, exactly_once = true, debezium {}
tables_configs = [{ schema { table = shop.a, fields { _id = int, n = int } } }] }`, s.env["MONGODB_ADDR"], s.env["MONGODB_USER"], s.env["MONGODB_PASSWORD"]))
	s.await(`db.a.update_one({"_id": 3}, {"$inc": {"n": 1}}); assert sql("SELECT _id FROM a") == "3"`)
	s.py.Run(`db.a.update_one({"_id": 3}, {"$set": {"n": 0.5}})`)
	s.Fails("field n: .* does not fit", s.running.Wait())

	s.Shell = contract.NewShell(s.t)
	s.follow(false, s.source("collection = [b], startup.mode = timestamp, startup.timestamp = "+s.py.Run(`print(client.local["oplog.rs"].find_one({"o.create": "orders"})["ts"].time * 1000)`)))
	s.await(`equal("b")`)
	s.Fails("no collection .* matches typo", s.Run("check", s.write(false, s.source("collection = [typo]"))))
}

func (s *site) copyFollows() {
	s.py.Run(`fill("a", 0, 50)`)
	for target, same := range map[string]string{s.to: `equal("a")`, strings.Replace(s.from, "?", "2?", 1): "assert stored(db.a) == stored(client.copies2.a)"} {
		s.running = s.Start("copy", s.from, target, "--follow")
		s.await(same)
		const change = `db.a.delete_one({}); db.a.update_one({}, {"$unset": {"n": 1}, "$set": {"sub": [Int64(1)]}})`
		s.py.Run(change)
		s.await(same)
		s.kill()
		s.py.Run(change)
		s.Must(s.Run("copy", s.from, target, "--follow", "--cutover"))
		s.py.Run(same)
	}
}

func TestATokenExpiresOnlyWhileItsJobIsStopped(t *testing.T) {
	seeds.Variation(t)
	all := start(t, "MONGODB_OPLOG_MB=5")
	mirror, plain := all.site(t, "mirror"), all.site(t, "plain")
	for _, s := range []*site{mirror, plain} {
		s.py.Run(`fill("a", 0, 20000 if db.name == "mirror" else 5)`) // several pages
		s.follow(s == mirror, s.source("collection = [a]"))
		s.state("a", "following")
	}
	mirror.kill()
	mirror.py.Run(`db.a.delete_one({}); fill("a", -9); last = newest()`)
	wait.NoError(t, "the oplog is truncated", func() error {
		plain.checkpoints(2) // a starved job would fall behind
		_, err := mirror.py.Try("truncated(last)")
		return err
	})
	mirror.resume()
	mirror.await(`equal("a")`)
	mirror.Says("resume token has expired")
	mirror.kill()

	// The oplog no longer has any event of the quiet collection, so only heartbeats can have kept its position valid.
	plain.checkpoints(4)
	plain.kill()
	plain.py.Run(`fill("a", 10)`)
	plain.resume()
	plain.await(`equal("a")`)
	plain.state("a", "following")

	plain.kill()
	plain.py.Run(`db.a.delete_one({}); last = newest()`)
	plain.await("truncated(last)")
	plain.resume()
	plain.state("a", "out of sync.*resume token has expired")
	plain.Must(plain.Run("jobs", "resync", "test", "a", "--yes"))
	plain.await(`equal("a")`)
	mirror.Fails("since startup.timestamp", mirror.Run("run", mirror.write(false, mirror.source("collection = [a], startup.mode = timestamp, startup.timestamp = 1000"))))
}
