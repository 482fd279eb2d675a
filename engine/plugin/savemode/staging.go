package savemode

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/foundation/notekey"
	"seikan/engine/foundation/release"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/readiness"
	"seikan/engine/record"
)

// A run that loads beside the old data keeps two plugin.Notes. One belongs to a table of a sink and names the staging
// table with its ID and its target. Without that note the run writes to the target itself. The other belongs to the
// staging table and holds its phase, which all sinks that fill the same target share. A staging table that has vanished,
// or was created again by a write, has another ID and is never published.

// StagingTarget is a Target that is Switchable.
type StagingTarget interface {
	Target
	Switchable
}

// Switchable is a target that can be replaced by a staging table in the same database. Its methods are repeated after
// an error that is not permanent.
type Switchable interface {
	Subject
	// Obstacle returns why the existing target cannot be switched with the user's privileges, or without changing
	// anything else. recreate says that the target's definition is replaced too. It changes nothing.
	Obstacle(ctx context.Context, recreate bool) (plugin.Obstacle, error)
	// TargetName returns the qualified name of the target without the server's address, which may change before a restore.
	TargetName() string
	// StagingPrefix returns the name of a staging table without its last 8 characters, such as orders_seikan_new_.
	StagingPrefix() string
	// ListStaging returns at least the names that begin with StagingPrefix.
	ListStaging(ctx context.Context) ([]string, error)
	// CreateStaging creates a staging table, which does not exist: with recreate as Create would create the target,
	// otherwise with the target's definition. It may return Refused.
	CreateStaging(ctx context.Context, name string, recreate bool) error
	// Identify returns the ID of a staging table, or with the name "" that of the target. It returns "" if there is no
	// such table. No table of another server has the ID, and the target has it only through Switch. If the ID does not
	// follow its table, a Switch that leaves no staging table fails the run when it is interrupted.
	Identify(ctx context.Context, name string) (string, error)
	// Switch makes the rows of a staging table those of the target. It is called only while name has the ID that it was
	// created with, so an exchange is never repeated. It must not retry an exchange by itself. It may return Refused.
	Switch(ctx context.Context, name string) error
	// DropStaging drops the table of that name if it exists, unless it serves as the target.
	DropStaging(ctx context.Context, name string) error
}

// DropChecker is a Switchable whose name may be one that cannot be dropped, so that only a switch can recreate it.
type DropChecker interface {
	// CheckDrop returns why the target cannot be dropped, or nil if it can or if that is not known. It changes nothing.
	CheckDrop(ctx context.Context) error
}

// Refused is the error of CreateStaging for an obstacle that shows only then, such as a missing privilege. The run
// deletes first instead. From Switch, it says that the target is unchanged and will never take the rows.
type Refused plugin.Obstacle

// Error returns the reason.
func (r Refused) Error() string { return r.Reason }

// The phases of a staging table.
const (
	loading   = "loading"
	switching = "switching" // Switch may have taken effect
	switched  = "switched"
	discarded = "discarded"
)

// Switcher implements plugin.SwitchingSink, except for Replaces. The zero Switcher never has a staging table.
type Switcher struct {
	Modes
	subject Subject
	facts   *ReplaceFacts
	stager  *stager // nil unless the subject is Switchable
}

// stager replaces the data of a target.
type stager struct {
	target Switchable
	table  string // of the sink's input
}

// staging is the staging table of a run. The zero value says that the run has none.
type staging struct{ name, id, target, phase string }

func (s staging) key() notekey.Key { return notekey.StagingPhase(s.name, s.id) }

// note returns the text of the note that belongs to the table of a sink.
func (s staging) note() string { return s.name + "\n" + s.id + "\n" + s.target }

func (s staging) enter(ctx context.Context, task plugin.Task, phase string) error {
	return task.Notes.Set(ctx, s.key(), phase)
}

// NewStaged returns a Preparer that replaces old data by loading beside it where it can. The sink's writers and its
// CountTarget must ask StagingName.
func NewStaged(job plugin.Job, table *record.Schema, opts *option.Values, target StagingTarget) Preparer {
	return Preparer{Switcher: NewSwitcher(job, table, Read(opts), target), target: target}
}

