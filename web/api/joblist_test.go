package api

import (
	"fmt"
	"slices"
	"testing"
)

// TestPagesStayRightWhileJobsAreAdded: each job is on exactly one page, whatever is submitted in between.
func TestPagesStayRightWhileJobsAreAdded(t *testing.T) {
	t.Parallel()
	for _, sort := range []string{"status", "-status", "name", "-name", "started", "-started", "rows", "-rows", "duration", "-duration"} {
		var all []listed
		add := func(i int) {
			all = append(all, listed{Job: Job{JobID: fmt.Sprint(100 + i), JobName: fmt.Sprint("job ", i%7), State: JobStates[i%len(JobStates)], SubmittedMS: int64(i), SinkRows: int64(i % 5)}})
		}
		for i := range 50 {
			add(i)
		}
		seen := map[string]int{}
		var order []rowCursor
		p := page{limit: 7}
		for {
			l := listJobs(all, filter{}, sort, p, 1000)
			for i := range l.Jobs {
				seen[l.Jobs[i].JobID]++
				order = append(order, placeOf(&l.Jobs[i], sort, 1000))
			}
			if l.Next == "" {
				break
			}
			p.after = new(order[len(order)-1])
			if got := p.after.cursor(); got != l.Next {
				t.Fatalf("%s: the cursor is %s, want %s", sort, l.Next, got)
			}
			add(len(all))
		}
		for i := range 50 {
			if n := seen[fmt.Sprint(100+i)]; n != 1 {
				t.Errorf("%s: job %d is on %d pages", sort, i, n)
			}
		}
		if !slices.IsSortedFunc(order, rowCursor.compare) {
			t.Errorf("%s: the pages are not in order", sort)
		}
	}
}

func TestFilters(t *testing.T) {
	t.Parallel()
	all := []listed{
		{Job: Job{JobID: "17", JobName: "Orders", JobMode: "BATCH", State: JobFailed, SourcePlugins: []string{"Jdbc"}, FinishedMS: new(int64(50))}, tables: []string{"Shop.Items"}},
		{Job: Job{JobID: "28", JobName: "clicks", JobMode: "STREAMING", State: JobRunning, SinkPlugins: []string{"LocalFile"}, SubmittedBy: "ana"}},
	}
	for i := range all {
		all[i].text = searchText(all[i].JobName, all[i].JobID, all[i].tables)
	}
	for _, c := range []struct {
		f    filter
		want string
	}{
		{filter{}, "[28 17]"}, {filter{q: "orders"}, "[17]"}, {filter{q: "shop.items"}, "[17]"}, {filter{q: "8"}, "[28]"}, {filter{q: "x"}, "[]"},
		{filter{mode: "BATCH"}, "[17]"}, {filter{connector: "LocalFile"}, "[28]"}, {filter{user: "ana"}, "[28]"}, {filter{since: 51}, "[28]"},
		{filter{state: JobFailed}, "[17]"}, {filter{state: JobFailed, user: "ana"}, "[]"},
	} {
		l := listJobs(all, c.f, "status", page{limit: 5}, 100)
		ids := []string{}
		for _, j := range l.Jobs {
			ids = append(ids, j.JobID)
		}
		if got := fmt.Sprint(ids); got != c.want || l.Total != len(ids) {
			t.Errorf("%+v: %s, want %s", c.f, got, c.want)
		}
	}
	if l := listJobs(all, filter{state: JobFailed}, "status", page{limit: 5}, 100); l.Counts[JobRunning] != 1 || fmt.Sprint(l.Connectors, l.Users) != "[Jdbc LocalFile] [ana]" {
		t.Errorf("%+v", l)
	}
}

// BenchmarkJobList lists the first page of 5,000 jobs, with a search in all of them.
func BenchmarkJobList(b *testing.B) {
	all := make([]listed, 5000)
	for i := range all {
		all[i] = listed{Job: Job{JobID: fmt.Sprint(1_000_000_000_000_000 + i), JobName: fmt.Sprint("Job ", i), State: JobStates[i%len(JobStates)], SubmittedMS: int64(i), SinkPlugins: []string{"Jdbc"}},
			text: fmt.Sprint("job ", i, "\nshop.orders_", i)}
	}
	for b.Loop() {
		listJobs(all, filter{q: "orders_4"}, "status", page{limit: 50}, 1)
	}
}
