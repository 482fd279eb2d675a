package conventions

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

// layers are the folders of the program. A package may import its own layer and those before it.
var layers = []string{
	"engine/foundation",
	"storage",
	"migrations",
	"db",
	"engine/jobfile",
	"engine/record",
	"engine/plugin",
	"engine/format",
	"engine/transform",
	"engine/connector",
	"engine/plan",
	"engine/runtime",
	"engine/manage",
	"web",
	"appliance",
	"packaging",
}

// selfContained are folders whose code may import only the listed folders, so that each can be read and tested alone.
var selfContained = map[string][]string{
	"migrations":                           nil,
	"engine/jobfile/conf":                  {"engine/foundation"},
	"engine/record/javacompat/regex":       nil,
	"engine/record/javacompat/datepattern": nil,
	"engine/record/textvalue":              {"engine/foundation/advice", "engine/jobfile/option", "engine/jobfile/conf", "engine/record"},
	"appliance/testbed/lifecycle/model":    nil,
	"engine/plugin/connpool":               nil,
	"engine/plugin/pathguard":              nil,
	"engine/format/codec":                  {"engine/format/codec", "engine/record"},
}

var (
	plugins   = []string{"engine/connector", "engine/transform", "engine/format"}
	machinery = []string{"engine/plan", "engine/runtime"}
	nodeParts = []string{"appliance/api", "appliance/certs", "appliance/cluster", "appliance/history", "appliance/joblog", "appliance/local"}
)

func TestImportsFollowTheLayers(t *testing.T) {
	t.Parallel()
	for _, source := range sources(t) {
		if layerOf(source.folder()) < 0 {
			t.Errorf("%s is in none of the layers %v", source.path, layers)
			continue
		}
		for _, imported := range source.imports() {
			if problem := importProblem(source, imported); problem != "" {
				t.Errorf("%s imports %s: %s", source.path, imported, problem)
			}
		}
	}
}

func TestForbiddenImportsAreFound(t *testing.T) {
	t.Parallel()
	for file, imported := range map[string]string{
		"db/state/a.go":                    "engine/record",
		"db/state/a_test.go":               "engine/record",
		"engine/connector/jdbc/sink/a.go":  "engine/connector/jdbc/migrate",
		"storage/a.go":                     "db",
		"engine/foundation/retry/a.go":     "engine/plugin",
		"engine/plugin/a.go":               "engine/format/json",
		"engine/plan/a_test.go":            "web",
		"engine/connector/kafka/a_test.go": "engine/runtime/task",
		"engine/format/codec/orc/a.go":     "engine/plugin",
		"engine/runtime/master/a.go":       "migrations",
		"engine/runtime/task/a.go":         "appliance/testbed/wait",
		"appliance/api/a.go":               "appliance/node",
	} {
		if importProblem(source{path: file}, imported) == "" {
			t.Errorf("%s may import %s", file, imported)
		}
	}
}

// importProblem returns why a file must not import a folder, or "".
func importProblem(file source, imported string) string {
	folder := file.folder()
	supportsTests := file.isTest() || strings.HasSuffix(folder, "test")
	if supportsTests && within(imported, "appliance/testbed") {
		return ""
	}
	if within(folder, plugins...) && within(imported, machinery...) {
		return "a plugin must not know what runs it"
	}
	if within(folder, nodeParts...) && imported == "appliance/node" {
		return "the node imports this package; put what both need into appliance/api"
	}
	// A test of the engine may drive its package from a higher layer of the engine.
	if file.isTest() && within(folder, "engine") && within(imported, "engine") {
		return ""
	}
	if layerOf(imported) > layerOf(folder) {
		return fmt.Sprintf("%s is above %s", layers[layerOf(imported)], layers[layerOf(folder)])
	}
	if file.isTest() {
		return ""
	}
	if imported == "engine/connector/jdbc/migrate" && folder != "engine/connector/jdbc" {
		return "the connector must not depend on migration; use schema.Migrator"
	}
	if within(imported, "migrations") && !within(folder, "db") {
		return "migrations are read by db alone"
	}
	for contained, allowed := range selfContained {
		if within(folder, contained) && !within(imported, allowed...) {
			return fmt.Sprintf("%s may import only %v", contained, allowed)
		}
	}
	return ""
}

// layerOf returns the index in layers, or -1.
func layerOf(folder string) int {
	return slices.IndexFunc(layers, func(layer string) bool { return within(folder, layer) })
}

// within reports whether a folder is one of the parents or below one.
func within(folder string, parents ...string) bool {
	return slices.ContainsFunc(parents, func(parent string) bool { return strings.HasPrefix(folder+"/", parent+"/") })
}
