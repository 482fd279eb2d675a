package views

import (
	"context"
	"fmt"
	"time"
)

// Batch is what one transaction adds to the history. Rows that exist are updated. Unknown times are 0.
type Batch struct {
	AsOf        time.Time          `json:"-"` // the views show everything until then
	Marks       map[string]int64   `json:"-"`
	Runs        []Run              `json:"runs,omitempty"`
	Lists       map[List][][]any   `json:"-"` // replace all rows
	Files       []JobFile          `json:"-"`
	Totals      []Totals           `json:"-"`
	Progress    map[string][][]any `json:"-"` // replaces the rows of TableProgress of each job, by its ID
	Reports     []Report           `json:"-"`
	Pipelines   []Pipeline         `json:"pipelines,omitempty"`
	Checkpoints []Checkpoint       `json:"checkpoints,omitempty"`
	Exceptions  []Exception        `json:"exceptions,omitempty"`
	Events      []Event            `json:"events,omitempty"`
	Skips       []Skip             `json:"-"`
	SavedRoutes map[string][]Route `json:"-"` // replaces those of each saved job, by its name; nil routes remove them
	Nodes       []Node             `json:"nodes,omitempty"`
	Members     []string           `json:"-"` // IDs of the nodes that belong to the cluster; nil: unchanged
	Tasks       []Task             `json:"tasks,omitempty"`
	Measures    []Measures         `json:"measures,omitempty"`

	withheld []withheldText // see Redact
}

// StartKey names a start of a job. StartNo counts those of a job ID.
type StartKey struct {
	JobID   string `json:"job"`
	StartNo int64  `json:"start"`
}

// RunID is the run's ID in the views.
func (k StartKey) RunID() string { return fmt.Sprintf("%s-%d", k.JobID, k.StartNo) }

// Pipeline is the newest attempt of a pipeline.
type Pipeline struct {
	StartKey
	Pipeline          int64
	Status            string
	Attempt, Restores int64
	StartMS, FinishMS int64
	Error             string
}

// Checkpoint is a checkpoint or savepoint. It belongs to the run that was submitted last when it was triggered.
type Checkpoint struct {
	JobID                                 string
	Pipeline, ID                          int64
	Kind, Status                          string
	Attempt, TriggerMS, CompleteMS, Bytes int64
	Manifest, Error                       string
}

// Event is something that happened, or that somebody did.
type Event struct {
	N                       int64 // increases
	AtMS                    int64
	Severity, Type          string
	Actor, Client, ClientIP string
	StartKey
	Node, Message, Attrs string // Node is an ID or an address
	PlannedMS            int64  // of EventSubmitted and EventRestored: when the run was due
}

// Exception is an error of a run. N is that of its event.
type Exception struct {
	N, AtMS int64
	StartKey
	Pipeline, Vertex, Subtask, Line       *int64
	Node, Code, Class, Message, RootCause string
	Fingerprint, Stack                    string
	Root                                  bool
	Cause                                 Cause
}

// MarkAsOf is the mark with the time until which everything was copied, in milliseconds.
const MarkAsOf = "as_of_ms"

// Mark returns a number that an earlier batch has stored; 0: none.
func (w *Writer) Mark(ctx context.Context, name string) (value int64, err error) {
	err = w.conn.QueryRowContext(ctx, "SELECT COALESCE((SELECT value FROM mark WHERE name = ?), 0)", name).Scan(&value)
	if err != nil {
		err = fmt.Errorf("read the history: %w", err)
	}
	return value, err
}

// Put adds a batch.
func (w *Writer) Put(ctx context.Context, b Batch) error {
	err := w.write(ctx, func() error {
		for _, r := range b.Runs {
			if err := w.putRun(ctx, r); err != nil {
				return fmt.Errorf("run %s: %w", r.RunID(), err)
			}
		}
		if err := w.putWithheld(ctx, b.withheld); err != nil {
			return err
		}
		for _, f := range b.Files {
			if err := w.putFile(ctx, f); err != nil {
				return fmt.Errorf("file of job %s: %w", f.JobID, err)
			}
		}
		for _, t := range b.Totals {
			if err := w.putTotals(ctx, t); err != nil {
				return fmt.Errorf("run %s: %w", t.RunID(), err)
			}
		}
		for _, r := range b.Reports {
			if err := w.putReport(ctx, r); err != nil {
				return fmt.Errorf("report of run %s: %w", r.RunID(), err)
			}
		}
		for _, p := range b.Pipelines {
			if err := w.exec(ctx, `INSERT INTO pipeline(run, pipeline, status, attempt, restores, start_ms, finish_ms, error)
				SELECT n, ?2, ?3, ?4, ?5, nullif(?6, 0), nullif(?7, 0), ?8 FROM run WHERE run_id = ?1
				ON CONFLICT DO UPDATE SET status = excluded.status, attempt = excluded.attempt, restores = excluded.restores, start_ms = excluded.start_ms,
				finish_ms = excluded.finish_ms, error = excluded.error`,
				p.RunID(), p.Pipeline, p.Status, p.Attempt, p.Restores, p.StartMS, p.FinishMS, p.Error); err != nil {
				return fmt.Errorf("pipeline %d of run %s: %w", p.Pipeline, p.RunID(), err)
			}
		}
		for _, c := range b.Checkpoints {
			if err := w.putCheckpoint(ctx, c); err != nil {
				return fmt.Errorf("checkpoint %d of job %s: %w", c.ID, c.JobID, err)
			}
		}
		for _, x := range b.Exceptions {
			if err := w.exec(ctx, `INSERT INTO exception(n, run, at_ms, pipeline, vertex, subtask, node, code, class, message, root_cause, fingerprint, is_root, stack, line)
				SELECT ?2, n, ?3, ?4, ?5, ?6, COALESCE((SELECT node_id FROM node WHERE addr = ?7 AND addr <> ''), ?7), ?8, ?9, ?10, ?11, ?12, ?13, ?14, ?15 FROM run WHERE run_id = ?1 ON CONFLICT DO NOTHING`,
				x.RunID(), x.N, x.AtMS, x.Pipeline, x.Vertex, x.Subtask, x.Node, x.Code, x.Class, x.Message, x.RootCause, x.Fingerprint, x.Root, x.Stack, x.Line); err != nil {
				return fmt.Errorf("exception %d: %w", x.N, err)
			}
			if err := w.putCause(ctx, x); err != nil {
				return fmt.Errorf("exception %d: %w", x.N, err)
			}
			if err := w.exec(ctx, "UPDATE run SET cause = ?2 WHERE run_id = ?1 AND COALESCE(cause, 0) < ?2", x.RunID(), x.N); err != nil {
				return fmt.Errorf("exception %d: %w", x.N, err)
			}
		}
		for _, e := range b.Events {
			if err := w.putEvent(ctx, e); err != nil {
				return fmt.Errorf("event %d: %w", e.N, err)
			}
		}
		if err := w.putSkips(ctx, b.Skips); err != nil {
			return err
		}
		if err := w.putSavedRoutes(ctx, b.SavedRoutes); err != nil {
			return err
		}
		if err := w.putLists(ctx, b.Lists); err != nil {
			return err
		}
		if err := w.putProgress(ctx, b.Progress); err != nil {
			return err
		}
		if err := w.putMeasured(ctx, b); err != nil {
			return err
		}
		for name, value := range b.Marks {
			if err := w.putMark(ctx, name, value); err != nil {
				return err
			}
		}
		if b.AsOf.IsZero() {
			return nil
		}
		return w.putMark(ctx, MarkAsOf, b.AsOf.UnixMilli())
	})
	if err != nil {
		return fmt.Errorf("write the history: %w", err)
	}
	return nil
}

