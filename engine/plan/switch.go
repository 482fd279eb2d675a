package plan

import (
	"context"
	"slices"

	"seikan/engine/plugin"
)

// switcher is a sink that may replace its target by a staging table.
type switcher struct {
	sink     plugin.SwitchingSink
	pipeline int // 0 for dirty.sink, which all pipelines write to
	modes    string
}

// preventSwitches makes those sinks delete first whose target is not filled by one pipeline with the same save modes.
// Only then is there one moment at which all its rows are written, and one coordinator that switches.
func preventSwitches(ctx context.Context, plan *Plan) {
	var all []switcher
	add := func(s *SinkNode, pipeline int) {
		for _, t := range s.Tables {
			if sink := t.SwitchingSink; sink != nil {
				all = append(all, switcher{sink: sink, pipeline: pipeline})
			}
		}
	}
	for _, p := range plan.Pipelines {
		for _, s := range p.Sinks {
			add(s, p.ID)
		}
	}
	if plan.Dirty != nil {
		add(plan.Dirty, 0)
	}
	if !slices.ContainsFunc(all, func(s switcher) bool { return len(s.sink.Replaces(ctx)) > 0 }) {
		return
	}
	byTarget := map[string][]switcher{}
	for _, s := range all {
		var target string
		if target, s.modes = s.sink.SwitchKey(ctx); target != "" {
			byTarget[target] = append(byTarget[target], s)
		}
	}
	for _, sharing := range byTarget {
		obstacle := obstacleAmong(sharing)
		for _, s := range sharing {
			s.sink.PreventSwitch(obstacle)
		}
	}
}

// obstacleAmong returns why the sinks of one target cannot switch it together.
func obstacleAmong(sharing []switcher) plugin.Obstacle {
	for _, s := range sharing {
		switch {
		case s.pipeline == 0:
			return plugin.Obstacle{Reason: "it receives rejected rows", Remedy: "give dirty.sink a target of its own, and append to it"}
		case s.pipeline != sharing[0].pipeline:
			return plugin.Obstacle{Reason: "several pipelines write to it", Remedy: "read all its tables with one source"}
		case s.modes != sharing[0].modes:
			return plugin.Obstacle{Reason: "its sinks use different save modes or names for it", Remedy: "let them use the same"}
		}
	}
	return plugin.Obstacle{}
}

// DeletesFirst returns the name of the table's target and why a new run deletes its old data first, if it does. It may
// ask the target.
func (t SinkTable) DeletesFirst(ctx context.Context) (string, plugin.Obstacle) {
	replacer := t.DataReplacer
	if replacer == nil {
		return "", plugin.Obstacle{}
	}
	obstacle := replacer.DeletesFirst(ctx)
	if !obstacle.Exists() {
		return "", obstacle
	}
	if replaced := replacer.Replaces(ctx); len(replaced) > 0 {
		return replaced[0].Name, obstacle
	}
	return "the target", obstacle
}

// noteCheckpoints prepares ReplacesEarly. A streaming job has no end to wait for.
func noteCheckpoints(plan *Plan, env Env) {
	for _, p := range plan.Pipelines {
		for _, s := range p.Sinks {
			s.checkpointed = !env.Streaming && env.CheckpointInterval > 0
		}
	}
}

// ReplacesEarly explains that the first checkpoint of a batch job replaces whatever the target of a table holds. It
// returns "" if the job has no checkpoint before its end, or if the sink appends or can switch at the end.
func (s *SinkNode) ReplacesEarly(ctx context.Context, t SinkTable) string {
	if !s.checkpointed {
		return ""
	}
	replaced := t.replaces(ctx)
	if len(replaced) == 0 || t.switches(ctx) {
		return ""
	}
	return "the job replaces the old data of " + replaced[0].Name + " at its first checkpoint, before it has all new rows; " +
		"to keep the old data if a run fails, remove checkpoint.interval"
}

func (t SinkTable) switches(ctx context.Context) bool {
	sink := t.SwitchingSink
	if sink == nil {
		return false
	}
	target, _ := sink.SwitchKey(ctx)
	return target != ""
}

// hasOldData reports whether a new run would find something to delete.
func (t SinkTable) hasOldData(ctx context.Context) bool {
	sink := t.DataReplacer
	return sink == nil || len(sink.Impact(ctx).Deletes) > 0
}

// DeletesFirst explains, once for each target of the sink, why a new run deletes its old data before it has all new rows.
func (s *SinkNode) DeletesFirst(ctx context.Context) (explanations []string) {
	for _, t := range s.Tables {
		text := ""
		if target, obstacle := t.DeletesFirst(ctx); obstacle.Exists() {
			text = obstacle.Explain(target)
		} else if early := s.ReplacesEarly(ctx, t); early != "" && t.hasOldData(ctx) {
			text = early
		}
		if text != "" && !slices.Contains(explanations, text) {
			explanations = append(explanations, text)
		}
	}
	return explanations
}
