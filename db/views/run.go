package views

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
)

// Run is a start of a job.
type Run struct {
	StartKey
	JobKey string
	Name   string
	Mode   string
	Status string
	// RestoredFrom is the checkpoint or savepoint that it started from; "": none.
	RestoredFrom                string
	SubmitMS, StartMS, FinishMS int64
	Master                      string // ID of the node that was master when it started
	Restarts                    int64
	Tables                      []TableCounters // nil: unchanged
	Error                       string
	StopReason                  string
	Config                      *Config // nil: unchanged
	Graph                       *Graph  // nil: unchanged
}

// Config is a job file with secrets masked.
type Config struct{ Format, Masked, JSON string }

// Graph are the vertices and edges of a run.
type Graph struct {
	Vertices []Vertex
	Edges    []Edge
	Tasks    int64
	Tags     map[string]string
	Routes   []Route `json:",omitempty"`
}

// Route is a table of a source with one of its targets.
type Route struct{ Source, Target Table }

// Table is a table, topic or path of a system. Path is the table in TableCounters.
type Table struct{ Path, Plugin, Connection, System, Name string }

// Vertex is a source, a transform or a sink.
type Vertex struct {
	ID, Pipeline       int64
	Kind, Plugin, Name string
	Parallelism        int64
	Tables             []string
}

// Edge joins two vertices. Queue is how many bytes may wait between them, 0 without a queue.
type Edge struct{ From, To, Pipeline, Queue int64 }

// Counters are rows and bytes. Before is what earlier runs of the job ID had counted.
type Counters struct{ Rows, Bytes, Rejected, RowsBefore, BytesBefore, Inserts, Updates, Deletes int64 }

// TableCounters are those of a table that a run reads (Side source) or writes (Side sink).
type TableCounters struct {
	Side, Table string
	Counters
}

// The sides of TableCounters.
const (
	Source = "source"
	Sink   = "sink"
)

func totals(tables []TableCounters) (source, sink Counters) {
	for _, t := range tables {
		sum := &source
		if t.Side == Sink {
			sum = &sink
		}
		sum.Rows = sum.Rows + t.Rows
		sum.Bytes = sum.Bytes + t.Bytes
		sum.Rejected = sum.Rejected + t.Rejected
		sum.RowsBefore = sum.RowsBefore + t.RowsBefore
		sum.BytesBefore = sum.BytesBefore + t.BytesBefore
	}
	return source, sink
}

