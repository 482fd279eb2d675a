package elasticsearch

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"seikan/engine/foundation/report"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// differences returns what the rows lack of some documents. arrays counts, by field, the arrays whose type is not declared.
func (t *table) differences(hits []hit, arrays map[string]int64) (found []report.Difference) {
	for _, path := range slices.Sorted(maps.Keys(arrays)) {
		if f, _ := t.mapping.find(path); f.columnType(path, t.types).Kind != record.String { // these rows are rejected
			continue
		}
		found = append(found, report.Difference{Code: report.TypePoorer, Column: path, Count: arrays[path],
			Cause:  "a field holds arrays, which a STRING column gets as JSON text",
			Remedy: "declare its type in array_column"})
	}
	routing := report.Difference{Code: report.MetadataOmitted,
		Cause:  "the custom routing of documents is not read",
		Remedy: "if the target needs it, copy the index with the _reindex API of Elasticsearch"}
	for _, h := range hits {
		if h.Routing != "" {
			routing.Count++
		}
	}
	if routing.Count > 0 {
		found = append(found, routing)
	}
	return found
}

// searchParameters are the parameters of a field that decide what a search finds, and that a new mapping does not get.
var searchParameters = []string{"analyzer", "search_analyzer", "search_quote_analyzer", "normalizer", "copy_to", "null_value",
	"term_vector", "fielddata"}

// analysis is a setting of an index, or a parameter of one of its fields.
type analysis struct{ field, name string }

// analysisOf returns the searchParameters and the default analyzers of the indexes with a name. Other analyzers matter only if a
// field names them.
func (c *client) analysisOf(ctx context.Context, index string) (map[analysis]bool, error) {
	var indexes map[string]struct {
		Mappings map[string]any
		Settings map[string]any
	}
	if err := c.call(ctx, "GET", indexPath(index)+"?flat_settings=true", nil, &indexes); err != nil {
		return nil, err
	}
	found := map[analysis]bool{}
	for _, one := range indexes {
		addParameters(found, "", one.Mappings)
		for key := range one.Settings {
			if strings.HasPrefix(key, "index.analysis.analyzer.default") {
				found[analysis{name: "default analyzer"}] = true
			}
		}
	}
	return found, nil
}

func addParameters(found map[analysis]bool, path string, mapping map[string]any) {
	for key, value := range mapping {
		if slices.Contains(searchParameters, key) {
			found[analysis{path, key}] = true
		}
		if children, ok := value.(map[string]any); ok && (key == "properties" || key == "fields") {
			for name, child := range children {
				parameters, _ := child.(map[string]any)
				addParameters(found, strings.TrimPrefix(path+"."+name, "."), parameters)
			}
		}
	}
}

// reportLostAnalysis compares the index that a copy reads with the one that it writes, once that exists. A user who may not
// see both can still copy.
func reportLostAnalysis(ctx context.Context, job plugin.Job, from *source, to *target) {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	table := to.table.Table()
	original, err := from.analysisOf(ctx, from.tables[table].index)
	if err != nil || len(original) == 0 {
		return
	}
	kept, err := to.analysisOf(ctx, to.name)
	if err != nil {
		return
	}
	for a := range original {
		isCopied := a.field == "" || slices.ContainsFunc(to.table.Names(), func(column string) bool {
			return strings.HasPrefix(a.field+".", column+".")
		})
		if isCopied && !kept[a] {
			job.Report(report.Difference{Code: report.ObjectOmitted, Table: table, Column: a.field,
				Cause:  fmt.Sprintf("the target index lacks the %s of the source, so searches find other documents", a.name),
				Remedy: "create the target index with the settings and mappings of the source, and copy again"})
		}
	}
}
