package assert

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

type sink struct {
	schema *record.Schema
	rules  rules
}

func open(_ context.Context, job plugin.Job, table *record.Schema, opts *option.Values) (plugin.Sink, error) {
	all := opts.Object("rules")
	if !anyRule(all) {
		return nil, opts.Problem("rules", "rows, row_rules, field_rules, catalog_table_rule, tables_configs or table-names", "no rule is given")
	}
	if err := checkTables(all, job.Tables); err != nil {
		return nil, err
	}
	mine := all
	for _, t := range all.Objects("tables_configs") {
		path := t.String("table_path")
		if path == table.Table() {
			mine = t
		} else if len(job.Tables) > 0 && !slices.Contains(job.Tables, path) {
			return nil, t.Problem("table_path", "", "no table %q arrives here, so its rules would never be checked", path).
				Labeled("one of %s", strings.Join(job.Tables, ", "))
		}
	}
	if err := checkCatalog(mine.Object("catalog_table_rule"), table); err != nil {
		return nil, err
	}
	r, err := parseRules(mine, table)
	if err != nil {
		return nil, err
	}
	return &sink{schema: table, rules: r}, nil
}

// anyRule reports whether the block called rules has a rule. Unknown keys and empty lists are none.
func anyRule(rules *option.Values) bool {
	return rules.Given("rows") || rules.Given("catalog_table_rule") || rules.Given("table-names") ||
		len(rules.Objects("row_rules"))+len(rules.Objects("field_rules"))+len(rules.Objects("tables_configs")) > 0
}

// checkTables compares the input tables with the expected ones.
func checkTables(opts *option.Values, tables []string) error {
	if !opts.Given("table-names") || len(tables) == 0 {
		return nil
	}
	want := slices.Clone(opts.List("table-names"))
	have := slices.Clone(tables)
	slices.Sort(want)
	slices.Sort(have)
	if !slices.Equal(slices.Compact(want), slices.Compact(have)) {
		return opts.Problem("table-names", "exactly these tables", "failed rule: the tables that arrive are %s", strings.Join(have, ", "))
	}
	return nil
}

// Join implements plugin.Sink. Each table has its own writer.
func (s *sink) Join([]plugin.Sink) plugin.JoinedSink { return s }

func (s *sink) Writer(_ context.Context, task plugin.Task, states [][]plugin.State) (plugin.Writer, error) {
	w := &writer{sink: s, subtask: task.Subtask, replica: task.Replica}
	for _, state := range states[0] {
		var saved rowCount
		if err := json.Unmarshal(state.Data, &saved); err != nil {
			return nil, fmt.Errorf("reading the row count of table %s from the checkpoint: %w", s.schema.Table(), err)
		}
		w.rows += saved.Rows
		w.arrived.add(saved.Arrived)
	}
	return w, nil
}

func (s *sink) Committer(context.Context, plugin.Task) (plugin.Committer, error) {
	return committer{s}, nil
}

// rowCount is the number of rows that a writer has received up to a barrier.
type rowCount struct {
	Rows       int64              `json:"rows"`
	Subtask    int                `json:"subtask"`
	Replica    int                `json:"replica,omitempty"`
	Checkpoint int64              `json:"checkpoint"`
	Kind       record.BarrierKind `json:"kind"`
	Arrived    *receivedRows      `json:"arrived,omitempty"` // only for the rule rows
}

type writer struct {
	*sink
	subtask, replica int
	rows             int64
	arrived          receivedRows
}

func (w *writer) Write(_ context.Context, _ int, b *record.Batch) error {
	if b.Rows() == 0 { // the end of a split
		return nil
	}
	w.rows += int64(b.Rows())
	if err := w.rules.exceeded(w.rows); err != nil {
		return failed("table %s has %d rows or more, in subtask %d alone; failed rule: %v",
			advice.Table(w.schema.Table()), advice.Plain(w.rows), w.subtask, advice.Plain(err))
	}
	for _, f := range w.rules.fields {
		i := b.Schema.Index(f.name)
		if i < 0 {
			return failed("table %s no longer has the column %q", advice.Table(w.schema.Table()), advice.Column(f.name))
		}
		if row := f.check(b.Data.Column(i)); row >= 0 {
			return failed("row: %s, failed rule: %s", advice.Value(rowText(b, row)), advice.Plain(f.text))
		}
	}
	if w.rules.exact != nil {
		return w.rules.exact.note(&w.arrived, b)
	}
	return nil
}

func (w *writer) Prepare(_ context.Context, barrier record.Barrier) ([]plugin.Prepared, error) {
	count := rowCount{Rows: w.rows, Subtask: w.subtask, Replica: w.replica, Checkpoint: barrier.Checkpoint, Kind: barrier.Kind}
	if w.rules.exact != nil {
		count.Arrived = &w.arrived
	}
	data, err := json.Marshal(count)
	if err != nil {
		return nil, fmt.Errorf("saving the row count of table %s: %w", w.schema.Table(), err)
	}
	state := plugin.State{Version: 1, Data: data}
	if barrier.Kind == record.Checkpoint { // the committer has nothing to check, and a job with commits is never idle
		return []plugin.Prepared{{Writer: state}}, nil
	}
	return []plugin.Prepared{{Commits: []plugin.State{state}, Writer: state}}, nil
}

func (w *writer) Close() error { return nil }

// committer checks the number of rows of all writers at the end of the job.
type committer struct{ *sink }

func (c committer) Commit(_ context.Context, commits []plugin.State) error {
	type writerID struct{ subtask, replica int }
	final := map[writerID]rowCount{}
	for _, state := range commits {
		var t rowCount
		if err := json.Unmarshal(state.Data, &t); err != nil {
			return fmt.Errorf("reading a row count of table %s: %w", c.schema.Table(), err)
		}
		at := writerID{t.Subtask, t.Replica}
		if t.Kind == record.CompletedPoint && t.Checkpoint >= final[at].Checkpoint {
			final[at] = t
		}
	}
	if len(final) == 0 {
		return nil
	}
	var rows int64
	var all receivedRows
	for _, t := range final {
		rows += t.Rows
		all.add(t.Arrived)
	}
	if e := c.rules.exact; e != nil {
		if differences := e.differences(all); differences != "" {
			return failed("table %s does not have the expected rows (-: missing, +: not expected):%s",
				advice.Table(c.schema.Table()), advice.Value(differences))
		}
	}
	if err := c.rules.count(rows); err != nil {
		return failed("table %s has %d rows in total; failed rule: %v",
			advice.Table(c.schema.Table()), advice.Plain(rows), advice.Plain(err))
	}
	return nil
}

func (c committer) Recover(ctx context.Context, pending []plugin.State) error {
	return c.Commit(ctx, pending)
}

func (c committer) Close() error { return nil }

// failed returns the error for a broken rule. It is permanent, because a retry would not help.
func failed(format string, args ...any) error {
	return retry.Permanent(advice.Errorf("ErrorCode:[ASSERT-01], ErrorDescription:[Rule validate failed] - "+format, args...))
}
