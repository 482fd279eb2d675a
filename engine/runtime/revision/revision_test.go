package revision

import (
	"fmt"
	"strings"
	"testing"

	"seikan/db/state"
	"seikan/engine/jobfile/change"
	"seikan/engine/record"
)

// outline returns the flags of a request in words.
func outline(r state.TableRequest) string {
	var words []string
	for _, flag := range []struct {
		word string
		set  bool
	}{
		{"copy", r.Change.Copy}, {"out-of-sync", !r.Change.Copy && r.Change.Reason != ""}, {"prune", r.Prune},
		{"leftover", r.Change.Leftover != ""}, {"foreign", r.Change.Foreign},
	} {
		if flag.set {
			words = append(words, flag.word)
		}
	}
	return strings.Join(words, " ")
}

// versionWith returns a version that follows the table t into a target, with some aspects edited.
func versionWith(target string, mirror, overwrites bool, edited ...change.Aspect) change.Version {
	route := change.Route{Digests: map[change.Aspect]string{change.Target: target}, TargetName: target, Overwrites: overwrites}
	for _, aspect := range edited {
		route.Digests[aspect] = "edited"
	}
	table := change.Table{Pipeline: 1, Name: "t", KeepsState: true, Rereads: true, Mirror: mirror, Routes: []change.Route{route}}
	return change.Version{Tables: []change.Table{table}}
}

func TestP13RequestForAChangedTable(t *testing.T) {
	plain, mirror := versionWith("a", false, true), versionWith("a", true, true)
	appends := versionWith("a", false, false)
	saved := &change.Approval{}
	deletes := func(target string) *change.Approval {
		return &change.Approval{Delete: []change.Deletion{{Kind: change.DeleteRows, Pipeline: 1, Table: "t", Target: target}}}
	}
	returning := versionWith("b", false, true)
	returning.Left = []change.Deletion{{Kind: change.DropTarget, Pipeline: 1, Table: "t", Target: "a"}}
	for name, c := range map[string]struct {
		before, after change.Version
		approval      *change.Approval
		want          string // if every new target has rows
	}{
		"unchanged":              {plain, plain, saved, ""},
		"a mask":                 {plain, versionWith("a", false, true, change.Masks), saved, "copy"},
		"a mask, restored":       {plain, versionWith("a", false, true, change.Masks), nil, "out-of-sync"},
		"a mask, append-only":    {appends, versionWith("a", false, false, change.Masks), saved, "out-of-sync leftover"},
		"a filter":               {plain, versionWith("a", false, true, change.Filter), saved, "copy leftover"},
		"a filter that deletes":  {plain, versionWith("a", false, true, change.Filter), deletes("a"), "copy prune leftover"},
		"a mirror's filter":      {mirror, versionWith("a", true, true, change.Filter), saved, "copy prune leftover"},
		"the same, restored":     {mirror, versionWith("a", true, true, change.Filter), nil, "out-of-sync leftover"},
		"a new target":           {plain, versionWith("b", false, true), saved, "copy"},
		"an earlier target":      {returning, plain, saved, "copy leftover foreign"},
		"a mirror's new target":  {mirror, versionWith("b", true, true), saved, "copy leftover foreign"},
		"the same, requested":    {mirror, versionWith("b", true, true), deletes("b"), "copy prune"},
		"a mirror's new table":   {change.Version{}, mirror, saved, "leftover foreign"},
		"the table, requested":   {change.Version{}, mirror, deletes("a"), "prune"},
		"the table, by -r":       {change.Version{}, mirror, nil, ""},
		"a new table, no mirror": {change.Version{}, plain, saved, ""},
	} {
		run := change.Run{Approval: c.approval, CanPrune: func(change.Table) bool { return true }}
		request, needed := requestFor(change.Decide(change.Last{Store: change.InCheckpoint, Version: c.before}, c.after, run)[0])
		if got := outline(request); got != c.want || needed != (got != "") {
			t.Errorf("%s: got %q (needed: %t), want %q", name, got, needed, c.want)
		}
	}
}

