package state

import (
	"slices"
	"testing"
	"time"
)

func TestOnlyOneFirstAdminIsCreated(t *testing.T) {
	t.Parallel()
	j, ctx := newJobs(t), t.Context()
	if must[bool](t)(j.HasAdmin(ctx)) {
		t.Error("an empty cluster has an admin")
	}
	by := Actor{Client: "console", Address: "192.0.2.7"}
	ok(t, j.AddUser(ctx, by, User{Name: "ana", Role: AdminRole, Password: "h"}, true))
	want(t, j.AddUser(ctx, by, User{Name: "bob", Role: AdminRole, Password: "h"}, true), ErrConflict)
	want(t, j.AddUser(ctx, by, User{Name: "ana", Role: "viewer", Password: "h"}, false), ErrExists)
	if users := must[[]User](t)(j.Users(ctx)); len(users) != 1 || users[0].Name != "ana" || !users[0].Used.IsZero() {
		t.Errorf("users are %+v", users)
	}
	events := must[[]Event](t)(j.EventsAfter(ctx, 0, 10))
	if len(events) != 1 || events[0].Kind != AuditKind || events[0].Message != UserCreated ||
		events[0].Detail != `{"client":"console","client_ip":"192.0.2.7","user":"ana","role":"admin"}` {
		t.Errorf("events are %+v", events)
	}
}

func TestSessionEndsAfterAWeekWithoutUse(t *testing.T) {
	t.Parallel()
	now := start
	j := New(newStore(t), func() time.Time { return now }, counting("op-")).WithPause(noPause)
	ctx := t.Context()
	ana := User{Name: "ana", Role: "viewer", Password: "h"}
	ok(t, j.AddUser(ctx, Actor{}, ana, false))
	ok(t, j.AddSession(ctx, Actor{Name: "ana", Address: "192.0.2.7"}, ana, "s1"))
	want(t, j.AddSession(ctx, Actor{}, User{Name: "ana", Password: "old"}, "s2"), ErrNotFound)
	now = now.Add(6 * 24 * time.Hour)
	ok(t, j.UseSession(ctx, "s1"))
	now = now.Add(6 * 24 * time.Hour)
	if s := must[Session](t)(j.Session(ctx, "s1")); s.User != "ana" || s.Role != "viewer" || s.Address != "192.0.2.7" {
		t.Errorf("session is %+v", s)
	}
	now = now.Add(2 * 24 * time.Hour)
	_, err := j.Session(ctx, "s1")
	want(t, err, ErrNotFound)
	ok(t, j.AddSession(ctx, Actor{}, ana, "s3"))
	ok(t, j.EndSession(ctx, "s3"))
	_, err = j.Session(ctx, "s3")
	want(t, err, ErrNotFound)
}

func TestAnAdminIsAlwaysLeft(t *testing.T) {
	t.Parallel()
	j := newJobs(t)
	ctx := t.Context()
	by := Actor{Name: "root", Client: "cli"}
	ok(t, j.AddUser(ctx, by, User{Name: "ana", Role: AdminRole, Password: "h"}, true))
	want(t, j.SetRole(ctx, by, "ana", "viewer"), ErrLastAdmin)
	want(t, j.RemoveUser(ctx, by, "ana"), ErrLastAdmin)
	want(t, j.RemoveUser(ctx, by, "eve"), ErrNotFound)
	ok(t, j.AddUser(ctx, by, User{Name: "bob", Role: "viewer", Password: "h"}, false))
	ok(t, j.SetRole(ctx, by, "bob", AdminRole))
	ok(t, j.SetRole(ctx, by, "ana", "viewer"))
	want(t, j.RemoveUser(ctx, by, "bob"), ErrLastAdmin)
	ok(t, j.RemoveUser(ctx, by, "ana"))
}

