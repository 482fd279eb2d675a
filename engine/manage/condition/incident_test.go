package condition

import (
	"fmt"
	"slices"
	"testing"

	"seikan/db/state"
)

func TestIncidentsGroupFailuresByCause(t *testing.T) {
	t.Parallel()
	login := func(side, connection string) state.Cause {
		return state.Cause{Code: "login_rejected", Side: side, Connection: connection}
	}
	missing := func(table string) state.Cause {
		return state.Cause{Code: "table_missing", Side: "source", Connection: "fin", Table: table}
	}
	other := state.Cause{Code: "other", Side: "sink", Connection: "wh"}
	failures := []Failure{
		{Job: "old 1", SinceMS: 91, LastMS: 91},
		{Job: "old 2", SinceMS: 92, LastMS: 92},
		{Job: "old and paused", SinceMS: 93, Paused: true},
		{Job: "odd 1", Cause: other, SinceMS: 81, LastMS: 99},
		{Job: "odd 2", Cause: other, SinceMS: 82, LastMS: 82},
		{Job: "crm", Cause: login("source", "crm"), SinceMS: 70, LastMS: 70},
		{Job: "paused alone", Cause: login("source", "hr"), SinceMS: 60, Paused: true},
		{Job: "t1", Cause: missing("a"), SinceMS: 50, LastMS: 50},
		{Job: "t2", Cause: missing("b"), SinceMS: 51, LastMS: 51},
		{Job: "writer", Cause: login("sink", "fin"), SinceMS: 20, LastMS: 40},
		{Job: "reader 2", Cause: login("source", "fin"), SinceMS: 10, LastMS: 10},
		{Job: "reader 1", Cause: login("source", "fin"), SinceMS: 30, LastMS: 30},
		{Job: "paused", Cause: login("source", "fin"), SinceMS: 1, LastMS: 1, Paused: true},
	}
	var got []string
	for _, i := range Incidents(failures) {
		var names []string
		for _, f := range i.Jobs {
			names = append(names, f.Job)
		}
		got = append(got, fmt.Sprintf("%s/%s/%s/%s %d-%d %q %q", i.Cause.Code, i.Cause.Side, i.Cause.Connection, i.Cause.Table, i.SinceMS, i.LastMS, names, i.Paused))
	}
	want := []string{
		`login_rejected//fin/ 10-40 ["reader 1" "reader 2" "writer"] ["paused"]`,
		`table_missing/source/fin/ 50-51 ["t1" "t2"] []`,
		`unknown/// 92-92 ["old 2"] []`,
		`unknown/// 91-91 ["old 1"] []`,
		`other/sink/wh/ 82-82 ["odd 2"] []`,
		`other/sink/wh/ 81-99 ["odd 1"] []`,
		`login_rejected/source/crm/ 70-70 ["crm"] []`,
	}
	if !slices.Equal(got, want) {
		t.Errorf("got  %q\nwant %q", got, want)
	}
}
