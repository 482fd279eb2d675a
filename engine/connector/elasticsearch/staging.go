package elasticsearch

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"reflect"
	"slices"
	"strings"

	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/plugin/bulk"
	"seikan/engine/plugin/endpoint"
	"seikan/engine/plugin/savemode"
)

// An alias is replaced by loading a new index, which is hidden so that searches with wildcards do not find its documents
// beside the old ones. One request then moves all aliases to it and deletes the old index. If the user has named that
// index, its name becomes one more alias, so that whoever uses the name still reaches the documents.

var _ savemode.StagingTarget = (*target)(nil)

const hiddenSetting = "index.hidden"

// definition is what the server says about an index.
type definition struct {
	name       string
	Aliases    map[string]map[string]json.RawMessage
	Mappings   json.RawMessage
	Settings   object // flat
	DataStream string `json:"data_stream"`
}

// ownSettings begin the names of the settings that the server gives each index.
var ownSettings = []string{"index.uuid", "index.creation_date", "index.provided_name", "index.version.", "index.history.uuid",
	"index.resize.", "index.shrink.", "index.routing.allocation.initial_recovery.", "index.verified_before_close"}

// managedSettings begin the names of the settings by which a lifecycle policy or a replication holds on to an index.
var managedSettings = []string{"index.lifecycle.name", "index.xpack.ccr.", "index.plugins.index_state_management.",
	"index.opendistro.index_state_management.", "index.plugins.replication."}

// stagedIndex matches the names of the indexes that a replace has created.
var stagedIndex = lazyregexp.New(`_seikan_[0-9a-f]{8}$`)

// rolledIndex matches the numbered names that a rollover gives, and from which it derives the next one.
var rolledIndex = lazyregexp.New(`-0\d{5}$`)

func beginsWithAny(name string, prefixes []string) bool {
	return slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(name, prefix) })
}

// definitions returns the indexes behind a name.
func (c *client) definitions(ctx context.Context, name string) ([]definition, error) {
	return c.definitionsAt(ctx, indexPath(name)+"?flat_settings=true")
}

func (c *client) definitionsAt(ctx context.Context, path string) (all []definition, _ error) {
	var found map[string]definition
	err := c.call(ctx, "GET", path, nil, &found)
	if endpoint.Status(err) == http.StatusNotFound {
		return nil, nil
	}
	for index, d := range found {
		d.name = index
		all = append(all, d)
	}
	return all, err
}

// obstacleOf returns why a new index cannot take the place of the indexes behind a name.
func obstacleOf(name string, indexes []definition) plugin.Obstacle {
	byHand := func(reason string) plugin.Obstacle {
		return plugin.Obstacle{Reason: reason, Remedy: plugin.ReplaceByHand}
	}
	if slices.ContainsFunc(indexes, func(d definition) bool { return d.DataStream != "" }) {
		return byHand("it is a data stream")
	}
	if len(indexes) != 1 {
		return byHand("the alias has several indexes")
	}
	index := indexes[0]
	managed := func(setting string) bool { return beginsWithAny(setting, managedSettings) }
	switch {
	case index.name == name:
		return plugin.Obstacle{
			Reason: "the index would have to become an alias",
			Remedy: "give the index an alias, and let the job and all readers use that",
		}
	case index.Aliases[name]["filter"] != nil || index.Aliases[name]["index_routing"] != nil ||
		index.Aliases[name]["search_routing"] != nil:
		return byHand("the alias has a filter or routing, so it stands for a part of its index")
	case slices.ContainsFunc(slices.Collect(maps.Keys(index.Settings)), managed):
		return byHand("a lifecycle policy or a replication manages the index")
	case rolledIndex.MatchString(index.name):
		return byHand("a rollover needs the number in the name of the index")
	case index.Settings[hiddenSetting] == "true" && !stagedIndex.MatchString(index.name): // a Switch may have been killed
		return byHand("the index is hidden")
	}
	return plugin.Obstacle{}
}

// filled returns the name of the index that gets the rows of a run.
func (s *sink) filled(ctx context.Context, task plugin.Task) (string, error) {
	name, err := s.StagingName(ctx, task)
	return cmp.Or(name, s.target.name), err
}

