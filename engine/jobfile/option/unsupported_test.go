package option

import (
	"testing"

	"seikan/engine/jobfile/conf"
)

func TestAHarmlessValueOfAnUnsupportedOptionIsNoWarning(t *testing.T) {
	spec := &Spec{Unsupported: []Unsupported{{Key: "sync_mode", Harmless: "full"}}}
	for value, warnings := range map[string]int{"FULL": 0, "update": 1} {
		if _, problems := spec.Parse(conf.ObjectOf("sync_mode", value)); len(problems) != warnings {
			t.Errorf("%s: %v", value, problems)
		}
	}
}
