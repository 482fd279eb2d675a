//go:build connectors

package streamload_test

import (
	"cmp"
	"fmt"
	"testing"

	"seikan/appliance/testbed/contract"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/report/reporttest"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
)

func (c cluster) filter(condition string) string {
	return fmt.Sprintf(", %s = %q", c.either("doris.filter.query", "scan_filter"), condition)
}

func (c cluster) jdbc(options string) string {
	return fmt.Sprintf(`Jdbc { url = "jdbc:mysql://%s/db", compatible_mode = %s, user = %s, password = %q, %s }`,
		c.MySQL, c.product, c.user, c.password, options)
}

func TestFiltersUseTheTimeZoneOfTheServer(t *testing.T) {
	both(t, func(t *testing.T, c cluster) {
		c.Must(c.create("t", "at DATETIME", ""))
		c.Must(c.exec("INSERT INTO db.t VALUES (1, '1970-01-01 00:00:00'), (2, '1970-01-01 08:00:00')"))
		c.Must(c.Reads("", c.block("table = t"+c.filter("at = from_unixtime(0)")), `{"id":2,"at":"1970-01-01T08:00:00"}`))
	})
}

func TestAggregateStatesAreReadOrRefused(t *testing.T) {
	both(t, func(t *testing.T, c cluster) {
		readable := c.either("visitors BITMAP, seen HLL", "visitors BITMAP, seen STRING")
		c.Must(cmp.Or(c.create("t", readable, ""), c.exec("INSERT INTO db.t VALUES (1, '7,8', 'AA=='), (2, NULL, NULL)")))
		const rows = `{"id":1,"visitors":"7,8","seen":"AA=="} {"id":2}`
		c.Must(c.Reads("", c.block("table = t"), rows))
		c.Must(c.Reads("", c.block("table = t"+c.filter("id > 0")), rows))

		c.Must(c.create("opaque", "name STRING, state "+c.either("QUANTILE_STATE", "HLL"), ""))
		job := c.Job("", c.Input(contract.SimpleSchema, contract.Numbered(1, 1)), c.block("table = opaque"))
		c.Must(cmp.Or(c.Run("run", job), c.Run("verify", job)))
		c.Fails("column state has the type .* name the other columns", c.Reads("", c.block("table = opaque"), ""))
		c.Fails("column state of table .* write a query", c.Reads("", c.jdbc("table_path = db.opaque"), ""))
	})
}

func TestOnlySortableColumnsAreSorted(t *testing.T) {
	both(t, func(t *testing.T, c cluster) {
		odd := c.either("JSON", "VARBINARY")
		c.Must(c.exec("CREATE TABLE db.t (id BIGINT NULL, odd " + odd + ") " + c.either("UNIQUE", "PRIMARY") +
			` KEY (id) DISTRIBUTED BY HASH (id) PROPERTIES ("replication_num" = "1")`))
		c.Must(c.exec("INSERT INTO db.t VALUES (1, NULL), (2, NULL)"))
		const rows = `{"id":1} {"id":2}`
		c.Must(c.Reads("", c.block("table = t"), rows))
		c.Must(c.Reads("", c.jdbc(`query = "SELECT * FROM db.t", partition_column = id, partition_num = 2`), rows))
	})
}

func TestWhatASourceCannotDeliverIsReported(t *testing.T) {
	c := standIn(t, "Doris")
	c.Must(c.create("t", "visitors BITMAP, tags ARRAY<INT>", ""))
	read := func(oldest, options string) []report.Difference {
		factory, _ := plugin.FindSource(c.product)
		opts, problems := factory.Spec.Parse(parse(c.block("table = t" + options)).Fields[0].Value)
		job := plugin.Job{Log: plugintest.Task(t, 1).Log, Parallelism: 1, Differences: new(report.Set), OldestRelease: oldest}
		must(factory.New(t.Context(), job, must(opts, problems.Err())))
		return job.Differences.List()
	}
	reporttest.Remedy(t, report.TypePoorer, read("", ""),
		func(report.Difference) []report.Difference { return read("", ", doris.read.field = id") })
	recent := c.filter("now() > '2000-01-01'")
	for _, code := range []report.Code{report.ValuesNulled, report.TimesShifted} { // during a rolling upgrade
		reporttest.Remedy(t, code, read("0.2.0", recent), func(report.Difference) []report.Difference { return read("", recent) })
	}
}

func TestALargeIntStaysANumberOrIsReported(t *testing.T) {
	c := standIn(t, "Doris")
	const large = "170141183460469231731687303715884105727"
	c.Must(cmp.Or(c.create("t", "n LARGEINT", ""), c.exec("INSERT INTO db.t VALUES (1, '"+large+"')")))
	for _, source := range []string{c.block("table = t"), c.jdbc("table_path = db.t")} {
		c.Must(c.Reads("", source, `{"id":1,"n":"`+large+`"}`))
		c.Must(c.Run("run", c.Job("types = native", source, c.block("table = copied"))))
		c.Says("decimals are stored as string")
	}
}

func TestStatesThatAQueryGetsAsNullAreReported(t *testing.T) {
	both(t, func(t *testing.T, c cluster) {
		c.Must(c.create("t", "visitors BITMAP, seen HLL, name STRING, tags ARRAY<INT>", ""))
		c.Must(c.exec("INSERT INTO db.t VALUES (1, NULL, NULL, NULL, NULL), (2, '7,8', 'AA==', NULL, '[1]')"))
		nulled := func(query string) (columns []string) {
			factory, _ := plugin.FindSource("Jdbc")
			opts, problems := factory.Spec.Parse(parse(c.jdbc(fmt.Sprintf("query = %q", query))).Fields[0].Value)
			job := plugin.Job{Log: plugintest.Task(t, 1).Log, Parallelism: 1, Differences: new(report.Set)}
			must(factory.New(t.Context(), job, must(opts, problems.Err())))
			for _, d := range job.Differences.List() {
				if d.Code == report.ValuesNulled {
					columns = append(columns, d.Column)
				}
			}
			return columns
		}
		all := nulled("SELECT * FROM db.t")
		converted := nulled("SELECT id, bitmap_to_string(visitors) AS visitors, tags FROM db.t")
		if fmt.Sprint(all) != "[seen visitors]" || converted != nil {
			t.Errorf("reported columns: %v, and %v after a conversion", all, converted)
		}
	})
}
