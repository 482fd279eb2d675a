//go:build connectors

package clickhouse

import (
	"cmp"
	"errors"
	"strings"
	"syscall"
	"testing"

	"seikan/appliance/testbed/contract"
	"seikan/appliance/testbed/seeds"
	"seikan/appliance/testbed/wait"
)

func TestInstantsAndHistories(t *testing.T) {
	seeds.Variation(t)
	s := newSite(t)
	s.instants()
	s.instantsInKeys()
	s.instantsInPartitions()
	s.history()
}

// The instant 1714528800 is 10:00 in Shanghai. Taken for UTC, that is 1714557600.
func (s site) instants() {
	s.sql("CREATE TABLE events (id Int32, at DateTime('Asia/Shanghai'), utc DateTime64(3, 'UTC'), list Array(DateTime('Asia/Shanghai'))) ENGINE = MergeTree ORDER BY id",
		"INSERT INTO events VALUES (1, 1714528800, '2024-05-01 02:00:00', [1714528800])",
		"CREATE TABLE other (id Int32, at DateTime('UTC'), utc DateTime('Asia/Tokyo'), list Array(DateTime)) ENGINE = MergeTree ORDER BY at")
	for _, table := range []string{"created", "other"} {
		job := s.Job("", s.block("table_path = events"), s.block("table = "+table))
		s.Must(cmp.Or(s.Run("run", job), s.Run("verify", job)))
		s.returns("SELECT toUnixTimestamp(at), toUnixTimestamp(utc), toUnixTimestamp(list[1]) FROM "+table, "1714528800 1714528800 1714528800")
	}
	s.sql("TRUNCATE TABLE other", "INSERT INTO other SETTINGS insert_deduplicate = 0 VALUES (1, 1714557600, 1714528800, [1714528800])")
	s.Fails("T10:00:00 Asia/Shanghai .*only in the source\n.*T10:00:00 UTC .*only in the target", s.Run("verify", s.Job("", s.block("table_path = events"), s.block("table = other"))))
}

func (s site) instantsInKeys() {
	const warning = "instants in a key column are shifted"
	source := s.block(`sql = "SELECT id, at FROM events"`)
	sink := func(table string) string {
		return s.block(`primary_key = "id, at", support_upsert = true, table = ` + table)
	}
	for range 2 {
		s.Must(s.Run("run", s.Job("", source, sink("fresh"))))
		s.returns("SELECT toUnixTimestamp(at) FROM fresh FINAL", "1714528800")
	}
	if strings.Contains(s.Output(), warning) {
		s.Must(errors.New("the job warns of a table that it has created"))
	}

	s.sql("CREATE TABLE old (id Int32, at DateTime('UTC')) ENGINE = ReplacingMergeTree ORDER BY (id, at)", "INSERT INTO old VALUES (1, 1714557600)")
	for _, block := range []string{sink("old"), s.block("table = old")} {
		s.Must(s.Run("run", s.Job("", source, block)))
		s.returns("SELECT toUnixTimestamp(at) FROM old FINAL", "1714557600")
	}
	s.Says(warning + ".*timestamp_tz")
	repaired := s.block(`sql = "SELECT id, at FROM events", schema { fields { at = timestamp_tz } }`)
	s.Must(s.Run("run", s.Job("", repaired, sink("old, data_save_mode = DROP_DATA"))))
	s.returns("SELECT toUnixTimestamp(at) FROM old FINAL", "1714528800")
}

// instantsInPartitions writes a row again whose instant 0.3.0 has already corrected.
func (s site) instantsInPartitions() {
	s.sql("CREATE TABLE daily (id Int32, at DateTime('America/Lima'), day Date MATERIALIZED toDate(at)) "+
		"ENGINE = ReplacingMergeTree PARTITION BY day ORDER BY id", "INSERT INTO daily VALUES (1, 1714528800)")
	s.Must(s.Run("run", s.Job("", s.block(`sql = "SELECT id, at FROM events"`), s.block("table = daily"))))
	s.returns("SELECT DISTINCT toUnixTimestamp(at) FROM daily", "1714528800")
}

func (s site) history() {
	changes := strings.Replace(contract.Changes("+I 1 new", "-U 1 new", "+U 1 paid", "-D 1 paid"), "schema {", "plugin_output = changes, schema { primaryKey { name = pk, columnNames = [id] }, ", 1)
	s.sql("CREATE TABLE existing (id Int64, name String, row_kind String) ENGINE = MergeTree ORDER BY id", "INSERT INTO existing VALUES (1, 'earlier', '+I')",
		"CREATE TABLE merging AS existing ENGINE = ReplacingMergeTree ORDER BY id")
	const transform = "transform { RowKindExtractor { plugin_input = changes, plugin_output = log } }\n"
	sinks := ""
	for _, table := range []string{"history", "existing", "merging", "latest, support_upsert = true"} {
		sinks += s.block("plugin_input = log, table = "+table) + "\n"
	}
	running := s.Start("run", s.File(".conf", "env { job.mode = STREAMING, checkpoint.interval = 100 }\nsource { "+changes+" }\n"+transform+"sink { "+sinks+" }"))
	s.Must(wait.Poll(func() error {
		_, err := s.try("SELECT throwIf((SELECT count() FROM history) = 0 OR (SELECT count() FROM latest) = 0 OR (SELECT countIf(name = 'paid') FROM existing) = 0)")
		return err
	}))
	s.Must(running.Process.Signal(syscall.SIGTERM))
	_ = running.Wait() // it ends with a savepoint
	s.returns("SELECT row_kind, name FROM history ORDER BY row_kind SETTINGS final = 1", "+I new +U paid -D paid -U new")
	s.returns("SELECT count() FROM existing", "5")
	s.returns("SELECT row_kind FROM latest FINAL", "-D")
	s.Says("merging.*write the history to a MergeTree")
}
