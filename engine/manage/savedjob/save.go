package savedjob

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"path/filepath"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"seikan/db/state"
	"seikan/engine/foundation/secret"
	"seikan/engine/jobfile/job"
	"seikan/engine/manage/schedule"
	"seikan/engine/manage/submit"
)

// Request saves a job. Without Text and RestoreVersion, it changes only the settings.
type Request struct {
	Name string `json:"name,omitempty"` // default: job.name of the file
	Settings
	Text           string            `json:"text,omitempty"`   // the job file; masked secrets keep their stored values
	Format         string            `json:"format,omitempty"` // hocon (default), json or sql
	Variables      map[string]string `json:"variables,omitempty"`
	Resolved       string            `json:"resolved,omitempty"`        // the file as JSON, if the client has resolved its variables and includes
	BasedOn        string            `json:"based_on,omitempty"`        // ID of the run whose secrets the masked ones are; default: the saved job's
	KeepSecrets    bool              `json:"keep_secrets,omitempty"`    // omitted secrets keep their stored values, too
	RestoreVersion int64             `json:"restore_version,omitempty"` // save this earlier version as the next one
	IfVersion      *int64            `json:"if_version,omitempty"`      // refuse unless this is the current version; 0 for a new job
	// Apply says how a streaming job gets the new file: resume (from its position), start_over or later. The default is resume for
	// a job that is running or continuous.
	Apply  string `json:"apply,omitempty"`
	DryRun bool   `json:"dry_run,omitempty"`
	// OrderChecked lets a dry run accept the job that After names, because the client saves both and has checked their order.
	OrderChecked bool `json:"order_checked,omitempty"`
	// Delete has the IDs of the deletions to carry out with this change, from those that a dry run offers. Without any, the
	// request of an earlier save remains for the tables whose change is the same; ["none"] withdraws it.
	Delete []string `json:"delete,omitempty"`
	// Plan is the digest of the plan that was reviewed, or none if there was none. The request is refused if the plan has changed since.
	Plan string `json:"plan,omitempty"`
	// Compare asks for a plan even if the file is unchanged. It then offers what earlier changes have left in the targets.
	Compare bool `json:"compare,omitempty"`
	// RequireReady refuses a new version whose next run would certainly fail at a target. Otherwise, the result only has findings.
	RequireReady bool `json:"require_ready,omitempty"`
	// Note says what has changed, and why. It is stored with the new version, if there is one.
	Note string `json:"note,omitempty"`
	// DuplicateOf names the saved job whose file Text is, with other targets. The new job gets its secrets and settings, and is
	// paused. It gets a replication slot, publication, server ID and consumer group of its own, whatever Text says.
	DuplicateOf string `json:"duplicate_of,omitempty"`
	// Path is the absolute path of the job file, which no save mode of the job then deletes. Without it, the job keeps its earlier one.
	Path string `json:"path,omitempty"`
	// Hook, if set, replaces the sealed target of --on-failure and ends a pause, as seikan schedule does.
	Hook *string `json:"-"`
}

// Result is a job after Save.
type Result struct {
	Job
	Change string `json:"change"` // created, changed or unchanged
	Starts bool   `json:"starts"` // the job starts or restarts because of the change
	// NewVersion is the version that the file becomes. It is omitted if the file is unchanged.
	NewVersion int64 `json:"new_version,omitempty"`
	// Plan is what the change does to the targets. It is omitted if the file is unchanged, or the job has nothing to continue.
	Plan *Review `json:"plan,omitempty"`
	// Findings are the problems of a new or compared version, as its source and targets are now.
	Findings []Finding `json:"findings,omitempty"`
	// OtherWriters are sentences that name the other jobs which write the targets of such a version, and say which mask them.
	OtherWriters []string `json:"other_writers,omitempty"`
	// Location is where the next run would be. Only a dry run has it, and only for a job with local files that the nodes do not share.
	Location *Location `json:"location,omitempty"`
}

// Location is the node of a job with local files that the nodes do not share. Without Why, the node only plans the job, because it
// has the hosted plugins.
type Location struct {
	Node string `json:"node,omitempty"` // its address; omitted with Problem
	// Why is input, earlier_runs, moved, submitted or eligible.
	Why      string   `json:"why,omitempty"`
	Problem  string   `json:"problem,omitempty"`  // why a run would wait or fail
	Warnings []string `json:"warnings,omitempty"` // name the files on other nodes that the job ignores
}

