package api

import (
	"context"
	"database/sql"
	"encoding/json"
	"net/http"

	"seikan/db/state"
	"seikan/engine/manage/verify"
)

// Comparisons are the results of comparing source and target of a job.
type Comparisons struct {
	// RunningSinceMS is when the comparison began that is not done yet; null: there is none.
	RunningSinceMS *int64       `json:"running_since_ms"`
	Comparisons    []Comparison `json:"comparisons"` // the newest first
}

// Comparison is the result of comparing source and target of a job.
type Comparison struct {
	EndedMS int64 `json:"ended_ms"`
	verify.Record
}

// NewComparison begins a comparison.
type NewComparison struct {
	Repair bool `json:"repair"` // make the target equal to the source
}

// shownComparisons is how many results are shown.
const shownComparisons = 20

// comparisons implements ListComparisons.
func (a *API) comparisons(c *Call) error {
	e, err := a.find(c)
	if err != nil {
		return err
	}
	out, err := a.comparisonsOf(c.ctx(), e)
	if err != nil {
		return err
	}
	return c.answer(out)
}

func (a *API) comparisonsOf(ctx context.Context, e *entry) (Comparisons, error) {
	out := Comparisons{Comparisons: []Comparison{}}
	first := true
	err := a.query(ctx, func(r *sql.Rows) error {
		var at int64
		var kind, detail string
		if err := r.Scan(&at, &kind, &detail); err != nil {
			return err
		}
		if kind != "compared" {
			if first && at > a.now().Add(-verify.MaxTime).UnixMilli() {
				out.RunningSinceMS = &at
			}
			first = false
			return nil
		}
		first = false
		one := Comparison{EndedMS: at}
		if json.Unmarshal([]byte(detail), &one.Record) == nil {
			if one.Targets == nil {
				one.Targets = []verify.TargetRecord{}
			}
			out.Comparisons = append(out.Comparisons, one)
		}
		return nil
	}, `SELECT event_ms, event_type, attrs_json FROM events WHERE job_id = ? AND event_type IN ('compared', ?, ?)
		ORDER BY event_ms DESC, CAST(event_id AS INTEGER) DESC LIMIT ?`, e.job.JobID, state.JobCompared, state.JobRepaired, 2*shownComparisons)
	return out, err
}

// compareJob implements CompareJob.
func (a *API) compareJob(c *Call) error {
	control, err := a.control()
	if err != nil {
		return err
	}
	var q NewComparison
	if err := c.body(&q); err != nil {
		return err
	}
	if err := control.Compare(c.ctx(), c.Param("job"), q.Repair); err != nil {
		return refused(err)
	}
	return c.NoContent(http.StatusNoContent)
}
