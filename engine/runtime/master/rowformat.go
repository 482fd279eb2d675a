package master

import (
	"encoding/json"
	"errors"
	"fmt"
)

// A plan summary and a placement are stored as JSON with their own version, beside that of the schema. The
// version is raised only for changes that older programs would misunderstand, and such a format is written only
// once all members can read it (db/DESIGN.md, "Upgrading"). Added fields need no new version. Rows without a
// version have version 1.
const (
	PlanSummaryVersion = 1
	PlacementVersion   = 1 // of each location; node, incarnation and addr mean the same in every version
)

// ErrNewer indicates that a row is intact but has a version this program does not know.
var ErrNewer = errors.New("written by a newer version")

func newerVersionError(what string, version, known int) error {
	return fmt.Errorf("%s has version %d, and this node reads up to %d: %w; transfer leadership to a newer node (seikan cluster transfer), or upgrade this one",
		what, version, known, ErrNewer)
}

// encode returns the summary as it is stored in the job's row, in state.Job.Shape.
func (s *PlanSummary) encode() string {
	s.Version = PlanSummaryVersion
	b, err := json.Marshal(s)
	if err != nil {
		panic("master: a shape is always JSON: " + err.Error())
	}
	return string(b)
}

// ReadPlanSummary decodes the plan summary stored in a job's row. The error may be ErrNewer.
func ReadPlanSummary(text string) (*PlanSummary, error) {
	s := &PlanSummary{}
	err := json.Unmarshal([]byte(text), s)
	if err == nil && s.Version <= PlanSummaryVersion {
		return s, nil
	}
	var v struct{ Version int }
	if json.Unmarshal([]byte(text), &v) == nil && v.Version > PlanSummaryVersion { // fields may have other types
		return nil, newerVersionError("the stored plan summary", v.Version, PlanSummaryVersion)
	}
	return nil, fmt.Errorf("the stored plan summary: %w", err)
}

// readPlacement decodes where a pipeline's tasks run. With ErrNewer the locations are still returned, so that
// running tasks are left alone.
func readPlacement(pipeline int64, text string) (Placement, error) {
	out := Placement{}
	if text == "" {
		return out, nil
	}
	var stored map[string]struct {
		TaskLocation
		Version int `json:"version"`
	}
	what := fmt.Sprintf("the stored placement of pipeline %d", pipeline)
	if err := json.Unmarshal([]byte(text), &stored); err != nil {
		return out, fmt.Errorf("%s: %w", what, err)
	}
	var err error
	for name, at := range stored {
		if at.Version > PlacementVersion {
			err = newerVersionError(what, at.Version, PlacementVersion)
		}
		out[name] = at.TaskLocation
	}
	return out, err
}
