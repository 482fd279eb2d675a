package state

import (
	"context"
	"fmt"
	"time"

	"seikan/db"
)

// JobKey identifies the runs of the same job, see Jobs.Identity.
type JobKey string

// KeyOfName returns the key of the job with a name.
func KeyOfName(name string) JobKey { return JobKey("name:" + name) }

// KeyOf returns the key of the job that a run belongs to.
func (j *Jobs) KeyOf(ctx context.Context, job Job) (JobKey, error) {
	name, file, err := j.Identity(ctx, job)
	switch {
	case name != "":
		return KeyOfName(name), err
	case file != "":
		return JobKey("file:" + file), err
	}
	return JobKey("id:" + job.ID), err
}

// JobNode says which node has the local files of a job.
type JobNode struct {
	Detail string // JSON of the master; empty: none does
	Used   time.Time
}

const (
	// maxJobNodes is how many jobs keep their node. Those that have not run for the longest time lose it first.
	maxJobNodes = 20_000
	// maxRetiredNodes is how many removals are kept.
	maxRetiredNodes = 1000
)

// JobNode returns the node of a job. It is the zero value if the job has none.
func (j *Jobs) JobNode(ctx context.Context, key JobKey) (JobNode, error) {
	rows, err := j.query(ctx, "SELECT detail, used_ms FROM job_node WHERE job = ?", string(key))
	if err != nil || len(rows) == 0 {
		return JobNode{}, err
	}
	return JobNode{Detail: rows[0].text(), Used: rows[0].time()}, nil
}

// SetJobNode replaces the JobNode.Detail of a job. It returns ErrConflict unless the stored one is old or detail.
func (j *Jobs) SetJobNode(ctx context.Context, key JobKey, old, detail string) error {
	return j.do(ctx, "record the node of a job", func() ([]db.Statement, error) {
		stored, err := j.JobNode(ctx, key)
		if err != nil {
			return nil, err
		}
		if stored.Detail != old && stored.Detail != detail {
			return nil, fmt.Errorf("%w: the job was given another node in the meantime", ErrConflict)
		}
		out := db.Guard("COALESCE((SELECT detail FROM job_node WHERE job = ?), '') = ?", string(key), stored.Detail)
		out = append(out, db.S("DELETE FROM job_node WHERE job = ?", string(key)))
		if detail == "" {
			return out, nil
		}
		return append(out,
			db.S("INSERT INTO job_node(job, detail, used_ms) VALUES (?, ?, ?)", string(key), detail, j.now().UnixMilli()),
			db.S("DELETE FROM job_node WHERE used_ms < (SELECT used_ms FROM job_node ORDER BY used_ms DESC LIMIT 1 OFFSET ?)",
				int64(maxJobNodes)),
		), nil
	})
}

// SubmitNode returns Submit.Node of a job.
func (j *Jobs) SubmitNode(ctx context.Context, jobID string) (string, error) {
	rows, err := j.query(ctx, "SELECT submit_node FROM job WHERE id = ?", jobID)
	if err != nil || len(rows) == 0 {
		return "", err
	}
	return rows[0].text(), nil
}

// LastPlacements returns the Pipeline.Placement of each pipeline of a job by ID, whichever run has placed it last.
func (j *Jobs) LastPlacements(ctx context.Context, jobID string) (map[int64]string, error) {
	rows, err := j.query(ctx, "SELECT id, placement FROM pipeline WHERE job_id = ? AND placement <> ''", jobID)
	out := map[int64]string{}
	for _, r := range rows {
		id := r.number()
		out[id] = r.text()
	}
	return out, err
}

// RetiredNodes returns the IDs and the addresses of the nodes that an administrator has removed.
func (j *Jobs) RetiredNodes(ctx context.Context) (map[string]bool, error) {
	rows, err := j.query(ctx, "SELECT node_id FROM retired_node")
	if err != nil {
		return nil, err
	}
	out := map[string]bool{}
	for _, r := range rows {
		out[r.text()] = true
	}
	return out, nil
}

// RetireNode records that an administrator has removed a node, given by its ID or its address.
func (j *Jobs) RetireNode(ctx context.Context, nodeID string) error {
	return j.do(ctx, "record the removal of node "+nodeID, func() ([]db.Statement, error) {
		return []db.Statement{
			db.S("INSERT INTO retired_node(node_id, retired_ms) VALUES (?, ?) ON CONFLICT DO NOTHING", nodeID, j.now().UnixMilli()),
			db.S("DELETE FROM retired_node WHERE retired_ms < (SELECT retired_ms FROM retired_node ORDER BY retired_ms DESC LIMIT 1 OFFSET ?)",
				int64(maxRetiredNodes)),
		}, nil
	})
}

// ReinstateNode undoes RetireNode for a node that has joined again.
func (j *Jobs) ReinstateNode(ctx context.Context, nodeID string) error {
	return j.do(ctx, "record the return of node "+nodeID, func() ([]db.Statement, error) {
		return []db.Statement{db.S("DELETE FROM retired_node WHERE node_id = ?", nodeID)}, nil
	})
}