func TestP13AVersionWithoutACheckpointMayHaveWritten(t *testing.T) {
	for name, c := range map[string]struct {
		abandoned  state.RequestChange
		overwrites bool
		want       string
	}{
		"its deletion is not inherited": {state.RequestChange{Reason: "r", Copy: true, Leftover: "l"}, true, "copy leftover"},
		"it had another target":         {state.RequestChange{Reason: "r", Copy: true, Retargets: true}, true, "copy leftover"},
		"rows would be duplicated":      {state.RequestChange{Reason: "r", Copy: true}, false, "out-of-sync"},
		"it was not approved":           {state.RequestChange{Reason: "r"}, true, "out-of-sync"},
	} {
		abandoned := []state.TableRequest{{Table: "t", Prune: true, Change: c.abandoned}}
		got := withAbandoned(nil, abandoned, versionWith("a", false, c.overwrites))
		if len(got) != 1 || outline(got[0]) != c.want {
			t.Errorf("%s: got %+v, want %q", name, got, c.want)
		}
	}
}

func TestP13SaveModesDeleteNothingAfterAChange(t *testing.T) {
	for name, c := range map[string]struct {
		facts    targetFacts
		approved bool
		want     targetStep
	}{
		"a new target":             {targetFacts{missing: true}, false, prepareTarget},
		"a new one to replace":     {targetFacts{missing: true, replaces: true}, true, prepareTarget},
		"a new one with rows":      {targetFacts{replaces: true, losesRows: true}, true, refuseTarget},
		"the same, restored":       {targetFacts{replaces: true, losesRows: true}, false, leaveTarget},
		"a renamed one, restored":  {targetFacts{}, false, leaveTarget},
		"the old one":              {targetFacts{continues: true}, true, keepTarget},
		"the old one with rows":    {targetFacts{continues: true, missing: true, replaces: true, losesRows: true}, true, keepTarget},
		"its namesake, if missing": {targetFacts{continues: true, missing: true}, true, prepareTarget},
	} {
		if got := c.facts.step(c.approved); got != c.want {
			t.Errorf("%s: got %d, want %d", name, got, c.want)
		}
	}
}

func TestP13AlterationsLoseNoValue(t *testing.T) {
	id := record.Column{Name: "id", Type: record.Of(record.Int), NotNull: true}
	number := record.Column{Name: "n", Type: record.Of(record.Int), NotNull: true}
	text := record.Column{Name: "n", Type: record.Of(record.String), NotNull: true}
	nullable := record.Column{Name: "n", Type: record.Of(record.Int)}
	source := (&record.Schema{Columns: []record.Column{id, number}}).Freeze()
	redefining := func(c record.Column) change.Route {
		return change.Route{Redefined: map[string]change.Column{c.Name: {Type: c.Type.String(), NotNull: c.NotNull}}}
	}
	for name, c := range map[string]struct {
		was, is change.Route
		columns []record.Column
		want    string
	}{
		"a hash":     {change.Route{}, redefining(text), []record.Column{id, text}, "n STRING not null"},
		"no hash":    {redefining(text), change.Route{}, source.Columns, "n keeps its type"},
		"null":       {change.Route{}, redefining(nullable), []record.Column{id, nullable}, "n INT null"},
		"excluded":   {change.Route{}, change.Route{Omitted: []string{"n"}}, []record.Column{id}, "n INT null"},
		"included":   {change.Route{Omitted: []string{"n"}}, change.Route{}, source.Columns, ""},
		"a new key":  {change.Route{KeyColumns: []string{"id"}}, change.Route{KeyColumns: []string{"n"}}, source.Columns, "key [n]"},
		"same types": {redefining(text), redefining(text), []record.Column{id, text}, ""},
	} {
		alteration, otherTypes := alterationOf(source, source.WithColumns(c.columns), c.was, c.is)
		var got []string
		added := 0
		for _, step := range alteration.Changes {
			switch step.Kind {
			case record.AddColumn:
				added++
			case record.ChangeKey:
				got = append(got, fmt.Sprint("key ", alteration.After.PrimaryKey.Columns))
			default:
				nulls := map[bool]string{true: "not null", false: "null"}[step.Column.NotNull]
				got = append(got, fmt.Sprint(step.Column.Name, " ", step.Column.Type, " ", nulls))
			}
		}
		for _, column := range otherTypes {
			got = append(got, column+" keeps its type")
		}
		if !strings.EqualFold(strings.Join(got, ", "), c.want) || added != len(c.columns) {
			t.Errorf("%s: got %q and %d added columns, want %q", name, got, added, c.want)
		}
	}
}
