package api

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"seikan/db/state"
	"seikan/engine/foundation/report"
)

// reportedMetrics returns the counters of an ended job. Those of an interrupted run are of its last stored checkpoint, which its
// report may precede or follow, so the report's row counts replace them. The history does the same in takeReportedRows.
func (a *API) reportedMetrics(ctx context.Context, e *entry, row state.Job) (string, error) {
	if row.Status != state.Failed && row.Status != state.Canceled {
		return row.Metrics, nil
	}
	r, err := a.b.Jobs().ReportOfRun(ctx, row.ID, row.RunNo)
	if errors.Is(err, state.ErrNoReport) || (err == nil && !e.isCoveredBy(r)) {
		return row.Metrics, nil
	}
	if err != nil {
		return "", err
	}
	retried, err := a.b.Jobs().RetriedRows(ctx, row.ID)
	if err != nil {
		return "", err
	}
	var stored map[string]int64
	if err := json.Unmarshal([]byte(cmp.Or(row.Metrics, "{}")), &stored); err != nil {
		return "", fmt.Errorf("read the counters of job %s: %w", row.ID, err)
	}
	counters := e.countersOfReport(r, retried[row.ID])
	for name, n := range stored {
		if _, reported := counters[name]; !reported {
			counters[name] = n
		}
	}
	text, err := json.Marshal(counters)
	return string(text), err
}

// isCoveredBy reports whether a report has all tables of all pipelines.
func (e *entry) isCoveredBy(r report.Report) bool {
	for _, p := range e.parts {
		if !slices.ContainsFunc(r.Tables, func(t report.Table) bool { return t.Pipeline == p.id }) {
			return false
		}
	}
	return r.TablesOmitted == 0
}

// countersOfReport returns the row counts of a report as they were before retries, which each answer adds.
func (e *entry) countersOfReport(r report.Report, retried map[string]int64) map[string]int64 {
	type input struct {
		pipeline int
		table    string
	}
	out := map[string]int64{}
	read := map[input]int64{} // several sinks may get the same rows
	sources := e.sourceTables()
	for _, t := range r.Tables {
		out["SinkWriteCount#"+t.Table] += t.Written
		if from := sources[t.Table]; len(from) == 1 {
			read[input{t.Pipeline, from[0]}] = t.Read
		}
	}
	for from, n := range read {
		out["SourceReceivedCount#"+from.table] += n
	}
	for table, n := range retried {
		n = min(n, out["SinkWriteCount#"+table])
		out["SinkWriteCount#"+table] -= n
		out["DirtyCount#"+table] = n
	}
	for _, d := range r.Differences {
		if d.Code == report.RowsRejected {
			out["DirtyCount#"+d.Table] += d.Count
		}
	}
	return out
}

// sourceTables returns, for each table that reaches a sink, the tables from which its rows are read.
func (e *entry) sourceTables() map[string][]string {
	out := map[string][]string{}
	for _, f := range e.flows {
		for _, r := range f.Routes {
			if !slices.Contains(out[r.Wrote], r.Read) {
				out[r.Wrote] = append(out[r.Wrote], r.Read)
			}
		}
	}
	return out
}

// rowsRead returns the rows that the source of a pipeline has read, if the report tells.
func rowsRead(r *report.Report, pipeline int, sources map[string][]string) (rows int64, known bool) {
	read := map[string]int64{} // several sinks may get the same rows
	sinks := map[string]bool{}
	ambiguous := false
	for _, t := range r.Tables {
		if t.Pipeline != pipeline {
			continue
		}
		sinks[t.Sink] = true
		table := t.Table
		if from := sources[table]; len(from) == 1 {
			table = from[0]
		} else {
			ambiguous = true
		}
		read[table] = max(read[table], t.Read)
	}
	if ambiguous && len(sinks) > 1 {
		return 0, false
	}
	for _, n := range read {
		rows += n
	}
	return rows, len(read) > 0
}

// addReportedRows gives the sources and sinks of an ended job the counts of its report. Its tasks also count rows that were rolled
// back or repeated.
func (a *API) addReportedRows(ctx context.Context, g *Graph, e *entry) error {
	runNo, err := a.lastRunNo(ctx, e)
	if err != nil {
		return err
	}
	r, err := a.reportOfRun(ctx, e, runNo)
	if err != nil || r == nil || r.TablesOmitted > 0 {
		return err
	}
	written := map[string]int64{}
	for _, t := range r.Tables {
		written[fmt.Sprintf("pipeline-%d [%s]", t.Pipeline, t.Sink)] += t.Written
	}
	names := map[int]string{}
	for _, v := range e.dag.Vertices {
		names[v.ID] = v.Name
	}
	sources := e.sourceTables()
	for _, p := range g.Pipelines {
		read, known := rowsRead(r, p.PipelineID, sources)
		for i, v := range p.Vertices {
			if known && v.Kind == "source" {
				p.Vertices[i].RowsOut = read
			}
			if n, reported := written[names[v.VertexID]]; reported {
				p.Vertices[i].RowsOut = n
			}
		}
	}
	return nil
}