// begin lets bind address the staging index of a run, if it has one, and read the mappings again.
func (s *sink) begin(ctx context.Context, task plugin.Task) error {
	s.layouts.clear()
	name, err := s.StagingName(ctx, task)
	if err == nil {
		s.staging.Store(&name)
	}
	return err
}

// indexTemplate returns the names of the indexes that get the rows of a pass, which may be 0.
func (s *sink) indexTemplate(ctx context.Context, task plugin.Task, pass int) (bulk.Template, error) {
	if name := s.staging.Load(); name != nil && *name != "" {
		return bulk.Template{*name}, nil
	}
	name, err := s.swapIndex(ctx, task, pass)
	if name != "" {
		return bulk.Template{name}, nil
	}
	return s.index, err
}

// StagingPrefix lacks "new", because the index keeps its name after the switch.
func (t *target) StagingPrefix() string { return t.name + "_seikan_" }

func (t *target) TargetName() string { return t.name }

func (t *target) lacksPrivileges() plugin.Obstacle {
	return plugin.Obstacle{
		Reason: "the user may not create an index and move the aliases to it",
		Remedy: "grant manage, read and write on the index, its aliases and " + t.StagingPrefix() + "*",
	}
}

func (t *target) Obstacle(ctx context.Context, _ bool) (plugin.Obstacle, error) {
	indexes, err := t.definitions(ctx, t.name)
	if endpoint.Status(err) == http.StatusForbidden {
		return t.lacksPrivileges(), nil
	}
	if err != nil {
		return plugin.Obstacle{}, err
	}
	if obstacle := obstacleOf(t.name, indexes); obstacle.Exists() {
		return obstacle, nil
	}
	names := append(slices.Collect(maps.Keys(indexes[0].Aliases)), indexes[0].name, t.StagingPrefix()+"*")
	question := object{"index": []object{{"names": names, "privileges": []string{"manage", "read", "write"}}}}
	var answer struct {
		Granted *bool `json:"has_all_requested"`
	}
	_ = t.call(ctx, "GET", "/_security/user/_has_privileges", question, &answer) // without it, CreateStaging finds out
	if answer.Granted != nil && !*answer.Granted {
		return t.lacksPrivileges(), nil
	}
	return plugin.Obstacle{}, nil
}

// CheckDrop implements savemode.DropChecker. The server deletes an index only by its own name.
func (t *target) CheckDrop(ctx context.Context) error {
	indexes, _ := t.definitions(ctx, t.name) // Drop reports an outage, and needs another privilege
	if len(indexes) == 0 || indexes[0].name == t.name {
		return nil
	}
	return errors.New("it is an alias or a data stream")
}

// ListStaging omits the indexes that are not hidden: they have served as the target, and someone may want to keep them.
func (t *target) ListStaging(ctx context.Context) (names []string, _ error) {
	var found map[string]definition
	path := indexPath(t.StagingPrefix()) + "*/_settings/" + hiddenSetting + "?expand_wildcards=all&flat_settings=true"
	err := t.call(ctx, "GET", path, nil, &found)
	for name, d := range found {
		if d.Settings[hiddenSetting] == "true" {
			names = append(names, name)
		}
	}
	return names, err
}

func (t *target) CreateStaging(ctx context.Context, name string, recreate bool) error {
	err := t.createStaging(ctx, name, recreate)
	switch {
	case endpoint.Status(err) == http.StatusForbidden:
		return savemode.Refused(t.lacksPrivileges())
	case retry.IsPermanent(err):
		return savemode.Refused{Reason: fmt.Sprintf("no staging index can be created (%v)", err), Remedy: plugin.ReplaceByHand}
	}
	return err
}

