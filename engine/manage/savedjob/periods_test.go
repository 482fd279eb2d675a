package savedjob

import (
	"fmt"
	"testing"
	"time"

	"seikan/db/state"
)

func TestAFilterOnTheDayOfTheStartLeavesGaps(t *testing.T) {
	t.Parallel()
	for filter, want := range map[string]bool{
		`CAST("at" AS DATE) = '${run_date}'`:                       true,
		`at >= DATE '${run_date}' AND id > 0`:                      true,
		`day = '${run_date}'::date - 1`:                            false,
		`day = CAST('${run_date}' AS DATE) - 1`:                    false,
		`day = date('${run_date}', '-1 day')`:                      false,
		`day <= '${run_date}'`:                                     false,
		`at >= '${run_period_start}' AND at < '${run_period_end}'`: false,
	} {
		version := state.Submit{Text: fmt.Sprintf(`{"source":[{"query":%q}],"sink":[{"custom_sql":"d = '${run_date}'"}]}`, filter)}
		if filterLeavesGaps(state.SavedJob{Times: "@daily"}, version) != want || filterLeavesGaps(state.SavedJob{}, version) {
			t.Errorf("%s: want a warning only with a schedule: %t", filter, want)
		}
	}
}

func TestAStartFillsInItsPeriod(t *testing.T) {
	t.Parallel()
	for given, want := range map[state.Parameters]string{
		"":                          "2026-03-27 02:00:00+01:00 2026-03-30 02:00:00+02:00",
		`{"run_date":"2026-03-04"}`: "2026-03-03 02:00:00+01:00 2026-03-04 02:00:00+01:00",
	} {
		s := state.SavedJob{Times: "0 2 * * 1-5", Zone: "Europe/Berlin", Started: time.Date(2026, 3, 30, 0, 0, 0, 0, time.UTC)}
		s.Origin.Given = given
		run := state.Submit{Text: "${run_period_start} ${run_period_end}"}
		fillRun(&run, s)
		if run.Text != want || run.NoCursors != (given != "") {
			t.Errorf("%s: %+v", given, run)
		}
	}
}
