package master

import "seikan/engine/runtime/rpc"

// CurrentCheckpoints says which stored checkpoints are current whatever their age, because their pipelines are idle and skip the
// later ones. The zero value knows of none.
type CurrentCheckpoints struct {
	// ByJob has the numbers of these checkpoints, by job and pipeline.
	ByJob map[string]map[int64]int64 `json:"by_job,omitempty"`
	// Incomplete indicates that the master is new, and that some workers may not have reported yet.
	Incomplete bool `json:"incomplete,omitempty"`
}

func (c *CurrentCheckpoints) add(jobID string, pipeline int, checkpoint int64) {
	if checkpoint == 0 {
		return
	}
	if c.ByJob == nil {
		c.ByJob = map[string]map[int64]int64{}
	}
	if c.ByJob[jobID] == nil {
		c.ByJob[jobID] = map[int64]int64{}
	}
	c.ByJob[jobID][int64(pipeline)] = checkpoint
}

// CurrentCheckpoints returns those of a job, or of all jobs if jobID is "". It knows of none on other nodes than the master.
func (c *Cluster) CurrentCheckpoints(jobID string) CurrentCheckpoints {
	l := c.current()
	if l == nil {
		return CurrentCheckpoints{Incomplete: true}
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	now := l.now()
	out := CurrentCheckpoints{Incomplete: now < c.Lease}
	for _, n := range l.workers.nodes {
		if n.snapshot.Dead || now-n.snapshot.Heard > c.Lease {
			continue
		}
		for _, t := range n.snapshot.Tasks {
			if t.State == rpc.Running && (jobID == "" || t.JobID == jobID) {
				out.add(t.JobID, t.Pipeline, t.CurrentCheckpoint)
			}
		}
	}
	return out
}

// CurrentCheckpoints returns those of the job.
func (r *LocalRun) CurrentCheckpoints() (out CurrentCheckpoints) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for pipeline, a := range r.attempts {
		out.add(r.job.ID, pipeline, a.CurrentCheckpoint())
	}
	return out
}
