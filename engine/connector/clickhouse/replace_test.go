//go:build connectors

package clickhouse

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"seikan/appliance/testbed/contract"
	"seikan/appliance/testbed/seeds"
	"seikan/engine/foundation/failpoint"
	"seikan/engine/plugin"
)

const noStaging = "SELECT count() FROM system.tables WHERE database = 'parts' AND name LIKE '%_seikan_%'"

func TestAFailedReplaceKeepsTheOldData(t *testing.T) {
	seeds.Variation(t)
	s := newSite(t)
	const rows = 3 * plugin.BatchRows
	s.sql(fmt.Sprintf("CREATE TABLE t (id Int64 CODEC(ZSTD), name String, CONSTRAINT good CHECK id != %d) "+
		"ENGINE = MergeTree ORDER BY id SETTINGS %s COMMENT 'mine'", rows, window), "INSERT INTO t VALUES (0, 'old')")
	job := s.Job("job.retry.times = 0", s.Input(contract.SimpleSchema, contract.Numbered(1, rows)),
		s.block("table = t, data_save_mode = DROP_DATA, bulk_size = 1, is_exactly_once = true"))
	s.Fails("good", s.Run("run", job))
	s.returns("SELECT * FROM t", "0 old")
	s.returns(noStaging, "0")

	// The ledger has positions for the rows of the discarded table.
	s.returns("SELECT count() > 0 FROM seikan_ledger WHERE value LIKE '%stored%'", "1")
	s.sql("ALTER TABLE t DROP CONSTRAINT good")
	definition := s.sql("SHOW CREATE TABLE t")
	restore := []string{"run", job, "--restore", "last"}
	for _, point := range seeds.Plus([]string{"clickhouse.inserted"}, failpoint.SwitchPoints[0]) {
		s.Must(s.KilledAt(point, 0, restore...))
		s.returns("SELECT * FROM t", "0 old")
	}
	s.Must(cmp.Or(s.KilledAt(failpoint.SwitchPoints[1], 0, restore...), s.Run(restore...)))
	s.returns("SELECT count(), uniqExact(id), min(id) FROM t", fmt.Sprint(rows, rows, 1))
	s.returns("SHOW CREATE TABLE t", definition)
	s.returns(noStaging, "0")

	recreate := s.block("table = t, schema_save_mode = RECREATE_SCHEMA, primary_key = id, support_upsert = true")
	s.Fails("does not fit", s.Writes(contract.Numbered(1, 1)+`{"name":"no key"}`, recreate))
	s.returns("SHOW CREATE TABLE t", definition)
	s.Must(s.Writes(contract.Numbered(7, 7), recreate))
	otherAddress := strings.Replace(recreate, "127.0.0.1", "localhost", 1)
	s.Fails("overwrite what it reads", s.Run("run", s.Job("", s.block(`sql = "SELECT id, name FROM t WHERE id = 0"`), otherAddress)))
	s.returns("SELECT id, _is_deleted FROM t FINAL", "7 0")
	s.returns(noStaging, "0")
}

func TestATableThatCannotBeExchangedIsEmptiedFirst(t *testing.T) {
	seeds.Variation(t)
	s := newSite(t)
	for _, table := range []string{"viewed", "fed", "shard", "looked_up", "free"} {
		s.sql("CREATE TABLE "+table+" (id Int64, name String) ENGINE = MergeTree ORDER BY id",
			"INSERT INTO "+table+" VALUES (0, 'old')")
	}
	s.sql("CREATE MATERIALIZED VIEW feeding TO fed AS SELECT * FROM viewed",
		"CREATE TABLE spread AS shard ENGINE = Distributed(parts, parts, shard, id)",
		"CREATE DICTIONARY names (id Int64, name String) PRIMARY KEY id SOURCE(CLICKHOUSE(DB 'parts' TABLE 'looked_up')) "+
			"LAYOUT(COMPLEX_KEY_HASHED()) LIFETIME(0)")
	for table, reason := range map[string]string{
		"viewed":    "materialized views would miss",
		"fed":       "a materialized view writes to it",
		"spread":    "replicated or distributed",
		"looked_up": "dictionaries",
		"free":      "^$",
	} {
		sink, _ := s.open(t, plugin.Job{}, simple, "data_save_mode = DROP_DATA, table = "+table)
		s.matches(sink.DeletesFirst(t.Context()).Reason, reason)
	}
	fixed, _ := s.open(t, plugin.Job{}, simple, `table = free, schema_save_mode = RECREATE_SCHEMA
		save_mode_create_template = "CREATE TABLE parts.free (${rowtype_fields}) ENGINE = MergeTree ORDER BY tuple()"`)
	s.matches(fixed.DeletesFirst(t.Context()).Reason, "under another name")

	s.Must(s.Writes(contract.Numbered(1, 1), s.block("table = viewed, data_save_mode = DROP_DATA")))
	s.Says("deletes the old data of table parts.viewed before")
	s.returns("SELECT * FROM viewed", "1 1")
	s.returns("SELECT * FROM fed ORDER BY id", "0 old 1 1")
}
