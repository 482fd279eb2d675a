package savemode

import (
	"slices"
	"strings"
	"testing"
)

// The columns of plans.
var states = []Facts{
	{},                                     // missing
	{NewMayHaveRows: true},                 // missing, external
	{Exists: true, Empty: true},            // empty
	{Exists: true},                         // rows
	{Exists: true, NewMayHaveRows: true},   // rows, external
	{Exists: true, ReplacedOnCommit: true}, // staged
}

// plans has the expected steps for each pair of modes.
var plans = map[Modes]string{
	//                                    missing        missing, external  empty         rows          rows, external   staged
	{Recreate, DropData}:                "create         create+delete      recreate      recreate      recreate+delete  -",
	{Recreate, AppendData}:              "create         create             recreate      recreate      recreate         -",
	{Recreate, ErrorIfData}:             "create         create+empty       recreate      recreate      recreate+empty   -",
	{Recreate, CustomProcessing}:        "create+sql     create+sql         recreate+sql  recreate+sql  recreate+sql     -",
	{Recreate, UpsertData}:              "create+key     create+key         recreate+key  recreate+key  recreate+key     -",
	{CreateIfMissing, DropData}:         "create         create+delete      -             delete        delete           -",
	{CreateIfMissing, AppendData}:       "create         create             -             -             -                -",
	{CreateIfMissing, ErrorIfData}:      "create         create+empty       -             empty         empty            -",
	{CreateIfMissing, CustomProcessing}: "create+sql     create+sql         sql           sql           sql              -",
	{CreateIfMissing, UpsertData}:       "create+key     create+key         key           key           key              -",
	{ErrorIfMissing, DropData}:          "fail           fail               -             delete        delete           -",
	{ErrorIfMissing, AppendData}:        "fail           fail               -             -             -                -",
	{ErrorIfMissing, ErrorIfData}:       "fail           fail               -             empty         empty            -",
	{ErrorIfMissing, CustomProcessing}:  "fail           fail               sql           sql           sql              -",
	{ErrorIfMissing, UpsertData}:        "fail           fail               key           key           key              -",
	{Ignore, DropData}:                  "-              -                  -             delete        delete           -",
	{Ignore, AppendData}:                "-              -                  -             -             -                -",
	{Ignore, ErrorIfData}:               "-              -                  -             empty         empty            -",
	{Ignore, CustomProcessing}:          "sql            sql                sql           sql           sql              -",
	{Ignore, UpsertData}:                "key            key                key           key           key              -",
}

var (
	schemaStepNames = map[SchemaStep]string{CreateTarget: "create", RecreateTarget: "recreate", FailMissing: "fail"}
	dataStepNames   = map[DataStep]string{DeleteRows: "delete", RequireEmpty: "empty", RequireKey: "key", RunCustomSQL: "sql"}
)

func describe(p Plan) string {
	if p == (Plan{}) {
		return "-"
	}
	return strings.Trim(schemaStepNames[p.Schema]+"+"+dataStepNames[p.Data], "+")
}

func allModes() (all []Modes) {
	for schema := range schemaSteps {
		for data := range dataSteps {
			all = append(all, Modes{schema, data})
		}
	}
	return all
}

func allFacts() (all []Facts) {
	for bits := range 16 {
		all = append(all, Facts{Exists: bits&1 != 0, Empty: bits&2 != 0, ReplacedOnCommit: bits&4 != 0, NewMayHaveRows: bits&8 != 0})
	}
	return all
}

// column returns the state that must have the same plan as the facts.
func column(m Modes, f Facts) Facts {
	switch {
	case !f.Exists:
		return Facts{NewMayHaveRows: f.NewMayHaveRows}
	case f.ReplacedOnCommit:
		return Facts{Exists: true, ReplacedOnCommit: true}
	case f.Empty && f.NewMayHaveRows && m.SchemaMode == Recreate: // only the new target counts
		return Facts{Exists: true, NewMayHaveRows: true}
	case f.Empty:
		return Facts{Exists: true, Empty: true}
	}
	return f
}

func TestEveryPlan(t *testing.T) {
	t.Parallel()
	for _, m := range allModes() {
		row := strings.Fields(plans[m])
		if len(row) != len(states) {
			t.Errorf("add the expected plans of %v", m)
			continue
		}
		for _, f := range allFacts() {
			want := row[slices.Index(states, column(m, f))]
			if got := describe(Decide(m, f)); got != want {
				t.Errorf("%v, %+v: got %s, want %s", m, f, got, want)
			}
		}
	}
}

func TestPreviewsAgreeWithThePlans(t *testing.T) {
	t.Parallel()
	for _, m := range allModes() {
		var deletes, recreates, dependsOnRows bool
		for _, f := range allFacts() {
			plan := Decide(m, f)
			recreates = recreates || plan.Schema == RecreateTarget
			deletes = deletes || recreates || plan.Data == DeleteRows
			f.Empty = !f.Empty
			dependsOnRows = dependsOnRows || Decide(m, f) != plan
		}
		missing := Decide(m, Facts{})
		for name, agrees := range map[string]bool{
			"Deletes":        m.Deletes() == deletes,
			"Recreates":      m.Recreates() == recreates,
			"Creates":        m.Creates() == missing.Creates(),
			"RequiresTarget": m.RequiresTarget() == (missing.Schema == FailMissing),
			"NeedsRowCheck":  m.NeedsRowCheck() == (dependsOnRows || deletes),
		} {
			if !agrees {
				t.Errorf("%v: %s disagrees with Decide", m, name)
			}
		}
	}
}

func TestEveryChoiceHasSteps(t *testing.T) {
	t.Parallel()
	for _, schema := range SchemaOption().Choices {
		for _, data := range DataOption().Choices {
			if !slices.Contains(allModes(), Modes{schema, data}) {
				t.Errorf("%s with %s has no steps", schema, data)
			}
		}
	}
}
