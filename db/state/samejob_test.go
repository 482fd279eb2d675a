package state

import (
	"strings"
	"testing"

	"seikan/db"
)

func TestAJobWithoutANameIsCreatedWithItsFile(t *testing.T) {
	t.Parallel()
	j, ctx := newJobs(t), t.Context()
	for id, file := range map[string]string{"1": "/jobs/a.conf", "2": "/jobs/b.conf", "3": "/jobs/a.conf"} {
		s := submit(id)
		s.Name, s.File = DefaultName, file
		job := must[Job](t)(j.CreateJob(ctx, s, "request-"+id))
		if name, path, err := j.Identity(ctx, job); err != nil || name != "" || path != file {
			t.Errorf("job %s has the name %q and the file %q: %v", id, name, path, err)
		}
	}
	if same := must[[]Job](t)(j.SameJob(ctx, "", "/jobs/a.conf", 10)); len(same) != 2 || same[0].ID == "2" || same[1].ID == "2" {
		t.Errorf("the runs of a.conf are %+v", same)
	}
}

// The master asks for each new job.
func TestEarlierRunsAreFoundWithoutAScan(t *testing.T) {
	t.Parallel()
	store := &counted{Store: newStore(t)}
	j := New(store, ticking(), counting("op-")).WithPause(noPause)
	var asked []string
	store.seen = func(sql string) { asked = append(asked, sql) }
	must[[]Job](t)(j.SameJob(t.Context(), "sales", "", 10))
	must[[]Job](t)(j.SameJob(t.Context(), "", "/jobs/a.conf", 10))
	if len(asked) != 2 {
		t.Fatalf("the queries are %q", asked)
	}
	for _, sql := range asked {
		plan, err := store.Store.Query(t.Context(), db.S("EXPLAIN QUERY PLAN "+sql, "", int64(10)))
		ok(t, err)
		for _, step := range plan.Values {
			if detail, _ := step[3].(string); strings.HasPrefix(detail, "SCAN") {
				t.Errorf("%s\n%s", detail, sql)
			}
		}
	}
}
