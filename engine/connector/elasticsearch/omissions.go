package elasticsearch

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"sync"

	"seikan/engine/foundation/report"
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

// searchParameters are the parameters of a field that decide what a search finds.
var searchParameters = []string{"analyzer", "search_analyzer", "search_quote_analyzer", "normalizer", "copy_to", "null_value",
	"term_vector", "fielddata"}

// uncopiedSettings would delete the documents of a copy, or cannot precede its mapping.
var uncopiedSettings = []string{"index.lifecycle.name", "index.plugins.index_state_management.policy_id", "index.sort.field"}

// uncopied returns the parts of an index that a copy does not get. The alias by which a job knows the index is only its name.
func (d definition) uncopied(knownAs string) (parts []string) {
	for alias := range d.Aliases {
		if alias != knownAs {
			parts = append(parts, "alias "+alias)
		}
	}
	for _, key := range uncopiedSettings {
		if d.Settings[key] != nil {
			parts = append(parts, key)
		}
	}
	return parts
}

// reportUncopied reports what a new index lacks of its originals, unless a template has supplied it.
func (t *target) reportUncopied(ctx context.Context, originals []blueprint) {
	var parts []string
	for _, original := range originals {
		parts = append(parts, original.uncopied...)
	}
	if parts == nil {
		return
	}
	created, _ := t.definitionOf(ctx, t.name) // the parts then count as missing
	present := created.uncopied("")
	parts = slices.DeleteFunc(parts, func(part string) bool { return slices.Contains(present, part) })
	if len(parts) == 0 {
		return
	}
	slices.Sort(parts)
	t.report(report.Difference{Code: report.ObjectOmitted, Origin: report.Predicted, Strict: report.PassesStrict, Table: t.table.Table(),
		Example: strings.Join(slices.Compact(parts), ", "),
		Cause:   "the new index lacks parts of the source's definition",
		Remedy:  "add the aliases and the lifecycle policy that you need; for a sorted index, create it yourself and copy again"})
}

// compareWithAll makes the sink compare the first index that it writes with some origins.
func (s *sink) compareWithAll(origins []*origin) {
	var once sync.Once
	s.compareWith = func(ctx context.Context, index string) {
		once.Do(func() {
			for _, o := range origins {
				s.target.reportOmissions(ctx, o, index)
			}
		})
	}
}

// reportOmissions compares the index that a copy writes with its origin. A user who may not see both can still copy.
func (t *target) reportOmissions(ctx context.Context, o *origin, index string) {
	originals, err := o.blueprints(ctx)
	written, unread := t.definitionOf(ctx, index)
	if err = cmp.Or(err, unread); err != nil {
		t.log.Warn("the mappings of the source and the target could not be compared", "index", index, "error", err)
		return
	}
	for _, original := range originals {
		for _, d := range o.omissions(original, written) {
			d.Table = t.table.Table()
			t.report(d)
		}
	}
}

// omissions returns what an index lacks of one of the origin. Whoever has prepared an index has chosen its types and analyzers,
// so only the searchParameters count then, and only if they are absent.
func (o *origin) omissions(original blueprint, written definition) (found []report.Difference) {
	kept := written.blueprint()
	c := comparison{prepared: written.mapping().Meta.Columns == nil, lost: map[string][]string{}}
	for column, name := range o.fields {
		if !slices.Contains(o.table.jsonFields(""), name) { // these are mapped with their first values
			c.fields(column, parametersAt(original.Mappings, name), parametersAt(kept.Mappings, column), slices.Contains(o.unchanged, column))
		}
	}
	c.indexes(original, kept)
	for _, path := range slices.Sorted(maps.Keys(c.lost)) {
		slices.Sort(c.lost[path])
		found = append(found, report.Difference{Code: report.ObjectOmitted, Origin: report.Predicted, Column: path,
			Cause: fmt.Sprintf("the target index lacks the %s of the source, so searches find other documents",
				strings.Join(slices.Compact(c.lost[path]), ", ")),
			Remedy: "create the target index with the settings and mappings of the source, and copy again"})
	}
	return found
}

// comparison collects the differences between two indexes.
type comparison struct {
	prepared bool                // the sink has not made the mapping of the target
	lost     map[string][]string // the parameters by the path of their field, and the settings under ""
}

// fields compares two fields. Changed values need not keep the type of their field.
func (c *comparison) fields(path string, original, kept object, unchanged bool) {
	if original["type"] == "alias" {
		return
	}
	becameDate := kept["type"] == "date" && scalars[fmt.Sprint(original["type"])].Kind.Numeric()
	for key, value := range original {
		switch {
		case key == "properties" || key == "fields":
			for name := range child(original, key) {
				c.fields(path+"."+name, child(child(original, key), name), child(child(kept, key), name), unchanged)
			}
		case c.prepared || !unchanged || becameDate:
			if kept[key] == nil && slices.Contains(searchParameters, key) {
				c.lost[path] = append(c.lost[path], key)
			}
		case key == "type" && value == "object", key == "format" && kept[key] == fmt.Sprint(value, "||", isoFormat):
		case !reflect.DeepEqual(value, kept[key]):
			c.lost[path] = append(c.lost[path], key)
		}
	}
}

// indexes compares what is not about one field. Other analyzers than the default matter only if a field names them.
func (c *comparison) indexes(original, kept blueprint) {
	const defaultAnalyzer = "index.analysis.analyzer.default"
	hasDefault := func(b blueprint) bool {
		return slices.ContainsFunc(slices.Collect(maps.Keys(b.Settings)), func(key string) bool { return strings.HasPrefix(key, defaultAnalyzer) })
	}
	if hasDefault(original) && !hasDefault(kept) {
		c.lost[""] = append(c.lost[""], "default analyzer")
	}
	if c.prepared {
		return
	}
	for key, value := range original.Settings {
		if strings.HasPrefix(key, "index.analysis.") && !reflect.DeepEqual(value, kept.Settings[key]) {
			c.lost[""] = append(c.lost[""], "analysis settings")
		}
	}
	for _, key := range []string{"dynamic", "dynamic_templates", "runtime"} {
		if value := original.Mappings[key]; value != nil && !reflect.DeepEqual(value, kept.Mappings[key]) {
			c.lost[""] = append(c.lost[""], key)
		}
	}
}
