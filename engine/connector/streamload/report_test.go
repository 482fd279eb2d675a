//go:build connectors

package streamload_test

import (
	"cmp"
	"testing"

	"seikan/appliance/testbed/contract"
	"seikan/engine/connector/framework/warehouse"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/report/reporttest"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

var simple = schemaOf("fields { id = bigint, name = string }")

// load writes rows, and returns the differences that this finds.
func (c cluster) load(t *testing.T, b *record.Batch, options string) []report.Difference {
	task := plugintest.Task(t, 1)
	task.Differences = new(report.Set)
	w := c.writerOf(t, task, b.Schema, options)
	c.Must(w.Write(t.Context(), 0, b))
	must(w.Prepare(t.Context(), record.Barrier{}))
	return task.Differences.List()
}

func (c cluster) sink(t *testing.T, options string) *warehouse.Sink {
	factory, _ := plugin.FindSink(c.product)
	opts, problems := factory.Spec.Parse(parse(c.block(options)).Fields[0].Value)
	return must(factory.New(t.Context(), plugin.Job{ID: "1"}, simple, must(opts, problems.Err()))).(*warehouse.Sink)
}

func deletion(row string) *record.Batch {
	b := batchOf(simple, row)
	b.Kinds = []record.RowKind{record.Delete}
	return b
}

func TestTypesThatSayLessAreReported(t *testing.T) {
	both(t, func(t *testing.T, c cluster) {
		column := func(table, kind, value, options string) []report.Difference {
			schema := schemaOf("fields { id = int, v = " + kind + " }")
			return c.load(t, batchOf(schema, `{"id":1,"v":`+value+"}"), "table = "+table+options)
		}
		const instant = `"2024-01-01T20:00:00Z"`
		asText := func(report.Difference) []report.Difference { return column("text", "string", `"ff"`, "") }
		inUTC := func(report.Difference) []report.Difference {
			return column("utc", "timestamp_tz", instant, ", sink.datetime-timezone = UTC")
		}
		reporttest.Remedy(t, report.ValuesChanged, column("raw", "bytes", `"/w=="`, ""), asText)
		c.Must(c.create("spelled", "v VARCHAR(9)", ""))
		reporttest.Remedy(t, report.TypePoorer, column("spelled", "int", "10", ""), asText)
		reporttest.Remedy(t, report.TypePoorer, column("nested", "{ a = int }", `{"a":1}`, ""), asText)
		reporttest.Remedy(t, report.TypePoorer, column("instant", "timestamp_tz", instant, ""), inUTC)
		inBerlin := column("berlin", "timestamp_tz", instant, `, sink.datetime-timezone = "Europe/Berlin"`)
		reporttest.Remedy(t, report.TimesShifted, inBerlin, inUTC)
		found := append(column("list", `"array<int>"`, "[1]", ""), column("clock", "time", `"10:00:00"`, "")...)
		if len(found) > 0 {
			t.Errorf("a faithful copy has the differences %+v", found)
		}
	})
}

func TestDeletesThatDoNotArriveAreReported(t *testing.T) {
	c := standIn(t, "Doris")
	c.Must(c.exec(`CREATE TABLE db.t (id BIGINT NOT NULL, name VARCHAR(9)) UNIQUE KEY (id) DISTRIBUTED BY HASH (id)
		PROPERTIES ("replication_num" = "1", "function_column.sequence_col" = "name")`))
	c.load(t, batchOf(simple, contract.Numbered(1, 2)), "table = t")
	wholeRow := func(id int) func(report.Difference) []report.Difference {
		return func(d report.Difference) []report.Difference {
			if d.Count != 1 {
				t.Errorf("the count of %+v is not 1", d)
			}
			c.has("t", contract.Numbered(id, 2))
			return c.load(t, deletion(contract.Numbered(id, id)), "table = t")
		}
	}
	reporttest.Remedy(t, report.ChangesMissed, c.load(t, deletion(`{"id":1}`), "table = t"), wholeRow(1))
	dropped := c.load(t, deletion(contract.Numbered(2, 2)), "table = t, sink.enable-delete = false")
	reporttest.Remedy(t, report.ChangesMissed, dropped, wholeRow(2))
	c.has("t", "")
}

func TestColumnsThatCannotBeReadAreReported(t *testing.T) {
	c := standIn(t, "Doris")
	c.Must(c.create("t", "visitors BITMAP, tags ARRAY<INT>", ""))
	read := func(options string) []report.Difference {
		factory, _ := plugin.FindSource(c.product)
		opts, problems := factory.Spec.Parse(parse(c.block("table = t" + options)).Fields[0].Value)
		job := plugin.Job{Log: plugintest.Task(t, 1).Log, Parallelism: 1, Differences: new(report.Set)}
		must(factory.New(t.Context(), job, must(opts, problems.Err())))
		return job.Differences.List()
	}
	for _, code := range []report.Code{report.ValuesNulled, report.TypePoorer} {
		reporttest.Remedy(t, code, read(""),
			func(report.Difference) []report.Difference { return read(", doris.read.field = id") })
	}
	filtered := func(filter string) []report.Difference {
		return read(`, doris.read.field = id, doris.filter.query = "` + filter + `"`)
	}
	reporttest.Remedy(t, report.TimesShifted, filtered("current_date > '2000-01-01'"),
		func(report.Difference) []report.Difference { return filtered("'2026-01-01' > '2000-01-01'") })
}

func TestCountAndRepair(t *testing.T) {
	both(t, func(t *testing.T, c cluster) {
		job := c.Job("", c.Input(contract.SimpleSchema, contract.Numbered(1, 3)), c.block("table = t, primary_keys = [id]"))
		c.Must(cmp.Or(c.Run("run", job), c.exec("INSERT INTO db.t VALUES (2, 'tampered'), (8, 'extra'), (9, 'extra')")))
		task := plugintest.Task(t, 1)
		for limit, want := range map[int64]int64{0: 5, 2: 2} {
			if got := must(c.sink(t, "table = t").CountTarget(t.Context(), task, limit)); got != want {
				t.Errorf("up to %d, the count is %d", limit, got)
			}
		}
		filtered := c.sink(t, "table = t, "+c.either("doris", "starrocks")+`.config { where = "id > 1" }`)
		if _, err := filtered.CountTarget(t.Context(), task, 0); !plugin.IsUncountable(err) {
			t.Errorf("the count of filtered loads has the error %v", err)
		}
		c.Must(c.Run("verify", job, "--repair", "--yes"))
		c.has("t", contract.Numbered(1, 3))

		c.Must(c.refusing("parts"))
		job = c.Job("dirty.max-count = 1", c.Input(contract.SimpleSchema, contract.Numbered(1, 2)),
			c.block("table = parts"+twoPhase))
		c.Must(cmp.Or(c.Run("run", job), c.exec("DROP TABLE db.parts"), c.create("parts", "name STRING", "DUPLICATE KEY (id)")))
		c.Must(c.Run("job", "rejected", "-m", "local", "test", "--retry", "--file", job))
		c.has("parts", contract.Numbered(2, 2))
	})
}
