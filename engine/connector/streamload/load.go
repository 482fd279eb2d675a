package streamload

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"slices"

	"seikan/engine/connector/framework/warehouse"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
)

// The states of a label.
const (
	unknown   = "UNKNOWN"
	running   = "PREPARE"
	prepared  = "PREPARED"
	committed = "COMMITTED"
	visible   = "VISIBLE"
	aborted   = "ABORTED"
)

// transaction identifies a load. Checkpoints store those that are prepared.
type transaction struct {
	Database string `json:"database"`
	Table    string `json:"table"`
	Label    string `json:"label"`
	ID       int64  `json:"id,omitempty"` // 0 if the answer was lost
}

func (t transaction) header() http.Header {
	return http.Header{"Label": {t.Label}, "Db": {t.Database}, "Table": {t.Table}}
}

// state returns the state of a label. It waits, up to the time limit, while that is one of passing.
func (s *server) state(ctx context.Context, t transaction, passing ...string) (state string, err error) {
	err = poll(ctx, s.stateTimeout, func() error {
		a, err := s.call(ctx, request{nodes: s.frontends, method: http.MethodGet, path: apiPath(t.Database, "get_load_state") + "?label=" + t.Label})
		data, _ := a.Data.(string)
		state = cmp.Or(a.State, data)
		if state == "PRECOMMITTED" {
			state = prepared
		}
		switch {
		case err != nil:
			return err
		case slices.Contains(passing, state):
			return errRunning
		case !slices.Contains([]string{unknown, running, prepared, committed, visible, aborted}, state):
			return s.failure(ctx, a)
		}
		return nil
	})
	if errors.Is(err, errRunning) {
		err = ctx.Err()
	}
	return state, err
}

// upload is one load. All its attempts have the same label, so the server accepts at most one.
type upload struct {
	*server
	transaction
	rows   warehouse.Load
	marked bool
	staged bool // prepare it, but do not commit it
	task   plugin.Task
	stored storedSequences
	sent   bool // an earlier attempt may have reached the server
}

// run makes attempts until one succeeds, or the retries are used up.
func (u *upload) run(ctx context.Context) error {
	return u.retries(u.task.Log).Do(ctx, func() error { return u.attempt(ctx) })
}

func (u *upload) attempt(ctx context.Context) error {
	a, err := u.send(ctx)
	repeated := u.sent
	u.sent = true
	taken := a.Status == "Label Already Exists" || a.Status == "LABEL_ALREADY_EXISTS"
	switch {
	case err != nil:
	case a.ok():
		u.ID = a.TxnID
		return u.checkCounts(ctx, a)
	case a.Status == "Publish Timeout":
		if state, err := u.state(ctx, u.transaction, committed); err != nil || state != visible {
			u.task.Log.Warn("a load is committed, but not yet visible", "label", u.Label)
		}
		return u.checkCounts(ctx, a)
	case taken && u.staged && !repeated:
		return retry.Permanent(advice.Errorf("another load has this label; restore the job to get new labels"))
	default:
		err = u.failure(ctx, a)
	}
	if retry.IsPermanent(err) {
		if u.explicit() {
			_ = u.abort(ctx, u.transaction) // or else it expires
		}
		return err
	}
	return u.resolve(ctx, err)
}

// explicit reports whether the load uses the transaction interface of StarRocks, where an open transaction outlasts its request.
func (u *upload) explicit() bool { return u.staged && u.product == starRocks }

// resolve returns nil if the label's state shows that a load has succeeded despite an error.
func (u *upload) resolve(ctx context.Context, cause error) error {
	passing := []string{committed, running}
	if u.explicit() {
		passing = nil
	}
	switch state, err := u.state(ctx, u.transaction, passing...); {
	case err != nil:
		return fmt.Errorf("%w; the state of its label is unknown: %v", cause, err)
	case u.staged && state == prepared, !u.staged && (state == committed || state == visible):
		if u.settings[u.rows.Target]["max_filter_ratio"] != "" {
			u.report(report.Difference{Code: report.TargetDiscards, Example: "load " + u.Label, Remedy: rejectInstead,
				Cause: "the answer to a load was lost, so max_filter_ratio may have dropped rows unnoticed"})
		}
		return nil
	case u.explicit() && state == running: // it may or may not have the rows
		return errors.Join(cause, u.abort(ctx, u.transaction))
	}
	return cause
}

func (u *upload) send(ctx context.Context) (answer, error) {
	load := request{nodes: u.loadNodes, method: http.MethodPut, path: apiPath(u.Database, u.Table, "_stream_load"), header: u.loadHeader(u.rows, u.marked),
		body: func(w io.Writer) error { return u.encode(w, u.rows, u.marked, u.stored) }}
	if !u.explicit() {
		load.header.Set("label", u.Label)
		if u.staged {
			load.header.Set("two_phase_commit", "true")
		}
		return u.call(ctx, load)
	}
	maps.Copy(load.header, u.header())
	load.path = apiPath("transaction", "load")
	step := func(name string) request {
		return request{nodes: u.loadNodes, method: http.MethodPost, path: apiPath("transaction", name), header: load.header}
	}
	for _, r := range []request{step("begin"), load} {
		if a, err := u.call(ctx, r); err != nil || !a.ok() {
			return a, err
		}
	}
	return u.call(ctx, step("prepare"))
}

const rejectInstead = "remove max_filter_ratio, and set dirty.max-count in env to keep the rows that the server refuses"

// checkCounts fails unless the server accounts for every row. Only the job's own headers allow it to leave some out.
func (u *upload) checkCounts(ctx context.Context, a answer) error {
	if a.NumberLoadedRows == nil {
		return retry.Permanent(advice.Errorf("the answer has no row count; check that the address is the HTTP port of a frontend"))
	}
	own := u.settings[u.rows.Target]
	accounted := *a.NumberLoadedRows
	if own["where"] != "" {
		accounted += a.NumberUnselectedRows
	}
	if own["max_filter_ratio"] != "" && a.NumberFilteredRows > 0 {
		accounted += a.NumberFilteredRows
		u.report(report.Difference{Code: report.TargetDiscards, Count: int64(a.NumberFilteredRows), Remedy: rejectInstead,
			Cause: "the server has dropped rows, as max_filter_ratio allows", Example: u.errorLog(ctx, a.ErrorURL)})
	}
	if accounted != u.rows.Len() {
		return retry.Permanent(advice.Errorf("the server has loaded %d of %d rows; compare the table with its source",
			*a.NumberLoadedRows, u.rows.Len()))
	}
	return nil
}
