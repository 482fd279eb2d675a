package auth

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync"
	"testing"
	"time"

	"seikan/db/state"
	"seikan/engine/jobfile/job"
	"seikan/web/auth/sso/ssotest"
)

// openID is a company with an OpenID Connect provider, at which ana is in the group data.
type openID struct {
	*company
	*ssotest.Issuer
	t *testing.T
	a *Accounts
}

func newOpenID(t *testing.T) *openID {
	t.Helper()
	c := newCompany(t)
	issuer := ssotest.New(t, c.now)
	issuer.SetUser("1", "Ana", "data", "choir")
	c.config.OIDC = issuer.Config("https://example.com")
	return &openID{c, issuer, t, c.node()}
}

// begin returns the cookie of a new flow, and the address to which the provider sends the user back.
func (o *openID) begin(subject string) (*http.Cookie, *url.URL) {
	o.t.Helper()
	w := httptest.NewRecorder()
	page, err := o.a.BeginSignOn(w, request("https://example.com/"), "/jobs")
	o.must(err)
	return w.Result().Cookies()[0], o.Authorize(page, subject)
}

// finish returns the secret of the session, and who has it or why there is none.
func finish(a *Accounts, callback *url.URL, cookies ...*http.Cookie) (session, result string) {
	w, r := httptest.NewRecorder(), request(callback.String(), cookies...)
	_, err := a.FinishSignOn(w, r)
	next := request(callback.String(), w.Result().Cookies()...)
	if session = a.Secret(next); err != nil && session == "" {
		return "", outcome(nil, err)
	}
	return session, outcome(a.Login(next))
}

func (o *openID) signIn(subject, want string) (session string) {
	o.t.Helper()
	cookie, callback := o.begin(subject)
	session, got := finish(o.a, callback, cookie)
	if got != want {
		o.t.Errorf("the sign-in of %s: %s, want %s\n%s", subject, got, want, o.log)
	}
	return session
}

func (o *openID) ana() credentials { return o.withToken(o.a, o.signIn("1", "ana operator")) }

func TestAnotherNodeFinishesTheSignIn(t *testing.T) {
	t.Parallel()
	o := newOpenID(t)
	cookie, callback := o.begin("1")
	if !cookie.HttpOnly || !cookie.Secure || cookie.SameSite != http.SameSiteLaxMode || !strings.HasPrefix(cookie.Name, "__Host-") {
		t.Errorf("the cookie is %v", cookie)
	}
	if _, got := finish(o.node(), callback, cookie); got != "ana operator" {
		t.Fatalf("%s\n%s", got, o.log)
	}
	o.expectGroups("ana", "choir", "data")
	o.expectEvent(o.a, state.SignedIn, `"actor":"ana"`, `"provider":"oidc"`)
	if refresh := o.stored("SELECT refresh FROM identity"); !strings.HasPrefix(refresh, "sealed:") {
		t.Errorf("the refresh token is stored as %q", refresh)
	}
	if _, got := finish(o.a, callback, cookie); got != ErrUntrusted.Code {
		t.Errorf("the same code again: %s", got)
	}
}

func TestAWrongIDTokenIsRefused(t *testing.T) {
	t.Parallel()
	o := newOpenID(t)
	for reason, claims := range map[string]ssotest.Claims{
		"different provider":       {"iss": "https://other.example.com"},
		"expected audience":        {"aud": "other"},
		"issued to another client": {"aud": []string{ssotest.ClientID, "other"}, "azp": "other"},
		"nonce of another sign-in": {"nonce": "other"},
		"token is expired":         {"exp": o.now().Add(-time.Second).Unix()},
		"has no subject":           {"sub": ""},
		"not a list of strings":    {"groups": []any{"admins", 1}},
		"describes another user":   {"sub": "2", "groups": nil},
	} {
		o.Behave(ssotest.Behavior{Override: claims})
		o.signIn("1", ErrUntrusted.Code)
		if !strings.Contains(o.log.String(), reason) {
			t.Errorf("the log lacks %q:\n%s", reason, o.log)
		}
	}
	o.Behave(ssotest.Behavior{ForeignKey: true})
	o.signIn("1", ErrUntrusted.Code)
	if users := o.stored("SELECT name FROM user"); users != "root" {
		t.Errorf("the users are %q", users)
	}
	o.expectEvent(o.a, state.SignInRefused, `"reason":"untrusted"`, `"count":9`)
}

