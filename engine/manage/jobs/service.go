// Package jobs has the operations on jobs, once for local mode and for a node: planning, submitting, stopping, restoring,
// comparing, repairing and retrying rejected rows. Local commands call [Service] in their own process. The commands for a
// cluster, REST and the console call it on a node.
//
// Start reading at plan.go, which is the only place that fills a plugin.Job and calls plan.Build. submit.go records and restores
// runs, control.go passes requests to them, and inspect.go reads and corrects their targets. hazards.go shows a front end what the
// guard of a run has found.
//
// A guard must never be left to a front end. A repair or a retry must never write what the present version of the job
// excludes or masks, or overwrite the targets of a job that was cut over.
package jobs

import (
	"context"
	"log/slog"
	"time"

	"seikan/db/state"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/storage"
)

// Service carries out the operations on jobs. The zero Service can plan a file that needs nothing of its host.
type Service struct {
	// State and Blobs are nil if no job has run on this host. Only files can then be planned and inspected.
	State *state.Jobs
	Blobs storage.Store
	// Cluster is nil in local mode.
	Cluster Cluster
	Host    Host
	// WithSeaTunnelStorage calls use with SeaTunnel's checkpoint storage, if there is one. If it is nil, that storage is Blobs.
	WithSeaTunnelStorage func(ctx context.Context, use func(storage.Store) error) error

	Seal  func(*conf.Node) (*conf.Node, error) // protects the secrets of a file before it is stored
	Open  func(state.Job) (*job.File, error)   // reads a stored file, with its secrets if Seal has kept them
	NewID func() string
	Log   *slog.Logger
}

// Host is what a machine provides to plugins. plugin.Job describes the fields.
type Host struct {
	plugin.Services

	// ExistingHashKey replaces HashKey in an Inspection, because a new key cannot match the hashes in a target.
	ExistingHashKey func(context.Context) ([]byte, error)
	// Compatibility returns the choice of the installation. It may be nil.
	Compatibility func() (plugin.Compatibility, error)
}

func (h Host) compatibility() (plugin.Compatibility, error) {
	if h.Compatibility == nil {
		return plugin.Compatibility{}, nil
	}
	return h.Compatibility()
}

// FindConnection is the type of plugin.Services.FindConnection.
type FindConnection = func(ctx context.Context, name string) (*option.Spec, *conf.Node, error)

// Cluster is what a node adds to local mode.
type Cluster interface {
	// OldestRelease returns the release of the oldest member. It fails if that member would ignore one of the options.
	OldestRelease(ctx context.Context, options []option.Addition) (string, error)
	// CheckRoom returns an error if the state cannot take another job.
	CheckRoom(ctx context.Context) error
	// ConnectionsOf finds the named connections that a run may use, whoever asks.
	ConnectionsOf(jobID string) FindConnection
	// Node returns the state.Submit.Node of the jobs that are submitted here.
	Node() string
	// HasAllFiles reports whether the files of all nodes are on this host.
	HasAllFiles() bool
	// RanBefore reports whether the history has a run that was submitted before a time, for the name or the file of a job.
	RanBefore(ctx context.Context, job string, before time.Time) (bool, error)
	// Wake tells the master of a change.
	Wake(ctx context.Context)
	// Enter attributes a crash to a job until leave is called.
	Enter(jobID string) (leave func())
	// Explain adds to an error what the node's confinement has to do with it. It returns nil for nil.
	Explain(err error) error
}

// File returns the file of a run, if the caller of ctx may use it.
func (s *Service) File(ctx context.Context, jobID string) (*job.File, error) {
	row, err := s.permittedRun(ctx, jobID)
	if err != nil {
		return nil, err
	}
	return s.Open(row)
}

func (s *Service) permittedRun(ctx context.Context, jobID string) (state.Job, error) {
	if err := s.State.CheckRun(ctx, jobID); err != nil {
		return state.Job{}, err
	}
	return s.State.Job(ctx, jobID)
}
