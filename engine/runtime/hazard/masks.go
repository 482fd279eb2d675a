package hazard

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"seikan/db/state"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/notekey"
	"seikan/engine/foundation/release"
	"seikan/engine/foundation/report"
	"seikan/engine/plan"
	"seikan/engine/plugin/feed"
	"seikan/engine/plugin/incremental"
)

// This file protects masked columns in any kind of target. A run notes its masks in the state. The note of a column stays until
// the same job masks it again, or a run is admitted that writes it in clear. A SQL target has a record as well (masks_records.go).

// mask is an entry of notekey.Masks: the columns that are masked in a target, see plan.Pipeline.ColumnsAt. It is a stored format.
type mask struct {
	Columns []string    `json:"columns"`
	Source  feed.Origin `json:"source"`
	Target  maskTarget  `json:"target,omitzero"`
	Owner   string      `json:"owner,omitempty"` // see incremental.Owner; "" if the run is its own job
	Stream  bool        `json:"stream,omitempty"`
}

// exposure is a set of masked columns that the run writes in clear.
type exposure struct {
	route   *maskRoute
	job     string // the run that has masked them
	columns []string
	outcome exposureOutcome
}

type exposureOutcome uint8

const (
	exposureAllowed exposureOutcome = iota
	exposureReported
	exposureRefused
)

// maskFacts are the masks of the run and of the others.
type maskFacts struct {
	routes    []*maskRoute
	own       []mask
	exposures []exposure
	remaining map[string][]mask // by run, the notes that change if this run is admitted
}

func (g *Guard) gatherMasks(ctx context.Context, targets []target, waits bool) (f maskFacts, _ error) {
	if !g.Plan.Has(release.Feeds) { // an older node would not keep the notes current
		return f, nil
	}
	noted, err := g.notedMasks(ctx)
	if err != nil {
		return f, err
	}
	if f.routes, err = g.maskRoutes(ctx, noted, recordedMasks(targets), waits); err != nil {
		return f, err
	}
	f.remaining = map[string][]mask{}
	for _, route := range f.routes {
		if route.own.Columns != nil {
			f.own = append(f.own, route.own)
		}
		for _, job := range slices.Sorted(maps.Keys(noted)) {
			for i, m := range noted[job] {
				if !route.continues(m) {
					continue
				}
				ended, err := g.meetMask(ctx, &f, exposure{route: route, job: job}, m)
				if err != nil {
					return f, err
				}
				if len(ended) > 0 {
					noted[job][i].Columns = without(m.Columns, ended)
					f.remaining[job] = noted[job]
				}
			}
		}
		if err := g.meetRecordedMasks(ctx, &f, route); err != nil {
			return f, err
		}
	}
	return f, nil
}

// meetMask adds the exposure of a mask to the facts, if there is one. It returns the columns whose note ends with this run.
func (g *Guard) meetMask(ctx context.Context, f *maskFacts, e exposure, m mask) (ended []string, err error) {
	if m.Owner == e.route.own.Owner {
		ended = common(m.Columns, e.route.own.Columns)
	}
	if e.columns = common(m.Columns, e.route.inClear); len(e.columns) == 0 {
		return ended, nil
	}
	if e.outcome, err = g.judgeExposure(ctx, e, m); err != nil {
		return nil, err
	}
	f.expose(e)
	if g.Jobs == nil {
		return append(ended, e.columns...), nil
	}
	run, err := g.Jobs.Job(ctx, e.job)
	if stillMasks := err == nil && !run.Status.Ended() && e.job != g.JobID; stillMasks {
		return ended, nil
	}
	if err != nil && !errors.Is(err, state.ErrNotFound) {
		return nil, err
	}
	return append(ended, e.columns...), nil
}

// expose adds the columns of an exposure that the facts lack, because a note and a record may say the same.
func (f *maskFacts) expose(e exposure) {
	for _, known := range slices.Backward(f.exposures) {
		if known.route != e.route {
			break
		}
		if known.job == e.job {
			e.columns = without(e.columns, known.columns)
		}
	}
	if len(e.columns) > 0 {
		f.exposures = append(f.exposures, e)
	}
}

