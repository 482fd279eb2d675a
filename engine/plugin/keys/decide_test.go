package keys

import (
	"testing"

	"seikan/engine/plugin"
)

func TestDecide(t *testing.T) {
	id := plugin.Key{Columns: []string{"id"}, Origin: plugin.DeclaredKey}
	computed := plugin.Key{Columns: id.Columns, Origin: plugin.ComputedKey}
	merged := plugin.Key{Columns: id.Columns, Origin: plugin.MergedKey}
	placeholder := plugin.Key{Columns: id.Columns, Origin: plugin.DeclaredKey, Placeholder: true}
	for name, c := range map[string]struct {
		facts Facts
		want  Verdict
	}{
		"no key":                  {Facts{Changes: true, Target: Created}, NotNeeded},
		"named by an option":      {Facts{Key: id, Own: true, Changes: true, Earlier: true}, NotNeeded},
		"history":                 {Facts{Key: id, Appends: true, Changes: true, Target: Created}, NotNeeded},
		"the target decides":      {Facts{Key: id, Changes: true, Target: OtherKey}, NotNeeded},
		"shards that are added":   {Facts{Key: merged, Target: Created}, NotNeeded},
		"changes, first run":      {Facts{Key: id, Changes: true, Target: Created}, Use},
		"changes, restart":        {Facts{Key: id, Changes: true, Target: Keyed}, Use},
		"computed":                {Facts{Key: computed, Changes: true, Target: Created}, Use},
		"as in SeaTunnel":         {Facts{Key: id, SeaTunnelUses: true, Target: Created}, Use},
		"upserts":                 {Facts{Key: id, Asks: true, Target: Keyed}, Use},
		"placeholder":             {Facts{Key: placeholder, Target: Created}, Use},
		"plain batch":             {Facts{Key: id, Target: Created}, NotAsked},
		"plain batch, keyed":      {Facts{Key: id, Target: Keyed}, NotAsked},
		"filled without the key":  {Facts{Key: id, Changes: true, Target: Unkeyed}, TargetLacks},
		"asked, but filled":       {Facts{Key: placeholder, Asks: true, Target: Unkeyed}, TargetLacks},
		"restored or an old node": {Facts{Key: id, Changes: true, Earlier: true, Target: Created}, BeganWithout},
		"merged tables":           {Facts{Key: merged, Changes: true, Target: Created}, NotDistinct},
		"two tables, one target":  {Facts{Key: id, Changes: true, Shared: true, Target: Keyed}, NotDistinct},
	} {
		if got := Decide(c.facts); got != c.want {
			t.Errorf("%s: verdict %d, want %d", name, got, c.want)
		}
	}
}