func TestACallbackMustBelongToTheFlowOfItsBrowser(t *testing.T) {
	t.Parallel()
	o := newOpenID(t)
	cookie, callback := o.begin("1")
	otherCookie, otherCallback := o.begin("1")
	with := func(key, value string) *url.URL {
		changed, query := *callback, callback.Query()
		query.Set(key, value)
		changed.RawQuery = query.Encode()
		return &changed
	}
	damaged := *cookie
	damaged.Value = cookie.Value[:20] + strings.ToLower(cookie.Value[20:])
	for name, c := range map[string]struct {
		callback *url.URL
		cookie   *http.Cookie
		want     *Refusal
	}{
		"no cookie":             {callback, &http.Cookie{Name: "other"}, ErrStaleFlow},
		"another browser":       {callback, otherCookie, ErrStaleFlow},
		"damaged cookie":        {callback, &damaged, ErrStaleFlow},
		"wrong state":           {with("state", "x"), cookie, ErrStaleFlow},
		"empty state":           {with("state", ""), cookie, ErrStaleFlow},
		"another issuer":        {with("iss", "https://other.example.com"), cookie, ErrUntrusted},
		"code of another flow":  {with("code", otherCallback.Query().Get("code")), cookie, ErrUntrusted},
		"error of the provider": {with("error", "access_denied"), cookie, ErrDenied},
	} {
		if _, got := finish(o.a, c.callback, c.cookie); got != c.want.Code {
			t.Errorf("%s: %s, want %s", name, got, c.want.Code)
		}
	}
	o.pass(flowValid)
	if _, got := finish(o.a, callback, cookie); got != ErrStaleFlow.Code {
		t.Errorf("too late: %s", got)
	}
}

func TestARotatedSigningKeyIsFetched(t *testing.T) {
	t.Parallel()
	o := newOpenID(t)
	ana := o.ana()
	o.RotateKey()
	o.signIn("1", "ana operator")
	o.RotateKey()
	o.pass(recheckAfter)
	o.expect(o.a, ana, "ana operator")
}

func TestAUserWithoutAMappedGroupIsRefused(t *testing.T) {
	t.Parallel()
	o := newOpenID(t)
	o.SetUser("2", "ben", "choir")
	o.signIn("2", ErrNoGroup.Code)
	o.expectEvent(o.a, state.SignInRefused, `"user":"ben"`, `"reason":"no_group"`)
	ana := o.ana()
	o.SetUser("1", "ana")
	o.signIn("1", ErrNoGroup.Code)
	o.expect(o.a, ana, "nobody")
}

func TestAnIdentityNeverTakesOverAnAccount(t *testing.T) {
	t.Parallel()
	o := newOpenID(t)
	o.ana()
	o.must(o.a.AddInvited(t.Context(), state.Actor{}, "ren\u00e9", Viewer))
	for _, name := range []string{"root", "ROOT", " root ", "\uff52oot", "rene\u0301", "ana", "ANA"} {
		o.SetUser("2", name, "admins")
		o.signIn("2", ErrNameTaken.Code)
	}
	for _, name := range []string{"", "r\u043e\u043et", "ro\u200bot", "<b>"} {
		o.SetUser("2", name, "admins")
		o.signIn("2", ErrUnusableName.Code)
	}
	o.SetUser("1", "root", "data")
	o.signIn("1", "ana operator")

	other := ssotest.New(t, o.now)
	other.SetUser("1", "ana", "admins")
	o.config.OIDC = other.Config("https://example.com")
	(&openID{o.company, other, t, o.node()}).signIn("1", ErrNameTaken.Code)
}

