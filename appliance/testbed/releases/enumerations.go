package releases

import (
	"embed"
	"encoding/json"
	"io/fs"
	"path"
	"testing"

	"seikan/engine/plugin"
)

//go:embed testdata/*/source-*.json
var enumerations embed.FS

// Enumeration is the part of a checkpoint that belongs to its source.
type Enumeration struct {
	State  plugin.State   `json:"state"`
	Splits []plugin.Split `json:"splits"`
}

// EachEnumeration runs check for each release that has stored an Enumeration of a connector. It is for the tests of
// connectors whose servers take too long to start for this package.
func EachEnumeration(t *testing.T, connector string, check func(*testing.T, Enumeration)) {
	t.Helper()
	files, err := fs.Glob(enumerations, "testdata/*/"+enumerationSample(connector))
	if err != nil || len(files) == 0 {
		t.Fatalf("no release has a sample of %s: %v", connector, err)
	}
	for _, file := range files {
		t.Run(path.Base(path.Dir(file)), func(t *testing.T) {
			text, err := enumerations.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			var stored Enumeration
			if err := json.Unmarshal(text, &stored); err != nil {
				t.Fatal(err)
			}
			check(t, stored)
		})
	}
}

func enumerationSample(connector string) string { return "source-" + connector + ".json" }
