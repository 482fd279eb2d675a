package node

import (
	"encoding/json"
	"net/http"
	"testing"

	"seikan/appliance/api"
	"seikan/appliance/testbed/seeds"
	"seikan/appliance/testbed/wait"
	"seikan/db/state"
	"seikan/web"
	consoleapi "seikan/web/api"
)

func TestTheCheckpointOfAnIdleJobIsCurrent(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	ctx := t.Context()
	c := newConsoleTest(t)
	s := c.nodes[0]
	id := c.submit(`env { job.mode = STREAMING, checkpoint.interval = 100 }
		source { FakeSource { plugin_output = a, row.num = 1, schema { fields { id = bigint } } } }
		sink { Assert { plugin_input = a, rules { row_rules = [{ rule_type = MIN_ROW, rule_value = 0 }] } }
			LocalFile { plugin_input = a, path = "`+t.TempDir()+`", file_format_type = text } }`, state.Running)
	var stored state.Checkpoint
	wait.For(t, "the newest checkpoint is current", func() bool {
		p, err := s.jobAPI.Progress(ctx, api.JobRequest{ID: id})
		noError(t, err)
		stored, err = s.jobs.LatestCheckpoint(ctx, id, 1)
		return err == nil && !p.Current.Incomplete && p.Current.ByJob[id][1] == stored.ID
	})
	wait.For(t, "the metrics give it no age", func() bool {
		all := restBackend{s: s}.Facts(ctx).Checkpoints
		return len(all) == 1 && all[0].Age == 0
	})
	wait.For(t, "REST shows it as recent", func() bool {
		answer, err := http.Get("http://" + s.HTTPAddr + "/jobs/checkpoints/" + id)
		noError(t, err)
		defer answer.Body.Close()
		var out struct {
			GeneratedAt int64
			Pipelines   []struct {
				LatestCompleted struct{ CompletedTimestamp int64 }
			}
		}
		noError(t, json.NewDecoder(answer.Body).Decode(&out))
		return len(out.Pipelines) == 1 && out.Pipelines[0].LatestCompleted.CompletedTimestamp == out.GeneratedAt
	})
	c.signIn()
	wait.For(t, "the console shows it as recent", func() bool {
		var out consoleapi.JobDetails
		text := c.call(web.APIRoute{Method: "GET", Path: "/jobs/{job}"}, "/jobs/"+id, "", 200)
		noError(t, json.Unmarshal([]byte(text), &out))
		return out.CheckpointID == stored.ID && *out.CheckpointMS > stored.Completed.UnixMilli()
	})
}
