package streamload

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"

	"seikan/engine/connector/framework/warehouse"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

const stateVersion = 1

func encodeState(value any) plugin.State {
	data, _ := json.Marshal(value) // it has only strings and integers
	return plugin.State{Version: stateVersion, Data: data}
}

func decodeState(state plugin.State, into any) error {
	if state.Version != stateVersion {
		return retry.Permanent(fmt.Errorf("the checkpoint has the unknown sink state version %d; upgrade Seikan", state.Version))
	}
	return retry.Permanent(json.Unmarshal(state.Data, into))
}

// end commits or aborts a transaction.
func (s *server) end(ctx context.Context, t transaction, operation string) error {
	r := request{nodes: s.loadNodes, method: http.MethodPut, path: apiPath(t.Database, "_stream_load_2pc"), header: http.Header{"txn_operation": {operation}}}
	switch {
	case s.product == starRocks:
		r.method = http.MethodPost
		r.path = apiPath("transaction", strings.Replace(operation, "abort", "rollback", 1))
		r.header = t.header()
	case t.ID > 0:
		r.header.Set("txn_id", fmt.Sprint(t.ID))
	default:
		r.header.Set("label", t.Label)
	}
	a, err := s.call(ctx, r)
	if err != nil || a.ok() {
		return err
	}
	return s.failure(ctx, a)
}

func (s *server) abort(ctx context.Context, t transaction) error { return s.end(ctx, t, "abort") }

// Committer also serves a job that is restored with two-phase commit turned off.
func (s *server) Committer(task plugin.Task, t *warehouse.Sink) plugin.Committer {
	if !t.Options.Given(twoPhaseKey) {
		return nil
	}
	return committer{s, task, t.Input.Table()}
}

type committer struct {
	*server
	task  plugin.Task
	table string // of the input
}

func (c committer) Commit(ctx context.Context, commits []plugin.State) error {
	for _, state := range commits {
		var t transaction
		if err := decodeState(state, &t); err != nil {
			return err
		}
		if err := c.retries(c.task.Log).Do(ctx, func() error { return c.commit(ctx, t) }); err != nil {
			return advice.Errorf("commit load %s of table %s.%s: %w",
				advice.Plain(t.Label), advice.Plain(t.Database), advice.Plain(t.Table), err)
		}
	}
	return nil
}

// commit trusts the label's state rather than the wording of a failure.
func (c committer) commit(ctx context.Context, t transaction) error {
	failed := c.end(ctx, t, "commit")
	state, err := c.state(ctx, t, committed)
	problem := "the server has aborted it, so its rows are missing"
	switch {
	case failed == nil, err == nil && (state == committed || state == visible):
		return nil
	case err != nil, state != unknown && state != aborted:
		return failed
	case state == unknown:
		problem = "the server has forgotten its label, so its rows are in doubt"
	}
	if !c.twoPhase {
		c.task.Report(report.Difference{Code: report.RowsMissing, Table: c.table, Example: "load " + t.Label,
			Cause: "a prepared load is skipped: " + problem, Remedy: "copy the table again with data_save_mode = DROP_DATA"})
		return nil
	}
	return retry.Permanent(advice.Errorf("%s; copy the table again, or check it %s and restore the job with %s = false",
		advice.Plain(problem), advice.New("with seikan verify").For(advice.Console, "with Compare rows"), advice.Option(twoPhaseKey)))
}

// Recover leaves other transactions to the writers, whose states have their labels.
func (c committer) Recover(ctx context.Context, pending []plugin.State) error {
	if c.task.Committed { // the server may have forgotten them since
		return nil
	}
	return c.Commit(ctx, pending)
}

func (committer) Close() error { return nil }

// series numbers the labels of one table, writer and attempt. It is the writer's state: no checkpoint has a label from Next on.
type series struct {
	Prefix  string `json:"prefix"`
	Attempt int64  `json:"attempt"`
	Next    int    `json:"next"`
}

func (r *series) take(path record.TablePath) transaction {
	r.Next++
	return transaction{Database: path.Database, Table: path.Table, Label: fmt.Sprintf("%s_%d_%d", r.Prefix, r.Attempt, r.Next-1)}
}

// abortOrphans aborts what the predecessors of a writer have prepared after their last checkpoint. Anything that it misses stays
// invisible until it expires.
func (s *server) abortOrphans(ctx context.Context, path record.TablePath, own series, states []plugin.State) error {
	const recentAttempts = 10
	var earlier []series
	checkpointed := max(own.Attempt-recentAttempts, 0)
	for _, state := range states {
		if len(state.Data) == 0 {
			continue
		}
		var r series
		if err := decodeState(state, &r); err != nil {
			return err
		}
		earlier = append(earlier, r)
		if r.Prefix == own.Prefix {
			checkpointed = max(checkpointed, r.Attempt)
		}
	}
	for attempt := checkpointed + 1; attempt < own.Attempt; attempt++ {
		earlier = append(earlier, series{Prefix: own.Prefix, Attempt: attempt})
	}
	for len(earlier) > 0 {
		t := earlier[0].take(path)
		state, err := s.state(ctx, t)
		switch state {
		case unknown:
			earlier = earlier[1:]
		case running, prepared:
			err = s.abort(ctx, t)
		}
		if err != nil {
			return fmt.Errorf("abort load %s: %w", t.Label, err)
		}
	}
	return nil
}
