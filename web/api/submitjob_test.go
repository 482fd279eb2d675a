package api

import "testing"

func TestOnlyRunsThatTheUserHasNotSeenAreConflicts(t *testing.T) {
	t.Parallel()
	run := func(name, id string, no int, at int64) *entry {
		return &entry{job: Job{JobName: name, JobID: id, RunNo: no, SubmittedMS: at}}
	}
	first := run("orders", "1", 1, 10)
	second := run("orders", "2", 2, 20)
	third := run("orders", "3", 0, 30)
	other := run("returns", "4", 9, 40)
	for _, c := range []struct {
		name   string
		all    []*entry
		edited *entry
		seen   int
		want   *entry
	}{
		{"nobody else", []*entry{other, first}, first, 1, nil},
		{"an old run, whose successor was seen", []*entry{other, second, first}, first, 2, nil},
		{"started again", []*entry{second, first}, first, 1, second},
		{"started again just now", []*entry{third, second, first}, first, 2, third},
		{"restored", []*entry{second, first}, second, 1, second},
		{"edited just now", []*entry{third, second, first}, third, 2, nil},
	} {
		if got := newerRun(c.all, c.edited, c.seen); got != c.want {
			t.Errorf("%s: %v", c.name, got)
		}
	}
}
