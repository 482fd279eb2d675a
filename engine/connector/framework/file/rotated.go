package file

import (
	"cmp"
	"context"
	"errors"
	"io"
	"slices"

	"github.com/cespare/xxhash/v2"

	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
)

// This file has what a rotation needs beyond moved.go: it may compress a file, or come between two attempts of a run.

// textStart is the beginning of the text of a compressed file.
type textStart struct {
	plugin.File
	size int64
}

// Open implements plugin.File.
func (s textStart) Open(ctx context.Context) (io.ReadCloser, error) {
	r, err := s.File.Open(ctx)
	if err != nil {
		return nil, err
	}
	return struct {
		io.Reader
		io.Closer
	}{io.LimitReader(r, s.size), r}, nil
}

// compareUnpacked is compare for a file that may be an earlier content in compressed form. Otherwise it returns d, the result of compare.
func (t *table) compareUnpacked(ctx context.Context, before content, d delivery, f Info) (delivery, error) {
	reading, grows := t.reading.(growingReading)
	if before.digest == 0 || !grows || !t.complete() {
		return d, nil
	}
	text := t.content(t.exactFile(f))
	at, err := text.OpenAt(ctx)
	if err == nil { // it is not compressed
		return d, at.Close()
	}
	if !errors.Is(err, plugin.ErrNotSeekable) {
		return d, unlessPermanent(err)
	}
	if begins, err := beginsWith(ctx, text, before); err != nil || !begins {
		return d, unlessPermanent(err)
	}
	growth, err := reading.NewRows(ctx, textStart{text, before.size}, text, 0)
	if err != nil || !growth.Continues {
		return d, err
	}
	if _, d.digest, err = t.digests(ctx, f, 0); err != nil {
		return d, err
	}
	d.again = false
	d.from = growth.From
	d.completes = growth.Completes
	d.base = before
	return d, nil
}

// unlessPermanent returns nil for an error that the reader of the file reports.
func unlessPermanent(err error) error {
	if retry.IsPermanent(err) {
		return nil
	}
	return err
}

// beginsWith reports whether the first bytes of a file are a content.
func beginsWith(ctx context.Context, f plugin.File, c content) (_ bool, err error) {
	r, err := f.Open(ctx)
	if err != nil {
		return false, err
	}
	defer func() { err = errors.Join(err, r.Close()) }()
	hash := xxhash.New()
	n, err := io.Copy(hash, io.LimitReader(r, c.size))
	return n == c.size && max(hash.Sum64(), 1) == c.digest, err
}

// successors has the listed files of a table by their versions, and by their formerStems.
type successors struct {
	byVersion map[string][]Info
	byStem    map[string][]Info
}

func (t *table) listSuccessors() {
	t.successors = successors{byVersion: map[string][]Info{}, byStem: map[string][]Info{}}
	for f := range t.found.files.all() {
		if isObject := f.Version != 0; isObject { // it can only be read in its present version
			continue
		}
		t.successors.byVersion[version(f)] = append(t.successors.byVersion[version(f)], f)
		for _, stem := range formerStems(f.Path) {
			t.successors.byStem[stem] = append(t.successors.byStem[stem], f)
		}
	}
}

// relocate returns the file that has the content of a claim, if that has left its path since an earlier attempt. The run reads the
// content there but under its old name, by which checkpoints and ledgers know it. The next run follows the move.
func (t *table) relocate(ctx context.Context, task plugin.Task, claim delivery, name string) (_ Info, hasMoved bool, _ error) {
	if task.Attempt <= 1 || claim.digest == 0 || claim.object != 0 || !t.followsMoves() {
		return Info{}, false, nil
	}
	t.successorsOnce.Do(t.listSuccessors)
	others := slices.Concat(t.successors.byVersion[version(claim.info(name))], t.successors.byStem[stemOf(name)])
	others = slices.DeleteFunc(others, func(f Info) bool { return f.Path == name })
	if len(others) == 0 {
		return Info{}, false, nil
	}
	if hasLeft, err := t.hasLeft(ctx, &origin{delivery: claim, path: name}); err != nil || !hasLeft {
		return Info{}, false, err
	}
	for _, f := range others {
		if has, err := t.stillHas(ctx, claim, f); err != nil || has {
			return f, has, err
		}
	}
	return Info{}, false, nil
}

// statClaimed returns the stored file in which a run finds the content of a claim.
func (t *table) statClaimed(ctx context.Context, task plugin.Task, claim delivery, name string) (Info, error) {
	if moved, hasMoved, err := t.relocate(ctx, task, claim, name); err != nil || hasMoved {
		return moved, err
	}
	return t.found.system(t.sys).Stat(ctx, name)
}

// relocatedClaims returns the claims of a table whose contents relocate finds, by the paths that they have left.
func (t *table) relocatedClaims(ctx context.Context, task plugin.Task, claimed map[string]string) (map[string]delivery, error) {
	keyOf := t.key(task.History)
	out := map[string]delivery{}
	for key, text := range claimed {
		claim := parseDelivery(text)
		name, isOwn := t.pathOf(keyOf, key)
		if !isOwn || claim.unchanged {
			continue
		}
		_, hasMoved, err := t.relocate(ctx, task, claim, name)
		if err != nil {
			return nil, err
		}
		if hasMoved {
			claim.withdrawn = false
			out[name] = claim
		}
	}
	return out, nil
}

// orderRotated sorts the files of each rotation among themselves, the oldest first, so that the newest row of a key is written last.
// It knows a rotation by a file that continues another one under a longer name. All other files keep the order of their paths.
func orderRotated(files []Info, claims map[string]string) {
	claimOf := func(f Info) delivery { return parseDelivery(claims[f.Path]) }
	for _, rotated := range slices.Clone(files) {
		if claimOf(rotated).from == 0 {
			continue
		}
		stems := formerStems(rotated.Path)
		first := slices.IndexFunc(files, func(f Info) bool { return f.Path != rotated.Path && slices.Contains(stems, stemOf(f.Path)) })
		if first < 0 {
			continue
		}
		stem := stemOf(files[first].Path)
		var places []int
		var family []Info
		for i, f := range files {
			if i == first || slices.Contains(formerStems(f.Path), stem) {
				places = append(places, i)
				family = append(family, f)
			}
		}
		slices.SortStableFunc(family, func(a, b Info) int { return cmp.Compare(claimOf(a).modified, claimOf(b).modified) })
		for i, place := range places {
			files[place] = family[i]
		}
	}
}