func (w *Writer) putRun(ctx context.Context, r Run) error {
	config, graph := "", ""
	var err error
	if r.Config != nil {
		config = hashOf(r.Config.Masked)
		err = w.exec(ctx, "INSERT INTO config(sha256, format, masked, resolved, created_ms) VALUES (?, ?, ?, ?, ?) ON CONFLICT DO UPDATE SET resolved = excluded.resolved WHERE resolved = ''",
			config, r.Config.Format, r.Config.Masked, r.Config.JSON, r.SubmitMS)
	}
	if err == nil && r.Graph != nil {
		graph, err = w.putGraph(ctx, r.Graph)
	}
	if err != nil {
		return err
	}
	id := r.RunID()
	if r.FinishMS > 0 {
		known, err := w.number(ctx, "SELECT n FROM run WHERE run_id = ? AND finish_ms = ?", id, r.FinishMS)
		if err != nil {
			return err
		}
		if known == 0 {
			w.endedRun(r.FinishMS)
		}
	}
	if r.JobKey == r.JobID { // a restore belongs to the same job, which may be known by its file
		if err := w.conn.QueryRowContext(ctx, "SELECT COALESCE((SELECT job_key FROM run WHERE job_id = ? LIMIT 1), ?)", r.JobID, r.JobID).Scan(&r.JobKey); err != nil {
			return err
		}
	}
	// Runs of the same job that were submitted later, but recorded earlier, move up.
	if err := w.exec(ctx, `UPDATE run SET run_no = run_no + 1 WHERE job_key = ?1 AND (submit_ms, run_id) > (?2, ?3)
		AND NOT EXISTS (SELECT 1 FROM run WHERE run_id = ?3)`, r.JobKey, r.SubmitMS, id); err != nil {
		return err
	}
	if err := w.exec(ctx, `INSERT INTO run(run_id, job_id, start_no, job_key, run_no, latest, name, mode, status, restored_from, submit_ms, start_ms, finish_ms,
		submitted_by, client, version, master, restarts, error, stop_reason, config, graph,
		source_rows, sink_rows, source_bytes, sink_bytes, rejected_rows, source_rows_before, sink_rows_before, source_bytes_before, sink_bytes_before)
		VALUES (?1, ?2, ?3, ?4, 1 + COALESCE((SELECT run_no FROM run WHERE job_key = ?4 AND (submit_ms, run_id) < (?9, ?1) ORDER BY submit_ms DESC, run_id DESC LIMIT 1), 0),
		NOT EXISTS (SELECT 1 FROM run WHERE job_id = ?2 AND start_no > ?3), ?5, ?6, ?7, ?8, ?9, nullif(?10, 0), nullif(?11, 0),
		'', '', COALESCE((SELECT version FROM node WHERE node_id = ?12), ''), ?12, ?13, ?14, ?15, (SELECT n FROM config WHERE sha256 = ?16), (SELECT n FROM graph WHERE sha256 = ?17), 0, 0, 0, 0, 0, 0, 0, 0, 0)
		ON CONFLICT (run_id) DO UPDATE SET name = excluded.name, status = excluded.status, start_ms = excluded.start_ms, finish_ms = excluded.finish_ms,
		version = COALESCE(nullif(version, ''), excluded.version), master = COALESCE(nullif(master, ''), excluded.master), restarts = max(restarts, excluded.restarts),
		error = excluded.error, stop_reason = excluded.stop_reason,
		config = COALESCE(config, excluded.config), graph = COALESCE(excluded.graph, graph)`,
		id, r.JobID, r.StartNo, r.JobKey, r.Name, r.Mode, r.Status, r.RestoredFrom, r.SubmitMS, r.StartMS, r.FinishMS,
		r.Master, r.Restarts, r.Error, r.StopReason, config, graph); err != nil {
		return err
	}
	if err := w.exec(ctx, "UPDATE run SET latest = 0 WHERE job_id = ? AND start_no < ? AND latest = 1", r.JobID, r.StartNo); err != nil {
		return err
	}
	if r.Tables != nil {
		if err := w.putTables(ctx, id, r.Tables); err != nil {
			return err
		}
	}
	return w.takeReportedRows(ctx, id)
}

// JobFile is the file that a job without a name comes from.
type JobFile struct{ JobID, Path string }

// putFile makes the runs of a job runs of the job from this file.
func (w *Writer) putFile(ctx context.Context, f JobFile) error {
	ended, err := w.numbers(ctx, "SELECT finish_ms FROM run WHERE job_id = ? AND job_key <> ? AND finish_ms IS NOT NULL", f.JobID, f.Path)
	if err != nil {
		return err
	}
	for _, at := range ended {
		w.endedRun(at)
	}
	if err := w.exec(ctx, "UPDATE run SET job_key = ? WHERE job_id = ?", f.Path, f.JobID); err != nil {
		return err
	}
	return w.exec(ctx, `UPDATE run SET run_no = 1 + (SELECT count(*) FROM run s WHERE s.job_id = ?2 AND s.start_no < run.start_no) +
		COALESCE((SELECT max(e.run_no) FROM run e WHERE e.job_key = ?1 AND e.job_id <> ?2 AND e.submit_ms <= run.submit_ms), 0) WHERE job_id = ?2`, f.Path, f.JobID)
}

// Totals are the counters of a run that has not ended.
type Totals struct {
	StartKey
	Tables []TableCounters
}

func (w *Writer) putTotals(ctx context.Context, t Totals) error {
	running, err := w.number(ctx, "SELECT n FROM run WHERE run_id = ? AND finish_ms IS NULL", t.RunID())
	if err != nil || running == 0 {
		return err
	}
	return w.putTables(ctx, t.RunID(), t.Tables)
}

