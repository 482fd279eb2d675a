package node

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"

	"seikan/appliance/testbed/wait"

	"seikan/appliance/config"
	"seikan/appliance/history"
	"seikan/engine/manage/submit"
)

func TestTasksOfAJobAreReported(t *testing.T) {
	var mu sync.Mutex
	var posted []map[string]any
	r := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, q *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		var events []map[string]any
		if err := json.NewDecoder(q.Body).Decode(&events); err != nil {
			t.Error(err)
		}
		posted = append(posted, events...)
	}))
	t.Cleanup(r.Close)
	c := startCluster(t, 1, func(cfg *config.Config) { cfg.EventReport.URL = r.URL })
	s := c.nodes[0]
	rep := history.NewReporter(s.Master.Jobs, s.Config.EventReport, s.Log)
	if err := rep.Report(t.Context()); err != nil {
		t.Fatal(err)
	}
	j, err := s.services.Jobs.SubmitText(t.Context(), submit.Request{Format: "hocon", Text: `env { parallelism = 2 }
		source { FakeSource { row.num = 10, schema { fields { id = bigint } } } }
		sink { Assert { rules { row_rules = [ { rule_type = MIN_ROW, rule_value = 20 } ] } } }`})
	if err != nil {
		t.Fatal(err)
	}
	c.ended(j.ID)
	seen := map[any]int{}
	wait.For(c.t, "every kind of event is posted", func() bool {
		if err := rep.Report(t.Context()); err != nil {
			t.Fatal(err)
		}
		mu.Lock()
		defer mu.Unlock()
		clear(seen)
		for _, e := range posted {
			if e["jobId"] != j.ID {
				t.Errorf("an event of nobody: %v", e)
			}
			seen[e["eventType"]]++
		}
		return seen["LIFECYCLE_WRITER_CLOSE"] >= 2 && seen["LIFECYCLE_ENUMERATOR_CLOSE"] >= 1
	})
	if seen["LIFECYCLE_READER_OPEN"] < 2 || seen["LIFECYCLE_READER_CLOSE"] < 2 || seen["LIFECYCLE_ENUMERATOR_OPEN"] < 1 || seen["JOB_STATUS"] < 5 {
		t.Errorf("seen are %v", seen)
	}
}
