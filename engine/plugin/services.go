package plugin

import (
	"context"
	"encoding/json"

	"seikan/engine/foundation/release"
	"seikan/engine/foundation/report"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin/connpool"
	"seikan/engine/plugin/pathguard"
)

// Services are what a node, or local mode, offers to the plugins of any job. They do not depend on the job file.
type Services struct {
	// FindConnection returns the plugin and the options of a named connection. nil finds none.
	FindConnection func(ctx context.Context, name string) (*option.Spec, *conf.Node, error)
	// HashKey returns the secret with which a Masker hashes values, and creates it at the first call in a cluster or a local
	// state. It may be nil.
	HashKey func(ctx context.Context) ([]byte, error)
	// ReadUpload returns a file that was uploaded to the cluster, by its path in the job. It is nil without a cluster.
	ReadUpload func(ctx context.Context, path string) ([]byte, error)
	// Connections shares connections between tasks and keeps them open for the next job. A plugin
	// with connections that are slow to open takes them from here. nil shares and keeps none.
	Connections *connpool.Pool
	// Guard refuses the node's own configuration, keys and state. A plugin that opens local files
	// asks it about each path first. The zero Guard allows every path: on the command line a job
	// has the rights of the person who runs it.
	Guard pathguard.Paths
	// StateDirs hold the state of local mode. No save mode may delete them.
	StateDirs []string
	// Surveys indicates that a source may read its tables once in advance, to choose types by their values. A cluster does not
	// allow that, because each node plans the job, and all must find the same types.
	Surveys bool
}

// EarlierRuns reads what the state of the node knows about one job.
type EarlierRuns struct {
	// Identity returns what all submits of the same job have in common: its name, or else the path of its file. It
	// returns "" for a job with neither. Identity is nil while a file is only checked.
	Identity func(ctx context.Context) (string, error)
	// Saved returns the state of a pipeline's enumerator in the checkpoint from which the job continues, or nil if
	// there is none. Saved is nil while a file is only checked.
	Saved func(ctx context.Context, pipeline int) (*State, error)
	// LastSaved is Saved for the run whose targets are compared or repaired. It is nil in any other plan.
	LastSaved func(ctx context.Context, pipeline int) (*State, error)
	// HandedOver has an element for each source that SeaTunnel has begun to read, and is nil for other jobs. The elements are nil
	// in the plan that checks the savepoint. See Job.HandedPosition.
	HandedOver []json.RawMessage
	// AcceptedSchemas returns what earlier runs of a batch job have written, for a pipeline. It is nil unless the plan is for a run.
	AcceptedSchemas func(ctx context.Context, pipeline int) (AcceptedSchemas, error)
	// JobNotes are the notes of the run. Get returns what any run of the same job has last set. JobNotes is nil
	// while a file is only checked. In the plan of a comparison or a repair, Set has no effect.
	JobNotes Notes
	// OldTableNames reports whether this run or an earlier one lacks release.QueryTableNames. It may be nil; see Job.KeepsTableNames.
	OldTableNames func(ctx context.Context) (bool, error)
	// Announced knows the predictions that the run need not warn of. It may be nil.
	Announced report.Announcements
	// RanWithout reports whether an earlier run lacked a feature. It may be nil; see Job.Predates.
	RanWithout func(ctx context.Context, f release.Feature) (bool, error)
}

// UploadPrefix begins the paths of Services.ReadUpload.
const UploadPrefix = "upload:"
