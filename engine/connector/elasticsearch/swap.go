package elasticsearch

import (
	"context"
	"encoding/json"
	"errors"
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

// ForeignColumns implements plugin.Clearer. A search finds only indexed fields, so it reads the documents, unless the mapping
// rules out other fields. It returns those of the first document that has any.
func (s *sink) ForeignColumns(ctx context.Context) (names []string, _ error) {
	t := s.target
	d, err := t.definitionOf(ctx, s.Name)
	if err != nil {
		return nil, err
	}
	m := d.mapping()
	own := slices.Concat(t.table.Names(), m.Meta.Former)
	isForeign := func(name string) bool {
		return !slices.ContainsFunc(own, func(column string) bool { return column == name || strings.HasPrefix(column, name+".") })
	}
	if d.mapsAllFields() && !slices.ContainsFunc(slices.Collect(maps.Keys(m.Properties)), isForeign) {
		return nil, nil
	}
	if err := t.refreshAll(ctx, t.name); err != nil {
		return nil, err
	}
	search := object{"size": 5000, "_source": object{"excludes": own}}
	err = t.scroll(ctx, retry.Policy{Attempts: 1}, t.name, "5m", search, func(hits []hit) error {
		for _, h := range hits {
			if names = h.filledFields(isForeign); names != nil {
				return errFound
			}
		}
		return nil
	})
	if errors.Is(err, errFound) {
		return names, nil
	}
	return nil, err
}

// errFound ends a scroll early.
var errFound = errors.New("found")

// mapsAllFields reports whether the index maps or refuses each new field of a document.
func (d definition) mapsAllFields() bool {
	var root struct {
		Dynamic string
		Enabled *bool
	}
	err := json.Unmarshal(d.Mappings, &root)
	return err == nil && root.Enabled == nil && slices.Contains([]string{"", "true", "strict"}, root.Dynamic)
}

// filledFields returns the sorted names of some fields of a document, as far as they have values.
func (h hit) filledFields(wanted func(name string) bool) (names []string) {
	var fields map[string]json.RawMessage
	_ = json.Unmarshal(h.Source, &fields) // the index may not store its documents
	for name, value := range fields {
		if text := string(value); wanted(name) && text != "null" && text != "[]" {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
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
		return s.Swap(ctx, task, s, action, outdated || action.Targets != "")
	}
	if !outdated {
		return false, nil
	}
	// A TRUNCATE ends the pass that would have mapped the fields, so it is a swap without rows. No pass has a negative number.
	action = record.TableAction{Kind: record.BeginPass, Pass: -int(task.Now().UnixMilli())}
	if _, err := s.Swap(ctx, task, s, action, true); err != nil {
		return true, err
	}
	action.Kind = record.EndPass
	return s.Swap(ctx, task, s, action, true)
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
