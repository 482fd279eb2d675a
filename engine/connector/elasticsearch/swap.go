package elasticsearch

import (
	"context"
	"encoding/json"
	"maps"
	"net/url"
	"slices"
	"strings"

	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// A mapped field cannot get another type. A change of its column is recorded in meta.Outdated, and the next pass that prunes is
// a swap: it fills a copy of the index in which those fields are mapped anew. That needs an alias, so a mirror creates one.

var _ plugin.Clearer = (*sink)(nil)

// Clearable implements plugin.Clearer.
func (s *sink) Clearable() string {
	if !s.MaySwap() {
		return ""
	}
	return s.Server + "/" + s.Name
}

// ForeignColumns implements plugin.Clearer. It finds only mapped fields.
func (s *sink) ForeignColumns(ctx context.Context) (names []string, _ error) {
	t := s.target
	m, err := t.mappingOf(ctx, s.Name)
	if err != nil {
		return nil, err
	}
	own := slices.Concat(t.table.Names(), m.Meta.Former)
	for _, name := range slices.Sorted(maps.Keys(m.Properties)) {
		if slices.ContainsFunc(own, func(column string) bool { return column == name || strings.HasPrefix(column, name+".") }) {
			continue
		}
		found, err := t.hasValues(ctx, name)
		if err != nil {
			return nil, err
		}
		if found {
			names = append(names, name)
		}
	}
	return names, nil
}

// hasValues reports whether a document stores a field. The server derives an alias or the target of copy_to from other fields.
func (t *target) hasValues(ctx context.Context, name string) (bool, error) {
	if err := t.refreshAll(ctx, t.name); err != nil {
		return false, err
	}
	var result struct {
		Hits struct {
			Hits []struct {
				Source map[string]json.RawMessage `json:"_source"`
			}
		}
	}
	search := object{"size": 1, "_source": []string{name}, "query": object{"exists": object{"field": name}}}
	err := t.call(ctx, "POST", indexPath(t.name)+"/_search?allow_partial_search_results=false", search, &result)
	return len(result.Hits.Hits) > 0 && len(result.Hits.Hits[0].Source) > 0, err
}

// SwapKeepsRows implements plugin.Clearer. The server cannot compare two indexes.
func (*sink) SwapKeepsRows(context.Context, plugin.Task, int) (bool, error) { return false, nil }

// createAliased creates the first index behind the name of the target. It reports false if the name must be an index, because
// of an index template or the user's privileges.
func (t *target) createAliased(ctx context.Context) (created bool, err error) {
	first := *t
	first.name, first.alias = t.StagingPrefix()+"00000000", t.name
	var templates [2]struct{ Template json.RawMessage }
	for i, name := range []string{t.name, first.name} {
		if err == nil {
			err = t.call(ctx, "POST", "/_index_template/_simulate_index/"+url.PathEscape(name), nil, &templates[i])
		}
	}
	own, other := templates[0].Template, templates[1].Template
	if err == nil && (len(own)+len(other) == 0 || sameJSON(own, other)) {
		err = first.create(ctx, nil)
	}
	if err != nil && !retry.IsPermanent(err) {
		return false, err
	}
	created, _, err = t.Describe(ctx)
	return created, err
}

// needsSwap reports whether the index has outdated fields, and can be swapped.
func (s *sink) needsSwap(ctx context.Context) (bool, error) {
	if !s.MaySwap() {
		return false, nil
	}
	m, err := s.target.mappingOf(ctx, s.Name)
	if err != nil && !retry.IsPermanent(err) { // a writer may lack the privilege
		return false, err
	}
	if len(m.Meta.Outdated) == 0 {
		return false, nil
	}
	obstacle, err := s.SwapObstacle(ctx)
	return err == nil && !obstacle.Exists(), err
}

// swap is bulk.Facts.Swap.
func (s *sink) swap(ctx context.Context, task plugin.Task, action record.TableAction) (bool, error) {
	s.layouts.clear()
	outdated, err := s.needsSwap(ctx)
	if err != nil {
		return false, err
	}
	if action.Kind != record.Clear {
		return s.Swap(ctx, task, action, outdated || action.Targets != "")
	}
	if !outdated {
		return false, nil
	}
	// A TRUNCATE ends the pass that would have mapped the fields, so it is a swap without rows. No pass has a negative number.
	action = record.TableAction{Kind: record.BeginPass, Pass: -int(task.Now().UnixMilli())}
	if _, err := s.Swap(ctx, task, action, true); err != nil {
		return true, err
	}
	action.Kind = record.EndPass
	return s.Swap(ctx, task, action, true)
}

// passIndex is the staging index of a pass, or "" if it has none.
type passIndex struct {
	pass int
	name string
}

// swapIndex returns the staging index for the rows of a pass, or "".
func (s *sink) swapIndex(ctx context.Context, task plugin.Task, pass int) (name string, err error) {
	if known := s.swapping.Load(); known != nil && known.pass == pass {
		return known.name, nil
	}
	err = s.policy(task).Do(ctx, func() (err error) {
		name, err = s.SwapName(ctx, task, pass)
		return err
	})
	if err != nil {
		return "", err
	}
	s.layouts.clear() // the alias may stand for another index now
	s.swapping.Store(&passIndex{pass, name})
	return name, nil
}

// renewedMapping returns the mapping of an index with its outdated fields as a new index would have them.
func (t *target) renewedMapping(ctx context.Context, old definition) (json.RawMessage, error) {
	present := old.mapping()
	outdated := present.Meta.Outdated
	if len(outdated) == 0 {
		return old.Mappings, nil
	}
	system, err := t.system(ctx)
	if err != nil {
		return nil, err
	}
	e := present.encoding()
	e.json = slices.DeleteFunc(e.json, func(name string) bool { return slices.Contains(outdated, name) })
	wanted, err := t.mapping(system, e)
	if err != nil {
		return nil, err
	}
	var renewed object
	if err := json.Unmarshal(old.Mappings, &renewed); err != nil {
		return nil, retry.Permanent(err)
	}
	for _, name := range outdated {
		path := strings.Split(name, ".")
		fields, leaf := child(renewed, "properties"), path[len(path)-1]
		for _, parent := range path[:len(path)-1] {
			fields = child(child(fields, parent), "properties")
		}
		if fields == nil { // the index has no objects, so dots are part of its names
			fields, leaf = child(renewed, "properties"), name
		}
		delete(fields, leaf)
		if f, mapped := wanted.Properties[name]; mapped {
			fields[leaf] = f
		} else if slices.Contains(wanted.Meta.JSON, name) {
			e.json = append(e.json, name)
		}
	}
	recorded := child(renewed, "_meta")
	delete(recorded, "seikan_outdated")
	recorded["seikan_json"] = append([]string{}, e.json...)
	return json.Marshal(renewed)
}
