package plan

import (
	"slices"
	"strconv"
	"strings"

	"seikan/engine/foundation/release"
	"seikan/engine/plugin"
)

// Destination is a table, index or collection of a target system. Several tables, sinks and pipelines may share it.
type Destination struct {
	ID        string // unique in the job, and the same in each plan
	Name      string
	Tables    int   // the number of SinkTables that write to it
	Pipelines []int // to which they belong
	// Namesake indicates that another destination has a similar name, so it may be the same one at another address.
	Namesake bool
	// Distinct indicates that its rows are those of one table, with a key that the source enforces.
	Distinct bool
}

// NotCompared returns why the targets of a pipeline are not compared with the rows written, or "" if they are.
func (p *Plan) NotCompared(pipeline *Pipeline) string {
	captured := pipeline.Source.ChangeSource != nil
	switch {
	case captured:
		return "the rows are a stream of changes"
	case pipeline.Source.Source.Traits().Unbounded:
		return "the source has no end"
	case !p.Has(release.ComparedLoads):
		return "a node of the cluster is older than 0.3.0"
	}
	return ""
}

// findDestinations sets SinkTable.Destination and SinkTable.ReplacingKey in the pipelines that are compared.
func findDestinations(plan *Plan) {
	byID := map[string]*Destination{}
	byName := map[string][]*Destination{}
	targetKeys := map[string][]string{}
	for _, p := range plan.Pipelines {
		compared := plan.NotCompared(p) == ""
		for _, s := range p.Sinks {
			for i := range s.Tables {
				t := &s.Tables[i]
				id, name := s.identify(*t, targetKeys)
				d := byID[id]
				if d == nil {
					d = &Destination{ID: id, Name: name}
					byID[id] = d
					similar := s.Factory.Spec.Name + " " + strings.ToLower(name[strings.LastIndexByte(name, '.')+1:])
					byName[similar] = append(byName[similar], d)
				}
				d.Tables++
				t.destination = d
				if !slices.Contains(d.Pipelines, p.ID) {
					d.Pipelines = append(d.Pipelines, p.ID)
				}
				if compared {
					t.Destination = d
					t.ReplacingKey = s.replacingKey(*t)
				}
				d.Distinct = d.Tables == 1 && t.KeyOrigin == plugin.DeclaredKey
			}
		}
	}
	for _, similar := range byName {
		for _, d := range similar {
			d.Namesake = len(similar) > 1
		}
	}
}

// identify returns the ID and the name of the destination of a table. targetKeys has the keys that were seen under
// each name. The ID has only the position among them, because a key may change between plans: that of a file does
// when the job creates the file.
func (s *SinkNode) identify(t SinkTable, targetKeys map[string][]string) (id, name string) {
	namer := t.TableNamer
	if namer == nil {
		return s.Action + "\n" + t.Table, t.Table
	}
	system, name := namer.NameOf(t.Table)
	id = strings.Join([]string{s.Factory.Spec.Name, system, name}, "\n")
	if shared := t.SharedTargetSink; shared != nil {
		key := shared.TargetKey()
		if !slices.Contains(targetKeys[id], key) {
			targetKeys[id] = append(targetKeys[id], key)
		}
		id += "\n" + strconv.Itoa(slices.Index(targetKeys[id], key))
	}
	return id, name
}

// replacingKey returns the columns by which a row of a table replaces an earlier one, or nothing if all rows stay.
func (s *SinkNode) replacingKey(t SinkTable) []int {
	keyed := t.KeyedSink
	overwrites := s.Overwrites
	if reporter := t.GuaranteeReporter; reporter != nil {
		overwrites = reporter.Overwrites()
	}
	if keyed != nil && overwrites && !slices.Contains(keyed.Key(), -1) {
		return keyed.Key()
	}
	if merging := t.MergingSink; merging != nil {
		return merging.MergeKey()
	}
	return nil
}
