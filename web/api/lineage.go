package api

import (
	"cmp"
	"database/sql"
	"slices"
	"strings"

	"seikan/db/state"
)

// ListLineage lists the tables that jobs read and write.
var ListLineage = Operation{Summary: "Lists the tables, topics and paths that jobs read or write, problems first.", Answer: Lineage{}, Do: (*API).lineage,
	Query: append([]Parameter{{"q", "Part of the name of a table, its system or its connection."}}, paging...)}

// Lineage is a page of tables.
type Lineage struct {
	Tables []LineageTable `json:"tables"`
	Total  int            `json:"total"`
	Next   string         `json:"next"`
}

// LineageTable is a table, topic or path with the jobs on both sides.
type LineageTable struct {
	Name        string       `json:"name"`
	System      string       `json:"system"` // its address, or else the connector
	Connection  string       `json:"connection,omitempty"`
	LastWriteMS int64        `json:"last_write_ms,omitempty"` // by any job
	Writers     []LineageJob `json:"writers"`
	Readers     []LineageJob `json:"readers"`
}

// LineageJob is a job that writes or reads a table.
type LineageJob struct {
	JobID string   `json:"job_id"` // of its last run
	Name  string   `json:"job_name"`
	State JobState `json:"state"`
	Table string   `json:"table"` // on its other side
}

func (t LineageTable) place() rowCursor {
	p := rowCursor{Sort: "name", Text: t.Name, ID: t.System}
	if !slices.ContainsFunc(t.Writers, func(j LineageJob) bool { return j.State == JobFailed }) {
		p.N = 1
	}
	return p
}

func (a *API) lineage(c *Call) error {
	page, err := pageOf(c, "name")
	if err != nil {
		return err
	}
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
	if err := a.query(c.ctx(), func(r *sql.Rows) error {
		var source, target LineageTable
		var id, name, status string
		err := r.Scan(&id, &name, &status, &source.System, &source.Connection, &source.Name, &target.System, &target.Connection, &target.Name, &target.LastWriteMS)
		read := find(source)
		read.Readers = append(read.Readers, LineageJob{id, name, stateOf(state.Status(status)), target.Name})
		written := find(target)
		written.Writers = append(written.Writers, LineageJob{id, name, stateOf(state.Status(status)), source.Name})
		return err
	}, `SELECT r.job_id, r.job_name, r.status, COALESCE(nullif(source_system, ''), source_plugin), source_connection, source_table,
		COALESCE(nullif(target_system, ''), target_plugin), target_connection, target_table, COALESCE(last_write_ms, 0) FROM lineage l
		CROSS JOIN job_runs r ON r.run_id = (SELECT run_id FROM job_runs WHERE job_key = l.job_key ORDER BY submitted_ms DESC LIMIT 1) ORDER BY r.submitted_ms DESC`); err != nil {
		return err
	}
	q := strings.ToLower(c.QueryParam("q"))
	all = slices.DeleteFunc(all, func(t LineageTable) bool {
		return t.Name == "" || !strings.Contains(strings.ToLower(t.Name+"\n"+t.System+"\n"+t.Connection), q)
	})
	slices.SortFunc(all, func(a, b LineageTable) int { return a.place().compare(b.place()) })
	part, next := cut(all, page, LineageTable.place)
	return c.answer(Lineage{append([]LineageTable{}, part...), len(all), next})
}
