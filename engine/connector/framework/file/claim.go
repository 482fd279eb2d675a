package file

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
)

// Files are examined before the first row is read, so these limits bound the delay. Together they are less than a cluster allows for
// the start of a pipeline.
const (
	compareWithin  = 6 * time.Minute
	digestWithin   = time.Minute
	examinedAtOnce = 8
)

// candidate is a file that is new, or that may have changed.
type candidate struct {
	table  *table
	file   Info
	key    string
	before delivery // absent if it is new
	next   delivery
	judged bool // next says what to read
}

func (c *candidate) isNew() bool { return c.before.absent && !c.next.unchanged && c.next.from == 0 }

// claim reserves the new files and the new rows for this run.
func (s *source) claim(ctx context.Context, task plugin.Task) (map[string]string, error) {
	known, err := task.History.Known(ctx)
	if err != nil {
		return nil, err
	}
	earlier, err := earlierClaim(ctx, task)
	if err != nil {
		return nil, err
	}
	tables, wanted, err := s.tablesToClaim(ctx, task, earlier)
	if err != nil {
		return nil, err
	}
	var all []*candidate
	for _, t := range tables {
		all = append(all, t.candidates(t.key(task.History), known)...)
	}
	for _, t := range tables {
		if err := t.refuseUnpacked(task, all); err != nil {
			return nil, err
		}
	}
	if all, err = judge(ctx, task, all, compareWithin); err != nil {
		return nil, err
	}
	if err := addDigests(ctx, all, digestWithin); err != nil {
		return nil, err
	}
	for _, t := range tables {
		if all, err = t.followMoves(ctx, task, all, earlier); err != nil {
			return nil, err
		}
	}
	if err := refuseChanged(all); err != nil {
		return nil, err
	}
	if err := eachWithin(ctx, all, digestWithin, func(ctx context.Context, c *candidate) error { return c.leaveLastLine(ctx, task) }); err != nil {
		return nil, err
	}
	for _, c := range all {
		c.inherit()
		c.reportCutOff(task)
	}
	keepEarlierContents(all, earlier)
	for _, c := range all {
		wanted[c.key] = version(c.file)
		hasMoved := c.table.withdraws && c.next.unchanged
		if c.table.comparesContent || c.next.repeats || hasMoved {
			wanted[c.key] = c.next.String()
		}
	}
	for _, t := range tables {
		t.keepEarlierFiles(t.key(task.History), wanted, earlier)
		t.reportEmptied(task, known, wanted)
	}
	if len(wanted) == 0 && len(earlier) == 0 {
		return nil, nil
	}
	return task.History.Claim(ctx, wanted)
}

// tablesToClaim returns the tables whose new files the run claims, and the claims of the others. A table keeps the claims of an
// earlier attempt if one of these files has moved, because the other files of a rotation can only be judged after it.
func (s *source) tablesToClaim(ctx context.Context, task plugin.Task, earlier map[string]string) ([]*table, map[string]string, error) {
	var tables []*table
	kept := map[string]string{}
	for _, t := range s.tables {
		if !t.onlyNew {
			continue
		}
		moved, err := t.relocatedClaims(ctx, task, earlier)
		if err != nil {
			return nil, nil, err
		}
		if len(moved) == 0 {
			tables = append(tables, t)
			continue
		}
		keyOf := t.key(task.History)
		for key, text := range earlier {
			if _, isOwn := t.pathOf(keyOf, key); isOwn {
				kept[key] = text
			}
		}
	}
	return tables, kept, nil
}

// inherit passes on what the targets have of the file, beyond what the comparison has found.
func (c *candidate) inherit() {
	if c.next.again {
		c.next.base = c.before.content
	}
	c.next.partial = c.next.partial || (c.before.partial && c.next.unchanged)
	c.next.repeats = c.next.repeats || (c.before.partial && !c.next.unchanged)
}

// reportEmptied reports the delivered files that have no bytes now. They keep their entries, because they may be about to be sent again.
func (t *table) reportEmptied(task plugin.Task, known func(string) (string, bool), wanted map[string]string) {
	if t.onChange == skipChanged {
		return
	}
	keyOf := t.key(task.History)
	for _, name := range t.found.emptyFiles {
		key := keyOf(Info{Path: name})
		_, isHandled := wanted[key]
		if text, _ := known(key); !isHandled && parseDelivery(text).size > 0 {
			task.ReportFor(t.schema.Table(), report.Difference{Code: report.RowsExtra, Example: name,
				Cause:  "a file that an earlier run has delivered is empty now, and the target still has its rows",
				Remedy: "put its content back, or delete the file"})
		}
	}
}