func TestAnExternalUserGetsNoPasswordAndIsNotTheLastAdmin(t *testing.T) {
	t.Parallel()
	o := newOpenID(t)
	ctx, by := t.Context(), state.Actor{}
	o.SetUser("2", readyAdmin, "admins")
	login, err := o.a.session(request("/"), o.signIn("2", "admin admin"))
	o.must(err)
	const password = "correct horse"
	_, _, invited := o.a.Invite(ctx, readyAdmin)
	for what, err := range map[string]error{
		"invite":          invited,
		"reset":           o.a.ResetPassword(ctx, by, readyAdmin, password),
		"reset with link": o.a.RevokeCredentials(ctx, by, readyAdmin),
		"change":          o.a.ChangePassword(request("/"), login, "", password),
		"role":            o.a.SetRole(ctx, by, readyAdmin, Viewer),
		"groups":          o.jobs.SetUserGroups(ctx, by, readyAdmin, []string{"finance"}),
	} {
		if !errors.Is(err, state.ErrExternal) {
			t.Errorf("%s: %v", what, err)
		}
	}
	u, err := o.jobs.User(ctx, readyAdmin)
	o.must(err)
	if _, _, err := o.a.AcceptInvite(request("/"), inviteToken(o.a.Key(), u, o.now().Add(time.Hour)), password); !errors.Is(err, ErrLink) {
		t.Errorf("an invitation: %v", err)
	}
	if _, _, err := o.a.UseSignInLink(request("/"), SignInToken(o.a.Key(), o.now())); !errors.Is(err, ErrLink) {
		t.Errorf("a sign-in link: %v", err)
	}
	if _, _, err := o.a.SignIn(request("/"), readyAdmin, u.Password); !errors.As(err, new(*WrongPassword)) {
		t.Errorf("a password: %v", err)
	}
	for _, err := range []error{o.a.RemoveUser(ctx, by, "root"), o.a.SetRole(ctx, by, "root", Viewer)} {
		if !errors.Is(err, state.ErrLastAdmin) {
			t.Errorf("the last local admin: %v", err)
		}
	}
	o.must(o.a.RemoveUser(ctx, by, readyAdmin))
}

func TestChangesAtTheProviderApplyWithinTheConfiguredTime(t *testing.T) {
	t.Parallel()
	for name, behavior := range map[string]ssotest.Behavior{"ID token": {}, "UserInfo": {OnlyInUserInfo: true, NoRefreshedID: true}} {
		t.Run(name, func(t *testing.T) {
			o := newOpenID(t)
			o.Behave(behavior)
			ana := o.ana()
			o.SetUser("1", "ana", "staff")
			o.pass(recheckAfter - time.Millisecond)
			o.expect(o.a, ana, "ana operator")
			o.pass(time.Millisecond)
			o.expect(o.a, ana, "ana viewer")
			o.expectGroups("ana", "staff")
			o.SetUser("1", "ana", "choir")
			o.pass(recheckAfter)
			o.expect(o.a, ana, "nobody")
			o.expectEvent(o.a, state.UserRevoked, `"user":"ana"`, `"reason":"no_group"`)
			o.SetUser("1", "ana", "data")
			o.signIn("1", "ana operator")
			o.expect(o.a, ana, "nobody")
		})
	}
}

func TestTokensWaitForASignInIfTheProviderCannotBeAsked(t *testing.T) {
	t.Parallel()
	for _, refreshes := range []bool{true, false} {
		o := newOpenID(t)
		o.Behave(ssotest.Behavior{NoRefresh: !refreshes})
		ana := o.ana()
		if warned := o.log.Has("no refresh token", "consent"); warned == refreshes {
			t.Errorf("refresh tokens: %t, but the log is %q", refreshes, o.log)
		}
		o.pass(recheckAfter - time.Second)
		if !refreshes {
			o.must(o.a.recheckDue(t.Context()))
		}
		o.expect(o.a, ana, "ana operator")
		o.RemoveUser("1")
		o.pass(time.Second)
		o.expect(o.a, ana, "nobody")
		o.expectEvent(o.a, state.UserSuspended, `"user":"ana"`)
		o.SetUser("1", "ana", "data")
		o.expect(o.a, credentials{o.signIn("1", "ana operator"), ana.token}, "ana operator")
		if login, err := o.a.session(request("/"), ana.session); login != nil || err != nil {
			t.Errorf("the old session is back (%v)", err)
		}
	}
}

