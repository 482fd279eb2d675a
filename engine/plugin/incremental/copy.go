package incremental

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"seikan/db/state"
	"seikan/storage"
)

// The state has a copy of each object of a list, which puts the list into backups. The storage stays the authority: the copy is
// only read for what the storage has lost (lost.go).

const (
	// tombstonesFolder has an object with a random name once a list was forgotten. A copy that lacks this object is older than
	// that, as after the restore of an earlier backup, and is void.
	tombstonesFolder = "forgotten/"
	// forgottenMark is a copy without an object. It tells a forgotten list from one that was never copied.
	forgottenMark = "was-forgotten"
)

// inventory has the names of the objects of a list.
type inventory struct {
	copied, stored []string
	canCopy        bool // the schema has copies
}

// inventory lists the copy first, so that each copied object was in the storage before that is listed.
func (l *List) inventory(ctx context.Context) (v inventory, err error) {
	v.copied, err = l.Jobs.DeliveredCopies(ctx, l.folder)
	v.canCopy = err == nil
	if err != nil && !errors.Is(err, state.ErrUpgrading) {
		return v, err
	}
	v.stored, err = list(ctx, l.Blobs, l.folder)
	return v, err
}

// in returns the names that are in a subfolder of a list.
func in(subfolder string, names []string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !strings.Contains(name, "/"+subfolder) })
}

// content returns the claims and then the parts among names.
func content(names []string) []string {
	return slices.Concat(in(claimsFolder, names), in(partsFolder, names))
}

// reconcile puts back what the storage has lost, and then brings the copy up to date. rewritten are objects whose content has changed.
func (l *List) reconcile(ctx context.Context, rewritten ...string) error {
	v, err := l.inventory(ctx)
	if err != nil || !v.canCopy {
		return err
	}
	if isVoid := len(in(tombstonesFolder, without(v.stored, v.copied))) > 0; isVoid {
		if err := l.Jobs.DeleteDeliveredCopies(ctx, content(v.copied)...); err != nil {
			return err
		}
		v.copied = nil
	}
	missing := content(without(v.copied, v.stored))
	restored, err := l.restore(ctx, missing)
	if err != nil || !l.KeepsCopy {
		return err
	}
	if err := l.addToCopy(ctx, slices.Concat(without(without(v.stored, v.copied), rewritten), rewritten)); err != nil || restored {
		return err
	}
	return l.Jobs.DeleteDeliveredCopies(ctx, missing...)
}

func (l *List) addToCopy(ctx context.Context, names []string) error {
	if l.JobID != "" { // other pipelines may be rewriting their claims, and copy them themselves
		names = without(names, without(in(claimsFolder, names), []string{l.claimName()}))
	}
	for _, name := range slices.Concat(in(tombstonesFolder, names), content(names)) {
		data, err := readBytes(ctx, l.Blobs, name)
		if errors.Is(err, storage.ErrNotExist) { // another run has merged it, and copies the result
			continue
		}
		if err != nil {
			return fmt.Errorf("read what was delivered: %w", err)
		}
		if err := l.Jobs.PutDeliveredCopy(ctx, name, data); err != nil {
			return err
		}
	}
	return nil
}

func readBytes(ctx context.Context, blobs storage.Store, name string) ([]byte, error) {
	r, err := blobs.Get(ctx, name, 0, -1)
	if err != nil {
		return nil, err
	}
	data, err := io.ReadAll(r)
	return data, errors.Join(err, r.Close())
}

// CopyAll copies the lists that have no copy in the state, because their jobs have not run since an upgrade. It needs
// release.CopiedCursors.
func CopyAll(ctx context.Context, jobs *state.Jobs, blobs storage.Store) error {
	names, err := list(ctx, blobs, Root)
	if err != nil {
		return err
	}
	byFolder := map[string][]string{}
	for _, name := range names {
		digest, _, _ := strings.Cut(strings.TrimPrefix(name, Root), "/")
		byFolder[Root+digest+"/"] = append(byFolder[Root+digest+"/"], name)
	}
	for folder, stored := range byFolder {
		copied, err := jobs.DeliveredCopies(ctx, folder)
		if err != nil {
			return err
		}
		if isLeftToRuns := len(without(copied, stored)) > 0; isLeftToRuns {
			continue
		}
		l := List{Jobs: jobs, Blobs: blobs, folder: folder}
		if err := l.addToCopy(ctx, without(stored, copied)); err != nil {
			return err
		}
	}
	return nil
}

// HasCopy reports whether the state has a copy of the list of a job.
func HasCopy(ctx context.Context, jobs *state.Jobs, name, file string) (bool, error) {
	copied, err := jobs.DeliveredCopies(ctx, folderOf(name, file))
	if errors.Is(err, state.ErrUpgrading) {
		return false, nil
	}
	return len(content(copied)) > 0, err
}

// deleteCopy deletes the copy of a list that has moved to another folder.
func deleteCopy(ctx context.Context, jobs *state.Jobs, folder string) error {
	copied, err := jobs.DeliveredCopies(ctx, folder)
	if err != nil && !errors.Is(err, state.ErrUpgrading) {
		return err
	}
	return jobs.DeleteDeliveredCopies(ctx, copied...)
}

// erase deletes a list and its copy, and records in both places that this was intended.
func (l *List) erase(ctx context.Context, v inventory) error {
	if v.canCopy {
		if err := l.Jobs.PutDeliveredCopy(ctx, l.folder+forgottenMark, []byte{1}); err != nil {
			return err
		}
	}
	if err := l.Jobs.DeleteDeliveredCopies(ctx, without(v.copied, []string{l.folder + forgottenMark})...); err != nil {
		return err
	}
	if len(v.stored) > 0 {
		if err := l.Blobs.Delete(ctx, v.stored...); err != nil {
			return err
		}
	}
	// The tombstone comes last, so that it also voids what CopyAll has copied meanwhile.
	return write(ctx, l.Blobs, l.folder+tombstonesFolder+state.RandomID(), nil)
}
