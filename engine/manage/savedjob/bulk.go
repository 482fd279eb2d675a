package savedjob

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"seikan/db/state"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/foundation/release"
	"seikan/engine/jobfile/option"
	"seikan/engine/manage/submit"
)

// The actions that only a BulkAction has.
const (
	AddLabel = "label"
	Remove   = "remove"
)

// bulkWithin is how long a bulk action keeps turning to further jobs, where each of them needs work of its own.
const bulkWithin = 5 * time.Second

var validBulkID = lazyregexp.New(`^[\w-]{1,64}$`)

// BulkAction is something to do with several saved jobs. Names, Label or Filter chooses them. To act on exactly the jobs that a
// user has seen, send the names that a dry run has returned.
type BulkAction struct {
	Action string `json:"action"` // pause, resume, run, label or remove
	// Names choose jobs by name. Pause skips those that are paused, and resume those that are not.
	Names  []string `json:"names,omitempty"`
	Label  string   `json:"label,omitempty"` // chooses the jobs that have it
	Filter Filter   `json:"filter,omitzero"` // chooses the jobs that match now, as if they were named
	// Undo limits resume to the jobs that the pause with this ID has paused, and that nobody has resumed or paused since. By itself,
	// it chooses all of them.
	Undo string `json:"undo,omitempty"`
	// ID makes the request safe to repeat for a day: the answer is then what it has done. It has up to 64 letters, digits, _ and -.
	ID string `json:"id,omitempty"`
	// DryRun changes nothing. Its result lacks the refusals that only an attempt reveals.
	DryRun bool `json:"dry_run,omitempty"`
	Brief  bool `json:"brief,omitempty"` // leaves the jobs of the result empty, which is faster

	SkipPaused bool   `json:"skip_paused,omitempty"` // run skips all paused jobs, and not only continuous ones
	NewLabel   string `json:"new_label,omitempty"`   // that the action label adds
	KeepSlot   bool   `json:"keep_slot,omitempty"`   // as for the removal of one job
	Purge      bool   `json:"purge,omitempty"`       // likewise
	// Reviewed are the removals that dry runs have returned. Only these jobs are removed, and only if that releases nothing else. A
	// further dry run takes them for gone.
	Reviewed []JobRemoval `json:"reviewed,omitempty"`
}

// BulkResult says what a BulkAction has done with each job, or would do.
type BulkResult struct {
	Changed []string     `json:"changed"` // the names of the jobs to which it was applied
	Jobs    []Job        `json:"jobs"`    // those of them that exist
	Skipped []SkippedJob `json:"skipped"`
	// PauseID undoes this pause. A pause has none until all nodes run release 0.6.0.
	PauseID string `json:"pause_id,omitempty"`
	// Effects say by name what a dry run of pause, resume or run expects of each job: stops (with a savepoint), skips_starts,
	// awaits_trigger, starts (a new run), appends (a new run whose target keeps the rows of earlier ones) or resumes (its last run).
	Effects  map[string]string `json:"effects,omitempty"`
	Removals []JobRemoval      `json:"removals,omitempty"`
	// Remaining are the jobs that remove has had no time for. Send the request again with these names.
	Remaining []string `json:"remaining,omitempty"`
}

// SkippedJob is a job to which an action does not apply.
type SkippedJob struct {
	Name   string `json:"name"`
	Reason string `json:"reason"`
	// Code is not_saved, manual, paused, not_paused, other_pause, running, follows, paused_continuous, labeled, not_reviewed or
	// group, and absent for another reason.
	Code string `json:"code,omitempty"`

	ReasonParts advice.Packed `json:"-"`
}

func (r *BulkResult) skip(name, code string, reason error) {
	r.Skipped = append(r.Skipped, SkippedJob{Name: name, Reason: reason.Error(), Code: code, ReasonParts: advice.Pack(reason)})
}

// Add adds the result for other jobs, such as those that have remained.
func (r *BulkResult) Add(more BulkResult) {
	r.Changed = append(r.Changed, more.Changed...)
	r.Jobs = append(r.Jobs, more.Jobs...)
	r.Skipped = append(r.Skipped, more.Skipped...)
	r.Removals = append(r.Removals, more.Removals...)
	r.Remaining = more.Remaining
}

