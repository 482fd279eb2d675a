package api

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"seikan/db/state"
)

func TestErrorsLoseTheirValuesForViewers(t *testing.T) {
	const message = `column p: "PRIVATE" is not a valid int`
	viewer := withholder{redact: func(_, text string) (string, bool) { return text, false }}
	attrs := map[string]string{"error": message}
	for _, answer := range []any{
		Overview{Issues: []Issue{{Detail: message}}, Events: []Event{{Message: message, Attrs: attrs}}},
		JobDetails{Job: Job{Error: message}},
		Exceptions{Exceptions: []Exception{{RootCause: message, Message: message}}},
	} {
		for _, language := range []string{"", "en", "zh"} {
			text, err := json.Marshal(reworder{language: language}.answer(viewer.answer(answer, ""), ""))
			if err != nil || strings.Contains(string(text), "PRIVATE") || !strings.Contains(string(text), "[withheld]") {
				t.Errorf("%s %v", text, err)
			}
		}
	}
	if attrs["error"] != message {
		t.Error("the shared answer was changed")
	}
}

func TestADifferenceBeforeARunIsNotItsState(t *testing.T) {
	run := state.Job{Status: state.Finished, Submitted: time.Unix(100, 0)}
	tables := []TableStats{{Table: "after"}, {Table: "before"}}
	addChecks(tables, []state.TableCheck{
		{Table: "after", Began: time.Unix(200, 0), Difference: "differs"},
		{Table: "before", Began: time.Unix(50, 0), Difference: "differs"},
	}, run)
	if tables[0].State != "out_of_sync" || tables[1].State != "" || !tables[1].DifferedBefore {
		t.Errorf("%+v", tables)
	}
}

func TestTheCauseOfAHiddenRunNamesNoTable(t *testing.T) {
	outsider := withholder{hidden: func(jobID string) bool { return jobID == "1" }}
	jobs := []Job{{JobID: "1"}, {JobID: "2"}}
	for i := range jobs {
		jobs[i].Cause.Table = "salaries"
	}
	got := outsider.answer(jobs, "").([]Job)
	if got[0].Cause.Table != "" || got[1].Cause.Table == "" || jobs[0].Cause.Table == "" {
		t.Errorf("the causes are %+v and %+v", got[0].Cause, got[1].Cause)
	}
}
