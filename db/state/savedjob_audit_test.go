package state

import (
	"encoding/json"
	"testing"
)

func TestSavingRecordsTheOldAndTheNewTrigger(t *testing.T) {
	t.Parallel()
	j, ctx := newJobs(t), WithActor(t.Context(), Actor{Name: "ana"})
	for _, step := range []struct {
		times string
		want  TriggerDetail
	}{
		{"0 2 * * *", TriggerDetail{"", "schedule", "", "0 2 * * * UTC"}},
		{"0 3 * * *", TriggerDetail{"schedule", "schedule", "0 2 * * * UTC", "0 3 * * * UTC"}},
		{"", TriggerDetail{"schedule", "manual", "0 3 * * * UTC", ""}},
	} {
		ok(t, j.SaveSchedule(ctx, SavedJob{Name: "sales", Times: step.times, Zone: "UTC", Job: "{}"}))
		events := must[[]Event](t)(j.Events(ctx, "", 0, 100))
		var got TriggerDetail
		ok(t, json.Unmarshal([]byte(events[len(events)-1].Detail), &got))
		if got != step.want {
			t.Errorf("%+v, want %+v", got, step.want)
		}
	}
}
