package viewstest

import (
	"time"

	"seikan/db/views"
)

func (h *History) growth() Answer {
	type sum struct{ before, beforeN, last, lastN float64 }
	job := map[string]string{}
	for _, r := range h.runs {
		job[r.JobID] = r.JobKey
	}
	jobs := map[string]sum{}
	for _, c := range h.checkpoints {
		s := jobs[job[c.JobID]]
		switch {
		case c.Kind != "CHECKPOINT" || c.Status != "COMPLETED" || c.TriggerMS < time.UnixMilli(h.since(7)).Truncate(day).UnixMilli():
			continue
		case c.TriggerMS < h.since(1):
			s.before, s.beforeN = s.before+float64(c.Bytes), s.beforeN+1
		default:
			s.last, s.lastN = s.last+float64(c.Bytes), s.lastN+1
		}
		jobs[job[c.JobID]] = s
	}
	out := Answer{Columns: []string{"job", "bytes_before", "bytes_last_day"}}
	ratio := map[string]float64{}
	for key, s := range jobs {
		before := s.before / max(1, s.beforeN)
		last := s.last / max(1, s.lastN)
		ratio[key] = last / before
		if s.beforeN > 0 && last > before {
			out.Rows = append(out.Rows, []any{key, rounded{before, 0}, rounded{last, 0}})
		}
	}
	out.Rows = top(out.Rows, func(row []any) float64 { return ratio[row[0].(string)] }, 0, 20)
	return out
}

func (h *History) missing() Answer {
	out := Answer{Columns: []string{"run_id", "job_name", "finished_at", "source_rows", "sink_rows", "rejected_rows", "missing_rows"}}
	for _, r := range h.runs {
		var read, written, rejected int64
		for _, t := range r.Tables {
			if t.Side == views.Source {
				read += t.Rows
			} else {
				written, rejected = written+t.Rows, rejected+t.Rejected
			}
		}
		if r.Status == "FINISHED" && r.FinishMS >= h.since(7) && read > written {
			out.Rows = append(out.Rows, []any{r.RunID(), r.Name, text(r.FinishMS), read, written, rejected, read - written})
		}
	}
	out.Rows = top(out.Rows, column(6), 0, 50)
	return out
}

func (h *History) tables() Answer {
	type sum struct{ rows, bytes, runs int64 }
	sums := map[string]sum{}
	for _, r := range h.runs {
		for _, t := range r.Tables {
			if s := sums[t.Table]; t.Side == views.Sink && t.Rows > t.RowsBefore && r.SubmitMS >= h.since(7) {
				sums[t.Table] = sum{s.rows + t.Rows - t.RowsBefore, s.bytes + t.Bytes - t.BytesBefore, s.runs + 1}
			}
		}
	}
	out := Answer{Columns: []string{"table_name", "rows_written", "bytes_written", "runs"}}
	for table, s := range sums {
		out.Rows = append(out.Rows, []any{table, s.rows, s.bytes, s.runs})
	}
	out.Rows = top(out.Rows, column(1), 0, 20)
	return out
}

func (h *History) restarts() Answer {
	out := Answer{Columns: []string{"job", "restarts", "runs_with_restarts"}}
	restarted := filter(h.runs, func(r *run) bool { return r.Restarts > 0 && r.SubmitMS >= h.since(30) })
	for job, runs := range groups(restarted, func(r *run) string { return r.JobKey }) {
		var sum int64
		for _, r := range runs {
			sum += r.Restarts
		}
		out.Rows = append(out.Rows, []any{job, sum, int64(len(runs))})
	}
	out.Rows = top(out.Rows, column(1), 0, 20)
	return out
}

func (h *History) waits() Answer {
	out := Answer{Columns: []string{"run_id", "job_name", "submitted_at", "started_at", "waited_s"}}
	for _, r := range h.runs {
		if r.StartMS > 0 && r.SubmitMS >= h.since(7) {
			out.Rows = append(out.Rows, []any{r.RunID(), r.Name, text(r.SubmitMS), text(r.StartMS), float64(r.StartMS-r.SubmitMS) / 1000})
		}
	}
	out.Rows = top(out.Rows, column(4), 0, 20)
	return out
}

func (h *History) stops() Answer {
	runs := groups(h.runs, func(r *run) string { return r.RunID() })
	out := Answer{Columns: []string{"event_at", "actor", "client", "run_id", "job_name", "with_savepoint"}}
	at := map[string]int64{}
	for _, e := range h.events {
		savepoint := map[string]int64{"job_canceled": 0, "job_savepoint": 1}
		if with, stopped := savepoint[e.Type]; stopped {
			at[e.RunID()] = e.AtMS
			out.Rows = append(out.Rows, []any{text(e.AtMS), e.Actor, e.Client, e.RunID(), runs[e.RunID()][0].Name, with})
		}
	}
	out.Rows = top(out.Rows, func(row []any) float64 { return float64(at[row[3].(string)]) }, 3, 50)
	return out
}

func (h *History) idle() Answer {
	out := Answer{Columns: []string{"node_id", "http_addr", "used", "idle"}}
	for i, n := range h.nodes {
		running := filter(h.runs, func(r *run) bool { return r.Status == "RUNNING" && r.node == i })
		used := int64(2 * len(running)) // two subtasks
		out.Rows = append(out.Rows, []any{n.ID, n.HTTPAddr, used, n.Slots - used})
	}
	out.Rows = top(out.Rows, column(3), 0, len(out.Rows))
	return out
}
