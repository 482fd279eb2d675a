package cluster

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"seikan/db/backup"
	"seikan/db/local"
	"seikan/db/state"
	"seikan/storage"
	"seikan/web/auth"
)

// RestoredAccess says whom a cluster admits after a restore.
type RestoredAccess struct {
	Revoked state.Revocations // those since the restored backup, which the restore repeats
	Left    state.Access
	// AsOf is the time after which no revocation is known.
	AsOf time.Time
	// Unread is why a newer backup could not be compared, or nil.
	Unread error
}

// CompareAccess compares a backup with the newest valid one of those that want selects.
func (v *StoppedNode) CompareAccess(ctx context.Context, store storage.Store, i backup.Info, key []byte, want backup.Selector) (RestoredAccess, error) {
	restored, err := v.accessIn(ctx, store, i, key)
	if err != nil {
		return RestoredAccess{}, fmt.Errorf("read the users of backup %s: %w", i.Name, err)
	}
	unchanged := RestoredAccess{Left: restored, AsOf: i.Taken}
	if want.AsOf.IsZero() { // i is the newest
		return unchanged, nil
	}
	want.AsOf = time.Time{}
	newest, err := backup.Newest(ctx, store, key, want)
	if err != nil || newest.Name == i.Name {
		unchanged.Unread = err
		return unchanged, ctx.Err()
	}
	later, err := v.accessIn(ctx, store, newest, key)
	if err != nil {
		unchanged.Unread = err
		return unchanged, ctx.Err()
	}
	out := compareAccess(restored, later)
	out.AsOf = newest.Taken
	return out, nil
}

// accessIn reads a copy of a backup, because opening a state migrates it.
func (v *StoppedNode) accessIn(ctx context.Context, store storage.Store, i backup.Info, key []byte) (a state.Access, err error) {
	dir := filepath.Join(v.cfg.StateDir, "restore.tmp")
	if err := errors.Join(os.RemoveAll(dir), os.Mkdir(dir, 0o700)); err != nil {
		return a, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	path := filepath.Join(dir, pastFile)
	if err := backup.RestoreFile(ctx, store, i, key, path); err != nil {
		return a, err
	}
	opened, err := local.Open(path, local.Options{})
	if err != nil {
		return a, err
	}
	a, err = state.New(opened, time.Now, state.RandomID).Access(ctx)
	return a, errors.Join(err, opened.Close())
}

// compareAccess leaves only what both states grant, so a restore also undoes what was granted later.
func compareAccess(restored, later state.Access) (out RestoredAccess) {
	users := map[string]state.User{}
	for _, u := range later.Users {
		users[u.Name] = u
	}
	for _, u := range restored.Users {
		now, exists := users[u.Name]
		if !exists || !now.Created.Equal(u.Created) {
			out.Revoked.Removed = append(out.Revoked.Removed, u.Name)
			continue
		}
		left := commonRights(u, now)
		if left.Role != u.Role || left.Password != u.Password || len(left.Groups) < len(u.Groups) {
			out.Revoked.Changed = append(out.Revoked.Changed, left)
		}
		out.Left.Users = append(out.Left.Users, left)
	}
	for _, t := range restored.Tokens {
		if slices.ContainsFunc(later.Tokens, func(now state.Token) bool { return now.ID == t.ID }) {
			out.Left.Tokens = append(out.Left.Tokens, t)
		} else {
			out.Revoked.Tokens = append(out.Revoked.Tokens, t)
		}
	}
	for _, id := range slices.Sorted(maps.Keys(later.Trust.Keys)) { // the authority may have certified a key after the backup
		if k := later.Trust.Keys[id]; k.Revoked && !restored.Trust.Keys[id].Revoked {
			out.Revoked.Keys = append(out.Revoked.Keys, k)
		}
	}
	was, now := restored.Trust.Authorities[state.ActiveAuthority], later.Trust.Authorities[state.ActiveAuthority]
	if isReplaced := was.Certificate != "" && now.Certificate != "" && was.Certificate != now.Certificate; isReplaced {
		out.Revoked.Authorities = later.Trust.Authorities
	}
	return out
}

// commonRights returns a user with the lower role, the groups of both states, and the later password.
func commonRights(u, later state.User) state.User {
	if !auth.Role(later.Role).Includes(auth.Role(u.Role)) {
		u.Role = later.Role
	}
	u.Password = later.Password
	u.Groups = slices.DeleteFunc(slices.Clone(u.Groups), func(group string) bool { return !slices.Contains(later.Groups, group) })
	return u
}

// Revocations describes each of a.Revoked.
func (a RestoredAccess) Revocations() (all []string) {
	for _, name := range a.Revoked.Removed {
		all = append(all, "user "+name)
	}
	for _, u := range a.Revoked.Changed {
		all = append(all, "the former password, role or groups of user "+u.Name)
	}
	all = append(all, describeTokens(a.Revoked.Tokens)...)
	for _, k := range a.Revoked.Keys {
		all = append(all, "the certificate of node "+k.Addr)
	}
	if a.Revoked.Authorities != nil {
		all = append(all, "the former certificate authority")
	}
	return all
}

// Admitted describes each user and API token of a.Left.
func (a RestoredAccess) Admitted() (all []string) {
	for _, u := range a.Left.Users {
		all = append(all, fmt.Sprintf("user %s (%s)", u.Name, u.Role))
	}
	return append(all, describeTokens(a.Left.Tokens)...)
}

func describeTokens(tokens []state.Token) (all []string) {
	for _, t := range tokens {
		all = append(all, fmt.Sprintf("API token %s of %s", t.Name, t.User))
	}
	return all
}

// restoreAccess repeats the known revocations in a restored state, and logs whom it admits.
func (b *Bootstrap) restoreAccess(ctx context.Context, jobs *state.Jobs, p InitialState) error {
	if err := jobs.Revoke(ctx, p.Revoked); err != nil {
		return err
	}
	left, err := jobs.Access(ctx)
	if admitted := (RestoredAccess{Left: left}).Admitted(); admitted != nil {
		b.Log.Warn("the restored state admits these users and API tokens: repeat any revocation that came after the last backup",
			"admitted", strings.Join(admitted, ", "))
	}
	return err
}