func emptyResult() BulkResult {
	return BulkResult{Changed: []string{}, Jobs: []Job{}, Skipped: []SkippedJob{}}
}

var notSaved = advice.Text("it is not saved")

// ActOnMany applies an action to each chosen job, and skips those to which it does not apply. Except for removals, all jobs change
// in one write. It returns state.ErrNotFound if no job has the Label, or if there is nothing to Undo.
func (v *Service) ActOnMany(ctx context.Context, a BulkAction) (BulkResult, error) {
	if err := a.check(); err != nil {
		return BulkResult{}, err
	}
	if a.Action == Remove {
		return v.removeMany(ctx, a)
	}
	out, err := v.changeMany(ctx, a)
	if err == nil && a.DryRun {
		err = v.predict(ctx, a, &out)
	}
	if err == nil && !a.DryRun && (a.Action == Run || a.Action == Resume) {
		err = v.startMany(ctx, a, &out)
	}
	if err != nil || a.Brief {
		return out, err
	}
	byName, err := v.jobsByName(ctx)
	for _, name := range out.Changed {
		if j, exists := byName[name]; exists {
			out.Jobs = append(out.Jobs, j)
		}
	}
	return out, err
}

func (a BulkAction) check() error {
	hasFilter := a.Filter != Filter{}
	choosesByRule := a.Label != "" || hasFilter
	switch {
	case !slices.Contains([]string{Pause, Resume, Run, AddLabel, Remove}, a.Action):
		return submit.Invalid("action: expected pause, resume, run, label or remove, not %.70q", a.Action)
	case a.ID != "" && !validBulkID.MatchString(a.ID):
		return submit.Invalid("id: expected up to 64 letters, digits, _ and -")
	case a.Undo != "" && a.Action != Resume:
		return submit.Invalid("only the action resume can undo a pause")
	case a.Action != Remove && (a.KeepSlot || a.Purge || len(a.Reviewed) > 0):
		return submit.Invalid("keep_slot, purge and reviewed belong to the action remove")
	case (a.Action == AddLabel) != (a.NewLabel != ""):
		return submit.Invalid("new_label: expected a label for the action label, and none for another action")
	case a.Action == Remove && !a.DryRun && (choosesByRule || len(a.Reviewed) == 0):
		return submit.Invalid("a removal needs a review: send it with dry_run, and then send its removals as reviewed, without label and filter")
	case !choosesByRule && len(a.Names)+len(a.Reviewed) == 0 && a.Undo == "":
		return submit.Invalid("expected the names of the jobs, their label, or a filter")
	case (choosesByRule && len(a.Names) > 0) || (a.Label != "" && hasFilter):
		return submit.Invalid("expected only one of names, label and filter")
	case a.Action == AddLabel:
		return cmp.Or(Settings{Labels: &[]string{a.NewLabel}}.applyLabels(new(state.SavedJob)), a.Filter.Check())
	}
	return a.Filter.Check()
}

