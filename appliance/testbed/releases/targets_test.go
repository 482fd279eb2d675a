//go:build releases

package releases

import (
	"fmt"
	"os/exec"
	"strings"
	"testing"

	"go.mongodb.org/mongo-driver/v2/bson"

	"seikan/appliance/testbed/contract"
	"seikan/appliance/testbed/parts"
)

// targetSample is the table items, which seikan copy has created for a row whose key is an instant and a UUID. Since 0.3.0, a
// column's comment or an index marks the encoding of that key. A program that misreads the mark does not find the row again.
func targetSample(name string) string { return "target-" + name + ".tar.zst" }

// storedTarget is an empty database for such a table.
type storedTarget struct {
	url string // of the table
	// dump returns the table with its marks, and load creates it from that text. They are nil if the site's files have the table.
	dump func() string
	load func(dump string)
	ids  func() []string
}

var storedTargets = map[string]func(*site) storedTarget{
	"clickhouse": storedInClickHouse,
	"iceberg":    storedInIceberg,
	"mongodb":    storedInMongoDB,
	"postgres":   storedInPostgres,
}

func TestAStoredTargetKeepsTheEncodingOfItsKey(t *testing.T) {
	t.Parallel()
	for name, newTarget := range storedTargets {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			eachSite(t, targetSample(name), func(t *testing.T, s *site) {
				target := newTarget(s)
				if target.load != nil {
					target.load(s.read("dump"))
					sameRows(t, "the target as the release left it", target.ids(), []string{"1"})
				}
				copyKeyedRow(s, target, 2)
			})
		})
	}
}

func recordTarget(s *site, target storedTarget, file string) {
	copyKeyedRow(s, target, 1)
	if target.dump != nil {
		s.write("dump", target.dump())
	}
	s.pack(file, homeDir, localState)
}

// copyKeyedRow copies a row that always has the same key, and checks that the target has no other.
func copyKeyedRow(s *site, target storedTarget, id int) {
	s.t.Helper()
	source := newSite(s.t, s.program) // for a database of another name than the target's
	addr, query := newClickHouse(source)
	query("CREATE TABLE items (at DateTime('Asia/Shanghai'), device UUID, id Int64) ENGINE = MergeTree ORDER BY at")
	query(fmt.Sprintf("INSERT INTO items VALUES ('2024-03-01 02:00:00', 'a1c9e04b-6a7f-4d35-b28e-03f5c7a1d960', %d)", id))
	s.env = []string{contract.Zone}
	s.run("copy", clickHouseURL(source, addr)+"/items", target.url, "--key", "at,device")
	sameRows(s.t, "the target", target.ids(), numbered("%d", id, id))
}

func storedInClickHouse(s *site) storedTarget {
	addr, query := newClickHouse(s)
	return storedTarget{
		url: clickHouseURL(s, addr) + "/items",
		dump: func() string {
			definition := strings.Join(query("SHOW CREATE TABLE items FORMAT TSVRaw"), " ")
			return definition + "\nINSERT INTO items VALUES " + query("SELECT * FROM items FORMAT Values")[0]
		},
		load: func(dump string) {
			for _, statement := range lines(dump) {
				query(statement)
			}
		},
		ids: func() []string { return query("SELECT id FROM items FINAL") },
	}
}

func storedInIceberg(s *site) storedTarget {
	return storedTarget{url: "iceberg+" + icebergWarehouse + "/shop/items", ids: func() []string { return icebergRows(s) }}
}

func storedInPostgres(s *site) storedTarget {
	db := s.newDatabase("postgres")
	return storedTarget{
		url:  db.address() + "/items",
		dump: db.pgDump,
		load: db.pgLoad,
		ids:  func() []string { return db.rows("SELECT id FROM items") },
	}
}

// pgDump returns a PostgreSQL database as a script for pgLoad.
func (d *database) pgDump() string {
	return client(d.t, exec.Command("pg_dump", "--no-owner", d.address()))
}

func (d *database) pgLoad(dump string) {
	psql := exec.Command("psql", "-X", "-v", "ON_ERROR_STOP=1", d.address())
	psql.Stdin = strings.NewReader(dump)
	client(d.t, psql)
}

func storedInMongoDB(s *site) storedTarget {
	type collection struct{ Indexes, Documents []bson.Raw }
	ctx := s.t.Context()
	server := parts.Env(s.t, "mongodb", "MONGODB_URL")["MONGODB_URL"]
	db := newMongoDB(s.t, server, uniqueName())
	items := db.Collection("items")
	read := func() (c collection) {
		indexes, err := items.Indexes().List(ctx)
		must(s.t, err)
		must(s.t, indexes.All(ctx, &c.Indexes))
		documents, err := items.Find(ctx, bson.M{})
		must(s.t, err)
		must(s.t, documents.All(ctx, &c.Documents))
		return c
	}
	return storedTarget{
		url: server + "/" + db.Name() + "/items?authSource=admin",
		dump: func() string {
			text, err := bson.MarshalExtJSON(read(), true, false)
			must(s.t, err)
			return string(text)
		},
		load: func(dump string) {
			var c collection
			must(s.t, bson.UnmarshalExtJSON([]byte(dump), true, &c))
			must(s.t, db.RunCommand(ctx, bson.D{{Key: "createIndexes", Value: "items"}, {Key: "indexes", Value: c.Indexes}}).Err())
			_, err := items.InsertMany(ctx, c.Documents)
			must(s.t, err)
		},
		ids: func() (ids []string) {
			for _, document := range read().Documents {
				ids = append(ids, fmt.Sprint(document.Lookup("id").AsInt64()))
			}
			return ids
		},
	}
}