func (t *target) createStaging(ctx context.Context, name string, recreate bool) error {
	old, err := t.only(ctx, t.name)
	if err != nil {
		return err
	}
	if recreate {
		staging := *t
		staging.name = name
		staging.encoding = old.mapping().successor()
		err = staging.create(ctx, object{hiddenSetting: true})
	} else {
		settings := maps.Clone(old.Settings)
		maps.DeleteFunc(settings, func(setting string, _ any) bool { return beginsWithAny(setting, ownSettings) })
		settings[hiddenSetting] = true
		var renewed json.RawMessage
		if renewed, err = t.renewedMapping(ctx, old); err != nil {
			return err
		}
		err = t.call(ctx, "PUT", indexPath(name), object{"settings": settings, "mappings": renewed}, nil)
	}
	if err != nil {
		return err
	}
	err = t.call(ctx, "DELETE", indexPath(name)+"/_alias/_all", nil, nil) // those of an index template
	if err != nil && endpoint.Status(err) != http.StatusNotFound {
		return err
	}
	created, err := t.only(ctx, name)
	if err != nil {
		return err
	}
	keepsMapping := !recreate && len(old.mapping().Meta.Outdated) == 0
	if keepsMapping && !sameJSON(old.Mappings, created.Mappings) {
		return retry.Permanent(errors.New("an index template would change the mapping"))
	}
	return t.tryPrivileges(ctx, old, name)
}

// tryPrivileges makes requests without effect that need the privileges of the load and the switch.
func (t *target) tryPrivileges(ctx context.Context, old definition, name string) error {
	action, _ := json.Marshal(object{"delete": object{"_index": name, idField: "none", "routing": "none"}}) // only strings
	if err := t.bulk(ctx, []bulk.Change{{Data: append(action, '\n')}}); err != nil {
		return err
	}
	return t.call(ctx, "POST", "/_aliases", object{"actions": old.addAliases(old.name)}, nil)
}

func sameJSON(a, b json.RawMessage) bool {
	var first, second any
	return json.Unmarshal(a, &first) == nil && json.Unmarshal(b, &second) == nil && reflect.DeepEqual(first, second)
}

// only returns the one index behind a name.
func (t *target) only(ctx context.Context, name string) (definition, error) {
	indexes, err := t.definitions(ctx, name)
	if err != nil || len(indexes) != 1 {
		return definition{}, cmp.Or(err, retry.Permanent(fmt.Errorf("%s stands for %d indexes instead of one", name, len(indexes))))
	}
	return indexes[0], nil
}

// addAliases returns the actions that give an index the aliases of d.
func (d definition) addAliases(index string) (actions []object) {
	for alias, properties := range d.Aliases {
		add := object{"index": index, "alias": alias}
		for key, value := range properties {
			add[key] = value
		}
		actions = append(actions, object{"add": add})
	}
	return actions
}

func (t *target) Identify(ctx context.Context, name string) (string, error) {
	indexes, err := t.definitions(ctx, cmp.Or(name, t.name))
	if err != nil || len(indexes) != 1 {
		return "", err
	}
	id, _ := indexes[0].Settings["index.uuid"].(string)
	return id, nil
}

func (t *target) Switch(ctx context.Context, name string) error {
	old, err := t.only(ctx, t.name)
	if err != nil {
		return err
	}
	if old.name != name {
		if obstacle := obstacleOf(t.name, []definition{old}); obstacle.Exists() { // it has changed during the load
			return retry.Permanent(fmt.Errorf("the new documents stay in index %s, because %s", name, obstacle.Reason))
		}
		t.refresh(ctx, name)
		actions := append(old.addAliases(name), object{"remove_index": object{"index": old.name}})
		if !stagedIndex.MatchString(old.name) {
			actions = append(actions, object{"add": object{"index": name, "alias": old.name}})
		}
		if err := t.call(ctx, "POST", "/_aliases", object{"actions": actions}, nil); err != nil {
			return err
		}
	}
	return t.call(ctx, "PUT", indexPath(name)+"/_settings", object{hiddenSetting: nil}, nil)
}

func (t *target) DropStaging(ctx context.Context, name string) error {
	indexes, err := t.definitions(ctx, name)
	if err != nil || len(indexes) != 1 || len(indexes[0].Aliases) > 0 {
		return err
	}
	return t.call(ctx, "DELETE", indexPath(name), nil, nil)
}
