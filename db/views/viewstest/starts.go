package viewstest

import (
	"cmp"
	"slices"

	"seikan/db/views"
)

// schedule gives most runs a planned start, and lets some follow skipped starts. The newest event must be the run's first.
func (g *generator) schedule(r *run) {
	const minute = 60_000
	if len(r.job.tables) == 3 {
		return
	}
	r.plannedMS = r.SubmitMS / minute * minute
	g.events[len(g.events)-1].PlannedMS = r.plannedMS
	if len(g.runs)%3 != 0 {
		return
	}
	starts := int64(1 + len(g.runs)%4)
	g.skips = append(g.skips, views.Skip{N: int64(len(g.skips) + 1), AtMS: r.SubmitMS, JobKey: r.JobKey,
		Reason: []string{"missed", "still_running"}[len(r.job.tables)-1], Starts: starts, FirstMS: r.plannedMS - starts*minute, LastMS: r.plannedMS - minute})
}

func (h *History) late() Answer {
	out := Answer{Columns: []string{"job", "runs", "over_a_minute", "longest_delay_s"}}
	planned := filter(h.runs, func(r *run) bool { return r.plannedMS > 0 && r.SubmitMS >= h.since(7) })
	for job, runs := range groups(planned, func(r *run) string { return r.JobKey }) {
		var longest int64
		for _, r := range runs {
			longest = max(longest, r.StartMS-r.plannedMS)
		}
		late := filter(runs, func(r *run) bool { return r.StartMS-r.plannedMS > 60_000 })
		out.Rows = append(out.Rows, []any{job, int64(len(runs)), int64(len(late)), float64(longest) / 1000})
	}
	out.Rows = top(out.Rows, column(3), 0, 20)
	return out
}

func (h *History) skipped() Answer {
	out := Answer{Columns: []string{"job", "reason", "starts", "first_at", "last_at"}}
	recent := filter(h.skips, func(s views.Skip) bool { return s.AtMS >= h.since(7) })
	for job, skips := range groups(recent, func(s views.Skip) string { return s.JobKey }) { // each job has one reason
		all := skips[0]
		for _, s := range skips[1:] {
			all.Starts += s.Starts
			all.FirstMS = min(all.FirstMS, s.FirstMS)
			all.LastMS = max(all.LastMS, s.LastMS)
		}
		out.Rows = append(out.Rows, []any{job, all.Reason, all.Starts, text(all.FirstMS), text(all.LastMS)})
	}
	out.Rows = top(out.Rows, column(2), 0, 50)
	return out
}

func (h *History) causes() Answer {
	out := Answer{Columns: []string{"cause_code", "cause_side", "cause_connection", "runs", "jobs", "last_at"}}
	failed := filter(h.runs, func(r *run) bool { return r.Status == "FAILED" && r.FinishMS >= h.since(30) })
	for c, runs := range groups(failed, func(r *run) views.Cause { return causes[r.job.err] }) {
		last := slices.MaxFunc(runs, func(a, b *run) int { return cmp.Compare(a.FinishMS, b.FinishMS) })
		jobs := groups(runs, func(r *run) string { return r.JobKey })
		out.Rows = append(out.Rows, []any{cmp.Or(c.Code, "unknown"), c.Side, c.Connection, int64(len(runs)), int64(len(jobs)), text(last.FinishMS)})
	}
	out.Rows = top(out.Rows, column(3), 0, 20)
	return out
}

func (h *History) work() Answer {
	out := Answer{Columns: []string{"job", "runs", "busy_s", "rows_written"}}
	ended := filter(h.runs, func(r *run) bool { return r.FinishMS >= h.since(7) })
	for job, runs := range groups(ended, func(r *run) string { return r.JobKey }) {
		var busy, rows int64
		for _, r := range runs {
			took := r.FinishMS - r.StartMS
			busy += 2 * (took/3 + took/4 + took/2) // two subtasks with three vertices
			for _, t := range filter(r.Tables, func(t views.TableCounters) bool { return t.Side == views.Sink }) {
				rows += t.Rows
			}
		}
		out.Rows = append(out.Rows, []any{job, int64(len(runs)), float64(busy) / 1000, rows})
	}
	out.Rows = top(out.Rows, column(2), 0, 20)
	return out
}