func (w *Writer) putTables(ctx context.Context, runID string, tables []TableCounters) error {
	from, to := totals(tables)
	if err := w.exec(ctx, `UPDATE run SET source_rows = ?2, sink_rows = ?3, source_bytes = ?4, sink_bytes = ?5, rejected_rows = ?6, source_rows_before = ?7,
		sink_rows_before = ?8, source_bytes_before = ?9, sink_bytes_before = ?10 WHERE run_id = ?1`,
		runID, from.Rows, to.Rows, from.Bytes, to.Bytes, from.Rejected+to.Rejected, from.RowsBefore, to.RowsBefore, from.BytesBefore, to.BytesBefore); err != nil {
		return err
	}
	for _, t := range tables {
		if err := w.exec(ctx, `INSERT OR REPLACE INTO table_stat(run, side, table_path, rows, bytes, rejected_rows, rows_before, bytes_before, inserts, updates, deletes)
			SELECT n, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10, ?11 FROM run WHERE run_id = ?1`,
			runID, t.Side, t.Table, t.Rows, t.Bytes, t.Rejected, t.RowsBefore, t.BytesBefore, t.Inserts, t.Updates, t.Deletes); err != nil {
			return err
		}
	}
	return nil
}

func hashOf(text string) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:])
}

// putGraph stores a graph unless an equal one is there, and returns its hash.
func (w *Writer) putGraph(ctx context.Context, g *Graph) (hash string, err error) {
	text, err := json.Marshal(g)
	if err != nil {
		return "", fmt.Errorf("graph: %w", err)
	}
	tags, err := json.Marshal(g.Tags)
	if err != nil {
		return "", fmt.Errorf("graph: %w", err)
	}
	if g.Tags == nil {
		tags = []byte("{}")
	}
	hash = hashOf(string(text))
	var known int
	if err := w.conn.QueryRowContext(ctx, "SELECT count(*) FROM graph WHERE sha256 = ?", hash).Scan(&known); err != nil || known > 0 {
		return hash, err
	}
	plugins := map[string][]string{}
	var parallelism int64
	pipelines := map[int64]bool{}
	for _, v := range g.Vertices {
		if !slices.Contains(plugins[v.Kind], v.Plugin) {
			plugins[v.Kind] = append(plugins[v.Kind], v.Plugin)
		}
		parallelism = max(parallelism, v.Parallelism)
		pipelines[v.Pipeline] = true
	}
	if err := w.exec(ctx, "INSERT INTO graph(sha256, source_plugins, sink_plugins, pipelines, parallelism, tasks, tags_json) VALUES (?, ?, ?, ?, ?, ?, ?)",
		hash, strings.Join(plugins[Source], ","), strings.Join(plugins[Sink], ","), len(pipelines), parallelism, g.Tasks, string(tags)); err != nil {
		return "", err
	}
	for _, v := range g.Vertices {
		tables, err := json.Marshal(append([]string{}, v.Tables...))
		if err != nil {
			return "", fmt.Errorf("graph: %w", err)
		}
		if err := w.exec(ctx, `INSERT INTO graph_vertex(graph, vertex, pipeline, kind, plugin, name, parallelism, tables_json)
			SELECT n, ?2, ?3, ?4, ?5, ?6, ?7, ?8 FROM graph WHERE sha256 = ?1`, hash, v.ID, v.Pipeline, v.Kind, v.Plugin, v.Name, v.Parallelism, string(tables)); err != nil {
			return "", err
		}
	}
	for i, r := range g.Routes {
		s, t := r.Source, r.Target
		if err := w.exec(ctx, "INSERT INTO graph_route SELECT n, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ? FROM graph WHERE sha256 = ?",
			i, s.Path, t.Path, s.Plugin, s.Connection, s.System, s.Name, t.Plugin, t.Connection, t.System, t.Name, hash); err != nil {
			return "", err
		}
	}
	for _, e := range g.Edges {
		if err := w.exec(ctx, "INSERT INTO graph_edge(graph, from_v, to_v, pipeline, queue) SELECT n, ?2, ?3, ?4, nullif(?5, 0) FROM graph WHERE sha256 = ?1", hash, e.From, e.To, e.Pipeline, e.Queue); err != nil {
			return "", err
		}
	}
	return hash, nil
}
