package node

import (
	"seikan/engine/manage/exclusive"
	"seikan/engine/plugin"
)

// exclusive returns what keeps a job from taking the replication slot or server ID of another.
func (a *jobAPI) exclusive() *exclusive.Service {
	return &exclusive.Service{Jobs: a.jobs, Open: a.opened, Plugins: a.pluginsFor}
}

// pluginsFor returns what the plugins of a job need to connect.
func (a *jobAPI) pluginsFor(jobID string) plugin.Job {
	common := a.services.Saved.Plugins()
	common.ID = jobID
	common.Log = a.Log.With("job", jobID)
	return common
}
