//go:build connectors

package clickhouse

import (
	"fmt"
	"testing"

	"seikan/appliance/testbed/contract"
	"seikan/appliance/testbed/seeds"
)

func TestCopyKeepsTheDefinition(t *testing.T) {
	seeds.Variation(t)
	s := newSite(t)
	url := "clickhouse://" + s.addr + "/parts/"
	same := func(query, from, to string) { s.returns(query+to, s.sql(query+from)) }
	const (
		keys    = "SELECT engine, partition_key, sorting_key, primary_key, sampling_key, comment FROM system.tables WHERE database = 'parts' AND name = "
		columns = "SELECT name, type, compression_codec FROM system.columns WHERE database = 'parts' AND table = "
		rows    = "SELECT count(), sum(sipHash64(toString(tuple(*)))) FROM "
	)
	s.sql("CREATE TABLE events (site LowCardinality(String), at DateTime CODEC(Delta, ZSTD), visitor UInt64, kind Enum8('a  b' = 1, '${table}' = 5),"+
		" ip IPv4, n Nullable(UInt8), small LowCardinality(UInt8), wide Array(UInt256), seen Array(DateTime), pair Nested(x Int8, y String),"+
		" `ORDER BY` FixedString(3)) ENGINE = MergeTree PARTITION BY (toYYYYMM(at), n) PRIMARY KEY (site, intHash32(visitor))"+
		" ORDER BY (site, intHash32(visitor), at, `ORDER BY`) SAMPLE BY intHash32(visitor)"+
		" SETTINGS allow_nullable_key = 1, allow_suspicious_low_cardinality_types = 1, flatten_nested = 0 COMMENT 'it''s'",
		// The sorting keys are equal, and Berlin has this local time twice.
		"INSERT INTO events SELECT 'a', 1729992600, 18446744073709551615, 5, '1.2.3.4', NULL, number, [7], [1729989000, 1729992600], [(1, 'y')], 'x'"+
			" FROM numbers(2)")
	s.Must(s.Run("copy", url+"events", url+"copied", "--strict"))
	same(keys, "'events'", "'copied'")
	same(columns, "'events'", "'copied'")
	same(rows, "events", "copied")
	s.Must(s.Run("verify", url+"events", url+"copied"))
	s.Must(s.Run("copy", url+"events", url+"copied", "--strict", "--replace"))
	same(rows, "events", "copied")
	s.Must(s.Run("copy", url+"events", url+"copied"))
	s.returns("SELECT count(), uniqExact(at, seen) FROM copied", "4 1")

	s.sql("CREATE TABLE users (id UInt64, v UInt32, day Date) ENGINE = ReplacingMergeTree(v) PARTITION BY day ORDER BY id",
		"INSERT INTO users VALUES (1, 1, 1), (2, 1, 1)", "INSERT INTO users VALUES (1, 2, 1)")
	for range 2 {
		s.Must(s.Run("copy", url+"users", url+"users2", "--strict"))
	}
	same(keys, "'users'", "'users2'")
	same(columns, "'users'", "'users2'")
	same(rows, "users FINAL", "users2 FINAL")

	s.sql("CREATE TABLE visits (id UInt64, day Date, raw String, parts Array(String)) ENGINE = ReplacingMergeTree ORDER BY (toYear(day), id)",
		"INSERT INTO visits VALUES (1, 1, unhex('ff00'), [unhex('fe00')]), (1, 400, '', [])")
	for range 2 {
		s.Must(s.Run("copy", url+"visits", url+"visits2", "--strict"))
	}
	same(keys, "'visits'", "'visits2'")
	same(rows, "visits FINAL", "visits2 FINAL")

	s.sql("CREATE TABLE hashes (hash Nullable(FixedString(3))) ENGINE = MergeTree ORDER BY tuple()",
		"INSERT INTO hashes VALUES (unhex('fd0000')), ('a'), (NULL)", "CREATE TABLE strings (hash Nullable(String)) ENGINE = MergeTree ORDER BY tuple()")
	s.Must(s.Run("copy", url+"hashes", url+"hashes2", "--strict"))
	same(columns, "'hashes'", "'hashes2'")
	same(rows, "hashes", "hashes2")
	s.Must(s.Run("copy", url+"hashes", url+"strings"))
	s.returns("SELECT hex(hash) FROM strings ORDER BY hash", `61 FD0000 \N`)
}

