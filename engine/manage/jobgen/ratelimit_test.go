package jobgen_test

import (
	"fmt"
	"strings"
	"testing"
)

func TestARateLimitReadsBackAndHasOneReader(t *testing.T) {
	t.Parallel()
	for _, source := range []string{followed, fmt.Sprintf(listedTables, "crm")} {
		text := strings.Replace(jobText(source, toWarehouse), "env {", "env {\n  parallelism = 4\n", 1)
		g := reopen(t, text).Job
		for _, limit := range []int{500, 20, 0} {
			g.RateLimit = limit
			var err error
			if text, err = g.Rewrite(text, places); err != nil {
				t.Fatal(err)
			}
			got := reopen(t, text)
			hasOneReader := strings.Contains(text, "parallelism = 1")
			if got.Job.RateLimit != limit || got.Custom != nil || hasOneReader != (limit > 0) {
				t.Fatalf("limit %d: got %+v and %v from\n%s", limit, got.Job, got.Custom, text)
			}
		}
		g.RateLimit = -1
		if _, err := g.Rewrite(text, places); err == nil {
			t.Error("a negative limit is accepted")
		}
	}
}
