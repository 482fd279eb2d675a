package auth

import (
	"errors"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"seikan/appliance/testbed/testlog"
	"seikan/db"
	"seikan/db/local"
	"seikan/db/state"
	"seikan/engine/jobfile/job"
	"seikan/web/auth/sso"
)

const recheckAfter = time.Minute

// company is a cluster with single sign-on and the local admin root. Its nodes share a store, a clock and a log.
type company struct {
	t       *testing.T
	config  sso.Config
	store   db.Store
	jobs    *state.Jobs
	log     *testlog.Log
	elapsed atomic.Int64
}

func newCompany(t *testing.T) *company {
	t.Helper()
	store, err := local.Open(filepath.Join(t.TempDir(), "state.db"), local.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = store.Close() })
	c := &company{t: t, store: store, log: testlog.New()}
	c.config = sso.Config{Recheck: recheckAfter, Roles: map[string][]string{"admin": {"admins"}, "operator": {"data"}, "viewer": {"staff"}}}
	c.jobs = state.New(store, c.now, state.RandomID)
	c.must(c.jobs.AddUser(t.Context(), state.Actor{}, state.User{Name: "root", Role: string(Admin)}, true))
	return c
}

func (c *company) now() time.Time {
	return time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC).Add(time.Duration(c.elapsed.Load()))
}

func (c *company) pass(d time.Duration) { c.elapsed.Add(int64(d)) }

func (c *company) must(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

// node returns the accounts of another node, with the present configuration.
func (c *company) node() *Accounts {
	key := []byte("key")
	a := NewAccounts(c.jobs, func() []byte { return key }, func() string { return "cluster" }, slog.New(slog.NewTextHandler(c.log, nil)))
	a.Clock = c.now
	a.EnableSSO(c.config, func() (*job.Sealer, error) { return job.NewSealer(key) })
	return a
}

func request(target string, cookies ...*http.Cookie) *http.Request {
	r := httptest.NewRequest(http.MethodGet, target, nil)
	for _, cookie := range cookies {
		r.AddCookie(cookie)
	}
	return r
}

// credentials are a session and an API token of one user.
type credentials struct{ session, token string }

// withToken adds a token with the user's role to a session.
func (c *company) withToken(a *Accounts, session string) credentials {
	c.t.Helper()
	login, err := a.session(request("/"), session)
	if login == nil {
		c.t.Fatalf("no session: %v", err)
	}
	token, secret, err := a.NewToken(request("/"), login, "etl", login.Role, 0)
	c.must(err)
	c.must(c.jobs.UseToken(c.t.Context(), token.Hash)) // or a goroutine would
	return credentials{session, secret}
}

// expect checks the outcome of both credentials: "name role", "nobody" or the code of a refusal.
func (c *company) expect(a *Accounts, of credentials, want string) {
	c.t.Helper()
	session, token := outcome(a.session(request("/"), of.session)), outcome(a.CheckToken(c.t.Context(), of.token))
	if session != want || token != want {
		c.t.Errorf("the session is that of %s and the token that of %s, want %s\n%s", session, token, want, c.log)
	}
}

func outcome(login *Login, err error) string {
	var refusal *Refusal
	switch {
	case errors.As(err, &refusal):
		return refusal.Code
	case err != nil:
		return err.Error()
	case login == nil:
		return "nobody"
	}
	return login.Name + " " + string(login.Role)
}

// stored returns the first column of a query, one row a line.
func (c *company) stored(query string) string {
	c.t.Helper()
	rows, err := c.store.Query(c.t.Context(), db.S(query))
	c.must(err)
	var lines []string
	for _, row := range rows.Values {
		lines = append(lines, row[0].(string))
	}
	return strings.Join(lines, "\n")
}

// expectEvent checks that an audit event of an action has all parts in its detail.
func (c *company) expectEvent(a *Accounts, action string, parts ...string) {
	c.t.Helper()
	a.RecordFailures(c.t.Context())
	details := c.stored("SELECT detail FROM event WHERE message = '" + action + "'")
	for detail := range strings.Lines(details) {
		if !slices.ContainsFunc(parts, func(part string) bool { return !strings.Contains(detail, part) }) {
			return
		}
	}
	c.t.Errorf("no event %s has %q:\n%s", action, parts, details)
}

func (c *company) expectGroups(user string, want ...string) {
	c.t.Helper()
	if got, err := c.jobs.UserGroups(c.t.Context(), user); err != nil || !slices.Equal(got, want) {
		c.t.Errorf("%s has the groups %q (%v), want %q", user, got, err, want)
	}
}

func TestTheHighestRoleOfTheGroupsCounts(t *testing.T) {
	t.Parallel()
	roles := map[string][]string{"admin": {"Admins"}, "analyst": {"bi", "data"}, "viewer": {"staff"}}
	for _, c := range []struct {
		kind   string
		groups []string
		want   Role
	}{
		{sso.KindOIDC, []string{"staff", "data"}, Analyst},
		{sso.KindOIDC, []string{"staff", "Admins"}, Admin},
		{sso.KindOIDC, []string{"admins", "admin", ""}, ""},
		{sso.KindLDAP, []string{"ADMINS"}, Admin},
		{sso.KindLDAP, nil, ""},
	} {
		if got := roleOf(roles, c.kind, c.groups); got != c.want {
			t.Errorf("%s %q: %q, want %q", c.kind, c.groups, got, c.want)
		}
	}
}