func TestNewPasswordEndsOtherSessions(t *testing.T) {
	t.Parallel()
	j, ctx := newJobs(t), t.Context()
	ana := User{Name: "ana", Role: "viewer", Password: "old"}
	ok(t, j.AddUser(ctx, Actor{}, ana, false))
	for _, s := range []string{"here", "there"} {
		ok(t, j.AddSession(ctx, Actor{Name: "ana"}, ana, s))
	}
	ok(t, j.SetPassword(ctx, Actor{Name: "ana"}, "ana", "new", "here"))
	must[Session](t)(j.Session(ctx, "here"))
	_, err := j.Session(ctx, "there")
	want(t, err, ErrNotFound)
	ok(t, j.SetPassword(ctx, Actor{Name: "root", Client: "cli"}, "ana", "newer", ""))
	_, err = j.Session(ctx, "here")
	want(t, err, ErrNotFound)
}

func TestTokensExpireAndAreRevoked(t *testing.T) {
	t.Parallel()
	now := start
	j := New(newStore(t), func() time.Time { return now }, counting("op-")).WithPause(noPause)
	ctx := t.Context()
	by := Actor{Name: "ana"}
	want(t, j.AddToken(ctx, by, Token{ID: "0", Hash: "h0", User: "ana"}), ErrNotFound)
	ok(t, j.AddUser(ctx, by, User{Name: "ana", Role: "operator", Password: "h"}, false))
	ok(t, j.AddUser(ctx, by, User{Name: "bob", Role: "viewer", Password: "h"}, false))
	ok(t, j.AddToken(ctx, by, Token{ID: "1", Hash: "h1", User: "ana", Name: "etl", Role: "operator"}))
	ok(t, j.AddToken(ctx, by, Token{ID: "2", Hash: "h2", User: "ana", Name: "day", Role: "viewer", Expires: now.Add(24 * time.Hour)}))
	ok(t, j.UseToken(ctx, "h1"))
	now = now.Add(25 * time.Hour)
	if got := must[Token](t)(j.TokenByHash(ctx, "h1")); got.Name != "etl" || got.UserRole != "operator" || !got.Used.Equal(start) || !got.Expires.IsZero() {
		t.Errorf("token is %+v", got)
	}
	_, err := j.TokenByHash(ctx, "h2")
	want(t, err, ErrNotFound)
	if len(must[[]Token](t)(j.Tokens(ctx, "ana"))) != 2 || len(must[[]Token](t)(j.Tokens(ctx, "bob"))) != 0 || len(must[[]Token](t)(j.Tokens(ctx, ""))) != 2 {
		t.Error("not every token is listed to its user and the admin")
	}
	want(t, j.RevokeToken(ctx, Actor{Name: "bob"}, "1", "bob"), ErrNotFound)
	ok(t, j.RevokeToken(ctx, by, "1", "ana"))
	_, err = j.TokenByHash(ctx, "h1")
	want(t, err, ErrNotFound)
	ok(t, j.RemoveUser(ctx, by, "ana"))
	if left := must[[]Token](t)(j.Tokens(ctx, "")); len(left) != 0 {
		t.Errorf("tokens of a removed user are left: %v", left)
	}
}

func TestChangesOfJobsRecordWhoMadeThem(t *testing.T) {
	t.Parallel()
	j := newJobs(t)
	ctx := WithActor(t.Context(), Actor{Name: "ana", Client: "rest", Address: "192.0.2.7"})
	must[Job](t)(j.CreateJob(ctx, submit("1"), "op"))
	must[Job](t)(j.SetDesired(ctx, "1", WantSavepoint))
	must[Job](t)(j.SetDesired(t.Context(), "1", WantCancel)) // by the program
	var got []string
	for _, e := range must[[]Event](t)(j.Events(ctx, "1", 0, 100)) {
		if e.Kind == AuditKind {
			got = append(got, e.Message+" "+e.Detail)
		}
	}
	const by = ` {"actor":"ana","client":"rest","client_ip":"192.0.2.7"}`
	if !slices.Equal(got, []string{JobSubmitted + by, JobSavepoint + by}) {
		t.Errorf("events are %q", got)
	}
}