// candidates returns the files whose entries in the list are missing or outdated. It reads none of them.
func (t *table) candidates(keyOf func(Info) string, known func(string) (string, bool)) (out []*candidate) {
	for f := range t.found.files.all() {
		c := candidate{table: t, file: f, key: keyOf(f), next: deliveryOf(f), judged: true}
		text, isKnown := known(c.key)
		c.before = parseDelivery(text)
		if in, isEntry := t.found.archives.containing(f.Path); isEntry && !isKnown { // a run with archive_compress_codec delivers whole archives
			if text, isKnown = known(keyOf(in.Info)); isKnown && parseDelivery(text).matches(in.Info) {
				continue
			}
		}
		c.before.absent = c.before.absent || !isKnown
		switch {
		case c.before.absent:
		case t.onChange == skipChanged:
			continue
		case c.before.matches(f):
			learnsVersion := t.comparesContent && c.before.object == 0 && f.Version != 0
			if !learnsVersion {
				continue
			}
			c.next.digest = c.before.digest
			c.next.unchanged = true
		case t.comparesContent && t.mayContinue(c.before.content, f.Size):
			c.judged = false
		default:
			c.next.again = true
		}
		out = append(out, new(c))
	}
	return out
}

// eachWithin calls do for the candidates, until the time is over.
func eachWithin(ctx context.Context, all []*candidate, within time.Duration, do func(context.Context, *candidate) error) error {
	limited, cancel := context.WithTimeout(ctx, within)
	defer cancel()
	group, running := errgroup.WithContext(limited)
	group.SetLimit(examinedAtOnce)
	for _, c := range all {
		if running.Err() != nil {
			break
		}
		group.Go(func() error { return do(running, c) })
	}
	if err := group.Wait(); limited.Err() == nil {
		return err
	}
	return ctx.Err()
}

// judge compares the candidates with what was delivered of them. It reports and removes those for which there is no time.
// A file for which the next run would have no time either counts as changed.
func judge(ctx context.Context, task plugin.Task, all []*candidate, within time.Duration) ([]*candidate, error) {
	open := slices.DeleteFunc(slices.Clone(all), func(c *candidate) bool { return c.judged })
	slices.SortStableFunc(open, func(a, b *candidate) int { return cmp.Compare(a.file.Size, b.file.Size) })
	err := eachWithin(ctx, open, within, func(ctx context.Context, c *candidate) (err error) {
		deadline, _ := ctx.Deadline()
		hasMostTime := time.Until(deadline) > within/2
		c.next, err = c.table.compare(ctx, c.before.content, c.before.from, c.file)
		isTooSlow := err != nil && hasMostTime && ctx.Err() == context.DeadlineExceeded
		if isTooSlow {
			task.Log.Warn("a file counts as changed, because comparing it with what was delivered takes too long", "file", c.file.Path)
		}
		c.judged = err == nil || isTooSlow
		return err
	})
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(all, func(c *candidate) bool {
		if !c.judged {
			task.ReportFor(c.table.schema.Table(), report.Difference{Code: report.InputSkipped, Example: c.file.Path,
				Cause:  "files with a new size or time are not read, because comparing them with what was delivered took too long",
				Remedy: "run the job again, which continues with these files"})
		}
		return !c.judged
	}), nil
}

// refuseChanged returns an error if a file has changed, and the job does not say what to do then.
func refuseChanged(all []*candidate) error {
	changed := slices.DeleteFunc(slices.Clone(all), func(c *candidate) bool { return !c.next.again || c.table.onChange == readChanged })
	if len(changed) == 0 {
		return nil
	}
	more := ""
	if n := len(changed) - 1; n > 0 {
		more = fmt.Sprintf(", and so have %d more", n)
	}
	return retry.Permanent(advice.Errorf(
		`%s has changed since an earlier run delivered it%s. %s to read changed files again, with all of their rows, `+
			`or "skip" to leave them out`, advice.Place(changed[0].file.Path), advice.Plain(more),
		advice.Set("on_changed_file", "read").Worded(`Set on_changed_file = "read"`).
			For(advice.Copy, "Use --set on_changed_file=read")))
}

// addDigests reads the files that have no digest yet. The newest come first, because they are the most likely to change.
func addDigests(ctx context.Context, all []*candidate, within time.Duration) error {
	open := slices.DeleteFunc(slices.Clone(all), func(c *candidate) bool {
		return !c.table.comparesContent || c.next.digest != 0 || c.next.unchanged
	})
	slices.SortStableFunc(open, func(a, b *candidate) int { return cmp.Compare(b.next.modified, a.next.modified) })
	return eachWithin(ctx, open, within, func(ctx context.Context, c *candidate) (err error) {
		_, c.next.digest, err = c.table.digests(ctx, c.file, 0)
		if retry.IsPermanent(err) { // the reader reports it
			return nil
		}
		return err
	})
}
