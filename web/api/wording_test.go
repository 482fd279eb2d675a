package api

import (
	"testing"

	"seikan/db/state"
	"seikan/engine/plan"
)

func TestOnlyTheConsoleGetsRewordedMessages(t *testing.T) {
	const stored = "Sink[0]-Jdbc-MultiTableSink: table orders: PostgreSQL rejected the row: ERROR: too long"
	flowsOf := func(jobID string) []plan.Flow {
		return map[string][]plan.Flow{"7": {{To: plan.System{Plugin: "Jdbc", Connection: "warehouse"}}}}[jobID]
	}
	for language, want := range map[string]string{
		"":      stored,
		"en-US": "the target warehouse: table orders: PostgreSQL rejected the row: ERROR: too long",
		"zh-CN": "目标端 warehouse：表 orders：PostgreSQL 拒绝了这条数据：ERROR: too long",
	} {
		w := reworder{language: language, flowsOf: flowsOf}
		shared := &Overview{Issues: []Issue{{JobID: "7", JobName: stored, Detail: stored}}}
		got := w.answer(shared, "").(*Overview).Issues[0]
		if got.Detail != want || got.JobName != stored {
			t.Errorf("%q: got %+v, want the detail %q", language, got, want)
		}
		if shared.Issues[0].Detail != stored {
			t.Errorf("%q: the original answer has changed", language)
		}
		if line := w.answer(LogLine{Message: stored}, "7").(LogLine); line.Message != stored {
			t.Errorf("%q: the log says %q", language, line.Message)
		}
		if version := w.answer(state.JobVersion{Note: stored}, "").(state.JobVersion); version.Note != stored {
			t.Errorf("%q: the user's note says %q", language, version.Note)
		}
	}
}
