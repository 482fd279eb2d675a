package node

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"seikan/appliance/api"
	"seikan/appliance/cluster"
	"seikan/appliance/config"
	"seikan/appliance/testbed/seeds"
	"seikan/db/backup"
	"seikan/db/state"
	blobs "seikan/storage/local"
)

func TestARestoreOfAnOlderBackupKeepsLaterRevocations(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	ctx, by := t.Context(), state.Actor{}
	backups, err := blobs.Open(t.TempDir())
	noError(t, err)
	c := newUnstarted(t, 1)
	c.backups = backups
	c.startSecured(1)
	s := c.nodes[0]
	for _, name := range []string{"ann", "bob", "cat", "dan"} {
		u := state.User{Name: name, Role: "operator", Password: "old"}
		noError(t, s.jobs.AddUser(ctx, by, u, false))
		noError(t, s.jobs.SetUserGroups(ctx, by, name, []string{"a", "b"}))
		noError(t, s.jobs.AddToken(ctx, by, state.Token{ID: name, Hash: name, User: name, Name: "ci", Role: "viewer"}))
		noError(t, s.jobs.AddSession(ctx, by, u, name))
	}
	repeatAdmin[api.BackupStatus](t, s, api.MethodClusterBackup.Name(), api.Empty{})
	key, want := s.keys.File(), s.bootstrap.OwnBackups()
	older, err := backup.Newest(ctx, backups, key, want)
	noError(t, err)
	invited, err := s.jobs.User(ctx, "ann")
	noError(t, err)

	noError(t, errors.Join(
		s.jobs.SetRole(ctx, by, "ann", "admin"),
		s.jobs.AddUser(ctx, by, state.User{Name: "eve", Role: "admin"}, false),
		s.jobs.RemoveUser(ctx, by, "bob"),
		s.jobs.ResetCredentials(ctx, by, "cat", "new"),
		s.jobs.SetRole(ctx, by, "dan", "viewer"),
		s.jobs.SetUserGroups(ctx, by, "dan", []string{"b", "c"}),
		s.jobs.RegisterNodeKey(ctx, state.NodeKey{ID: "removed", Addr: "n4:5801"})))
	replaced := repeatAdmin[api.AuthorityStatus](t, s, api.MethodAuthorityReplace.Name(), api.Empty{}) // revokes the key
	repeatAdmin[api.BackupStatus](t, s, api.MethodClusterBackup.Name(), api.Empty{})

	restored := newUnstarted(t, 1)
	noError(t, os.MkdirAll(filepath.Dir(restored.keyFile(0)), 0o700))
	noError(t, os.WriteFile(restored.keyFile(0), key, 0o600))
	stopped, err := cluster.LockStopped(&config.Config{StateDir: filepath.Dir(string(restored.tlsFolder(0)))})
	noError(t, err)
	want.AsOf = older.Taken
	access, err := stopped.CompareAccess(ctx, backups, older, key, want)
	noError(t, errors.Join(err, access.Unread, stopped.BeginWith(ctx, backups, older, key, access.Revoked), stopped.Close()))
	restored.start(0)
	restored.waitReady(1)
	s = restored.nodes[0]

	left, err := s.jobs.Access(ctx)
	noError(t, err)
	var users []string
	for _, u := range left.Users {
		users = append(users, u.Name+" "+u.Role+" "+u.Password+" "+strings.Join(u.Groups, ""))
	}
	if want := []string{"ann operator old ab", "cat operator new ab", "dan viewer old b"}; !slices.Equal(users, want) {
		t.Errorf("the users are %q, want %q", users, want)
	}
	admitted := (cluster.RestoredAccess{Left: left}).Admitted()
	if len(left.Tokens) != 2 || !slices.Equal(admitted, access.Admitted()) || !slices.Contains(access.Revocations(), "API token ci of cat") {
		t.Errorf("the cluster admits %q; the restore has named %q, and has revoked %q", admitted, access.Admitted(), access.Revocations())
	}
	if _, err := s.jobs.Session(ctx, "ann"); !errors.Is(err, state.ErrNotFound) {
		t.Errorf("a session of the backup: %v", err)
	}
	if err := s.jobs.SetFirstPassword(ctx, by, invited, "again"); !errors.Is(err, state.ErrConflict) {
		t.Errorf("an invitation from before the backup: %v", err)
	}
	if !left.Trust.Keys["removed"].Revoked {
		t.Error("the certificate of a removed node is valid again")
	}
	if now := repeatAdmin[api.AuthorityStatus](t, s, api.MethodAuthorityEnable.Name(), api.Empty{}); now != replaced {
		t.Errorf("the authority is %v, want %v", now, replaced)
	}
}
