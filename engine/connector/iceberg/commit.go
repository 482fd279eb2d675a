package iceberg

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"

	ice "github.com/apache/iceberg-go"

	"seikan/engine/connector/iceberg/catalog"
	"seikan/engine/connector/iceberg/table"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

const (
	commitVersion = 1
	keepVersion   = 2 // of a commit that only keeps its files, see withhold.go
)

// commit is what one writer has prepared for a table at a checkpoint.
type commit struct {
	Stream     string `json:"stream"`
	Checkpoint int64  `json:"checkpoint"`
	Time       int64  `json:"time"`
	Steps      []step `json:"steps,omitempty"`
	// Withheld is the provisional checkpoint that ended the steps, if any. It orders the changes of a split that has moved to
	// another writer.
	Withheld int64 `json:"withheld,omitempty"`
	// Target is zero before release 0.6.0, and if the writer has not loaded the table.
	Target commitTarget `json:"target,omitzero"`
}

// order returns the checkpoint that ended the steps.
func (c commit) order() int64 { return cmp.Or(c.Withheld, c.Checkpoint) }

// step is a run of rows with one schema and key, or an action.
type step struct {
	table.Changes
	ID           string              `json:"id,omitempty"`             // begins the names of its files
	Table        string              `json:"table,omitempty"`          // UUID
	LastColumnID int                 `json:"last_column_id,omitempty"` // the columns up to this one are backfilled first
	Pass         int                 `json:"pass,omitempty"`           // of appended rows, see record.Batch.Pass
	Action       *record.TableAction `json:"action,omitempty"`
}

const intentSuffix, logSuffix = ".intent", ".keys"

// workDir has the files that are not part of the table. Iceberg's removal of orphan files skips names with a leading underscore.
func workDir(t *catalog.Table) string { return t.Location + "/_seikan" }

func digest(values ...any) string {
	return fmt.Sprintf("%.8x", sha256.Sum256(fmt.Appendln(nil, values...)))
}

// streamOf identifies a sequence of checkpoints.
func streamOf(task plugin.Task) string { return digest(task.RunID, task.Pipeline, task.Action) }

// Each commit sets a table property with its checkpoint and time. Unlike a snapshot's summary, it outlasts compaction and expiry.
const (
	markerProperty = "seikan.committed."
	// horizonProperty has the newest time of the markers that were removed to stay below maxMarkers.
	horizonProperty = "seikan.committed-horizon"
	maxMarkers      = 100
)

func parseMarker(text string) (checkpoint, at int64) {
	_, _ = fmt.Sscan(text, &checkpoint, &at) // both are 0 without a marker
	return checkpoint, at
}

// unapplied returns the commits that a table does not have, oldest first.
func unapplied(properties ice.Properties, commits []commit) (out []commit, _ error) {
	for _, c := range commits {
		done, _ := parseMarker(properties[markerProperty+c.Stream])
		if done == 0 && c.Time <= int64(properties.GetInt(horizonProperty, 0)) {
			return nil, retry.Permanent(fmt.Errorf("checkpoint %d is in doubt, because more than %d other runs have written to the table since; compare the table with its source, and start a new job", c.Checkpoint, maxMarkers))
		}
		if c.Checkpoint > done {
			out = append(out, c)
		}
	}
	slices.SortStableFunc(out, func(a, b commit) int { return cmp.Compare(a.order(), b.order()) })
	return out, nil
}

// markers returns the changes of a table's properties that record commits.
func markers(properties ice.Properties, commits []commit) ice.Properties {
	out := ice.Properties{}
	for _, c := range commits {
		key := markerProperty + c.Stream
		done, at := parseMarker(out.Get(key, properties[key]))
		out[key] = fmt.Sprint(max(done, c.Checkpoint), max(at, c.Time))
	}
	timeOf := func(key string) int64 {
		_, at := parseMarker(properties[key])
		return at
	}
	others := slices.DeleteFunc(slices.Collect(maps.Keys(properties)), func(key string) bool { return !strings.HasPrefix(key, markerProperty) || out[key] != "" })
	if len(others) > maxMarkers {
		oldest := slices.MinFunc(others, func(a, b string) int { return cmp.Compare(timeOf(a), timeOf(b)) })
		out[oldest], out[horizonProperty] = "", fmt.Sprint(max(timeOf(oldest), int64(properties.GetInt(horizonProperty, 0))))
	}
	return out
}
