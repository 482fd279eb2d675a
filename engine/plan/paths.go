package plan

import (
	"slices"

	"seikan/engine/foundation/notekey"
)

// Step is a table as one vertex of a pipeline knows it: an output of the source, or an input of a transform or sink.
// The sinks follow the transforms in the numbering of vertices.
type Step struct {
	Vertex int
	Table  string
}

// SinkVertex returns the vertex of a position in Sinks.
func (p *Pipeline) SinkVertex(sink int) int { return 1 + len(p.Transforms) + sink }

// Paths returns, for each table of each sink, the steps that its rows pass. Each step is listed once.
func (p *Pipeline) Paths() map[Target][]Step {
	leaving := []map[string][]Step{{}} // by vertex and output table
	for _, t := range p.Source.Tables {
		leaving[0][t.Table()] = []Step{{0, t.Table()}}
	}
	for i, t := range p.Transforms {
		out := map[string][]Step{}
		for _, table := range t.Tables {
			name := table.Input.Table()
			steps := append(joinLeaving(leaving, t.Inputs, name, len(t.Tables) == 1), Step{i + 1, name})
			for _, s := range table.Outputs {
				out[s.Table()] = append(out[s.Table()], steps...)
			}
		}
		leaving = append(leaving, out)
	}
	paths := map[Target][]Step{}
	for i, s := range p.Sinks {
		for k, table := range s.Tables {
			steps := append(joinLeaving(leaving, s.Inputs, table.Table, len(s.Tables) == 1), Step{p.SinkVertex(i), table.Table})
			paths[Target{i, k}] = withoutRepetitions(steps)
		}
	}
	return paths
}

func withoutRepetitions(steps []Step) []Step {
	seen := make(map[Step]bool, len(steps))
	return slices.DeleteFunc(steps, func(s Step) bool {
		repeated := seen[s]
		seen[s] = true
		return repeated
	})
}

// TargetName returns the table, topic or path that a table of the sink writes to, or "" if the sink stores nothing.
func (s *SinkNode) TargetName(table int) string {
	t := s.Tables[table]
	_, name := locate(t.TableNamer, s.Factory.Spec, t.Options, s.Connection, t.Table)
	return name
}

// SaveModeKey returns the name under which the save modes of the sink are recorded.
func (s *SinkNode) SaveModeKey() notekey.Set { return notekey.Prepared(s.Index, s.Factory.Spec.Name) }
