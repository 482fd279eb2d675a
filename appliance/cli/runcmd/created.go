package runcmd

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"seikan/appliance/cli/terminal"
	"seikan/engine/foundation/report"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

const (
	// inspectedTables is how many targets are examined to show the created ones. Each costs a connection before and after the run.
	inspectedTables = 10
	// inspectWithin limits the wait for a target that does not respond. The job reports that, so errors are ignored here.
	inspectWithin = 3 * time.Second
	// shownColumns is how many columns of a created table are listed.
	shownColumns = 12
)

// missingTables are the target tables that did not exist before a run.
type missingTables struct {
	tables     []missingTable
	unexamined int
}

type missingTable struct {
	name   string
	input  *record.Schema
	target plugin.TargetInspector
}

func findMissingTables(ctx context.Context, p *plan.Plan) (m missingTables) {
	ctx, cancel := context.WithTimeout(ctx, inspectWithin)
	defer cancel()
	var all []missingTable
	seen := map[[2]string]bool{}
	for _, pipeline := range p.Pipelines {
		for _, sink := range pipeline.Sinks {
			for i, table := range sink.Tables {
				name := cmp.Or(sink.TargetName(i), table.Table)
				if target := table.TargetInspector; target != nil && !seen[[2]string{sink.Action, name}] {
					seen[[2]string{sink.Action, name}] = true
					all = append(all, missingTable{name, table.Schema, target})
				}
			}
		}
	}
	m.unexamined = max(len(all)-inspectedTables, 0)
	m.tables = slices.DeleteFunc(all[:len(all)-m.unexamined], func(t missingTable) bool {
		info, err := t.target.Inspect(ctx)
		if err != nil {
			m.unexamined++
		}
		return err != nil || !info.New
	})
	return m
}

// created returns a line for each of the tables that exists now. A sink that recreates its table does not describe it, so
// that one is listed only if the run has finished. stored may be nil.
func (m missingTables) created(ctx context.Context, finished bool, stored *report.Report) (lines []string) {
	ctx, cancel := context.WithTimeout(ctx, inspectWithin)
	defer cancel()
	for _, t := range m.tables {
		info, err := t.target.Inspect(ctx)
		if err != nil {
			m.unexamined++
		} else if info.Columns != nil || finished {
			line := fmt.Sprintf("Created table %s (%s)", terminal.Printable(t.name), columnList(t.input, info.Columns))
			lines = append(lines, line+t.omissions(stored))
		}
	}
	if len(lines) > 0 && m.unexamined > 0 {
		lines = append(lines, fmt.Sprintf("(%s not shown)", terminal.Counted(m.unexamined, "more table")))
	}
	return lines
}

// omissions returns the end of the line for a table that lacks definitions of which the run does not warn, or "".
func (t missingTable) omissions(stored *report.Report) string {
	isOmission := func(d report.Difference) bool {
		return d.Code == report.ObjectOmitted && d.Origin == report.Chosen && d.Table == t.input.Table()
	}
	if stored == nil || !slices.ContainsFunc(stored.Notes, isOmission) {
		return ""
	}
	return ", without the defaults and constraints of the source"
}

// columnList lists the columns of a table with the target's own types, or only the names if the target has not described all.
func columnList(input *record.Schema, stored []record.Column) string {
	columns := input.Names()
	if len(stored) >= len(columns) {
		columns = make([]string, len(stored))
		for i, c := range stored {
			columns[i] = strings.TrimSpace(c.Name + " " + terminal.Shorten(c.Source, 40))
		}
	}
	list := strings.Join(columns[:min(len(columns), shownColumns)], ", ")
	if len(columns) > shownColumns {
		list += fmt.Sprintf(" and %d more", len(columns)-shownColumns)
	}
	return terminal.WithoutControls(list)
}
