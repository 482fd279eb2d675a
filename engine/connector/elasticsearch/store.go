package elasticsearch

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/bulk"
	"seikan/engine/plugin/endpoint"
	"seikan/engine/record"
	"seikan/engine/record/schemadiff"
)

const namedByRows = "the name of the index depends on the rows"

func (s *sink) facts(table *record.Schema, opts *option.Values) bulk.Facts {
	f := bulk.Facts{
		Place:      s.Name,
		Upserts:    s.id != nil,
		Whole:      !s.merge.Load() && s.startMerging == nil,
		HasFields:  true,
		DerivedKey: s.id != nil && !opts.Given("primary_keys") && slices.Equal(s.keys, schemadiff.Key(table)),
		New:        newSink,
	}
	if s.target.perRow {
		f.NoStore = namedByRows
		f.Place, f.IsPrefix = strings.ToLower(s.index[0]), true
		return f
	}
	f.Store = s.target
	f.Alter = s.alter
	f.Swap = s.swap
	return f
}

// Scan implements bulk.Store.
func (t *target) Scan(ctx context.Context, each func([]bulk.Change) error) error {
	err := t.refreshAll(ctx, t.name)
	if endpoint.Status(err) == http.StatusNotFound {
		return nil
	}
	if err != nil {
		return err
	}
	return t.deletes(ctx, each)
}

// Set implements bulk.Store.
func (t *target) Set(name string) bulk.Set { return set{t.client, name} }

// alter maps the new columns, if the sink has made the mapping. A field that is mapped already cannot get another type.
func (s *sink) alter(ctx context.Context, task plugin.Task, change *record.SchemaChange) error {
	t := s.target
	var indexes map[string]struct{ Mappings mapping }
	err := t.call(ctx, "GET", indexPath(t.name)+"/_mapping", nil, &indexes)
	if endpoint.Status(err) == http.StatusNotFound {
		return t.Create(ctx)
	}
	var present mapping
	for _, index := range indexes { // the name may be an alias
		present = index.Mappings
	}
	if err != nil || len(indexes) > 1 || present.Meta.Columns == nil {
		return err
	}
	system, err := t.system(ctx)
	if err != nil {
		return err
	}
	wanted, err := t.mapping(system, present.encoding())
	if err != nil {
		return err
	}
	for i, recorded := range wanted.Meta.Columns {
		wanted.Meta.Columns[i][1] = present.keptForm(t.table.Columns[t.table.Index(recorded[0])], false).Type.Text()
	}
	existing := field{Properties: present.Properties}
	outdated := t.outdatedFields(present, wanted)
	wanted.Meta.Outdated = present.Meta.Outdated
	wanted.Meta.Former = present.Meta.Former
	for _, recorded := range present.Meta.Columns {
		if name := recorded[0]; t.table.Index(name) < 0 && !slices.Contains(wanted.Meta.Former, name) {
			wanted.Meta.Former = append(wanted.Meta.Former, name)
		}
	}
	for _, c := range change.Changes { // the user may have chosen the types of other fields
		if name := c.Column.Name; outdated[name] != "" && !slices.Contains(wanted.Meta.Outdated, name) {
			wanted.Meta.Outdated = append(wanted.Meta.Outdated, name)
		}
	}
	added := slices.DeleteFunc(wanted.Meta.JSON, func(name string) bool {
		_, found := existing.find(name)
		return found || slices.Contains(present.Meta.JSON, name)
	})
	wanted.Meta.JSON = slices.Concat(present.Meta.JSON, added)
	maps.DeleteFunc(wanted.Properties, func(name string, _ field) bool {
		_, found := existing.find(name)
		return found
	})
	if err := t.call(ctx, "PUT", indexPath(t.name)+"/_mapping", wanted, nil); err != nil || len(outdated) == 0 {
		return err
	}
	swaps, err := s.needsSwap(ctx)
	if err != nil {
		return err
	}
	for name, kept := range outdated {
		remedy := "submit the job again with schema_save_mode = RECREATE_SCHEMA"
		if swaps && slices.Contains(wanted.Meta.Outdated, name) {
			if change.Disposable { // the swap follows
				continue
			}
			remedy = resyncTable
		}
		task.Report(report.Difference{
			Code:    report.SchemaDiffers,
			Table:   change.After.Table(),
			Column:  name,
			Cause:   "the column has another type, and the index keeps searching its field as " + kept,
			Remedy:  remedy,
			Example: t.name,
		})
	}
	return nil
}

var resyncTable = advice.Define("%s", advice.Do(advice.Resync, "resync the table"))

// outdatedFields returns, by name, the present types of the fields that a new index would map otherwise.
func (t *target) outdatedFields(present, wanted mapping) map[string]string {
	outdated := map[string]string{}
	for _, c := range t.table.Columns {
		mapped, found := field{Properties: present.Properties}.find(c.Name)
		wasText := slices.Contains(present.Meta.Columns, [2]string{c.Name, record.Of(record.String).Text()})
		stillText := wasText && c.Type.Kind == record.String // whatever its content is
		f, typed := wanted.Properties[c.Name]
		stillJSON := !typed && slices.Contains(present.Meta.JSON, c.Name)
		if kept := cmp.Or(mapped.Type, "object"); found && kept != cmp.Or(f.Type, "object") && !stillText && !stillJSON {
			outdated[c.Name] = kept
		}
	}
	return outdated
}

// CountTarget implements plugin.CountedSink.
func (s *sink) CountTarget(ctx context.Context, task plugin.Task, limit int64) (int64, error) {
	index, err := s.filled(ctx, task)
	if err != nil {
		return 0, err
	}
	return s.target.count(ctx, index, limit)
}

// Count implements bulk.Store.
func (t *target) Count(ctx context.Context, limit int64) (int64, error) {
	return t.count(ctx, t.name, limit)
}

// count leaves out nested documents, as any search does.
func (t *target) count(ctx context.Context, index string, limit int64) (int64, error) {
	if t.perRow {
		return 0, plugin.Uncountable(namedByRows)
	}
	path := indexPath(index) + "/_count"
	if limit > 0 {
		path += fmt.Sprint("?terminate_after=", limit)
	}
	var result struct {
		Count  int64
		Shards struct{ Total, Successful int } `json:"_shards"`
	}
	err := t.refreshAll(ctx, index)
	if err == nil {
		err = t.call(ctx, "GET", path, nil, &result)
	}
	switch status := endpoint.Status(err); {
	case status == http.StatusNotFound:
		return 0, nil
	case status == http.StatusForbidden:
		return 0, plugin.Uncountable("the user lacks the privileges read and maintenance on the index")
	case result.Shards.Successful < result.Shards.Total:
		return 0, fmt.Errorf("some shards of index %s did not answer", index)
	case limit > 0: // it applies to each shard
		return min(result.Count, limit), err
	}
	return result.Count, err
}

// refreshAll makes all recent writes visible, or fails.
func (c *client) refreshAll(ctx context.Context, index string) error {
	var result struct {
		Shards struct{ Failed int } `json:"_shards"`
	}
	err := c.call(ctx, "POST", indexPath(index)+"/_refresh", nil, &result)
	if result.Shards.Failed > 0 {
		return fmt.Errorf("%d shards of index %s could not be refreshed", result.Shards.Failed, index)
	}
	return err
}
