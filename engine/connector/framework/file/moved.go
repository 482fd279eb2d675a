package file

import (
	"context"
	"errors"
	"io/fs"
	"iter"
	"path"
	"slices"
	"strings"
	"time"
	"unicode"

	"seikan/engine/plugin"
)

// A delivered file may come back under another name, as in the rotation of logs. Equal bytes alone do not prove that, because two
// exports may have the same rows. The file must also have kept its time, or have a name that extends the old one. A file from
// outside the job's present path must have moved with its folder, unless it is known to have reached the same targets.

// listedHistory is a plugin.DeliveryHistory that tells its items and their versions, after a call of Known.
type listedHistory interface {
	Items() iter.Seq2[string, string]
}

// targetHistory is a plugin.DeliveryHistory that knows where its items have gone.
type targetHistory interface {
	// KeepsTargets reports whether all delivered items of a table have reached its present targets, through one source.
	KeepsTargets(table string) bool
}

// origin is a file whose rows the targets have, and which may have left its path.
type origin struct {
	delivery
	key, path string
	isClaim   bool // the targets have an unknown part of the rows
	isOutside bool // the job has read it with another path option
	isTaken   bool // a candidate continues it
}

// origins has the origins of a table by their contents, and by their paths without the extension.
type origins struct {
	byContent map[content][]*origin
	byStem    map[string][]*origin
	byEnding  map[string][]*origin // those outside, by each path that may be relative to their folder
	// keepsTargets indicates that another path option is an edit of the job, and no other delivery.
	keepsTargets bool
}

func (t *table) originsOf(history plugin.DeliveryHistory, all []*candidate, claimed map[string]string) origins {
	keyOf := t.key(history)
	isInPlace := map[string]bool{}
	for f := range t.found.files.all() {
		isInPlace[keyOf(f)] = t.comparesContent // otherwise a changed file is no candidate
	}
	for _, c := range all {
		isInPlace[c.key] = !c.next.again && !c.isNew()
	}
	out := origins{byContent: map[content][]*origin{}, byStem: map[string][]*origin{}, byEnding: map[string][]*origin{}}
	if targets, ok := history.(targetHistory); ok {
		out.keepsTargets = !t.rootVaries && targets.KeepsTargets(t.schema.Table())
	}
	add := func(key, text string, isClaim bool) {
		if isInPlace[key] {
			return
		}
		o := &origin{delivery: parseDelivery(text), key: key, isClaim: isClaim}
		name, isOwn := t.pathOf(keyOf, key)
		if !isOwn && !isClaim {
			name, o.isOutside = t.pathOutside(history, key)
		}
		isFollowed := o.isOutside || (isOwn && t.followsMoves())
		if !isFollowed || o.size <= 0 || (isClaim && o.unchanged) {
			return
		}
		o.path = name
		if isOwn {
			stem := stemOf(name)
			out.byStem[stem] = append(out.byStem[stem], o)
		}
		if o.digest != 0 || o.isOutside {
			out.byContent[o.content] = append(out.byContent[o.content], o)
		}
		for i, r := range name {
			if r == '/' && o.isOutside && !t.rootVaries {
				out.byEnding[name[i+1:]] = append(out.byEnding[name[i+1:]], o)
			}
		}
	}
	for key, text := range claimed {
		add(key, text, true)
	}
	if listed, ok := history.(listedHistory); ok {
		for key, text := range listed.Items() {
			add(key, text, false)
		}
	}
	return out
}

// pathOutside is pathOf for a file of the table below any root. Objects are left out, because a move gives them another time.
func (t *table) pathOutside(history plugin.DeliveryHistory, key string) (name string, ok bool) {
	table := t.schema.Table()
	name, ok = strings.CutPrefix(key, history.Scope(table)+table+"|")
	isQuoted := strings.HasSuffix(name, `"`) // see printable
	return path.Clean(name), ok && !isQuoted && t.bucket() == ""
}

// stemOf returns a path without its extension.
func stemOf(name string) string { return strings.TrimSuffix(name, path.Ext(name)) }

// formerStems returns the stems of the paths that a path extends, as app.log.1, app-2.log and old/app.log extend app.log.
func formerStems(name string) (out []string) {
	dir, base := path.Split(name)
	parent, _ := path.Split(strings.TrimSuffix(dir, "/"))
	for i, r := range base {
		if i > 0 && !unicode.IsLetter(r) && !unicode.IsDigit(r) {
			out = append(out, dir+base[:i], parent+base[:i])
		}
	}
	return out
}

// namesakes returns the origins whose paths a path extends.
func (all origins) namesakes(name string) (out []*origin) {
	for _, stem := range formerStems(name) {
		out = append(out, all.byStem[stem]...)
	}
	return out
}

// followsMoves reports whether a file has the same rows under any path, and all nodes know that.
func (t *table) followsMoves() bool {
	return t.followsFolders() && t.nameColumn == "" && len(t.partitions) == 0
}

// followsFolders is followsMoves for the files that have the sameEnding.
func (t *table) followsFolders() bool { return t.withdraws && t.format.Name() != binaryFormat }

