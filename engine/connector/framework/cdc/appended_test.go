package cdc

import (
	"context"
	"testing"

	"seikan/engine/foundation/release"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// exactLog is a database whose snapshots contain the transactions up to number 1.
type exactLog struct{ Database }

func (exactLog) Exact() bool { return true }

func (exactLog) Contains(string) (func(*Transaction) bool, error) {
	return func(t *Transaction) bool { return t.Number <= 1 }, nil
}

type appendingTarget struct {
	plugin.Clearer
	name, obstacle string
	rows           int64
	columns        []string
	staged         bool
}

func (a appendingTarget) ForeignColumns(context.Context) ([]string, error) { return a.columns, nil }

func (a appendingTarget) SwapKeepsRows(context.Context, plugin.Task, int) (bool, error) {
	return a.staged, nil
}

func (a appendingTarget) CountRows(context.Context) (int64, error) { return a.rows, nil }

func (a appendingTarget) Clearable() string { return a.name }

func (a appendingTarget) SwapObstacle(context.Context) (plugin.Obstacle, error) {
	return plugin.Obstacle{Reason: a.obstacle}, nil
}

type oneTarget struct {
	plugin.Targets
	target plugin.Clearer
}

func (o oneTarget) Clearers(string) []plugin.Clearer { return []plugin.Clearer{o.target} }

func TestOnlyAMirrorSwapsAnAppendedTableThatItOwns(t *testing.T) {
	truncated := incident{Table: "t", Effect: Removes, What: "TRUNCATE"}
	resync := incident{Table: "t", Request: 1, Prune: true}
	edit := incident{Table: "t", Request: 1, Edited: true, Change: plugin.TableChange{Reason: "edit", Copy: true, Foreign: true}}
	for name, c := range map[string]struct {
		in                           incident
		owned, obstacle              string
		rows                         int64
		noMirror, appends, upgrading bool
		swaps, differs               bool
	}{
		"owned":                   {in: truncated, owned: "a", swaps: true},
		"of an earlier release":   {in: truncated, differs: true},
		"requested":               {in: resync, swaps: true},
		"rows added later":        {in: truncated, owned: "a", rows: 1, differs: true},
		"requested, rows added":   {in: resync, owned: "a", rows: 1, swaps: true},
		"told to keep rows":       {in: incident{Table: "t", Request: 1}, owned: "a"},
		"restored without mirror": {in: truncated, owned: "a", noMirror: true, differs: true},
		"requested, no mirror":    {in: resync, noMirror: true},
		"keyless-tables = append": {in: truncated, owned: "a", appends: true, differs: true},
		"beside older nodes":      {in: resync, upgrading: true},
		"another target":          {in: truncated, owned: "b", differs: true},
		"foreign rows":            {in: edit, owned: "a", differs: true},
		"obstacle":                {in: truncated, owned: "a", obstacle: "views", differs: true},
		"dropped":                 {in: incident{Table: "t", Effect: Drops, What: "DROP"}, owned: "a", differs: true},
	} {
		next := &section{Tables: []*record.Schema{named("t")}}
		e := restored(t, progress{Tables: next.Tables, Owned: map[string]string{"t": c.owned}})
		e.source = NewSource(Config{Database: exactLog{}, Capture: moreCapture{}, Mirror: !c.noMirror, FollowsKeyless: !c.appends,
			Has: func(release.Feature) bool { return !c.upgrading }}).(*source)
		e.task = e.task.WithTargets(oneTarget{e.task.Targets(), appendingTarget{name: "a", obstacle: c.obstacle, rows: c.rows}})
		e.disownChanged(next)
		err := e.applyIncidents(t.Context(), next, next, positionToken{Incidents: []incident{c.in}, Next: &endReason{}})
		if s := next.States["t"]; err != nil || s.Pass != 0 || (s.Reload != "") != c.swaps || (s.Differs != "") != c.differs {
			t.Errorf("%s: %+v, %v", name, s, err)
		}
	}
}

func TestASwapEndsOnlyIfTheJobExplainsTheRowsOfTheTarget(t *testing.T) {
	for name, c := range map[string]struct {
		sent         tally
		columns      []string
		staged, ends bool
	}{
		"nothing sent":      {},
		"exact":             {sent: tally{Min: 3, Max: 3}, ends: true},
		"too many":          {sent: tally{Min: 2, Max: 2}, staged: true},
		"too few":           {sent: tally{Min: 4, Max: 4}},
		"in doubt":          {sent: tally{Min: 2, Max: 4}},
		"in doubt, staged":  {sent: tally{Min: 2, Max: 4}, staged: true, ends: true},
		"in doubt, exact":   {sent: tally{Min: 3, Max: 4}, ends: true},
		"partial":           {sent: tally{Partial: true, Max: 1}},
		"partial, staged":   {sent: tally{Partial: true, Max: 1}, staged: true, ends: true},
		"partial, too many": {sent: tally{Partial: true}, staged: true},
		"foreign column":    {sent: tally{Min: 3, Max: 3}, columns: []string{"label"}},
		"requested":         {sent: tally{Waived: true}, columns: []string{"label"}, ends: true},
	} {
		sent, ends := c.sent, c.ends
		next := &section{Tables: []*record.Schema{named("t")}, States: tableStates{"t": {Pass: 1, Prune: true, Swap: "a", Cause: "c"}}}
		e := restored(t, progress{Tables: next.Tables, Owned: map[string]string{"t": "a"}, Sent: tallies{"t": sent}})
		e.source = NewSource(Config{Database: exactLog{}, Capture: moreCapture{}, Mirror: true, FollowsKeyless: true,
			Has: func(release.Feature) bool { return true }}).(*source)
		e.task = e.task.WithTargets(oneTarget{e.task.Targets(), appendingTarget{name: "a", rows: 3, columns: c.columns, staged: c.staged}})
		e.Reading = []string{"t"}
		e.Read = []plugin.Split{{Table: "t", At: record.Position{Rows: 2}}}
		err := e.reviewLoads(t.Context(), next)
		if s := next.States["t"]; err != nil || (s.Pass != 0) != ends || (s.Differs == "") != ends || !e.offersSwap("t") {
			t.Errorf("%s: the swap should end: %t, but the state is %+v, %v", name, ends, s, err)
		}
		if ends {
			e.finishPass(next, "t")
			if limit := next.Actions[0].MaxRows; (limit == nil) != sent.Waived || (limit != nil && *limit != 3) {
				t.Errorf("%s: the swap ends with %+v", name, next.Actions)
			}
		}
	}
}

func TestASwapIsRepeatedIfItsSnapshotLacksADeliveredTransaction(t *testing.T) {
	for incidents, delivered := range []Transaction{{Number: 1}, {Number: 2}} {
		f := &follower{reader: &reader{source: &source{db: exactLog{}}, delivered: []Transaction{delivered}}}
		f.section = &section{
			Actions: []record.TableAction{{Kind: record.EndPass, Table: "t", Targets: "a"}},
			Pieces:  map[string]*pieces{"t": {Snapshots: []string{"1"}}},
		}
		if err := f.checkSwapped(); err != nil || len(f.at.Incidents) != incidents {
			t.Errorf("after transaction %d: %+v, %v", delivered.Number, f.at.Incidents, err)
		}
	}
}
