package plugin

import (
	"seikan/engine/jobfile/change"
	"seikan/engine/jobfile/option"
)

// TableTargets is the option of a sink that gives single tables a target of their own.
const TableTargets = "table_targets"

// targetKeys are the options with which sinks name their target.
var targetKeys = []string{"table", "path", "index", "collection", "topic", "key"}

// TargetKey returns the option of a sink that TableTargets replaces, or "" if the sink has none.
func TargetKey(spec *option.Spec) string {
	for _, key := range targetKeys {
		if o := spec.Find(key); o != nil && o.Key == key && o.Group != option.Connection && !o.Sensitive && !o.Excluded {
			return key
		}
	}
	return ""
}

// addTableTargets adds TableTargets to the spec of a sink that can write several tables. The planner applies the option.
func addTableTargets(f *SinkFactory) {
	key := TargetKey(f.Spec)
	if key == "" || !f.MultiTable || f.Spec.Find(TableTargets) != nil {
		return
	}
	f.Spec.Options = f.Spec.With([]option.Option{{
		Key:     TableTargets,
		Type:    option.Map,
		Group:   option.Table,
		Since:   "0.3.0",
		Defines: change.Nothing,
		Doc:     "Values of `" + key + "` for single tables, by the names that `seikan check` prints for these tables.",
	}}).Options
}
