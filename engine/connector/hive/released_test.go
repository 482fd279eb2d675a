//go:build connectors

package hive

import (
	"bytes"
	"encoding/json"
	"maps"
	"testing"

	"seikan/appliance/testbed/releases"
	"seikan/engine/connector/hive/lazytext"
	"seikan/engine/plugin/plugintest"
)

// TestReleasedCheckpointsKeepTheirMeaning decodes a checkpoint of the text table default.sample, which has the partitions b0 and b1.
func TestReleasedCheckpointsKeepTheirMeaning(t *testing.T) {
	t.Parallel()
	releases.EachEnumeration(t, "hive", func(t *testing.T, stored releases.Enumeration) {
		restored, err := (&source{}).Enumerator(t.Context(), plugintest.Task(t, 2), &stored.State)
		if err != nil {
			t.Fatal(err)
		}
		if last := restored.(*enumerator).last; !maps.Equal(last, map[string]string{"default.sample": "bucket=b1"}) {
			t.Errorf("the listing continues after %v", last)
		}
		if len(stored.Splits) != 2 {
			t.Fatalf("the sample has %d splits", len(stored.Splits))
		}
		want := lazytext.Dialect{Delimiters: [3]byte{'|', 2, 3}, Null: "NULL", Escape: '!', EscapesBreaks: true, LastTakesRest: true}
		for _, split := range stored.Splits {
			var p piece
			decoder := json.NewDecoder(bytes.NewReader(split.Data))
			decoder.DisallowUnknownFields()
			if err := decoder.Decode(&p); err != nil {
				t.Fatalf("split %s: %v", split.ID, err)
			}
			wholeFile := p.From == 0 && p.To == -1 && p.Size > 0
			if !wholeFile || p.Location == "" || p.Modified == 0 || len(p.Values) != 1 || p.Encoding.Text != want {
				t.Errorf("split %s is decoded as %+v", split.Data, p)
			}
		}
	})
}
