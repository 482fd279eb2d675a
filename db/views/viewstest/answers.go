package viewstest

import (
	"cmp"
	"slices"
	"time"

	"seikan/db/views"
)

// Answer is the answer to a question: the values of each row are string, int64, float64 or nil.
type Answer struct {
	Columns []string
	Rows    [][]any
}

// rounded is a value that the query rounds, so that the last digit may differ.
type rounded struct {
	exact  float64
	digits int
}

// Answer returns the answer to the question with an ID of views.Questions.
func (h *History) Answer(question string) Answer {
	return map[string]func() Answer{
		"failures_by_code": h.failures, "slowest_jobs": h.slowest, "rows_per_hour": h.perHour, "checkpoint_growth": h.growth, "rows_missing": h.missing,
		"rows_per_node": h.perNode, "largest_tables": h.tables, "restarts": h.restarts, "longest_waits": h.waits, "who_stopped": h.stops,
		"idle_slots": h.idle, "slower_than_usual": h.slower, "target_differences": h.differences,
		"late_starts": h.late, "skipped_starts": h.skipped, "failures_by_cause": h.causes, "work_per_job": h.work}[question]()
}

// since is when a window of some days begins.
func (h *History) since(days int) int64 { return h.Now.Add(-time.Duration(days) * day).UnixMilli() }

func text(ms int64) string { return time.UnixMilli(ms).UTC().Format("2006-01-02 15:04:05.000") }

// groups collects what belongs together.
func groups[K comparable, T any](all []T, key func(T) K) map[K][]T {
	out := map[K][]T{}
	for _, v := range all {
		out[key(v)] = append(out[key(v)], v)
	}
	return out
}

func filter[T any](all []T, keep func(T) bool) (out []T) {
	for _, v := range all {
		if keep(v) {
			out = append(out, v)
		}
	}
	return out
}

// top sorts by a number, the highest first, and then by the text of a column, and returns the first rows.
func top(rows [][]any, by func(row []any) float64, column, limit int) [][]any {
	slices.SortFunc(rows, func(a, b []any) int {
		return cmp.Or(cmp.Compare(by(b), by(a)), cmp.Compare(a[column].(string), b[column].(string)))
	})
	return rows[:min(limit, len(rows))]
}

func column(i int) func(row []any) float64 {
	return func(row []any) float64 {
		if n, ok := row[i].(int64); ok {
			return float64(n)
		}
		return row[i].(float64)
	}
}

func (h *History) failures() Answer {
	out := Answer{Columns: []string{"error_code", "example", "runs", "jobs", "last_at"}}
	failed := filter(h.runs, func(r *run) bool { return r.Status == "FAILED" && r.FinishMS >= h.since(30) })
	for code, runs := range groups(failed, func(r *run) string { return r.code }) {
		example, last := "", int64(0)
		for _, r := range runs {
			example = max(example, failures[r.job.err][2])
			last = max(last, r.FinishMS)
		}
		jobs := groups(runs, func(r *run) string { return r.JobKey })
		out.Rows = append(out.Rows, []any{code, example, int64(len(runs)), int64(len(jobs)), text(last)})
	}
	out.Rows = top(out.Rows, column(2), 0, 20)
	return out
}

// dayOfJob are the runs of a job that ended on a day.
type dayOfJob struct{ date, job string }

func (h *History) days(back int) map[dayOfJob][]*run {
	from := h.Now.UTC().AddDate(0, 0, -back).Format(time.DateOnly)
	ended := filter(h.runs, func(r *run) bool { return r.FinishMS > 0 && text(r.FinishMS)[:10] >= from })
	return groups(ended, func(r *run) dayOfJob { return dayOfJob{text(r.FinishMS)[:10], r.JobKey} })
}

// quantile is the shortest duration that so many percent of the runs did not exceed.
func quantile(runs []*run, percent int) int64 {
	var took []int64
	for _, r := range runs {
		took = append(took, r.FinishMS-r.StartMS)
	}
	slices.Sort(took)
	return took[(len(took)*percent+99)/100-1]
}

func (h *History) slowest() Answer {
	type sum struct{ runs, p95 int64 }
	jobs := map[string]sum{}
	for d, runs := range h.days(7) {
		s := jobs[d.job]
		jobs[d.job] = sum{s.runs + int64(len(runs)), max(s.p95, quantile(runs, 95))}
	}
	out := Answer{Columns: []string{"job", "runs", "p95_s"}}
	for job, s := range jobs {
		out.Rows = append(out.Rows, []any{job, s.runs, float64(s.p95) / 1000})
	}
	out.Rows = top(out.Rows, column(2), 0, 20)
	return out
}

func (h *History) slower() Answer {
	type sum struct {
		runs, days int
		p50        int64
	}
	jobs := map[string]sum{}
	for d, runs := range h.days(30) {
		s := jobs[d.job]
		jobs[d.job] = sum{s.runs + len(runs), s.days + 1, s.p50 + quantile(runs, 50)}
	}
	out := Answer{Columns: []string{"run_id", "job_name", "finished_at", "took_s", "usual_s"}}
	ratio := map[string]float64{}
	for _, r := range h.runs {
		usual := float64(jobs[r.JobKey].p50) / float64(max(1, jobs[r.JobKey].days))
		if took := float64(r.FinishMS - r.StartMS); r.Status == "FINISHED" && r.FinishMS >= h.since(7) && jobs[r.JobKey].runs >= 5 && took > 2*usual {
			ratio[r.RunID()] = took / usual
			out.Rows = append(out.Rows, []any{r.RunID(), r.Name, text(r.FinishMS), took / 1000, rounded{usual / 1000, 1}})
		}
	}
	out.Rows = top(out.Rows, func(row []any) float64 { return ratio[row[0].(string)] }, 0, 50)
	return out
}

func (h *History) perHour() Answer {
	out := Answer{Columns: []string{"hour", "rows_read", "rows_written"}}
	last := filter(h.measures, func(m views.Measures) bool { return m.AtMS >= h.since(1) })
	for hour, all := range groups(last, func(m views.Measures) string { return text(m.AtMS)[:13] + ":00" }) {
		in, written := rowsOf(all)
		out.Rows = append(out.Rows, []any{hour, in, written})
	}
	out.Rows = top(out.Rows, func([]any) float64 { return 0 }, 0, 25)
	return out
}

func rowsOf(all []views.Measures) (in, out int64) {
	for _, m := range all {
		in, out = in+m.RowsIn, out+m.RowsOut
	}
	return in, out
}

func (h *History) perNode() Answer {
	out := Answer{Columns: []string{"node_id", "cpu_ratio", "slots_used", "rows_read", "rows_written"}}
	last := filter(h.measures, func(m views.Measures) bool { return m.AtMS >= h.since(1) })
	for node, all := range groups(last, func(m views.Measures) string { return m.Node }) {
		var cpu, slots int64
		for _, m := range all {
			cpu, slots = cpu+m.CPU, slots+m.SlotsUsed
		}
		in, written := rowsOf(all)
		n := float64(len(all))
		out.Rows = append(out.Rows, []any{node, rounded{float64(cpu) / 1000 / n, 2}, rounded{float64(slots) / n, 1}, in, written})
	}
	out.Rows = top(out.Rows, column(3), 0, len(out.Rows))
	return out
}