// NewSwitcher is NewStaged for a sink that applies the save modes by itself, unless Stage returns true.
func NewSwitcher(job plugin.Job, table *record.Schema, modes Modes, target Switchable) Switcher {
	facts := &ReplaceFacts{
		Switches:  true,
		Streaming: job.Streaming,
		Captured:  job.Captured,
		Consumed:  job.Consumed,
		OldNodes:  !job.Has(release.StagedLoads),
	}
	return Switcher{Modes: modes, subject: target, facts: facts, stager: &stager{target: target, table: table.Table()}}
}

// DeletesFirst implements plugin.DataReplacer.
func (w Switcher) DeletesFirst(ctx context.Context) plugin.Obstacle {
	if !w.Deletes() {
		return plugin.Obstacle{}
	}
	if _, hasRows, err := w.subject.Describe(ctx); err != nil || !hasRows {
		return plugin.Obstacle{}
	}
	if w.checkDrop(ctx) != nil { // the run switches, or fails without deleting
		return plugin.Obstacle{}
	}
	obstacle, _ := w.obstacle(ctx) // the run asks again, and reports the error
	return obstacle
}

// checkRecreation fails if a target that is to be recreated can neither be dropped nor switched.
func (w Switcher) checkRecreation(ctx context.Context) error {
	undroppable := w.checkDrop(ctx)
	if undroppable == nil {
		return nil
	}
	if obstacle, _ := w.obstacle(ctx); obstacle.Exists() { // the run asks again, and reports the error
		return fmt.Errorf("%s: %w", w.subject.Dataset(ctx).Name, cannotRecreate(undroppable, obstacle))
	}
	return nil
}

// checkDrop returns why a run that recreates the target cannot drop it.
func (w Switcher) checkDrop(ctx context.Context) error {
	if checker, ok := w.subject.(DropChecker); ok && w.Recreates() {
		return checker.CheckDrop(ctx)
	}
	return nil
}

func cannotRecreate(undroppable error, obstacle plugin.Obstacle) error {
	err := retry.Permanent(advice.Errorf("schema_save_mode = %s can neither drop the target, because %w, nor switch it, because %s; "+
		"%s", Recreate, undroppable, advice.Text(obstacle.Reason), advice.Text(RecreateObstacle.Remedy)))
	return readiness.Unusable(err)
}

func (w Switcher) obstacle(ctx context.Context) (plugin.Obstacle, error) {
	if w.DataStep() == RunCustomSQL {
		return CustomSQLObstacle, nil
	}
	if obstacle := w.facts.Obstacle(); obstacle.Exists() {
		return obstacle, nil
	}
	return w.stager.obstacle(ctx, w.Recreates())
}

// SwitchKey implements plugin.SwitchingSink.
func (w Switcher) SwitchKey(ctx context.Context) (target, modes string) {
	if w.stager == nil {
		return "", ""
	}
	data := w.subject.Dataset(ctx)
	return data.Within[len(data.Within)-1], fmt.Sprint(data.Name, w.Recreates(), w.DataStep())
}

// PreventSwitch implements plugin.SwitchingSink.
func (w Switcher) PreventSwitch(obstacle plugin.Obstacle) { w.facts.Planned = obstacle }

// mayStage reports whether the run can have a staging table. Writers outside a pipeline have no notes.
func (w Switcher) mayStage(task plugin.Task) bool {
	return w.stager != nil && w.Deletes() && !w.facts.Streaming && task.Notes != nil
}

// StagingName returns the name of the table that gets the rows of the run, or "" for the target itself. It fails if the
// staging table is gone. It asks the state and the server, so a writer calls it once for each table.
func (w Switcher) StagingName(ctx context.Context, task plugin.Task) (name string, err error) {
	if !w.mayStage(task) {
		return "", nil
	}
	err = retry.Outage(task.Log).Do(ctx, func() error {
		s, err := w.stager.current(ctx, task)
		if err == nil && s.phase != switched {
			name = s.name
		}
		return err
	})
	return name, err
}

