package node

import (
	"context"
	"path/filepath"
	"time"

	"seikan/appliance/api"
	"seikan/appliance/unit"
	"seikan/db/state"
	"seikan/db/views"
	"seikan/engine/jobfile/option"
	"seikan/engine/manage/jobs"
	"seikan/engine/plugin"
)

// startJobService gives the job service what it needs of the node, once the store is open.
func (s *Server) startJobService() {
	*s.services.Jobs = jobs.Service{
		State:   s.jobs,
		Blobs:   s.Blobs,
		Cluster: jobCluster{s},
		Host: jobs.Host{
			Services: plugin.Services{
				Guard:          s.jobAPI.private,
				Connections:    s.jobAPI.warm,
				FindConnection: s.services.Connections.Find,
				ReadUpload:     s.services.Uploads.Read,
				HashKey:        s.services.HashKey.Key,
			},
			ExistingHashKey: s.services.HashKey.Existing,
			Compatibility:   func() (plugin.Compatibility, error) { return plugin.Compatibility{Forms: s.Config.Compatibility}, nil },
		},
		Seal:  s.jobAPI.gate.sealWith(s.keys),
		Open:  s.jobAPI.opened,
		NewID: s.jobAPI.ids.Next,
		Log:   s.Log,
	}
}

// jobCluster implements jobs.Cluster.
type jobCluster struct{ s *Server }

func (c jobCluster) OldestRelease(ctx context.Context, options []option.Addition) (string, error) {
	oldest, err := c.s.jobAPI.gate.oldest(ctx)
	if err != nil {
		return "", err
	}
	return oldest.release, oldest.admit(options)
}

func (c jobCluster) CheckRoom(ctx context.Context) error {
	err := c.s.jobAPI.refuses(ctx)
	if err != nil {
		c.s.figures.pool.reject()
	}
	return err
}

func (c jobCluster) ConnectionsOf(jobID string) jobs.FindConnection {
	return c.s.services.Connections.FindFor(jobID)
}

func (c jobCluster) RanBefore(ctx context.Context, job string, before time.Time) (bool, error) {
	return views.RanBefore(ctx, filepath.Join(c.s.Config.StateDir, views.File), job, before)
}

func (c jobCluster) Node() string              { return c.s.submitNode() }
func (c jobCluster) HasAllFiles() bool         { return c.s.hasOneHost() }
func (c jobCluster) Wake(ctx context.Context)  { c.s.jobAPI.wakeMaster(ctx) }
func (c jobCluster) Enter(jobID string) func() { return c.s.crashes.Enter(jobID) }
func (c jobCluster) Explain(err error) error   { return unit.Explain(err) }

func (s *Server) resync(ctx context.Context, q api.ResyncRequest) (state.Resync, error) {
	return s.services.Jobs.Resync(ctx, q.ID, q.Table, q.Prune)
}

func (s *Server) cutOver(ctx context.Context, q api.CutoverRequest) (state.Cutover, error) {
	return s.services.Jobs.CutOver(ctx, q.ID, q.CutoverOptions)
}