// Later is the Request.Apply that leaves a streaming job as it is until its next start.
const Later = "later"

const (
	maxName = 255 // bytes
	maxPath = 4096
	maxFile = 1 << 20
	maxNote = 200 // characters
	// maxReviews is how often a request is reviewed while others change its job.
	maxReviews = 3
)

// Save creates or changes a saved job. A file that differs from the current one becomes the next version.
func (v *Service) Save(ctx context.Context, r Request) (out Result, err error) {
	if !slices.Contains([]string{"", Resume, StartOver, Later}, r.Apply) {
		return out, submit.Invalid("apply: expected resume, start_over or later, not %.70q", r.Apply)
	}
	if utf8.RuneCountInString(r.Note) > maxNote || strings.ContainsFunc(r.Note, unicode.IsControl) {
		return out, submit.Invalid("note: expected one line of at most %d characters", maxNote)
	}
	if r.Path != "" && (!filepath.IsAbs(r.Path) || len(r.Path) > maxPath) {
		return out, submit.Invalid("path: expected an absolute path of at most %d bytes, not %.70q", maxPath, r.Path)
	}
	if r.Hook == nil { // seikan schedule works with all releases, and has no limit
		if max(len(r.Text), len(r.Resolved)) > maxFile {
			return out, submit.Invalid("a saved job file may have at most %d MiB", maxFile>>20)
		}
	}
	newVersion := v.newVersion
	if r.DuplicateOf != "" {
		newVersion = v.newDuplicate
	}
	run, err := newVersion(ctx, &r)
	if err != nil {
		return out, err
	}
	if err := v.checkGroup(ctx, r, run); err != nil {
		return out, err
	}
	for reviews := 1; ; reviews++ {
		out, err = v.saveReviewed(ctx, r, run)
		if !errors.Is(err, errOvertaken) || reviews == maxReviews {
			return out, err
		}
	}
}

// saveReviewed reviews a version, and saves it unless the job has changed meanwhile.
func (v *Service) saveReviewed(ctx context.Context, r Request, run state.Submit) (out Result, err error) {
	a, err := v.approve(ctx, r, run)
	if err != nil {
		return out, err
	}
	outcomes, err := v.Jobs.Outcomes(ctx, r.Name)
	if err != nil {
		return out, err
	}
	var refused error // without the prefix that SaveJob adds
	_, err = v.Jobs.SaveJob(ctx, r.Name, func(stored *state.SavedJob) error {
		s := *stored
		if refused = v.edit(ctx, &s, r, run); refused != nil {
			return refused
		}
		if refused = a.record(&s, *stored); refused != nil {
			return refused
		}
		out = Result{
			Plan:     a.review,
			Findings: slices.Concat(a.findings, gapFindings(s, run)),
			Job:      viewOf(s, outcomes[r.Name], schedule.Facts{Now: v.Now()}),
			Change:   "changed",
			Starts:   s.Request != stored.Request && !s.Paused,
		}
		out.OtherWriters = a.otherWriters
		if s.Job != stored.Job {
			out.NewVersion = stored.Version + 1
		}
		if s.Version == 0 {
			out.Change = "created"
		} else if s == *stored {
			out.Change = "unchanged"
		}
		if !r.DryRun {
			s.File = cmp.Or(r.Path, s.File) // moving the file is no change of the job
			*stored = s
		}
		return nil
	}, a.cleanups...)
	if err != nil {
		return out, cmp.Or(refused, err)
	}
	if r.DryRun {
		out.Location, err = v.locate(ctx, a.basis, run)
		return out, err
	}
	out.Job, err = v.advance(ctx, r.Name)
	return out, err
}

// locate returns Result.Location.
func (v *Service) locate(ctx context.Context, s state.SavedJob, run state.Submit) (*Location, error) {
	if v.Locate == nil {
		return nil, nil
	}
	at, err := v.Locate(ctx, Trial{Job: v.trialRow(s, run), Node: run.Node})
	if at != nil && at.Why == "" && at.Problem == "" {
		return nil, err
	}
	return at, err
}