func TestCopyKeepsAndVerifiesBinaryStrings(t *testing.T) {
	s := newSite(t)
	url := "clickhouse://" + s.addr + "/parts/"
	s.sql("CREATE TABLE t (id UInt8, raw String, hash FixedString(2), list Array(Nullable(FixedString(2))),"+
		" pairs Map(FixedString(2), Array(FixedString(2))), pair Tuple(hash FixedString(2), at DateTime)) ENGINE = MergeTree ORDER BY id",
		`INSERT INTO t VALUES (1, '\xff', '\xfe\0', ['\xfd\0', 'a', NULL], {'\xfc\0': ['\xfb\0']}, ('\xfa\0', 7)), (2, 'a', 'b', [], {}, ('c', 8))`)
	s.Must(s.Run("copy", url+"t", url+"copied", "--strict"))
	const rows = "SELECT hex(toString(tuple(*))) AS row FROM %s ORDER BY row"
	s.returns(fmt.Sprintf(rows, "copied"), s.sql(fmt.Sprintf(rows, "t")))
	s.Must(s.Run("verify", url+"t", url+"copied"))
	s.sql(`ALTER TABLE copied UPDATE raw = '\xfe' WHERE id = 1 SETTINGS mutations_sync = 1`)
	s.Fails("(?i)differ", s.Run("verify", url+"t", url+"copied"))
}

func TestAggregateStatesAreRefusedWithARemedy(t *testing.T) {
	s := newSite(t)
	s.sql("CREATE TABLE states (id Int64, name AggregateFunction(sum, UInt64)) ENGINE = AggregatingMergeTree ORDER BY id",
		"INSERT INTO states SELECT 1, sumState(toUInt64(255))")
	s.Fails("finalizeAggregation", s.Reads("", s.block("table_path = states"), ""))
	s.Must(s.Reads("", s.block(`sql = "SELECT id, toInt64(finalizeAggregation(name)) AS name FROM states"`), `{"id":1,"name":255}`))
	s.Fails("unsupported type AggregateFunction.*convert it on the server", s.Writes(contract.Numbered(1, 1), s.block("table = states")))
}

func TestCopyReportsWhatANewTableLacks(t *testing.T) {
	s := newSite(t)
	url := "clickhouse://" + s.addr + "/parts/"
	s.sql("CREATE TABLE sums (day Date, n UInt64, twice UInt64 MATERIALIZED 2 * n, INDEX i n TYPE minmax) ENGINE = SummingMergeTree"+
		" PARTITION BY toYear(day) ORDER BY day TTL day + INTERVAL 70 YEAR",
		"INSERT INTO sums VALUES ('2026-01-01', 3)")
	s.Must(s.Run("run", s.Job("types = native", s.block("table_path = sums"), s.block("table = plain, copy_definition = true"))))
	s.Says("lacks parts of the source's definition.*ENGINE SummingMergeTree, MATERIALIZED of twice, TTL, INDEX i")
	s.returns("SELECT *, toTypeName(twice) FROM plain", "2026-01-01 3 6 UInt64")

	s.Must(s.Run("copy", url+"sums", url+"typed", "--type", "day=string"))
	s.Says("PARTITION BY, ORDER BY, MATERIALIZED")
	s.returns("SELECT toTypeName(day), toTypeName(n) FROM typed", "String UInt64")

	s.Must(s.Run("copy", url+"sums", url+"keyed", "--key", "n"))
	s.returns("SELECT engine, partition_key FROM system.tables WHERE name = 'keyed'", "ReplacingMergeTree")

	s.sql("CREATE TABLE own (day Date, n UInt64, twice UInt64) ENGINE = MergeTree ORDER BY n")
	s.Must(s.Run("copy", url+"sums", url+"own", "--strict"))
	s.Fails("do not come from a table", s.Run("run", s.Job("", s.block(`sql = "SELECT 1"`), s.block("table = t, copy_definition = true"))))
}

func TestCopyKeepsTheFormOfAnEarlierTable(t *testing.T) {
	s := newSite(t)
	url := "clickhouse://" + s.addr + "/parts/"
	s.sql("CREATE TABLE t (n UInt64, seen Array(DateTime), wide Array(UInt256)) ENGINE = MergeTree ORDER BY n",
		"INSERT INTO t VALUES (1, ['2024-07-01 10:00:00'], [7])")
	s.Must(s.Run("copy", url+"t", url+"old", "--set", "copy_definition=false")) // the job of release 0.5.0
	s.Must(s.Run("copy", url+"t", url+"old"))
	s.Says("read as text")
	s.returns("SELECT count(), uniqExact(*), any(toTypeName(n)) FROM old", "2 1 Decimal(20, 0)")
}

func TestCopyTakesManyPartitionsAtOnce(t *testing.T) {
	seeds.Variation(t)
	s := newSite(t)
	url := "clickhouse://" + s.addr + "/parts/"
	s.sql("CREATE TABLE t (n UInt16) ENGINE = MergeTree PARTITION BY n ORDER BY n",
		"INSERT INTO t SELECT * FROM numbers(1001) SETTINGS max_partitions_per_insert_block = 0")
	s.Must(s.Run("copy", url+"t", url+"copied", "--strict"))
	s.returns("SELECT uniqExact(_partition_id) FROM copied", "1001")
}