// CheckRestore implements plugin.SwitchingSink. It does not finish the replacement, because the edited job no longer asks
// to delete the old data.
func (w Switcher) CheckRestore(ctx context.Context, task plugin.Task, prepared bool) error {
	if w.stager == nil {
		return nil
	}
	s, err := w.stager.noted(ctx, task)
	if err != nil || s.name == "" {
		return err
	}
	retargeted := w.stager.checkTarget(s)
	if retargeted == nil && (w.mayStage(task) || s.phase == switched) {
		return nil
	}
	if !prepared { // the run reads all rows again
		return task.Notes.Set(ctx, w.stager.key(task), "")
	}
	if retargeted != nil {
		return retargeted
	}
	return retry.Permanent(fmt.Errorf("the job has loaded rows into the staging table %s, which its changed file would "+
		"leave out; restore it with the save modes and job.mode that it began with, or submit the file as a new job", s.name))
}

// SwitchTarget implements plugin.SwitchingSink.
func (w Switcher) SwitchTarget(ctx context.Context, task plugin.Task) error {
	if !w.mayStage(task) {
		return nil
	}
	if err := retry.Outage(task.Log).Do(ctx, func() error { return w.stager.publish(ctx, task) }); err != nil {
		return fmt.Errorf("replace %s: %w", w.subject.Dataset(ctx).Name, err)
	}
	return nil
}

// DiscardStaging implements plugin.SwitchingSink. After a Switch that may have begun, the staging table may hold the
// only complete data, and stays.
func (w Switcher) DiscardStaging(ctx context.Context, task plugin.Task) (bool, error) {
	if !w.mayStage(task) {
		return false, nil
	}
	s, err := w.stager.noted(ctx, task)
	if err != nil || (s.phase != loading && s.phase != discarded) {
		return false, err
	}
	if w.stager.checkTarget(s) != nil { // a restore with the right target needs the rows
		return false, nil
	}
	if err := s.enter(ctx, task, discarded); err != nil {
		return false, err
	}
	return true, w.stager.target.DropStaging(ctx, s.name)
}

// Stage creates the staging table of the run if the target can be switched, and has rows or cannot be dropped. It reports
// whether the run has one.
func (w Switcher) Stage(ctx context.Context, task plugin.Task, hasRows bool) (bool, error) {
	if !w.mayStage(task) {
		return false, w.checkRecreation(ctx)
	}
	g := w.stager
	s, err := g.noted(ctx, task)
	switch {
	case err != nil:
		return false, err
	case s.phase == discarded:
		if err := task.Notes.Set(ctx, g.key(task), ""); err != nil {
			return false, err
		}
	case s.name != "":
		return true, nil
	}
	hash := sha256.Sum256([]byte(task.RunID))
	name := fmt.Sprintf("%s%x", g.target.StagingPrefix(), hash[:4])
	g.dropLeftovers(ctx, task, name)
	undroppable := w.checkDrop(ctx)
	if !hasRows && undroppable == nil {
		return false, nil
	}
	obstacle, err := w.obstacle(ctx)
	if err != nil {
		return false, err
	}
	if obstacle.Exists() && undroppable != nil {
		return false, cannotRecreate(undroppable, obstacle)
	}
	if obstacle.Exists() {
		return false, w.announceUnlessNoted(ctx, task, obstacle)
	}
	err = g.create(ctx, task, name, w.Recreates())
	if refused, ok := errors.AsType[Refused](err); ok {
		if undroppable != nil {
			return false, cannotRecreate(undroppable, plugin.Obstacle(refused))
		}
		return false, task.AnnounceDeletion(ctx, w.subject.Dataset(ctx).Name, plugin.Obstacle(refused))
	}
	if err != nil {
		return false, err
	}
	return true, task.Notes.Set(ctx, notekey.Staged(), name)
}

// announceUnlessNoted announces an obstacle that DeletesFirst has missed, for example during an outage.
func (w Switcher) announceUnlessNoted(ctx context.Context, task plugin.Task, obstacle plugin.Obstacle) error {
	if noted, err := task.Notes.Get(ctx, notekey.DeletedFirst()); err != nil || noted != "" {
		return err
	}
	return task.AnnounceDeletion(ctx, w.subject.Dataset(ctx).Name, obstacle)
}

func (g *stager) key(task plugin.Task) notekey.Key { return notekey.Staging(task.Action, g.table) }

// checkTarget fails if the staging table was created for another target, whose definition it has.
func (g *stager) checkTarget(s staging) error {
	if s.name == "" || s.target == g.target.TargetName() {
		return nil
	}
	return Retargeted(s.target, g.target.TargetName())
}

