package api

import (
	"context"
	"database/sql"
	"encoding/json"
	"fmt"
	"strings"

	"seikan/db/state"
	"seikan/db/views"
)

// kindOfEvent is SQL for each value of the parameter type.
var kindOfEvent = map[string]string{
	"jobs":    "(job_id <> '' OR event_type = 'start_skipped')",
	"nodes":   "job_id = '' AND node_id <> ''",
	"access":  "job_id = '' AND node_id = '' AND event_type NOT IN ('history_queried', 'job_previewed', 'start_skipped')",
	"queries": "event_type IN ('history_queried', 'job_previewed')",
	// What somebody has done, and no trigger, except for starting runs, reading and signing in.
	"changes": `actor || client <> '' AND client NOT IN ('schedule', 'after', 'backfill', 'continuous', 'manual')
		AND event_type NOT IN ('job_submitted', 'job_compared', 'job_previewed', 'connection_tested', 'history_queried', 'rejected_viewed',
			'signed_in', 'sign_in_failed', 'sign_in_refused', 'join_token_presented')`,
}

// failuresOnce is SQL that leaves out the failed attempts in the five minutes before their run has failed. A run has recovered from
// earlier ones. The signs keep SQLite on the index of the job.
const failuresOnce = `(event_type <> 'task_failed' OR NOT EXISTS (SELECT 1 FROM events f WHERE f.job_id = events.job_id AND f.run_id = events.run_id
	AND +f.event_type = 'job_failed' AND +f.event_ms < events.event_ms + 300000))`

func (a *API) events(c *Call) error {
	where, args := []string{"event_type <> 'job_status'"}, []any{}
	kind, err := oneOf(c, "type", "jobs", "nodes", "access", "queries", "changes")
	if err != nil {
		return err
	}
	if kind != "" {
		where = append(where, kindOfEvent[kind])
	}
	severity, err := oneOf(c, "severity", "warning")
	if err != nil {
		return err
	}
	if severity != "" {
		where = append(where, "severity <> 'info'")
	}
	failures, err := oneOf(c, "failures", "once")
	if err != nil {
		return err
	}
	if failures != "" {
		where = append(where, failuresOnce)
	}
	since, err := span(c, "since", 0)
	if err != nil {
		return err
	}
	if since > 0 {
		where = append(where, "event_ms >= ?")
		args = append(args, a.now().Add(-since).UnixMilli())
	}
	if q := c.QueryParam("q"); q != "" {
		_, byID, err := a.entries(c.ctx())
		if err != nil {
			return err
		}
		ids := []string{}
		for id, e := range byID {
			if strings.Contains(strings.ToLower(e.job.JobName), strings.ToLower(q)) {
				ids = append(ids, id)
			}
		}
		named, err := json.Marshal(ids)
		if err != nil {
			return fmt.Errorf("search events: %w", err)
		}
		texts := "message || ' ' || attrs_json"
		if !c.seesAllRows() { // a match would reveal a value
			texts = views.RedactedEvent
		}
		where = append(where, `(instr(lower(`+texts+` || ' ' || actor || ' ' || client_ip || ' ' || node_id || ' ' || job_id), lower(?))
			OR job_id IN (SELECT value FROM json_each(?)))`)
		args = append(args, q, string(named))
	}
	p, err := pageOf(c, "events")
	if err != nil {
		return err
	}
	out := Events{}
	err = a.query(c.ctx(), func(r *sql.Rows) error { return r.Scan(&out.Total) }, "SELECT count(*) FROM events WHERE "+strings.Join(where, " AND "), args...)
	if err != nil {
		return err
	}
	if p.after != nil {
		where = append(where, "(event_ms < ? OR event_ms = ? AND CAST(event_id AS INTEGER) < CAST(? AS INTEGER))")
		args = append(args, p.after.At, p.after.At, p.after.ID)
	}
	if out.Events, err = a.eventsWhere(c.ctx(), p.limit+1, strings.Join(where, " AND "), args...); err != nil {
		return err
	}
	if len(out.Events) > p.limit {
		out.Events = out.Events[:p.limit]
		last := out.Events[p.limit-1]
		out.Next = rowCursor{Sort: "events", At: last.AtMS, ID: last.EventID}.cursor()
	}
	if err := a.addErrorSummaries(c.ctx(), out.Events); err != nil {
		return err
	}
	return c.answer(out)
}

// addErrorSummaries sets Event.ErrorSummary.
func (a *API) addErrorSummaries(ctx context.Context, events []Event) error {
	var ids []string
	for _, e := range events {
		if e.runID != "" {
			ids = append(ids, e.JobID)
		}
	}
	ended, err := a.readOutcomes(ctx, ids)
	for i, e := range events {
		if run := ended[e.JobID]; run != nil && e.runID == fmt.Sprintf("%s-%d", run.row.ID, run.row.RunNo) {
			events[i].ErrorSummary = run.job.ErrorSummary
		}
	}
	return err
}

// eventsWhere returns the newest events for which a condition holds.
func (a *API) eventsWhere(ctx context.Context, limit int, where string, args ...any) ([]Event, error) {
	_, byID, err := a.entries(ctx)
	if err != nil {
		return nil, err
	}
	addrs := map[string]string{}
	if facts, err := a.cluster.get(ctx); err == nil {
		for _, n := range facts.Nodes {
			addrs[n.ID] = n.Addr
		}
	}
	out := []Event{}
	err = a.query(ctx, func(r *sql.Rows) error {
		var e Event
		var runID, attrs string
		if err := r.Scan(&runID, &e.EventID, &e.AtMS, &e.Type, &e.Severity, &e.Actor, &e.Client, &e.ClientIP, &e.JobID, &e.Node, &e.Message, &attrs); err != nil {
			return err
		}
		if addr := addrs[e.Node]; addr != "" {
			e.Node = addr
		}
		if j := byID[e.JobID]; j != nil {
			e.JobName = j.job.JobName
		}
		e.Attrs = attributes(attrs)
		if e.Type == "job_failed" {
			paused, err := a.wasPaused(ctx, runID, state.Failed)
			if err != nil {
				return err
			}
			e.Paused = paused
			e.runID = runID
		}
		out = append(out, e)
		return nil
	}, `SELECT run_id, event_id, event_ms, event_type, severity, actor, client, client_ip, job_id, node_id, message, attrs_json FROM events WHERE `+where+
		" ORDER BY event_ms DESC, CAST(event_id AS INTEGER) DESC LIMIT ?", append(args, limit)...)
	return out, err
}

// attributes returns the members of a JSON object as text.
func attributes(text string) map[string]string {
	var all map[string]any
	if json.Unmarshal([]byte(text), &all) != nil || len(all) == 0 {
		return nil
	}
	out := map[string]string{}
	for k, v := range all {
		out[k] = fmt.Sprint(v)
	}
	return out
}
