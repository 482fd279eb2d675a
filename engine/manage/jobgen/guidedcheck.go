package jobgen

import (
	"errors"
	"maps"
	"path"
	"slices"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/schemachange"
	"seikan/engine/plugin"
)

// check fails if the choices contradict each other or the kinds of the two systems.
func (g Guided) check(from, to Endpoint) error {
	policies := []schemachange.Policy{"", schemachange.Apply, schemachange.Ask, schemachange.Ignore}
	hasCursors := g.hasCursors()
	switch {
	case len(g.Tables) == 0 && from.readUpload == nil:
		return errors.New("choose at least one table")
	case !slices.Contains([]string{"", keepRows, replaceRows, stopAtRows}, g.Existing):
		return errors.New("existing: expected keep, replace or stop")
	case !slices.Contains(policies, schemachange.Policy(g.SchemaChanges)):
		return errors.New("schema_changes: expected apply, ask or ignore")
	case g.Retries != nil && *g.Retries < 0:
		return errors.New("the number of retries cannot be negative")
	case g.RateLimit < 0:
		return errors.New("the rate limit cannot be negative")
	case to.hasFiles() && path.Clean("/"+g.Within) == "/":
		return errors.New("name a folder in the target")
	case hasCursors && g.Follow:
		return errors.New("a continuous job follows all changes, so its tables cannot have a cursor column")
	case hasCursors && (g.Existing == stopAtRows || g.Existing == replaceRows):
		return errors.New("an incremental copy adds rows to those of its earlier runs, so it must keep existing rows")
	case g.Existing == stopAtRows && !to.hasSaveModes():
		return advice.Errorf("a %s target cannot be checked for existing rows", to.Scheme.Plugin)
	case g.Existing == replaceRows && to.refuses(plugin.WriteRequest{Replace: true}):
		return advice.Errorf("the existing rows of a %s target cannot be deleted first", to.Scheme.Plugin)
	case isOwnPattern(g.TableNames) && len(g.Tables) > 1 && !namePlaceholder.MatchString(g.TableNames):
		return errors.New("the target table names must contain ${table_name}")
	case isOwnPattern(g.TableNames) && !to.allowsName(namePlaceholder.ReplaceAllString(g.TableNames, "table")):
		return errors.New("the target table names cannot contain a schema or a folder")
	}
	for _, table := range slices.Sorted(maps.Keys(g.Columns)) {
		choice := g.Columns[table]
		if choice.Target != "" && !to.allowsName(choice.Target) {
			return advice.Errorf("the target name of table %s cannot contain a schema or a folder", table)
		}
	}
	return nil
}

func (p Endpoint) hasSaveModes() bool {
	spec := plugin.FindSpec("sink", p.Scheme.Plugin)
	return spec != nil && spec.Find(saveModeKey) != nil
}

// refuses reports whether a target that takes a plain request does not take this one.
func (p Endpoint) refuses(r plugin.WriteRequest) bool {
	if p.hasFiles() {
		return false
	}
	_, plainErr := p.Scheme.Write(plugin.WriteRequest{})
	_, err := p.Scheme.Write(r)
	return plainErr == nil && err != nil
}

// allowsName reports whether a table with a name stays within the chosen schema or folder of a target.
func (p Endpoint) allowsName(name string) bool {
	if p.hasFiles() {
		return !strings.ContainsAny(name, `/\`) && strings.Trim(name, ".") != ""
	}
	return p.URL == "" || !strings.Contains(name, ".")
}

// KeptRows says what a target does with an existing row that a job writes again: overwritten, merged or added.
func (p Endpoint) KeptRows() string {
	switch p.Scheme.Plugin {
	case "Clickhouse":
		return "merged"
	case "Jdbc", "Doris", "StarRocks", "Iceberg", "MongoDB", "Elasticsearch", "Redis", "InfluxDB":
		return "overwritten"
	}
	return "added"
}
