package node

import (
	"context"
	"strings"

	"seikan/appliance/api"
	"seikan/db/state"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/manage/submit"
	"seikan/engine/plugin"
	consoleapi "seikan/web/api"
)

// consoleControl implements consoleapi.Control.
type consoleControl struct{ s *Server }

var _ consoleapi.Control = consoleControl{}

// Plugins implements consoleapi.Control.
func (c consoleControl) Plugins() plugin.Job { return c.s.services.Jobs.Host.Plugins() }

// Services implements consoleapi.Control.
func (c consoleControl) Services() consoleapi.Services { return c.s.services }

// Submit implements consoleapi.Control.
func (c consoleControl) Submit(ctx context.Context, j *submit.Job) (string, error) {
	row, err := c.s.services.Jobs.Submit(ctx, j)
	return row.ID, err
}

// File implements consoleapi.Control.
func (c consoleControl) File(ctx context.Context, id string) (*job.File, error) {
	return c.s.services.Jobs.File(ctx, id)
}

// Stop implements consoleapi.Control.
func (c consoleControl) Stop(ctx context.Context, id string, savepoint bool) error {
	return restBackend(c).Stop(ctx, id, savepoint)
}

// Drain implements consoleapi.Control.
func (c consoleControl) Drain(ctx context.Context, node string, on bool) error {
	_, err := c.s.placement.drainNode(ctx, api.NodeRequest{Node: node, On: on})
	return err
}

// SetTags implements consoleapi.Control.
func (c consoleControl) SetTags(ctx context.Context, node string, tags map[string]string) error {
	_, err := c.s.placement.tagNode(ctx, api.NodeRequest{Node: node, Tags: tags})
	return err
}

// Remove implements consoleapi.Control.
func (c consoleControl) Remove(ctx context.Context, node string) error {
	_, err := c.s.clusterAPI.removeNode(ctx, api.NodeRequest{Node: node})
	return err
}

// MakeMaster implements consoleapi.Control.
func (c consoleControl) MakeMaster(ctx context.Context, node string) error {
	_, err := c.s.clusterAPI.transfer(ctx, api.NodeRequest{Node: node})
	return err
}

// opened reads the stored file of a job with its secrets.
func (a *jobAPI) opened(row state.Job) (*job.File, error) {
	sealer := a.keys.Sealer.Load()
	if sealer == nil && strings.Contains(row.Text, job.Sealed) {
		return nil, a.keys.MissingError()
	}
	var open func(*conf.Node) (*conf.Node, error)
	if sealer != nil {
		open = sealer.Open
	}
	return submit.ParseStored(row, open)
}