func (w *Writer) putMark(ctx context.Context, name string, value int64) error {
	return w.exec(ctx, "INSERT INTO mark(name, value) VALUES (?, ?) ON CONFLICT DO UPDATE SET value = excluded.value", name, value)
}

// Left returns tasks, checkpoints and metrics of the last batches whose runs are not in the history yet: other nodes may report them
// before this node knows the job. They can be put again later.
func (w *Writer) Left() Batch {
	out := w.later
	w.later = Batch{}
	return out
}

// Empty reports whether a batch has no tasks, checkpoints and metrics.
func (b Batch) Empty() bool { return len(b.Tasks)+len(b.Checkpoints)+len(b.Measures) == 0 }

// AddSampled appends what a node records of itself: its description, tasks, checkpoints and metrics.
func (b *Batch) AddSampled(other Batch) {
	b.Nodes = append(b.Nodes, other.Nodes...)
	b.Tasks = append(b.Tasks, other.Tasks...)
	b.Checkpoints = append(b.Checkpoints, other.Checkpoints...)
	b.Measures = append(b.Measures, other.Measures...)
}

func (w *Writer) putCheckpoint(ctx context.Context, c Checkpoint) error {
	run, err := w.runAt(ctx, c.JobID, c.TriggerMS)
	if err != nil {
		return err
	}
	if run == 0 {
		w.later.Checkpoints = append(w.later.Checkpoints, c)
		return nil
	}
	// A completed checkpoint stays COMPLETED after it was discarded.
	return w.exec(ctx, `INSERT INTO checkpoint(run, pipeline, id, kind, status, attempt, trigger_ms, complete_ms, bytes, manifest, error)
		VALUES (?, ?, ?, ?, ?, ?, ?, nullif(?, 0), ?, ?, ?)
		ON CONFLICT DO UPDATE SET status = excluded.status, complete_ms = excluded.complete_ms, bytes = excluded.bytes, manifest = excluded.manifest, error = excluded.error
		WHERE checkpoint.status <> 'COMPLETED'`,
		run, c.Pipeline, c.ID, c.Kind, c.Status, c.Attempt, c.TriggerMS, c.CompleteMS, c.Bytes, c.Manifest, c.Error)
}

func (w *Writer) putEvent(ctx context.Context, e Event) error {
	if err := w.exec(ctx, `INSERT INTO event(n, at_ms, severity, type, actor, client, client_ip, job_id, start_no, node, message, attrs_json)
		VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, COALESCE((SELECT node_id FROM node WHERE addr = ?10 AND addr <> ''), ?10), ?, ?) ON CONFLICT DO NOTHING`,
		e.N, e.AtMS, e.Severity, e.Type, e.Actor, e.Client, e.ClientIP, e.JobID, e.StartNo, e.Node, e.Message, e.Attrs); err != nil {
		return err
	}
	if e.Type == "job_failed" {
		return w.summarizeFailure(ctx, e)
	}
	if e.Type != EventSubmitted && e.Type != EventRestored {
		return nil
	}
	if e.PlannedMS != 0 {
		if err := w.exec(ctx, "INSERT OR REPLACE INTO run_plan SELECT n, ? FROM run WHERE run_id = ?", e.PlannedMS, e.RunID()); err != nil {
			return err
		}
	}
	return w.exec(ctx, "UPDATE run SET submitted_by = ?, client = ? WHERE run_id = ?", e.Actor, e.Client, e.RunID())
}

// The types of events that say who has started a run.
const (
	EventSubmitted = "job_submitted"
	EventRestored  = "job_restored"
)