// followMoves lets the candidates of a table continue the files that they were, and returns all with entries for the vacated paths.
func (t *table) followMoves(ctx context.Context, task plugin.Task, all []*candidate, claimed map[string]string) ([]*candidate, error) {
	var whole []*candidate
	byKey := map[string]*candidate{}
	for _, c := range all {
		byKey[c.key] = c
		if c.table == t && (c.isNew() || c.next.again) {
			whole = append(whole, c)
		}
	}
	if !t.followsFolders() || len(whole) == 0 {
		return all, nil
	}
	from := t.originsOf(task.History, all, claimed)
	var vacated []*origin
	for _, c := range whole {
		o, err := t.findOrigin(ctx, c, from)
		if err != nil {
			return nil, err
		}
		if o != nil {
			vacated = append(vacated, o)
		}
	}
	for _, o := range vacated {
		successor := byKey[o.key]
		if successor == nil {
			all = append(all, &candidate{table: t, key: o.key, next: delivery{absent: true, unchanged: true}})
			continue
		}
		successor.next.again = false
		successor.before = delivery{absent: true}
	}
	return all, nil
}

// findOrigin returns the file that a candidate continues, or nil. If the candidate only has its rows, it marks these as repeated.
func (t *table) findOrigin(ctx context.Context, c *candidate, from origins) (*origin, error) {
	namesakes := from.namesakes(c.file.Path)
	isAlike := false
	mayHaveGrown := from.byEnding[relative(t.root, c.file.Path)]
	for _, o := range slices.Concat(namesakes, from.byContent[c.next.content], from.byContent[content{size: c.file.Size}], mayHaveGrown) {
		hasItsTime := o.hasSizeAndTime(c.file)
		isProvable := !o.isClaim && !o.isTaken && (hasItsTime || slices.Contains(namesakes, o)) && (o.digest != 0 || o.isProvedByTime())
		mayBeNextPeriod := o.isOutside && t.rootVaries
		if o.key == c.key || ((isAlike || mayBeNextPeriod) && !isProvable) {
			continue
		}
		_, hasItsEnding := t.sameEnding(o.path, c.file)
		isSameFile := o.isOutside && from.keepsTargets && hasItsEnding && hasItsTime
		if o.isOutside && !isSameFile && !t.movedWithFolder(ctx, o.path, c.file) {
			continue
		}
		next, err := t.continuation(ctx, o, c)
		if err == nil && next.again {
			next, err = t.compareUnpacked(ctx, o.content, next, c.file)
		}
		if err != nil {
			return nil, err
		}
		if next.again && (o.digest != 0 || !hasItsTime) {
			continue
		}
		hasLeft, err := t.hasLeft(ctx, o)
		if err != nil {
			return nil, err
		}
		if hasLeft && isProvable {
			o.isTaken = true
			c.next = next
			c.next.repeats = (isAlike || o.partial) && !next.unchanged
			c.next.partial = o.partial && next.unchanged
			return o, nil
		}
		isAlike = isAlike || hasLeft || (isSameFile && isProvable)
	}
	c.next.repeats = isAlike
	return nil, nil
}

// isProvedByTime reports whether a file without a digest can be followed with its folder.
func (o *origin) isProvedByTime() bool { return o.isOutside && !o.hasRoundTime() }

// hasRoundTime reports whether other files may well have the same time, as in archives and images.
func (o *origin) hasRoundTime() bool { return o.modified%int64(time.Second) == 0 }

// sameEnding reports whether an earlier path has the relative path and the partition values of a file, and returns its folder.
func (t *table) sameEnding(earlier string, f Info) (folder string, ok bool) {
	for _, key := range t.partitions {
		before, _ := partitionValue(earlier, key)
		if now, _ := partitionValue(f.Path, key); now != before {
			return "", false
		}
	}
	return strings.CutSuffix(earlier, "/"+relative(t.root, f.Path))
}

// movedWithFolder reports whether an earlier path has the sameEnding as a file, in a folder that is known to be gone.
func (t *table) movedWithFolder(ctx context.Context, earlier string, f Info) bool {
	folder, hasSameEnding := t.sameEnding(earlier, f)
	return hasSameEnding && folder != "" && t.isGone(ctx, folder)
}

func (t *table) isGone(ctx context.Context, name string) bool {
	_, err := t.sys.Stat(ctx, name)
	return errors.Is(err, fs.ErrNotExist)
}

// continuation is compare for an origin and a candidate, which it does not read if the digests tell.
func (t *table) continuation(ctx context.Context, o *origin, c *candidate) (delivery, error) {
	isSame := o.digest == 0 && o.isProvedByTime() && o.hasSizeAndTime(c.file)
	if !isSame && (c.next.digest == 0 || c.file.Size != o.size) {
		return t.compare(ctx, o.content, o.from, c.file)
	}
	d := deliveryOf(c.file)
	d.digest = c.next.digest
	d.unchanged = isSame || d.digest == o.digest
	d.again = !d.unchanged
	return d, nil
}

// hasLeft reports whether the path of an origin no longer has its rows.
func (t *table) hasLeft(ctx context.Context, o *origin) (bool, error) {
	now, err := t.found.system(t.sys).Stat(ctx, o.path)
	if errors.Is(err, fs.ErrNotExist) {
		return true, nil
	}
	if permanent(err) { // the job does not need the old path
		return false, nil
	}
	if err != nil || o.matches(now) {
		return false, openError(o.path, err)
	}
	has, err := t.stillHas(ctx, o.delivery, now)
	return !has, err
}