// choose returns the names of the jobs that an action is for, sorted.
func (v *Service) choose(ctx context.Context, a BulkAction) (names []string, err error) {
	switch {
	case len(a.Names) > 0:
		names = slices.Clone(a.Names)
	case a.Filter != Filter{}:
		names, err = v.Select(ctx, a.Filter)
	case a.Label != "":
		names, err = v.namesOf(ctx, func(s state.SavedJob) bool { return slices.Contains(s.LabelList(), a.Label) })
		if err == nil && len(names) == 0 {
			err = fmt.Errorf("saved jobs with the label %.70q: %w", a.Label, state.ErrNotFound)
		}
	case a.Undo != "":
		names, err = v.pausedBy(ctx, a.Undo)
	default:
		for _, r := range a.Reviewed {
			names = append(names, r.Name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names), err
}

func (v *Service) namesOf(ctx context.Context, matches func(state.SavedJob) bool) (names []string, _ error) {
	all, err := v.Jobs.SavedJobHeads(ctx)
	for _, s := range all {
		if matches(s) {
			names = append(names, s.Name)
		}
	}
	return names, err
}

// pausedBy returns the jobs that a bulk pause keeps paused. While its record lasts, it adds those that it has paused once, so that
// the user learns why they are left out.
func (v *Service) pausedBy(ctx context.Context, id string) ([]string, error) {
	names, err := v.namesOf(ctx, func(s state.SavedJob) bool { return s.PauseID == id })
	if err != nil {
		return nil, err
	}
	records, err := v.Jobs.BulkRecords(ctx, id)
	if err != nil {
		return nil, err
	}
	pause, err := resultOf(slices.DeleteFunc(records, func(r state.BulkRecord) bool { return r.Action != Pause }))
	names = append(names, pause.Changed...)
	if err == nil && len(names) == 0 {
		err = fmt.Errorf("jobs that the pause %.70q keeps paused: %w", id, state.ErrNotFound)
	}
	return names, err
}

// recorded returns what earlier requests with the ID of an action have done.
func (v *Service) recorded(ctx context.Context, a BulkAction) (out BulkResult, found bool, err error) {
	if a.ID == "" || a.DryRun {
		return emptyResult(), false, nil
	}
	records, err := v.Jobs.BulkRecords(ctx, a.ID)
	if err != nil {
		return out, false, err
	}
	by, _ := state.ActorOf(ctx)
	if slices.ContainsFunc(records, func(r state.BulkRecord) bool { return r.Actor != by.Name || !a.repeats(r) }) {
		return out, false, submit.Conflict("the ID %s belongs to another request; choose a new one", a.ID)
	}
	out, err = resultOf(records)
	return out, len(records) > 0, err
}

func resultOf(records []state.BulkRecord) (BulkResult, error) {
	out := emptyResult()
	for _, r := range records {
		var part BulkResult
		if err := json.Unmarshal([]byte(r.Result), &part); err != nil {
			return out, fmt.Errorf("read the result of bulk action %s: %w", r.ID, err)
		}
		out.Add(part)
		out.PauseID = part.PauseID
	}
	return out, nil
}

// record returns what to store with the write of a result. It is zero for a request without an ID.
func (a BulkAction) record(ctx context.Context, result BulkResult) state.BulkRecord {
	if a.ID == "" {
		return state.BulkRecord{}
	}
	by, _ := state.ActorOf(ctx)
	text, _ := json.Marshal(storedResult{result, a.digest()}) // texts and numbers cannot fail
	return state.BulkRecord{ID: a.ID, Action: a.Action, Actor: by.Name, Result: string(text)}
}

// changeMany records an action in all jobs at once, unless an earlier request has.
func (v *Service) changeMany(ctx context.Context, a BulkAction) (BulkResult, error) {
	out, found, err := v.recorded(ctx, a)
	if err != nil || found {
		return out, err
	}
	names, err := v.choose(ctx, a)
	if err != nil {
		return out, err
	}
	d := bulkDecision{BulkAction: a, caller: state.CallerOf(ctx)}
	if a.Action == Run {
		if d.all, err = v.jobsByName(ctx); err != nil {
			return out, err
		}
		depth := func(name string) int { return len(startersOf(d.all[name], d.all)) }
		slices.SortStableFunc(names, func(a, b string) int { return depth(a) - depth(b) }) // a start decides about the followers
	}
	undoable := []option.Addition{{Key: "undo", Owner: "a pause", Since: string(release.UndoablePauses)}}
	if a.Action == Pause && !a.DryRun && v.Admit(ctx, undoable) == nil {
		d.pauseID = cmp.Or(a.ID, v.NewID())
	}
	if a.DryRun {
		byName, err := v.Jobs.SavedJobBriefs(ctx, names)
		_, out = d.decide(names, byName)
		return out, err
	}
	out, err = state.ChangeSavedJobs(ctx, v.Jobs, a.ID, names, func(byName map[string]state.SavedJob) (state.BulkChange, BulkResult) {
		change, result := d.decide(names, byName)
		change.Record = a.record(ctx, result)
		return change, result
	})
	if !errors.Is(err, state.ErrRepeated) {
		return out, err
	}
	if out, found, err = v.recorded(ctx, a); err != nil || found {
		return out, err
	}
	return out, submit.Conflict("the action has taken effect, but its result is unknown while the cluster is being upgraded; look at the jobs")
}

func (v *Service) jobsByName(ctx context.Context) (map[string]Job, error) {
	all, err := List(ctx, v.Jobs, v.Now())
	byName := make(map[string]Job, len(all))
	for _, j := range all {
		byName[j.Name] = j
	}
	return byName, err
}

// bulkDecision is what a bulk action depends on, besides the rows of its jobs.
type bulkDecision struct {
	BulkAction
	caller  state.Caller
	pauseID string
	all     map[string]Job // only for Run
}

// decide returns the write for the named jobs, and its result. It follows applyAction.
func (d bulkDecision) decide(names []string, byName map[string]state.SavedJob) (state.BulkChange, BulkResult) {
	change := state.BulkChange{PauseID: d.pauseID}
	out := emptyResult()
	changed := map[string]bool{}
	for _, name := range names {
		s, exists := byName[name]
		if !exists {
			out.skip(name, "not_saved", notSaved)
			continue
		}
		if code, reason := d.whySkip(s, changed); reason != nil {
			out.skip(name, code, reason)
			continue
		}
		switch {
		case d.Action == AddLabel:
			if err := (Settings{Labels: new(append(s.LabelList(), d.NewLabel))}).applyLabels(&s); err != nil {
				out.skip(name, "", err)
				continue
			}
			change.Relabel = append(change.Relabel, s)
		case d.Action == Pause && !s.Paused:
			change.Pause = append(change.Pause, s)
			out.PauseID = d.pauseID
		case d.Action == Resume && s.Paused:
			change.Resume = append(change.Resume, s)
		}
		if d.Action == Run || (d.Action == Resume && s.Continuous) {
			change.Run = append(change.Run, s)
		}
		changed[name] = true
		out.Changed = append(out.Changed, name)
	}
	return change, out
}

// whySkip returns why the action does not apply to a job, or no reason. changed has the jobs before it to which it applies.
func (d bulkDecision) whySkip(s state.SavedJob, changed map[string]bool) (code string, reason error) {
	if err := d.caller.Check(s.Owned()); err != nil {
		return "group", err
	}
	named := d.Label == ""
	j := d.all[s.Name]
	switch {
	case d.Action == AddLabel && slices.Contains(s.LabelList(), d.NewLabel):
		return "labeled", advice.Text("it has the label already")
	case d.Action == AddLabel:
	case d.Action == Run && d.SkipPaused && s.Paused:
		return "paused", advice.Text("it is paused")
	case d.Action == Run && slices.ContainsFunc(startersOf(j, d.all), func(name string) bool { return changed[name] }):
		return "follows", advice.New("it starts when %s has finished", s.After)
	case d.Action == Run && s.Continuous && s.Paused: // running it would end the pause
		return "paused_continuous", advice.Text("it is continuous and paused; resume it")
	case d.Action == Run && j.running:
		return "running", advice.New("job %s is already running", s.Name)
	case d.Action == Run:
	case triggerOf(s) == Manual:
		return "manual", advice.New("job %s has no trigger to %s: it runs on request", s.Name, d.Action)
	case named && d.Action == Pause && s.Paused:
		return "paused", advice.Text("it is already paused")
	case (named || d.Undo != "") && d.Action == Resume && !s.Paused:
		return "not_paused", advice.Text("it is not paused")
	case d.Undo != "" && s.PauseID != d.Undo:
		return "other_pause", advice.Text("it was paused at another time")
	}
	return "", nil
}

// startersOf returns the jobs whose runs lead to a run of j, the nearest first. A paused job does not follow another.
func startersOf(j Job, byName map[string]Job) (names []string) {
	for ; j.After != "" && !j.Paused && !slices.Contains(names, j.After); j = byName[j.After] {
		names = append(names, j.After)
	}
	return names
}
