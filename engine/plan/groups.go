package plan

import (
	"seikan/engine/plugin"
)

// SinkGroup is a set of tables of a SinkNode that share a writer.
type SinkGroup struct {
	plugin.ResolvedJoinedSink

	Tables []int // positions in SinkNode.Tables
}

// Groups divides the tables by their writers, in the order of their first tables. A table whose sink is no
// plugin.JoinableSink has a group of its own.
func (s *SinkNode) Groups() []SinkGroup {
	var groups []SinkGroup
	byKey := map[string]int{}
	for i, t := range s.Tables {
		if j := t.JoinableSink; j != nil {
			key := j.JoinKey()
			if g, known := byKey[key]; known {
				groups[g].Tables = append(groups[g].Tables, i)
				continue
			}
			byKey[key] = len(groups)
		}
		groups = append(groups, SinkGroup{Tables: []int{i}})
	}
	for g := range groups {
		var sinks []plugin.Sink
		for _, i := range groups[g].Tables {
			sinks = append(sinks, s.Tables[i].Sink)
		}
		groups[g].ResolvedJoinedSink = plugin.ResolveJoinedSink(sinks[0].Join(sinks))
	}
	return groups
}
