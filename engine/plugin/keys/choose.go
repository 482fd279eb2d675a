package keys

import (
	"context"
	"fmt"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/release"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/infer"
)

// Sink is what a sink declares about one table.
type Sink struct {
	// Own is the key that an option names, or that the sink used by default in release 0.2.0; nil if there is none.
	Own []string
	// Asks and Appends are as in Facts.
	Asks, Appends bool
	// Changes indicates a change stream whose source is no plugin.ChangeSource.
	Changes bool
	// TakesPrimary and TakesUnique indicate that SeaTunnel's sink uses the primary key of its input, or else a unique key.
	TakesPrimary, TakesUnique bool
	// Routes indicates that the key only keeps the changes of a row together, so that different rows may have the same.
	Routes bool
	// Enforces indicates that a Keyed target refuses or merges a repeated row, even if the sink does not use the key.
	Enforces bool
	// TargetOptions are the options that name the target, see plugin.Job.SharesTarget.
	TargetOptions []string
	// Setting is the format of the options that name a key, for remedies. Its argument is the list of columns.
	Setting string
	// Inspect examines the target without changing it. After a permanent error, the target counts as Unkeyed.
	Inspect func(ctx context.Context, key []string) (Target, error)
}

// Choose returns the key by which a sink finds rows, or nil if it appends. It reports a key that is not used.
func Choose(ctx context.Context, job plugin.Job, table *record.Schema, s Sink) ([]string, error) {
	f := s.facts(job, table)
	f.Target = Created
	if Decide(f) == Use { // only then does the target matter
		var err error
		if f.Target, err = s.inspect(ctx, job, f.Key.Columns); err != nil {
			return nil, err
		}
	}
	verdict := Decide(f)
	switch verdict {
	case Use:
		return f.Key.Columns, nil
	case NotNeeded:
		return s.Own, nil
	}
	d := s.difference(verdict, table.Table(), f.Key.Columns)
	switch {
	case f.Changes:
		job.Report(d)
	case job.OnAppend != nil: // a first load is complete without a key
		job.OnAppend(func(ctx context.Context, task plugin.Task) {
			if !s.rejectsRepeats(ctx, f.Key.Columns) {
				task.Report(d)
			}
		})
	}
	return nil, nil
}

func (s Sink) facts(job plugin.Job, table *record.Schema) Facts {
	key := keyOf(job, table)
	f := Facts{
		Key:           key,
		Own:           len(s.Own) > 0,
		Appends:       s.Appends || job.History,
		Asks:          s.Asks,
		Changes:       s.Changes || job.Captured,
		SeaTunnelUses: (s.TakesPrimary && key.Primary) || (s.TakesUnique && table.HasUniqueKey()),
		Earlier:       job.OldDefaults || !job.Has(release.DefaultKeys),
	}
	if s.Routes {
		f.Appends = s.Appends
		f.Key.Origin = plugin.DeclaredKey
	} else if job.SharesTarget != nil && !f.Own {
		f.Shared = job.SharesTarget(s.TargetOptions...)
	}
	return f
}

// keyOf returns the key of a table, whose columns may have changed since the job was planned.
func keyOf(job plugin.Job, table *record.Schema) plugin.Key {
	key := job.Key
	if table.PrimaryKey != nil {
		key.Columns, key.Primary = table.PrimaryKey.Columns, true
	}
	for _, name := range key.Columns {
		if table.Index(name) < 0 {
			return plugin.Key{}
		}
	}
	return key
}

// inspect waits for a target that does not answer, because a guess could differ from that of another node. A job that
// is only checked writes nothing, so it may guess.
func (s Sink) inspect(ctx context.Context, job plugin.Job, key []string) (found Target, err error) {
	runs := job.ID != ""
	err = retry.Planning(runs, job.Log).Do(ctx, func() (err error) {
		found, err = s.Inspect(ctx, key)
		return err
	})
	switch {
	case err == nil:
		return found, nil
	case retry.IsPermanent(err):
		return Unkeyed, nil
	case !runs:
		return Created, nil
	}
	return Unkeyed, fmt.Errorf("look for the key of the target: %w", err)
}

// rejectsRepeats reports whether the target is known to keep one row for each key by itself.
func (s Sink) rejectsRepeats(ctx context.Context, key []string) bool {
	if !s.Enforces {
		return false
	}
	found, err := s.Inspect(ctx, key)
	return err == nil && (found == Keyed || found == OtherKey)
}

func (s Sink) difference(v Verdict, table string, key []string) report.Difference {
	columns := strings.Join(key, ", ")
	setKey := advice.Do(advice.ChooseKey, "set %s", fmt.Sprintf(s.Setting, columns)).
		For(advice.Copy, "use --key %s", infer.ShellWord(strings.Join(key, ",")))
	remedy := advice.New("%s, and copy all rows into a new target", setKey)
	var cause *advice.Message
	switch v {
	case NotAsked:
		cause = advice.New("the target already has rows, and the job does not replace them by the key (%s)", columns)
	case NotDistinct:
		cause = advice.New("several tables have the same target, so their key (%s) does not identify a row and is not used", columns)
		remedy = advice.New("give each table a new target of its own; if no two tables have the same key, %s", remedy)
	case BeganWithout:
		cause = advice.New("the job began with an earlier release, so it does not use the key (%s)", columns)
	default:
		cause = advice.New("the target does not have the key (%s), so the job does not use it", columns)
	}
	if s.Routes {
		cause = advice.New("%s, and the changes of a row may be spread over partitions", cause)
		remedy = advice.New("%s once consumers have caught up", setKey)
	}
	return report.Difference{Code: report.KeyNotUsed, Table: table}.Because("%s", cause).Advise("%s", remedy)
}
