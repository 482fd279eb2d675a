package plan

// histories tells, by vertex and table, whether all rows have passed a transform with RecordsChanges.
type histories []map[string]bool

func (p *Pipeline) histories() histories {
	source := map[string]bool{}
	for _, t := range p.Source.Tables {
		source[t.Table()] = false
	}
	all := histories{source}
	for _, t := range p.Transforms {
		out := map[string]bool{}
		for _, table := range t.Tables {
			history := table.history || all.reach(t.Inputs, table.Input.Table(), len(t.Tables) == 1)
			for _, s := range table.Outputs {
				earlier, merged := out[s.Table()] // a merged table is a history only if all of its parts are
				out[s.Table()] = history && (earlier || !merged)
			}
		}
		all = append(all, out)
	}
	return all
}

// reach reports whether some vertices return a table only as a history. With anyName, every table counts, because a
// plugin with one table takes any name.
func (h histories) reach(vertices []int, table string, anyName bool) bool {
	for _, v := range vertices {
		if history, found := h[v][table]; found && !history {
			return false
		}
		if !anyName {
			continue
		}
		for _, history := range h[v] {
			if !history {
				return false
			}
		}
	}
	return true
}
