//go:build connectors

package mongodbcdc_test

import (
	"errors"
	"fmt"
	"strings"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/wait"
)

// has waits until a query of the target has a result.
func (s *site) has(query, want string) {
	s.t.Helper()
	s.await(fmt.Sprintf("got = sql(%q); assert got == %q, got", query, want))
}

func (s *site) columnsFollowDocuments() {
	s.py.Run(`db.a.insert_many({"_id": i, "n": i, "big": 2**60 + i, "paid": None} for i in (1, 2)); db.create_collection("empty")
db.wide.insert_one({"f%d" % i: i for i in range(198)})
db.odd.insert_many([{"_id": i, "born": DatetimeMS(0)} for i in (1, 2, 3)] + [{"_id": "admin", "born": "unknown"}])`)
	s.running = s.Start("copy", s.from, s.to, "--follow")
	s.has(`SELECT count(*) FROM a`, "2")
	s.has(`SELECT string_agg(_id, ' ' ORDER BY _id) FROM odd WHERE born = 'epoch' OR _extra_fields->>'born' = 'unknown'`, "1 2 3 admin")
	s.py.Run(`with client.start_session() as session, session.start_transaction():
    db.a.insert_one({"_id": 3, "n": 3, "later": None}, session=session)
    db.a.insert_one({"_id": 4, "n": 19.5, "big": 0.5, "paid": DatetimeMS(0), "sub": {"k": 1}}, session=session)
    db.empty.insert_one({"_id": 7, "stars": 5}, session=session)`)
	s.has(`SELECT sum(n), max(big)::bigint, count(paid::date), max(sub->>'k'), count(_extra_fields) FROM a`, "25.5|1152921504606846978|1|1|0")
	s.has(`SELECT _id, stars FROM empty`, "7|5")
	s.kill()

	// The cutover itself meets these documents, so its plan lacks their columns.
	s.py.Run(`db.a.insert_one({"_id": "five", "later": 1, "Later": 2, "a.b": 3, "x" * 64: 4, "xmin": 5, 'q"\'; --': 6})
db.wide.update_one({}, {"$set": {"f198": 198, "f199": 199}})`)
	s.Must(s.Run("copy", s.from, s.to, "--follow", "--cutover", "--verify"))
	s.Says("(?s)differs from another only in case.*Later")
	s.Says("limit of 200 columns")
	s.has(`SELECT later, "q""'; --", (SELECT count(*) FROM jsonb_object_keys(_extra_fields)) FROM a WHERE _id = 'five'`, "1|6|4")
	s.has(`SELECT f198, _extra_fields->>'f199' FROM wide`, "198|199")
	s.Must(s.Run("verify", s.write(true, s.source(`collection = [".*"], schema-changes.enabled = true, mixed-types = usual`)), "--wait", "0s"))
}

func (s *site) sqliteColumnsWiden() {
	s.py.Run(fmt.Sprintf(`import sqlite3
from bson import Decimal128
from contextlib import closing
def lite(query):
    with closing(sqlite3.connect(%q + "/target.db", timeout=30)) as c: return c.execute(query).fetchall()
db.a.insert_one({"_id": 1, "n": 1, "m": 2**60, "d": Decimal128("1.50")})`, s.Dir))
	s.running = s.Start("copy", s.from, "sqlite:target.db", "--follow")
	s.await(`assert lite("SELECT _id FROM a") == [(1,)]`)
	s.py.Run(`db.a.insert_one({"_id": "admin", "n": 19.5, "m": Decimal128("1234567890.123456789012345"), "d": Decimal128("1.2345")})`)
	s.await(`assert lite("SELECT _id, n FROM a ORDER BY 1") == [("1", 1), ("admin", 19.5)]`)
	s.Must(wait.Poll(func() error {
		if !strings.Contains(s.Output(), "compare as text") {
			return errors.New("the job does not say that the long decimals compare as text")
		}
		return nil
	}))
	s.kill()
	s.Must(s.Run("copy", s.from, "sqlite:target.db", "--follow", "--cutover", "--verify"))
	s.py.Run(`assert lite("SELECT m, d FROM a WHERE n > 1") == [("1234567890.123456789012345", "1.2345")]`)
}

// aSnapshotOutgrowsItsColumns kills a parallel first copy that has delivered fields beyond the sample.
func (s *site) aSnapshotOutgrowsItsColumns() {
	s.py.Run(`db.a.insert_many({"_id": i, "n": i, "pad": "x" * 150} for i in range(20000))
db.a.update_one({"_id": 10001}, {"$set": {"n": 19.5}}); db.a.update_one({"_id": 10002}, {"$set": {"late": "x"}})`)
	gate := testbed.NewGate(s.t, s.Dir, "test")
	gate.HoldAt(19900)                             // in a later batch than these documents
	s.limit = "read_limit.rows_per_second = 50000" // a gate needs a limit
	s.follow(false, s.source("collection = [a], schema-changes.enabled = true, incremental.snapshot.chunk.size.mb = 1"))
	s.await(`assert sql("SELECT 1 FROM a WHERE _id = 10002")`)
	s.checkpoints(2)
	s.kill()
	gate.Release()
	s.resume()
	s.has(`SELECT count(n), max(late), count(_extra_fields), count(*) FILTER (WHERE n = 19.5) FROM a`, "20000|x|0|1")
	s.state("a", "following")
	s.Must(s.Run("verify", s.job))
	s.py.Run(`sql("UPDATE a SET late = 'y' WHERE _id = 10002")`)
	s.Fails(`late: x in the source`, s.Run("verify", s.job, "--wait", "0s"))
}

func (s *site) aNULNamesItsDocument() {
	s.py.Run(`db.a.insert_many([{"_id": 1, "v": "x", "sub": []}, {"_id": 2, "v": "a\0b"}, {"_id": 3, "sub": ["a\0b"]}])`)
	s.Fails(`key _id = "?[23].*remove_nul_characters=true`, s.Run("copy", s.from, s.to))
	s.Must(s.Run("copy", s.from, s.to, "--set", "env.dirty.max-count=2"))
	s.Says(`row rejected.*key _id = 2,`)
	s.Says(`row rejected.*key _id = 3,`)
	s.has("SELECT _id FROM a", "1")
}
