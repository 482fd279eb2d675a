//go:build databases

package sink

import (
	"strings"
	"testing"
	"time"

	"seikan/engine/connector/jdbc/jdbctest"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/transform/transformtest"
)

const inShanghai = "&serverTimezone=Asia/Shanghai"

// instantsInMySQL has 40 rows, enough for COPY, with the instant 2024-05-01 02:00 UTC and the local time 10:00.
func instantsInMySQL(t *testing.T) string {
	return jdbctest.MySQLDB(t, "mysql", "CREATE TABLE s (id int PRIMARY KEY, at timestamp NULL, local datetime)",
		"INSERT INTO s WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 40) SELECT i, FROM_UNIXTIME(1714528800), '2024-05-01 10:00' FROM n")
}

func TestInstantsSurviveTheZoneOfTheSource(t *testing.T) {
	t.Parallel()
	from, to := instantsInMySQL(t), jdbctest.PostgresDB(t)
	const instants = "id int PRIMARY KEY, at timestamptz, local timestamp"
	const right, shifted = "2024-05-01 02:00:00+00|2024-05-01 10:00:00", "2024-05-01 10:00:00+00|2024-05-01 10:00:00"
	for name, c := range map[string]struct{ source, columns, zone, sink, want string }{
		"COPY":             {source: inShanghai, columns: instants, sink: generated, want: right},
		"INSERT":           {source: inShanghai, columns: instants, sink: generated + "\n batch_size = 1", want: right},
		"replaced rows":    {source: inShanghai, columns: instants, sink: generated + "\n data_save_mode = DROP_DATA", want: right},
		"own INSERT":       {source: inShanghai, columns: instants, sink: `query = "insert into t (id, at, local) values (?, ?, ?)"` + "\n table = t", want: right},
		"zone of the sink": {source: "&serverTimezone=UTC", columns: instants, zone: "&options=-c+TimeZone=Asia/Tokyo", sink: generated, want: right},
		"local times":      {source: inShanghai, columns: "id int, at timestamp, local timestamp", sink: generated + "\n enable_upsert = false", want: "2024-05-01 10:00:00|2024-05-01 10:00:00"},
		"key":              {source: inShanghai, columns: instants + ", UNIQUE (id, at)", sink: generated, want: shifted},
	} {
		jdbctest.Exec(t, to, "DROP TABLE IF EXISTS t", "CREATE TABLE t ("+c.columns+")")
		copied(t, from+c.source, "table_path = s", to+c.zone, c.sink)
		if got := jdbctest.Rows(t, to, "SELECT at, local, count(*) FROM t GROUP BY 1, 2"); len(got) != 1 || got[0] != c.want+"|40" {
			t.Errorf("%s: got %q, want %s", name, got, c.want)
		}
	}
}

func TestARejectedRowKeepsTheLocalTimeOfTheSource(t *testing.T) {
	t.Parallel()
	input := mustSource(t, instantsInMySQL(t)+inShanghai, "table_path = s").Tables()[0]
	to := jdbctest.PostgresDB(t, "CREATE TABLE t (id int PRIMARY KEY CHECK (id > 1), at timestamptz, local timestamp)")
	task, rejected := jdbctest.Tolerant(t)
	b := transformtest.Batch(t, input, `[{"id": 1, "at": "2024-05-01T10:00:00"}, {"id": 2, "at": "2024-05-01T10:00:00"}]`)
	if err := write(t, mustSink(t, to, input, generated), task, b); err != nil || len(*rejected) != 1 {
		t.Fatal(err, *rejected)
	}
	again, _, err := record.DecodeRow(input, (*rejected)[0].Values)
	if err != nil || !strings.Contains(string((*rejected)[0].Raw), "10:00:00") {
		t.Fatalf("%v: %s", err, (*rejected)[0].Raw)
	}
	jdbctest.Exec(t, to, "ALTER TABLE t DROP CONSTRAINT t_id_check")
	if err := write(t, mustSink(t, to, input, generated).(plugin.RepairableSink).RetrySink(), task, again); err != nil {
		t.Fatal(err)
	}
	jdbctest.WantRows(t, jdbctest.Rows(t, to, "SELECT id, at FROM t ORDER BY id"), "1|2024-05-01 02:00:00+00", "2|2024-05-01 02:00:00+00")
}

func TestOnlyKeysKeepTheShiftOfPlainUTC(t *testing.T) {
	t.Parallel()
	to := jdbctest.PostgresDB(t, "CREATE TABLE t (id timestamptz PRIMARY KEY, at timestamptz, local timestamp)",
		"COMMENT ON COLUMN t.id IS '[instants]'")
	input := &record.Schema{Path: record.TablePath{Table: "t"}, PrimaryKey: &record.PrimaryKey{Columns: []string{"id"}}}
	for _, zone := range []*time.Location{nil, record.PlainUTC} { // as release 0.3.0 delivers them, and as later ones do
		var columns []record.Column
		for _, name := range []string{"id", "at", "local"} {
			columns = append(columns, record.Column{Name: name, Type: record.Of(record.Timestamp), Meaning: record.Meaning{Zone: zone}})
		}
		input = input.WithColumns(columns)
		task, _ := jdbctest.Tolerant(t)
		b := transformtest.Batch(t, input, `[{"id": "2024-05-01T10:00:00", "at": "2024-05-01T10:00:00", "local": "2024-05-01T10:00:00"}]`)
		if err := write(t, mustSink(t, to+"&options=-c+TimeZone=Asia/Tokyo", input, generated), task, b); err != nil {
			t.Fatal(err)
		}
	}
	jdbctest.WantRows(t, jdbctest.Rows(t, to, "SELECT * FROM t"), "2024-05-01 01:00:00+00|2024-05-01 10:00:00+00|2024-05-01 10:00:00")
}