func (g *Guard) judgeExposure(ctx context.Context, e exposure, m mask) (exposureOutcome, error) {
	isOwn := e.job == g.JobID || (m.Owner != "" && m.Owner == e.route.own.Owner)
	isEditedFile := isOwn && !g.Intent.Copy
	consents := g.Intent.Confirmed || (g.Intent.StartsOver && !g.Intent.Copy)
	feedsDecide := m.Stream && g.Plan.Env.Streaming && (e.route.hasStreams || e.job == g.JobID)
	switch {
	case isEditedFile, consents, feedsDecide, e.route.isEmpty(ctx, g.Intent):
		return exposureAllowed, nil
	case isOwn, g.Jobs == nil:
		return exposureRefused, nil
	}
	if isNew, err := g.isNew(ctx); err != nil || !isNew {
		return exposureReported, err
	}
	_, hasRun, err := g.Jobs.LastRun(ctx, cmp.Or(g.Name, g.TrialOf), g.File, state.EndedRuns, state.EffectiveRuns)
	if hasRun {
		return exposureReported, nil
	}
	return exposureRefused, err
}

// maskOwner returns mask.Owner.
func (g *Guard) maskOwner() string {
	name := cmp.Or(g.Name, g.TrialOf)
	if name+g.File == "" {
		return ""
	}
	return incremental.Owner(name, g.File)
}

// notedMasks returns the masks of all runs, by their IDs.
func (g *Guard) notedMasks(ctx context.Context) (map[string][]mask, error) {
	if g.Jobs == nil {
		return nil, nil
	}
	texts, err := g.Jobs.Masks(ctx)
	if err != nil {
		return nil, fmt.Errorf("find the masks of other jobs: %w", err)
	}
	noted := map[string][]mask{}
	for job, text := range texts {
		var masks []mask
		if err := json.Unmarshal([]byte(text), &masks); err != nil {
			return nil, fmt.Errorf("read the masks of job %s: %w", job, err)
		}
		noted[job] = masks
	}
	return noted, nil
}

// refusals returns the first refused exposure, together with the others of the same masking run.
func (f maskFacts) refusals(intent Intent) []Hazard {
	var first *exposure
	var columns []string
	for _, e := range f.exposures {
		if e.outcome != exposureRefused || (first != nil && e.job != first.job) {
			continue
		}
		first = cmp.Or(first, &e)
		for _, column := range e.columns {
			columns = append(columns, strings.TrimPrefix(e.route.source.Path.Table+"."+column, "."))
		}
	}
	if first == nil {
		return nil
	}
	remedy := advice.New("mask the same columns, or choose another target; to stop masking, %s", startOver)
	if intent.Copy {
		remedy = advice.New("repeat its --mask, or add --yes to stop masking")
	}
	d := decision{target: target{pipeline: first.route.pipeline, sink: first.route.sink()}}
	d.add(Exposure, Refusal,
		advice.New("job %s masks %s in the target, and this job would write the values in clear", shown(first.job), list(columns)), remedy)
	return d.hazards
}

// noteMasks precedes the save modes. It reports the exposures, and brings the notes of all runs up to date.
func (g *Guard) noteMasks(ctx context.Context) error {
	f := g.found.masks
	differences := map[*plan.Pipeline][]report.Difference{}
	for _, e := range f.exposures {
		if e.outcome == exposureReported {
			differences[e.route.pipeline] = append(differences[e.route.pipeline], e.differences()...)
		}
	}
	for p, found := range differences {
		if err := g.Jobs.AddSaveModeDifferences(ctx, g.JobID, int64(p.ID), found); err != nil {
			return err
		}
	}
	notes := maps.Clone(f.remaining)
	if f.own != nil {
		notes[g.JobID] = f.own
	}
	texts := map[string]string{}
	for job, masks := range notes {
		masks = slices.DeleteFunc(slices.Clone(masks), func(m mask) bool { return len(m.Columns) == 0 })
		texts[job] = ""
		if len(masks) == 0 {
			continue
		}
		text, err := json.Marshal(masks)
		if err != nil {
			return err
		}
		texts[job] = string(text)
	}
	return g.Jobs.SetNotesOf(ctx, notekey.Masks(), texts)
}

// differences pass a strict job, because a job that has run before must keep running.
func (e exposure) differences() (all []report.Difference) {
	for _, column := range e.columns {
		all = append(all, report.Difference{
			Code:   report.SchemaDiffers,
			Table:  e.route.table().Table,
			Column: column,
			Strict: report.PassesStrict,
			Cause:  "another job masks this column in the target, and this job writes its values in clear",
			Remedy: "mask the same columns in both jobs, or choose another target",
		}.Counted("the masks of job %s", shown(e.job)))
	}
	return all
}

func common(list, other []string) []string {
	return slices.DeleteFunc(slices.Clone(list), func(s string) bool { return !slices.Contains(other, s) })
}