// newVersion returns the version that a request saves, and completes the request's name.
func (v *Service) newVersion(ctx context.Context, r *Request) (state.Submit, error) {
	if r.Text == "" && r.Resolved == "" { // a stored version is kept or restored
		s, err := v.Jobs.SavedJob(ctx, r.Name)
		if err != nil {
			return state.Submit{}, err
		}
		r.IfVersion = cmp.Or(r.IfVersion, &s.Version)
		return v.runOf(ctx, s, r.RestoreVersion)
	}
	j, err := v.parse(ctx, *r)
	if err != nil {
		return state.Submit{}, err
	}
	if err := v.Admit(ctx, submit.Additions(j.File)); err != nil {
		return state.Submit{}, err
	}
	if r.Hook == nil {
		r.Name = secret.Mask(cmp.Or(r.Name, j.Identity().Name))
		if err := checkName(r.Name); err != nil {
			return state.Submit{}, err
		}
	}
	by, _ := state.ActorOf(ctx)
	run, err := j.Row(by.Name, v.Seal)
	run.Text = job.WithStartTemplates(run.Text)
	run.Node = v.Node
	return run, err
}

func checkName(name string) error {
	if submit.Unnamed(name) || name == "SeaTunnel" {
		return submit.Invalid("a saved job needs a name: env { job.name = … }")
	}
	blank := strings.Trim(name, ". ") == ""
	if blank || len(name) > maxName || strings.ContainsFunc(name, unicode.IsControl) {
		return submit.Invalid("invalid job name %.70q: expected one line of at most %d bytes", name, maxName)
	}
	return nil
}

// edit applies a request to a saved job.
func (v *Service) edit(ctx context.Context, s *state.SavedJob, r Request, run state.Submit) error {
	old := *s
	if r.IfVersion != nil && *r.IfVersion != s.Version {
		if *r.IfVersion == 0 {
			return submit.Conflict("a saved job named %s exists; choose another name, or edit that job", s.Name)
		}
		return submit.Conflict("job %s was changed meanwhile and now has version %d; compare it with yours",
			s.Name, s.Version)
	}
	if err := v.applySettings(ctx, s, r, run.Mode); err != nil {
		return err
	}
	if old.Version == 0 && r.Settings.Verify == "" && run.Mode == streaming {
		if err := v.verifyByDefault(s, run); err != nil {
			return err
		}
	}
	if err := v.applyCatchUp(ctx, s, old, run); err != nil {
		return err
	}
	if err := v.applyGroup(ctx, s, old, r, run); err != nil {
		return err
	}
	if r.DuplicateOf != "" {
		s.Paused = triggerOf(*s) != Manual
	}
	if r.Hook != nil {
		s.Alert = *r.Hook
		s.Paused = false
	}
	if err := v.setFile(ctx, s, run, r.Note); err != nil {
		return err
	}
	if run.Mode != streaming || r.Hook != nil {
		return nil
	}
	return v.requestRestart(ctx, s, old, r.Apply)
}

// setFile gives a saved job a new file, unless the current version has the same one.
func (v *Service) setFile(ctx context.Context, s *state.SavedJob, run state.Submit, note string) error {
	if s.Version > 0 {
		current, err := v.runOf(ctx, *s, 0)
		if err != nil {
			return err
		}
		same, err := v.sameVersion(current, run)
		if err != nil || same {
			return err
		}
		s.Origin.Coverage = coverageOfVersion(*s, current, run)
	}
	text, err := json.Marshal(state.NotedSubmit{Submit: run, Note: secret.Mask(strings.TrimSpace(note))})
	if err != nil {
		return err
	}
	s.Job = string(text)
	return nil
}

const streaming = "STREAMING"

// requestRestart requests the start that brings a change to a streaming job.
func (v *Service) requestRestart(ctx context.Context, s *state.SavedJob, old state.SavedJob, apply string) error {
	if s.JobID == "" { // a job that was only submitted so far keeps its position
		last, _, err := v.Jobs.LastRun(ctx, s.Name, "")
		if err != nil {
			return err
		}
		if last.Mode == streaming {
			s.JobID = last.ID
		}
	}
	f, err := v.facts(ctx, *s)
	if err != nil {
		return err
	}
	resumesByDefault := s.Job != old.Job && (s.Continuous || f.Running)
	switch {
	case apply == StartOver:
		s.Request = state.RequestStartOver
	case apply == Later:
		return nil
	case apply == Resume || resumesByDefault:
		s.Request = state.RequestApply
	case s.Continuous && !old.Continuous:
		s.Request = state.RequestRun
	default:
		return nil
	}
	s.RequestedBy, _ = state.ActorOf(ctx)
	return nil
}
