package views

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/url"
	"path/filepath"
	"strings"
	"time"
)

// Extract writes what happened within a time to a new history file, for another node to merge.
func Extract(ctx context.Context, from, to, engine string, since, until time.Time) error {
	w, err := Create(to, engine, slog.New(slog.DiscardHandler))
	if err != nil {
		return err
	}
	if err = w.merge(ctx, from, since.UnixMilli(), until.UnixMilli()); err == nil {
		_, err = w.conn.ExecContext(ctx, "PRAGMA journal_mode = DELETE") // leaves one file
	}
	if err = errors.Join(err, w.Close()); err != nil {
		return fmt.Errorf("copy a part of the history: %w", err)
	}
	return nil
}

// Merge adds what another history file has. Rows that both have stay, except those of runs that have ended meanwhile.
func (w *Writer) Merge(ctx context.Context, path string) error {
	other, err := open(path, "") // brings its tables to this version
	for more := err == nil; more; {
		more, err = other.moveOld(ctx)
	}
	if other != nil {
		err = errors.Join(err, other.Close())
	}
	if err == nil {
		err = w.merge(ctx, path, 0, 1<<62)
	}
	if err != nil {
		return fmt.Errorf("merge a part of the history: %w", err)
	}
	return nil
}

func (w *Writer) merge(ctx context.Context, path string, since, until int64) (err error) {
	path, err = filepath.Abs(path)
	if err != nil {
		return err
	}
	source := (&url.URL{Scheme: "file", Path: path, RawQuery: "mode=ro"}).String()
	if _, err := w.conn.ExecContext(ctx, "ATTACH ? AS src", source); err != nil {
		return err
	}
	defer func() {
		_, failed := w.conn.ExecContext(context.WithoutCancel(ctx), "DETACH src")
		err = errors.Join(err, failed)
	}()
	return w.write(ctx, func() error {
		statements, err := w.mergeSteps(ctx, since, until)
		if err != nil {
			return err
		}
		for _, s := range statements {
			if _, err := w.conn.ExecContext(ctx, s); err != nil {
				return fmt.Errorf("%.80s: %w", s, err)
			}
		}
		var ended int64
		if err := w.conn.QueryRowContext(ctx, "SELECT COALESCE(min(finish_ms), 0) FROM temp.ended").Scan(&ended); err != nil || ended == 0 {
			return err
		}
		w.endedRun(ended)
		return nil
	})
}

// thinnedHere is true for a checkpoint t of the run o.new that the daily statistics of this file count already.
const thinnedHere = `t.kind = 'CHECKPOINT' AND t.status = 'COMPLETED'
	AND t.trigger_ms <= COALESCE((SELECT value FROM main.mark WHERE name = '` + markThinned + `'), 0)
	AND EXISTS (SELECT 1 FROM main.checkpoint n WHERE n.run = o.new AND n.pipeline = t.pipeline AND n.id >= t.id + 20)
	AND EXISTS (SELECT 1 FROM main.checkpoint_day d WHERE d.run = o.new AND d.pipeline = t.pipeline
		AND d.date_utc = date(t.trigger_ms / 1000, 'unixepoch'))`