func TestARefreshTokenOutlastsARotationButNotALostKey(t *testing.T) {
	t.Parallel()
	o := newOpenID(t)
	useKeys := func(active string, others ...[]byte) *job.Sealer {
		sealer, err := job.NewSealer([]byte(active), others...)
		o.must(err)
		o.a.external.sealer = func() (*job.Sealer, error) { return sealer, nil }
		return sealer
	}
	ana := o.ana()
	both := useKeys("next", []byte("key"))
	o.must(o.jobs.Reseal(t.Context(), func(s state.Sealed) string { return both.Reseal(s.For, s.Text).Text }))
	useKeys("next")
	o.pass(recheckAfter)
	o.expect(o.a, ana, "ana operator")

	useKeys("another")
	o.pass(recheckAfter)
	o.expect(o.a, ana, "nobody")
	o.expect(o.a, credentials{o.signIn("1", "ana operator"), ana.token}, "ana operator")
}

func TestAnOutageFailsClosedAndDestroysNothing(t *testing.T) {
	t.Parallel()
	for _, outage := range []ssotest.Behavior{{Down: true}, {KeysDown: true}, {Override: ssotest.Claims{"sub": "2"}}} {
		o := newOpenID(t)
		ana := o.ana()
		o.RotateKey()
		o.Behave(outage)
		o.pass(recheckAfter - time.Second)
		o.must(o.a.recheckDue(t.Context()))
		o.expect(o.a, ana, "ana operator")
		o.pass(retryOutage)
		o.expect(o.a, ana, ErrProviderDown.Code)
		o.Behave(ssotest.Behavior{})
		o.pass(retryOutage)
		o.expect(o.a, ana, "ana operator")
		if log := o.log.String(); strings.Contains(log, ssotest.ClientSecret) || strings.Contains(log, "issued-") || log == "" {
			t.Errorf("the log is %q", log)
		}
	}
}

func TestTheMasterRechecksUsersWhoSendNoRequest(t *testing.T) {
	t.Parallel()
	o := newOpenID(t)
	o.ana()
	o.SetUser("1", "ana")
	o.must(o.a.recheckDue(t.Context()))
	if o.Refreshes() != 0 {
		t.Error("the provider was asked too early")
	}
	o.pass(recheckAfter/2 + time.Second)
	o.must(o.a.recheckDue(t.Context()))
	if left := o.stored("SELECT hash FROM token UNION SELECT hash FROM session UNION SELECT group_name FROM user_group"); left != "" {
		t.Errorf("left are %s", left)
	}
}

func TestNodesUseARefreshTokenOnce(t *testing.T) {
	t.Parallel()
	o := newOpenID(t)
	ana := o.ana()
	o.pass(recheckAfter)
	var requests sync.WaitGroup
	for range 4 {
		a := o.node()
		requests.Go(func() { o.expect(a, ana, "ana operator") })
		requests.Go(func() { o.expect(a, ana, "ana operator") })
	}
	requests.Wait()
	if n := o.Refreshes(); n != 1 {
		t.Errorf("%d refreshes", n)
	}
}

func TestANodeWithoutTheProviderAcceptsNoneOfItsUsers(t *testing.T) {
	t.Parallel()
	o := newOpenID(t)
	ana := o.ana()
	o.config.OIDC.Issuer = ""
	without := o.node()
	o.expect(without, ana, "nobody")
	o.pass(recheckAfter)
	o.must(without.recheckDue(t.Context()))
	o.expect(o.a, ana, "ana operator")
}
