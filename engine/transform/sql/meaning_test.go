package sql

import (
	"slices"
	"strings"
	"testing"
	"time"

	"seikan/engine/jobfile/conf"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/transform/transformtest"
)

// selectFromDocuments returns the first column of a query, and its warnings.
func selectFromDocuments(t *testing.T, job plugin.Job, query string) (record.Column, string) {
	t.Helper()
	input := transformtest.Schema(t, "doc string", "old string", "id string", "ids array<string>", "made timestamp",
		"seen timestamp", "plain timestamp", "n int")
	document := record.Meaning{Content: record.JSON}
	uuid := record.Meaning{Content: record.UUID}
	local := record.Meaning{Zone: time.FixedZone("+08:00", 8*3600)}
	columns := slices.Clone(input.Columns)
	for i, m := range []record.Meaning{document, document, uuid, uuid, local, local} {
		columns[i].Meaning = m
	}
	columns[0].Source = "jsonb"
	opts, problems := spec.Parse(conf.ObjectOf("query", query))
	if err := problems.Err(); err != nil {
		t.Fatal(err)
	}
	tr, err := newTransform(t.Context(), job, input.WithColumns(columns), opts)
	if err != nil {
		t.Fatalf("%s: %v", query, err)
	}
	var warnings []string
	for _, w := range opts.Unused() {
		warnings = append(warnings, w.Message)
	}
	return tr.Schema().Columns[0], strings.Join(warnings, "\n")
}

func TestAnExpressionKeepsTheMeaningOfValuesThatItOnlyChooses(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		selected     string
		content      record.Content
		zoned, warns bool
	}{
		{selected: "* FROM t", content: record.JSON},
		{selected: "(id) AS k FROM t WHERE n > 0", content: record.UUID},
		{selected: "COALESCE(doc, old) AS d FROM t", content: record.JSON},
		{selected: "CASE WHEN n > 0 THEN id WHEN n < 0 THEN NULL END AS k FROM t", content: record.UUID},
		{selected: "one FROM t LATERAL VIEW EXPLODE(ids) AS one", content: record.UUID},
		{selected: "COALESCE(doc, id) AS d FROM t"},
		{selected: "COALESCE(doc, 'none') AS d FROM t"},
		{selected: "UPPER(id) AS id FROM t"},
		{selected: "CAST(doc AS STRING) AS doc FROM t"},
		{selected: "COALESCE(CAST(doc AS STRING), old) AS doc FROM t"},
		{selected: "made FROM t", zoned: true},
		{selected: "IFNULL(seen, made) AS latest FROM t WHERE n > 0", zoned: true},
		{selected: "DATE_TRUNC(made, 'HOUR') AS h FROM t", zoned: true},
		{selected: "CAST(made AS TIMESTAMP) AS m FROM t", zoned: true},
		{selected: "CAST(made AS DATE) AS d FROM t"},
		{selected: "made AT TIME ZONE '+08:00' AS m FROM t"},
		{selected: "DATEADD(plain, 1, 'DAY') AS m FROM t"},
		{selected: "DATEADD(made, -8, 'HOUR') AS m FROM t WHERE n > 0", warns: true},
		{selected: "COALESCE(made, plain) AS m FROM t", warns: true},
	} {
		got, warnings := selectFromDocuments(t, plugin.Job{}, "SELECT "+c.selected)
		warns := strings.Contains(warnings, "AT TIME ZONE '+08:00'")
		if got.Content != c.content || (got.Zone != nil) != c.zoned || warns != c.warns {
			t.Errorf("%s: got %+v, and the warnings %q", c.selected, got.Meaning, warnings)
		}
	}
}

func TestACastHidesTheDeclaredTypeOnlyFromNativeTypes(t *testing.T) {
	t.Parallel()
	for native, want := range map[bool]string{false: "jsonb", true: ""} {
		got, _ := selectFromDocuments(t, plugin.Job{NativeTypes: native}, "SELECT CAST(doc AS STRING) AS doc FROM t")
		if got.Source != want {
			t.Errorf("with native types %v, the source type is %q", native, got.Source)
		}
	}
}

func TestAJobFromAnEarlierReleaseKeepsComputingPlainLocalTimes(t *testing.T) {
	t.Parallel()
	got, warnings := selectFromDocuments(t, plugin.Job{OldDefaults: true}, "SELECT COALESCE(seen, made) AS latest FROM t")
	if got.Zone != nil || !strings.Contains(warnings, "AT TIME ZONE") {
		t.Errorf("got %+v, and the warnings %q", got.Meaning, warnings)
	}
}
