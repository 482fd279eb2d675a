package main

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
)

// The scripts get the URLs of MongoDB and PostgreSQL, a number of documents, and the path of a Parquet file.
const (
	mongoConnect = `import sys, pymongo, bson
db, postgres, rows, file = pymongo.MongoClient(sys.argv[1]).bench, sys.argv[2], int(sys.argv[3]), sys.argv[4]
`
	mongoFill = `import hashlib
db.orders.drop(); db.probes.replace_one({"_id": 0}, {}, upsert=True)
for first in range(0, rows, 10000):
    db.orders.insert_many({"n": i, "customer": "customer-%07d" % (i * 7919 % 10**7), "amount": i / 7, "paid": i % 2 == 0, "at": bson.DatetimeMS(1700000000000 + i * 1000),
        "to": {"city": ["Amsterdam", "Hangzhou", "Reykjavík"][i % 3], "zip": i % 9973}, "tags": ["a", "bc"][:i % 2 + 1], "note": hashlib.md5(b"%d" % i).hexdigest()}
        for i in range(first, min(first + 10000, rows)))`
	mongoExport = `import pymongoarrow.api, pyarrow.parquet
pyarrow.parquet.write_table(pymongoarrow.api.find_arrow_all(db.orders, {}), file)`
	mongoCount = `import pyarrow.parquet
assert pyarrow.parquet.read_metadata(file).num_rows == rows`
	mongoLatency = `import psycopg, time
target, times = psycopg.connect(postgres, autocommit=True), []
for i in range(1, 101):
    time.sleep(.05)
    began = time.time()
    db.probes.insert_one({"_id": i})
    while not target.execute("SELECT 1 FROM probes WHERE _id = %s", [i]).fetchone():
        assert time.time() < began + 60
        time.sleep(.001)
    times.append(1000 * (time.time() - began))
print("\nMongoDB-CDC to PostgreSQL: median %.0f ms, 95th percentile %.0f ms" % (sorted(times)[50], sorted(times)[95]))`
)

// mongodb copies collections of two sizes to Parquet beside PyMongoArrow, and measures the latency of change data capture.
func (b *bench) mongodb() (err error) {
	rows := b.sized(50_000)
	file := filepath.Join(b.dir, "documents.parquet")
	e := b.env
	python := func(script string, rows int64) *exec.Cmd {
		return exec.Command(e["PEERS_MONGO_PYTHON"], "-c", mongoConnect+script, e["MONGODB_URL"], e["POSTGRES_URL"], fmt.Sprint(rows), file)
	}
	remove := func() error { return os.RemoveAll(file) }
	orders := e["MONGODB_URL"] + "/bench/orders?authSource=admin"
	if b.dueling() {
		check := func() error { return said(python(mongoCount, 4*rows)) }
		return cmp.Or(said(python(mongoFill, 4*rows)), b.duelProgram("MongoDB to Parquet", remove, check, "copy", "-q", orders, file))
	}
	b.printf("\n| Documents | wall s | CPU s | peak MiB | CPU speed against PyMongoArrow |\n|---|---|---|---|---|\n")
	for _, n := range []int64{rows, 4 * rows} {
		var own racer
		var ratios []float64
		for err = said(python(mongoFill, n)); len(ratios) < rounds && err == nil; {
			export := python(mongoExport, n)
			tool, toolErr := b.once(remove, export.Path, export.Args[1:]...)
			run, runErr := b.once(remove, b.bin, "copy", "-q", orders, file)
			own.runs = append(own.runs, run)
			ratios = append(ratios, tool.cpu/run.cpu)
			err = errors.Join(toolErr, runErr, said(python(mongoCount, n)))
		}
		if err != nil {
			return err
		}
		b.printf("| %d | %.2f | %.2f | %.0f | %s |\n", n, own.median(wall), own.median(cpu), own.median(rss), spread(ratios))
	}
	job, err := b.job("documents", fmt.Sprintf(`env { job.mode = STREAMING }
source { MongoDB-CDC { uri = %q, collection = [bench.probes] } }
sink { Jdbc { url = %q, user = %s, password = %q, generate_sink_sql = true, table = public.probes } }`, e["MONGODB_URL"], e["POSTGRES_JDBC_URL"], e["POSTGRES_USER"], e["POSTGRES_PASSWORD"]))
	if err != nil {
		return err
	}
	copied := func() (bool, error) {
		return exec.Command("psql", e["POSTGRES_URL"], "-c", "SELECT 1 / count(*) FROM probes").Run() == nil, nil
	}
	_, err = b.until(job, nil, copied, func(func() float64) error {
		lag, err := output(python(mongoLatency, 0))
		b.printf("\n%s\n", lag)
		return err
	})
	return err
}
