package api

import (
	"cmp"
	"context"
	"database/sql"
	"slices"
	"strings"

	"seikan/db/state"
	"seikan/engine/manage/savedjob"
)

// ListLineage lists the tables that jobs read and write.
var ListLineage = Operation{Summary: "Lists the tables, topics and paths that jobs read or write, problems first.", Answer: Lineage{}, Do: (*API).lineage,
	Query: append([]Parameter{{"q", "Part of the name of a table, its system or its connection."}, {"show", "`written` or `read`."},
		{"connection", "Only the tables of this connection."}, {"name", "Only the tables with exactly this name."},
		{"system", "Only the tables of exactly this system."}}, paging...)}

// Lineage is a page of tables.
type Lineage struct {
	Tables      []LineageTable `json:"tables"`
	Total       int            `json:"total"`
	Next        string         `json:"next"`
	Counts      map[string]int `json:"counts"`      // of all, written and read, among the tables that match every filter but show
	Connections []string       `json:"connections"` // to choose from as filters
}

// LineageTable is a table, topic or path with the jobs on both sides.
type LineageTable struct {
	Name        string       `json:"name"`
	System      string       `json:"system"` // its address, or else the connector
	Plugin      string       `json:"plugin"`
	Connection  string       `json:"connection,omitempty"`
	LastWriteMS int64        `json:"last_write_ms,omitempty"` // by any job
	Writers     []LineageJob `json:"writers"`
	Readers     []LineageJob `json:"readers"`
}

// LineageJob is a job that writes or reads a table.
type LineageJob struct {
	JobID  string   `json:"job_id"` // of its last run; empty for a saved job that has none, whose state is waiting
	Name   string   `json:"job_name"`
	State  JobState `json:"state"`
	Paused bool     `json:"paused,omitempty"` // as for a job
	// Failing is as in the health of a saved job. Another job is failing if its last run has failed.
	Failing bool `json:"failing,omitempty"`
	// Table is on the job's other side, as are System, Plugin and Connection.
	Table       string `json:"table"`
	System      string `json:"system"`
	Plugin      string `json:"plugin"`
	Connection  string `json:"connection,omitempty"`
	LastWriteMS int64  `json:"last_write_ms,omitempty"` // by this job, to its target
}

// towards returns the job with a table as its other side.
func (j LineageJob) towards(t LineageTable) LineageJob {
	j.Table, j.System = t.Name, t.System
	j.Plugin, j.Connection = t.Plugin, t.Connection
	return j
}

// place puts the tables whose writer is failing first, and those that are only read last.
func (t LineageTable) place() rowCursor {
	failed := slices.ContainsFunc(t.Writers, func(j LineageJob) bool { return j.Failing })
	rank := slices.Index([]bool{failed, t.in("written"), true}, true)
	return rowCursor{Sort: "name", N: float64(rank), Text: t.Name, ID: t.System}
}

func (t LineageTable) in(group string) bool {
	switch group {
	case "written":
		return len(t.Writers) > 0
	case "read":
		return len(t.Readers) > 0
	}
	return true
}

func (a *API) lineage(c *Call) error {
	page, pageErr := pageOf(c, "name")
	show, showErr := oneOf(c, "show", "written", "read")
	all, err := a.readLineage(c.ctx())
	if err = cmp.Or(pageErr, showErr, err); err != nil {
		return err
	}
	q := strings.ToLower(c.QueryParam("q"))
	has := func(parameter, value string) bool { return cmp.Or(c.QueryParam(parameter), value) == value }
	out := Lineage{Counts: map[string]int{}, Connections: []string{}}
	var found []LineageTable
	for _, t := range all {
		if t.Connection != "" && !slices.Contains(out.Connections, t.Connection) {
			out.Connections = append(out.Connections, t.Connection)
		}
		chosen := has("connection", t.Connection) && has("name", t.Name) && has("system", t.System)
		if !chosen || !strings.Contains(strings.ToLower(t.Name+"\n"+t.System+"\n"+t.Connection), q) {
			continue
		}
		for _, group := range []string{"all", "written", "read"} {
			if t.in(group) {
				out.Counts[group]++
			}
		}
		if t.in(show) {
			found = append(found, t)
		}
	}
	slices.Sort(out.Connections)
	slices.SortFunc(found, func(a, b LineageTable) int { return a.place().compare(b.place()) })
	out.Total = len(found)
	found, out.Next = cut(found, page, LineageTable.place)
	out.Tables = append([]LineageTable{}, found...)
	return c.answer(out)
}

// failingAmong returns a function that computes LineageJob.Failing.
func failingAmong(saved []savedjob.Job) func(LineageJob) bool {
	byName := map[string]*savedjob.Job{}
	byID := map[string]*savedjob.Job{}
	for i, s := range saved {
		byName[s.Name] = &saved[i]
		if s.JobID != "" {
			byID[s.JobID] = &saved[i]
		}
	}
	return func(j LineageJob) bool {
		if s := cmp.Or(byID[j.JobID], byName[j.Name]); s != nil {
			return s.Health.Failing
		}
		return j.State == JobFailed && !j.Paused
	}
}

// readLineage returns the tables of each job's last planned run, or else of its saved version.
func (a *API) readLineage(ctx context.Context) ([]LineageTable, error) {
	saved, err := a.listSaved(ctx)
	if err != nil {
		return nil, err
	}
	isFailing := failingAmong(saved)
	all, index := []LineageTable{}, map[[2]string]int{}
	find := func(t LineageTable) *LineageTable {
		key := [2]string{t.System, t.Name}
		if _, known := index[key]; !known {
			t.Writers, t.Readers = []LineageJob{}, []LineageJob{}
			index[key], all = len(all), append(all, t)
		}
		found := &all[index[key]]
		found.Connection = cmp.Or(found.Connection, t.Connection)
		found.LastWriteMS = max(found.LastWriteMS, t.LastWriteMS)
		return found
	}
	err = a.query(ctx, func(r *sql.Rows) error {
		var source, target LineageTable
		var job LineageJob
		var runID, status string
		err := r.Scan(&runID, &job.JobID, &job.Name, &status, &source.System, &source.Plugin, &source.Connection, &source.Name,
			&target.System, &target.Plugin, &target.Connection, &target.Name, &target.LastWriteMS)
		if err == nil {
			job.Paused, err = a.wasPaused(ctx, runID, state.Status(status))
		}
		job.State = stateOf(state.Status(status))
		job.Failing = isFailing(job)
		job.LastWriteMS = target.LastWriteMS
		read := find(source)
		read.Readers = append(read.Readers, job.towards(target))
		written := find(target)
		written.Writers = append(written.Writers, job.towards(source))
		return err
	}, `SELECT COALESCE(r.run_id, ''), COALESCE(r.job_id, ''), COALESCE(r.job_name, l.job_key), COALESCE(r.status, 'PENDING'),
		COALESCE(nullif(source_system, ''), source_plugin), source_plugin, source_connection, source_table,
		COALESCE(nullif(target_system, ''), target_plugin), target_plugin, target_connection, target_table, COALESCE(last_write_ms, 0)
		FROM lineage l
		LEFT JOIN job_runs r ON r.run_id = (SELECT run_id FROM job_runs WHERE job_key = l.job_key ORDER BY submitted_ms DESC LIMIT 1)
		ORDER BY r.submitted_ms DESC, l.job_key`)
	return slices.DeleteFunc(all, func(t LineageTable) bool { return t.Name == "" }), err
}
