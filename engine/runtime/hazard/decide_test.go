package hazard

import (
	"testing"
	"time"

	"seikan/engine/plugin"
)

func TestConsentLiftsOnlyItsOwnHazard(t *testing.T) {
	cutOver := target{cutOver: time.Unix(1, 0), replaces: true}
	referred := func(dangles, fills bool) target {
		return target{Survey: plugin.Survey{Fills: fills, References: []plugin.OutsideReference{{Dangles: dangles}}}}
	}
	everything := Intent{Copy: true, StartsOver: true, Confirmed: true}
	for name, c := range map[string]struct {
		target  target
		intent  Intent
		resumes bool
		kind    Kind // "" for none
		level   Level
	}{
		"nothing lifts the same table":     {target{read: []string{"t"}}, everything, true, SameTable, Refusal},
		"yes does not undo a cutover":      {cutOver, Intent{Confirmed: true}, false, CutOver, Refusal},
		"starting over asks":               {cutOver, Intent{StartsOver: true}, false, CutOver, Question},
		"starting over with yes warns":     {cutOver, everything, false, CutOver, Warning},
		"resuming does not undo a cutover": {cutOver, Intent{}, true, CutOver, Refusal},
		"a reference that may be harmless": {referred(false, true), Intent{}, false, OutsideRows, Warning},
		"a reference into an application":  {referred(false, true), everything, false, OutsideRows, Refusal},
		"a reference that dangles":         {referred(true, false), Intent{}, false, OutsideRows, Refusal},
		"a resumed job keeps running":      {referred(true, true), Intent{}, true, "", Note},
		"a repeated load":                  {target{left: &earlierLoad{}}, Intent{Load: &Load{}}, false, LeftRows, Refusal},
		"a repeated load with yes":         {target{left: &earlierLoad{}}, Intent{Load: &Load{}, Confirmed: true}, false, "", Note},
		"a repeated copy of a table":       {target{left: &earlierLoad{}}, Intent{Copy: true}, false, LeftRows, Refusal},
		"a repeated job file":              {target{left: &earlierLoad{}}, Intent{}, false, LeftRows, Warning},
	} {
		var got Hazard
		if found := decide(facts{intent: c.intent, isNew: !c.resumes, targets: []target{c.target}}).Hazards; found != nil {
			got = found[0]
		}
		if got.Kind != c.kind || got.Level != c.level {
			t.Errorf("%s: got the hazard %q of level %d, want %q of level %d", name, got.Kind, got.Level, c.kind, c.level)
		}
	}
}
