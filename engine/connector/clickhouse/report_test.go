//go:build connectors

package clickhouse

import (
	"cmp"
	"fmt"
	"regexp"
	"testing"

	"seikan/appliance/testbed/contract"
	"seikan/appliance/testbed/seeds"
	"seikan/engine/connector/framework/warehouse"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/report/reporttest"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

var simple = plugintest.Schema()

func (s site) matches(text, pattern string) {
	if !regexp.MustCompile(pattern).MatchString(text) {
		s.Must(fmt.Errorf("%q does not match %q", text, pattern))
	}
}

func (s site) options(spec *option.Spec, more string) *option.Values {
	block, err := conf.Parse("test.conf", []byte(s.block(more)), conf.Options{})
	s.Must(err)
	opts, problems := spec.Parse(block.Fields[0].Value)
	s.Must(problems.Err())
	return opts
}

// open plans and checks a sink, and returns the differences that this finds.
func (s site) open(t *testing.T, job plugin.Job, input *record.Schema, options string) (*warehouse.Sink, []report.Difference) {
	factory, _ := plugin.FindSink(pluginName)
	job.Log = plugintest.Task(t, 1).Log
	job.Differences = new(report.Set)
	made, err := factory.New(t.Context(), job, input, s.options(factory.Spec, options))
	s.Must(err)
	sink := made.(*warehouse.Sink)
	_, err = sink.Guarantee(t.Context())
	s.Must(cmp.Or(err, sink.PrepareTable(t.Context(), plugin.Task{DryRun: true, Log: job.Log, Differences: job.Differences})))
	return sink, job.Differences.List()
}

func TestCountsAndDifferences(t *testing.T) {
	seeds.Variation(t)
	s := newSite(t)
	s.counts(t)
	s.sinkDifferences(t)
	s.sourceDifferences(t)
}

func (s site) counts(t *testing.T) {
	count := func(table string, limit int64) (int64, error) {
		sink, _ := s.open(t, plugin.Job{}, simple, "table = "+table)
		return sink.CountTarget(t.Context(), plugintest.Task(t, 1), limit)
	}
	for _, c := range []struct {
		table, engine string
		want          int64 // -1 if the rows cannot be counted
	}{
		{"plain", "MergeTree ORDER BY id", 4},
		{"replacing", "ReplacingMergeTree ORDER BY id", 2},
		{"marked", "ReplacingMergeTree(version, deleted) ORDER BY id", 1},
		{"collapsing", "CollapsingMergeTree(sign) ORDER BY id", 1},
		{"memory", "Memory", 4},
		{"spread", "Distributed(parts, parts, replacing, id)", 2},
		{"nowhere", "Null", -1},
	} {
		s.sql("CREATE TABLE "+c.table+" (id Int64, name String, version UInt64, deleted UInt8, sign Int8) ENGINE = "+c.engine,
			"INSERT INTO "+c.table+" VALUES (1, 'a', 1, 0, 1), (2, 'b', 1, 0, 1)",
			"INSERT INTO "+c.table+" VALUES (1, 'c', 2, 0, 1), (2, 'b', 2, 1, -1)")
		got, err := count(c.table, 0)
		if plugin.IsUncountable(err) {
			got, err = -1, nil
		}
		if err != nil || got != c.want {
			t.Errorf("%s has %d rows, want %d: %v", c.engine, got, c.want, err)
		}
	}
	for table, want := range map[string]int64{"plain": 3, "marked": 1, "missing": 0} {
		if got, err := count(table, 3); err != nil || got != want {
			t.Errorf("up to 3, table %s has %d rows, want %d: %v", table, got, want, err)
		}
	}
}

func (s site) sinkDifferences(t *testing.T) {
	s.sql("CREATE TABLE by_name (id Int64, name String) ENGINE = ReplacingMergeTree ORDER BY name")
	for table, want := range map[string]string{"by_name": "[1]", "plain": "[]"} {
		if sink, _ := s.open(t, plugin.Job{}, simple, "table = "+table); fmt.Sprint(sink.MergeKey()) != want {
			t.Errorf("table %s merges by columns %v, want %s", table, sink.MergeKey(), want)
		}
	}
	const keyed = "table = by_name, primary_key = id, support_upsert = true"
	_, found := s.open(t, plugin.Job{}, simple, keyed)
	reporttest.Remedy(t, report.KeysMayMerge, found, func(report.Difference) []report.Difference {
		s.Must(s.Writes(`{"id":1,"name":"x"}`+"\n"+`{"id":2,"name":"x"}`, s.block(keyed+", schema_save_mode = RECREATE_SCHEMA")))
		s.returns("SELECT count() FROM by_name FINAL", "2")
		_, after := s.open(t, plugin.Job{}, simple, keyed)
		return after
	})

	history := plugin.Job{Captured: true, History: true}
	_, found = s.open(t, history, simple, "table = replacing")
	reporttest.Remedy(t, report.TargetDiscards, found, func(report.Difference) []report.Difference {
		_, after := s.open(t, history, simple, "table = plain")
		return after
	})

	named := func(kind record.Kind) []report.Difference {
		input := simple.WithColumns([]record.Column{simple.Columns[0], {Name: "name", Type: record.Of(kind)}})
		_, found := s.open(t, plugin.Job{}, input, "table = plain")
		return found
	}
	reporttest.Remedy(t, report.TypePoorer, named(record.Time),
		func(report.Difference) []report.Difference { return named(record.String) })
	if found := named(record.Bytes); len(found) > 0 {
		t.Errorf("a String holds bytes, but the report has %+v", found)
	}
}

func (s site) sourceDifferences(t *testing.T) {
	s.sql("CREATE TABLE odd (at DateTime, spot Point) ENGINE = MergeTree ORDER BY at",
		"INSERT INTO odd VALUES (1729992600, (1, 2))")
	read := func(options string) []report.Difference {
		factory, _ := plugin.FindSource(pluginName)
		job := plugin.Job{Differences: new(report.Set)}
		_, err := factory.New(t.Context(), job, s.options(factory.Spec, "table_path = odd, "+options))
		s.Must(err)
		return job.Differences.List()
	}
	const declared = "schema { fields { at = timestamp_tz, spot = string } }"
	found := read(fmt.Sprintf(`host = "%s,%[1]s"`, s.addr))
	s.Must(s.Reads("", s.block("table_path = odd, "+declared), `{"at":"2024-10-27T01:30:00Z","spot":"(1,2)"}`))
	for _, code := range []report.Code{report.ReadIncomplete, report.TimesShifted, report.TypePoorer} {
		reporttest.Remedy(t, code, found, func(report.Difference) []report.Difference { return read(declared) })
	}
}

func TestRepairAndRetry(t *testing.T) {
	s := newSite(t)
	s.sql("CREATE TABLE origin (id Int32, name String) ENGINE = ReplacingMergeTree ORDER BY id",
		"INSERT INTO origin VALUES (1, 'a'), (2, 'b'), (3, 'c')")
	job := s.Job("", s.block("table_path = origin"), s.block("table = copied, support_upsert = true"))
	s.Must(s.Run("run", job))
	s.sql("DELETE FROM origin WHERE id = 1", "INSERT INTO origin VALUES (2, 'new'), (4, 'd')")
	s.Must(cmp.Or(s.Run("verify", job, "--repair", "--yes"), s.Run("verify", job)))
	s.returns("SELECT id, name FROM copied FINAL ORDER BY id", "2 new 3 c 4 d")

	// The sink rejects one row, and the server another, whose id has been converted. Neither retry may use the ledger.
	s.sql("CREATE TABLE strict (id Int8, name String, CONSTRAINT good CHECK id != 2) " +
		"ENGINE = MergeTree ORDER BY name SETTINGS " + window)
	rows := contract.Numbered(1, 3) + contract.Numbered(300, 300)
	job = s.Job("dirty.max-count = 2", s.Input(contract.SimpleSchema, rows), s.block("table = strict, is_exactly_once = true"))
	s.Must(s.Run("run", job))
	s.returns("SELECT id FROM strict ORDER BY id", "1 3")
	s.sql("ALTER TABLE strict DROP CONSTRAINT good", "ALTER TABLE strict MODIFY COLUMN id Int64 SETTINGS mutations_sync = 2")
	s.Must(s.Run("job", "rejected", "-m", "local", "test", "--retry"))
	s.returns("SELECT id FROM strict ORDER BY id", "1 2 3 300")
	s.returns("SELECT count() FROM seikan_ledger", "0")
}
