package api

import (
	"testing"

	"seikan/db/state"
	"seikan/engine/connector/framework/rowname"
	"seikan/engine/foundation/advice"
	"seikan/engine/record"
	"seikan/engine/runtime/master"
)

func TestDiagnosisNamesTheRowOnlyToThoseWhoSeeRows(t *testing.T) {
	const rejected = "more rows were rejected than the job allows" // as releases have stored it
	row := rowname.Row{
		Schema: &record.Schema{Columns: []record.Column{{Name: "shop"}, {Name: "id"}, {Name: "qty"}}},
		Key:    []string{"shop", "id"},
		Text:   func(i int) string { return []string{"a", "b", "c"}[i] },
	}
	refused := row.Name(advice.Errorf("table %s: %w", advice.Table("t"), advice.Server("no")), "qty")
	invalid := advice.Errorf("%s, column %q: %q is invalid", advice.Place("a.csv, line 4"), advice.Column("qty"), advice.Value("x"))
	inFile := advice.Errorf("part %s: %w", advice.Place("0"), invalid)
	for name, c := range map[string]struct {
		err      error
		text     string
		seesRows bool
		want     Diagnosis
	}{
		"key":       {refused, refused.Error(), true, Diagnosis{Table: "t", Row: `shop = "a", id = "b"`, Column: "qty", Value: `"c"`}},
		"viewer":    {refused, refused.Error(), false, Diagnosis{Table: "t", Column: "qty"}},
		"concealed": {refused, "another text", true, Diagnosis{}},
		"file":      {inFile, inFile.Error(), true, Diagnosis{Row: "a.csv, line 4", Column: "qty", Value: `"x"`}},
	} {
		c.want.Summary = rejected
		c.want.Action = "allow_rejected"
		c.want.Cause.Code = "unknown"
		if got := new(entry).diagnose(state.Failure{Summary: rejected}, advice.Pack(c.err).In(c.text), c.seesRows); *got != c.want {
			t.Errorf("%s: got %+v, want %+v", name, *got, c.want)
		}
	}
}

func TestRemedyOfAFailureFollowsItsAdvice(t *testing.T) {
	for verb, want := range map[advice.Verb]string{
		advice.ReviewSchema: "review_schema",
		advice.ChooseKey:    "edit_tables",
		advice.Evolve:       "edit_target",
		advice.SetOption:    "",
	} {
		if got := remedyOfFailure("", advice.Do(verb, "act")); got != want {
			t.Errorf("%s: got %q, want %q", verb, got, want)
		}
	}
}

func TestAFailureIsExplainedByItsCause(t *testing.T) {
	const (
		login      = "the database rejected the login"
		configured = "a source, transform or sink cannot work as configured"
		dropped    = "a source table does not exist"
		vague      = "a table, column or privilege is missing, or a statement is invalid"
		denied     = "the user lacks a privilege that the job needs"
	)
	e := &entry{dag: master.Dag{Vertices: []master.DagVertex{{ID: 2, Type: "sink"}}}}
	ofSource := state.Cause{Code: "login_rejected", Side: "source", Connection: "fin"}
	for _, c := range []struct {
		failure               state.Failure
		code, action, summary string
	}{
		{state.Failure{Summary: login, Vertex: 2, Cause: ofSource}, "login_rejected", "edit_connection", "the job could not connect to its source"},
		{state.Failure{Summary: dropped, Cause: state.Cause{Code: "table_missing", Side: "source"}}, "table_missing", "edit_tables", dropped},
		{state.Failure{Summary: vague, Cause: state.Cause{Code: "permission_denied"}}, "permission_denied", "", denied},
		{state.Failure{Cause: state.Cause{Code: "other", Side: "sink"}}, "other", "", "writing to the target failed"},
		// As release 0.5.0 has stored them:
		{state.Failure{Summary: login, Vertex: 2}, "unknown", "edit_connection", login},
		{state.Failure{Summary: dropped, Line: 3}, "unknown", "edit_tables", dropped},
		{state.Failure{Summary: configured, Line: 3}, "unknown", "", configured},
		{state.Failure{Vertex: 2}, "unknown", "", "writing to the target failed"},
	} {
		d := e.diagnose(c.failure, advice.Text(""), true)
		if summary := errorSummary(d, "", 0); d.Cause.Code != c.code || d.Action != c.action || summary != c.summary {
			t.Errorf("%+v: got %+v, %q", c.failure, d, summary)
		}
	}
}