// create creates the staging table, unless another sink of the run has done so, and notes it.
func (g *stager) create(ctx context.Context, task plugin.Task, name string, recreate bool) (err error) {
	s := staging{name: name, target: g.target.TargetName()}
	if s.id, err = g.target.Identify(ctx, name); err != nil {
		return err
	}
	if s.phase, err = task.Notes.Get(ctx, s.key()); err != nil {
		return err
	}
	if s.phase == loading {
		return task.Notes.Set(ctx, g.key(task), s.note())
	}
	if s.id != "" { // its creation was interrupted
		if err := g.target.DropStaging(ctx, name); err != nil {
			return err
		}
	}
	if err := g.target.CreateStaging(ctx, name, recreate); err != nil {
		g.drop(ctx, task, name)
		return err
	}
	if s.id, err = g.target.Identify(ctx, name); err != nil {
		return err
	}
	if s.id == "" {
		return fmt.Errorf("cannot find the new staging table %s", name)
	}
	if err := s.enter(ctx, task, loading); err != nil {
		return err
	}
	return task.Notes.Set(ctx, g.key(task), s.note())
}

var runTag = lazyregexp.New(`^[0-9a-f]{8}$`)

// dropLeftovers drops the staging tables of other runs. The run does not depend on that.
func (g *stager) dropLeftovers(ctx context.Context, task plugin.Task, own string) {
	names, err := g.target.ListStaging(ctx)
	if err != nil {
		task.Log.Debug("cannot look for staging tables of earlier runs", "reason", err)
	}
	for _, name := range names {
		if tag, ok := strings.CutPrefix(name, g.target.StagingPrefix()); ok && name != own && runTag.MatchString(tag) {
			g.drop(ctx, task, name)
		}
	}
}

func (g *stager) drop(ctx context.Context, task plugin.Task, name string) {
	if err := g.target.DropStaging(ctx, name); err != nil {
		report.LogStep(task.Log, "a staging table may stay in the target", "table", name, "reason", err)
	}
}

// noted returns the staging table as the notes describe it.
func (g *stager) noted(ctx context.Context, task plugin.Task) (s staging, err error) {
	note, err := task.Notes.Get(ctx, g.key(task))
	if err != nil || note == "" {
		return s, err
	}
	s.name, note, _ = strings.Cut(note, "\n")
	s.id, s.target, _ = strings.Cut(note, "\n")
	s.phase, err = task.Notes.Get(ctx, s.key())
	return s, err
}

// current is noted, after a comparison with the server: it finds a switch that took effect but was not noted, and fails
// if the rows of the run are gone.
func (g *stager) current(ctx context.Context, task plugin.Task) (staging, error) {
	s, err := g.noted(ctx, task)
	if err == nil {
		err = g.checkTarget(s)
	}
	if err != nil || s.name == "" || s.phase == switched {
		return s, err
	}
	id, err := g.target.Identify(ctx, s.name)
	if err != nil || (id == s.id && s.phase != discarded) {
		return s, err
	}
	if s.phase == switching {
		if id, err = g.target.Identify(ctx, ""); err != nil || id == s.id {
			s.phase = switched
			return s, err
		}
		return s, retry.Permanent(fmt.Errorf("cannot tell whether the staging table %s has replaced the target or another run "+
			"has removed it; submit the job again instead of restoring it", s.name))
	}
	return s, retry.Permanent(fmt.Errorf("the staging table %s with the rows of this run was removed after its failure or by "+
		"another run; submit the job again instead of restoring it", s.name))
}

// publish switches the target unless that has happened, and drops what remains under the staging name.
func (g *stager) publish(ctx context.Context, task plugin.Task) error {
	s, err := g.current(ctx, task)
	if err != nil || s.name == "" {
		return err
	}
	if s.phase != switched {
		if err := s.enter(ctx, task, switching); err != nil {
			return err
		}
		err := g.switchTo(ctx, s.name)
		if errors.As(err, new(Refused)) {
			return retry.Permanent(errors.Join(fmt.Errorf("the old data is kept: %w", err), s.enter(ctx, task, loading)))
		}
		if err != nil {
			return err
		}
	}
	if err := s.enter(ctx, task, switched); err != nil {
		return err
	}
	g.drop(ctx, task, s.name)
	return nil
}