// mergeSteps are the statements that merge src. Numbers of rows differ between files, so they are replaced: those of runs by
// temp.of_run, and so on.
func (w *Writer) mergeSteps(ctx context.Context, since, until int64) ([]string, error) {
	within := func(column string) string { return fmt.Sprintf("%s >= %d AND %[1]s < %[3]d", column, since, until) }
	columns := func(table string, except ...string) (string, error) {
		all, err := w.columns(ctx, table)
		var out []string
		for _, c := range all {
			if !strings.Contains(" "+strings.Join(except, " ")+" ", " "+c+" ") {
				out = append(out, c)
			}
		}
		return strings.Join(out, ", "), err
	}
	var failed error
	list := func(table string, except ...string) string {
		text, err := columns(table, except...)
		failed = errors.Join(failed, err)
		return text
	}
	out := []string{
		"DROP TABLE IF EXISTS temp.of_run", "DROP TABLE IF EXISTS temp.of_node", "DROP TABLE IF EXISTS temp.of_table", "DROP TABLE IF EXISTS temp.of_series",
		"DROP TABLE IF EXISTS temp.over", "DROP TABLE IF EXISTS temp.ended",
		"CREATE TEMP TABLE of_run (old INTEGER PRIMARY KEY, run_id TEXT, new INTEGER)",
		fmt.Sprintf("INSERT INTO of_run(old, run_id) SELECT n, run_id FROM src.run WHERE submit_ms < %d AND (finish_ms IS NULL OR finish_ms >= %d)", until, since),
	}
	// What runs share.
	for _, t := range []string{"config", "graph"} {
		c := list(t, "n")
		out = append(out, fmt.Sprintf("INSERT OR IGNORE INTO main.%s(%s) SELECT %[2]s FROM src.%[1]s WHERE n IN (SELECT r.%[1]s FROM of_run o JOIN src.run r ON r.n = o.old)", t, c))
	}
	for _, t := range []string{"graph_vertex", "graph_edge", "graph_route"} {
		c := list(t, "graph")
		out = append(out, fmt.Sprintf(`INSERT OR IGNORE INTO main.%s(graph, %s) SELECT m.n, v.%s FROM src.%[1]s v JOIN src.graph g ON g.n = v.graph
			JOIN main.graph m ON m.sha256 = g.sha256`, t, c, strings.ReplaceAll(c, ", ", ", v.")))
	}
	out = append(out, `CREATE TEMP TABLE ended AS SELECT s.finish_ms FROM of_run o JOIN src.run s ON s.n = o.old WHERE s.finish_ms IS NOT NULL
		AND NOT EXISTS (SELECT 1 FROM main.run m WHERE m.run_id = s.run_id AND m.finish_ms IS NOT NULL)`)
	// Runs that have ended meanwhile are replaced.
	out = append(out, `CREATE TEMP TABLE over AS SELECT m.n FROM main.run m JOIN src.run s ON s.run_id = m.run_id WHERE m.finish_ms IS NULL AND s.finish_ms IS NOT NULL`)
	for _, t := range []string{"pipeline", "table_stat"} {
		out = append(out, "DELETE FROM main."+t+" WHERE run IN (SELECT n FROM over)")
	}
	// Tasks that have ended stay: the other node may not have heard of them yet.
	out = append(out, "DELETE FROM main.task WHERE run IN (SELECT n FROM over) AND finish_ms IS NULL",
		`DELETE FROM main.task_load AS l WHERE run IN (SELECT n FROM over) AND NOT EXISTS (SELECT 1 FROM main.task t
			WHERE t.run = l.run AND t.pipeline = l.pipeline AND t.attempt = l.attempt AND t.role = 'chain' AND t.subtask = l.subtask)`)
	out = append(out, "DELETE FROM main.checkpoint WHERE run IN (SELECT n FROM over) AND status = 'RUNNING'")
	c := list("run", "n", "config", "graph")
	var set []string
	for name := range strings.SplitSeq(c, ", ") {
		set = append(set, name+" = excluded."+name)
	}
	out = append(out, fmt.Sprintf(`INSERT INTO main.run(%s, config, graph) SELECT s.%s,
		(SELECT m.n FROM src.config c JOIN main.config m ON m.sha256 = c.sha256 WHERE c.n = s.config),
		(SELECT m.n FROM src.graph g JOIN main.graph m ON m.sha256 = g.sha256 WHERE g.n = s.graph)
		FROM of_run o JOIN src.run s ON s.n = o.old WHERE true ON CONFLICT (run_id) DO UPDATE SET %s, config = COALESCE(config, excluded.config), graph = COALESCE(graph, excluded.graph)
		WHERE run.finish_ms IS NULL AND excluded.finish_ms IS NOT NULL`, c, strings.ReplaceAll(c, ", ", ", s."), strings.Join(set, ", ")),
		"UPDATE main.run SET run_no = s.run_no FROM src.run s WHERE s.run_id = run.run_id AND run.run_no < s.run_no",
		// The state forgets these when a run ends or is restored, so only nodes that saw the run have them.
		`UPDATE main.run SET restarts = max(run.restarts, s.restarts), master = COALESCE(nullif(run.master, ''), s.master),
			version = COALESCE(nullif(run.version, ''), s.version),
			graph = COALESCE(run.graph, (SELECT m.n FROM src.graph g JOIN main.graph m ON m.sha256 = g.sha256 WHERE g.n = s.graph))
			FROM of_run o JOIN src.run s ON s.n = o.old WHERE run.run_id = o.run_id`,
		"UPDATE of_run SET new = (SELECT n FROM main.run r WHERE r.run_id = of_run.run_id)")
	for _, t := range ofRun {
		c := list(t, "run")
		when := ""
		if at := map[string]string{"checkpoint": "trigger_ms", "exception": "at_ms"}[t]; at != "" {
			when = " WHERE " + within("t."+at)
		}
		if t == "checkpoint" {
			when += " AND NOT (" + thinnedHere + ")"
		}
		out = append(out, fmt.Sprintf("INSERT OR IGNORE INTO main.%s(run, %s) SELECT o.new, t.%s FROM of_run o CROSS JOIN src.%[1]s t ON t.run = o.old%[4]s", t, c, strings.ReplaceAll(c, ", ", ", t."), when))
	}
	out = append(out, mergeReports(list)...)
	for _, t := range []string{"event", "skipped_start"} {
		out = append(out, fmt.Sprintf("INSERT OR IGNORE INTO main.%s(%s) SELECT %[2]s FROM src.%[1]s WHERE %[3]s", t, list(t), within("at_ms")))
	}
	// Metrics.
	c = list("node", "n")
	out = append(out, fmt.Sprintf("INSERT OR IGNORE INTO main.node(%s) SELECT %[1]s FROM src.node", c),
		"INSERT OR IGNORE INTO main.table_name(name) SELECT name FROM src.table_name",
		"CREATE TEMP TABLE of_node AS SELECT s.n AS old, m.n AS new FROM src.node s JOIN main.node m ON m.node_id = s.node_id",
		"CREATE TEMP TABLE of_table AS SELECT 0 AS old, 0 AS new UNION ALL SELECT s.n, m.n FROM src.table_name s JOIN main.table_name m ON m.name = s.name")
	measured := func(t string) string {
		return "EXISTS (SELECT 1 FROM src." + t + " t WHERE t.series = s.n AND " + within("t.at") + ")"
	}
	out = append(out, "INSERT OR IGNORE INTO main.moment(at, text) SELECT at, text FROM src.moment WHERE "+within("at"),
		`CREATE TEMP TABLE of_series AS SELECT s.n AS old, o.new AS run, n.new AS node, s.pipeline, s.vertex, b.new AS tab, 0 AS new FROM of_run o CROSS JOIN src.series s ON s.run = o.old
			JOIN of_node n ON n.old = s.node JOIN of_table b ON b.old = s.tab WHERE `+measured("sample_1m")+" OR "+measured("sample_5s"),
		"INSERT OR IGNORE INTO main.series(run, node, pipeline, vertex, tab) SELECT run, node, pipeline, vertex, tab FROM of_series",
		`UPDATE of_series SET new = (SELECT s.n FROM main.series s WHERE s.run = of_series.run AND s.node = of_series.node AND s.pipeline = of_series.pipeline
			AND s.vertex = of_series.vertex AND s.tab = of_series.tab)`)
	for _, t := range []string{"sample_1m", "sample_5s"} {
		c := list(t, "series")
		out = append(out, fmt.Sprintf("INSERT OR IGNORE INTO main.%s(series, %s) SELECT o.new, t.%s FROM of_series o CROSS JOIN src.%[1]s t ON t.series = o.old WHERE %[4]s",
			t, c, strings.ReplaceAll(c, ", ", ", t."), within("t.at")))
	}
	for _, t := range []string{"node_metric_1m", "node_metric_5s"} {
		c := list(t, "node")
		out = append(out, fmt.Sprintf("INSERT OR IGNORE INTO main.%s(node, %s) SELECT n.new, t.%s FROM src.%[1]s t JOIN of_node n ON n.old = t.node WHERE %[4]s", t, c, strings.ReplaceAll(c, ", ", ", t."), within("t.at")))
	}
	return out, failed
}

func (w *Writer) columns(ctx context.Context, table string) (out []string, err error) {
	rows, err := w.conn.QueryContext(ctx, "SELECT name FROM pragma_table_info(?)", table)
	if err != nil {
		return nil, err
	}
	defer func() { _ = rows.Close() }()
	for rows.Next() {
		var name string
		if err := rows.Scan(&name); err != nil {
			return nil, err
		}
		out = append(out, name)
	}
	return out, rows.Err()
}
