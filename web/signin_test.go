package web_test

import (
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"seikan/db/state"
	"seikan/web/auth"
)

// browser sends requests with the cookies that it got.
type browser struct {
	*site
	cookies []*http.Cookie
	from    string // address and port
}

func (b *browser) ask(method, path, body string) (status int, answer string) {
	r := httptest.NewRequest(method, path, strings.NewReader(body))
	r.Host = "localhost:8080"
	if b.from != "" {
		r.RemoteAddr = b.from
	}
	for _, c := range b.cookies {
		if c.MaxAge >= 0 {
			r.AddCookie(c)
		}
	}
	w := httptest.NewRecorder()
	b.v2.ServeHTTP(w, r)
	if got := w.Result().Cookies(); len(got) > 0 {
		b.cookies = got
	}
	return w.Code, strings.TrimSpace(w.Body.String())
}

// expect sends a request whose answer must contain text.
func (b *browser) expect(t *testing.T, method, path, body string, status int, text string) {
	t.Helper()
	if got, answer := b.ask(method, path, body); got != status || !strings.Contains(answer, text) {
		t.Errorf("%s %s %s: %d %s, want %d with %s", method, path, body, got, answer, status, text)
	}
}

const ana = `{"name":"Ana","password":"correct horse"}`

// setUp creates the admin ana with a one-time link.
func setUp(t *testing.T, s *site) (b *browser, token string) {
	t.Helper()
	token, err := s.accounts.SetupToken(t.Context())
	if err != nil || token == "" {
		t.Fatalf("the link is %q, %v", token, err)
	}
	b = &browser{site: s}
	b.expect(t, "POST", "/api/v1/setup", `{"token":"`+token+`",`+ana[1:], 200, `"user":{"name":"ana","role":"admin"}`)
	return b, token
}

func TestOneTimeLinkCreatesTheFirstAdmin(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	nobody := &browser{site: s}
	nobody.expect(t, "GET", "/api/v1/access", "", 200, `{"cluster":"shop","version":"0.1.0","user":null,"setup":true,`)
	token, err := s.accounts.SetupToken(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	for body, want := range map[string]string{
		`{"name":"ana","password":"short"}`:         "The password must have at least 12 characters, not 5.",
		`{"name":"a b","password":"long enough!!"}`: "letters, digits",
		`{"name":"","password":"long enough!!"}`:    "letters, digits",
		`{"name":"<b>","password":"long enough!!"}`: "letters, digits",
		`{`: "must be JSON",
	} {
		nobody.expect(t, "POST", "/api/v1/setup", strings.Replace(body, "{\"", `{"token":"`+token+`","`, 1), 400, want)
	}
	nobody.expect(t, "GET", "/api/v1/setup?token="+token, "", 200, `{"cluster":"shop","expires_ms":`)
	b, used := setUp(t, s)
	b.expect(t, "GET", "/api/v1/access", "", 200, `"user":{"name":"ana","role":"admin"},"setup":false`)
	for _, old := range []string{used, "", "x", "zzzzzzzzzzzzzzzz-", strings.ToUpper(used)} {
		nobody.expect(t, "GET", "/api/v1/setup?token="+old, "", 410, "not valid")
		nobody.expect(t, "POST", "/api/v1/setup", `{"token":"`+old+`","name":"eve","password":"long enough!!"}`, 410, "not valid")
	}
	if token, err := s.accounts.SetupToken(t.Context()); token != "" || err != nil {
		t.Errorf("there is another link: %q, %v", token, err)
	}
}

func TestSignInAndOut(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	setUp(t, s)
	b := &browser{site: s}
	b.expect(t, "POST", "/api/v1/session", `{"name":"ana","password":"wrong"}`, 401, `"code":"wrong_password"`)
	b.expect(t, "POST", "/api/v1/session", `{"name":"eve","password":"correct horse"}`, 401, `"code":"wrong_password"`)
	b.expect(t, "POST", "/api/v1/session", ana, 200, `"user":{"name":"ana","role":"admin"}`)
	if c := b.cookies[0]; !strings.HasPrefix(c.Name, "seikan_session") || !c.HttpOnly || c.SameSite != http.SameSiteStrictMode || c.Path != "/" || c.Secure {
		t.Errorf("the cookie is %v", c)
	}
	r := httptest.NewRequest("GET", "https://localhost:8443/", nil)
	w := httptest.NewRecorder()
	s.accounts.SetCookie(w, r, "secret")
	if c := w.Result().Cookies()[0]; !c.Secure || c.Name != "__Host-"+b.cookies[0].Name {
		t.Errorf("over HTTPS, the cookie is %v", c)
	}
	old := *b
	b.expect(t, "DELETE", "/api/v1/session", "", 204, "")
	b.expect(t, "GET", "/api/v1/access", "", 200, `"user":null`)
	old.expect(t, "GET", "/api/v1/access", "", 200, `"user":null`)
}

func TestTokensHaveAtMostTheRoleOfTheirUser(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	b, _ := setUp(t, s)
	for body, want := range map[string]string{
		`{"name":"","role":"viewer","days":1}`:     "1 to 64 characters",
		`{"name":"etl","role":"root","days":1}`:    "expected viewer, analyst, operator or admin",
		`{"name":"etl","role":"viewer","days":-1}`: "1 to 3650 days",
	} {
		b.expect(t, "POST", "/api/v1/tokens", body, 400, want)
	}
	_, answer := b.ask("POST", "/api/v1/tokens", `{"name":"etl","role":"viewer","days":30}`)
	var token struct{ ID, Secret string }
	if err := json.Unmarshal([]byte(answer), &token); err != nil || token.Secret == "" {
		t.Fatalf("created %s, %v", answer, err)
	}
	with := func(header string) string { return ask(s.v2, "GET", "/api/v1/access", "", "Authorization", header) }
	basic := "Basic " + base64.StdEncoding.EncodeToString([]byte("anybody:"+token.Secret))
	for _, header := range []string{"Bearer " + token.Secret, basic, "bearer  " + token.Secret} {
		if got := with(header); !strings.Contains(got, `"user":{"name":"ana","role":"viewer"}`) {
			t.Errorf("%s: %s", header, got)
		}
	}
	for _, header := range []string{"Bearer " + token.Secret + "x", "Bearer", "Bearer seikan_", "Basic x", token.Secret} {
		if got := with(header); !strings.Contains(got, `"user":null`) {
			t.Errorf("%s: %s", header, got)
		}
	}
	if got := ask(s.v2, "POST", "/api/v1/tokens", `{"name":"more","role":"operator","days":1}`, "Authorization", basic); !strings.Contains(got, "must not be higher than yours, which is viewer") {
		t.Errorf("a viewer's token creates an operator's: %s", got)
	}
	b.expect(t, "GET", "/api/v1/tokens", "", 200, `"name":"etl","user":"ana","role":"viewer"`)
	b.expect(t, "DELETE", "/api/v1/tokens/"+token.ID, "", 204, "")
	b.expect(t, "DELETE", "/api/v1/tokens/"+token.ID, "", 404, "")
	if got := with(basic); !strings.Contains(got, `"user":null`) {
		t.Errorf("a revoked token works: %s", got)
	}
}

func TestNewPasswordEndsOtherSessions(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	here, _ := setUp(t, s)
	there := &browser{site: s}
	there.expect(t, "POST", "/api/v1/session", ana, 200, "")
	here.expect(t, "PUT", "/api/v1/password", `{"current":"wrong","new":"battery staple"}`, 403, "The current password is wrong.")
	here.expect(t, "PUT", "/api/v1/password", `{"current":"correct horse","new":"short"}`, 400, "at least 12")
	here.expect(t, "PUT", "/api/v1/password", `{"current":"correct horse","new":"battery staple"}`, 204, "")
	here.expect(t, "GET", "/api/v1/access", "", 200, `"name":"ana"`)
	there.expect(t, "GET", "/api/v1/access", "", 200, `"user":null`)
	there.expect(t, "POST", "/api/v1/session", ana, 401, "wrong_password")
	there.expect(t, "POST", "/api/v1/session", strings.Replace(ana, "correct horse", "battery staple", 1), 200, "")
}

// A page of another site cannot use a session, and neither can a foreign name that resolves to this host.
func TestSessionsAreForTheConsoleOnly(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	b, _ := setUp(t, s)
	send := func(host, path string, header ...string) string {
		r := httptest.NewRequest("DELETE", path, nil)
		r.Host = host
		r.AddCookie(b.cookies[0])
		for i := 0; i < len(header); i += 2 {
			r.Header.Set(header[i], header[i+1])
		}
		w := httptest.NewRecorder()
		s.v2.ServeHTTP(w, r)
		return fmt.Sprint(w.Code, " ", w.Body)
	}
	const path = "/api/v1/tokens/none"
	if got := send("localhost:8081", path, "Origin", "http://localhost:8081"); !strings.HasPrefix(got, "404 ") {
		t.Errorf("another node on this host: %s", got)
	}
	for _, header := range [][]string{{"Origin", "http://evil.example.net"}, {"Sec-Fetch-Site", "same-site"}, {"Sec-Fetch-Site", "cross-site"}, {"Origin", "http://localhost:9999"}} {
		if got := send("localhost:8080", path, header...); !strings.HasPrefix(got, "403 ") || !strings.Contains(got, "cross_origin") {
			t.Errorf("%v: %s", header, got)
		}
	}
	if got := send("evil.example.net:8080", path); !strings.HasPrefix(got, "401 ") {
		t.Errorf("a foreign name: %s", got)
	}
}

func TestWrongPasswordsPause(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	setUp(t, s)
	b := &browser{site: s, from: "192.0.2.7:999"}
	for left := 4; left >= 0; left-- {
		b.expect(t, "POST", "/api/v1/session", `{"name":"ANA","password":"wrong"}`, 401, fmt.Sprintf(`"attempts_left":%d`, left))
	}
	b.expect(t, "POST", "/api/v1/session", ana, 429, `"retry_after_ms":`)
	b.from = "192.0.2.8:999"
	b.expect(t, "POST", "/api/v1/session", ana, 200, "")
	b.expect(t, "POST", "/api/v1/session", `{"name":"my password","password":""}`, 401, "")
	s.accounts.RecordFailures(t.Context())
	var got []string
	events, err := s.Jobs().EventsAfter(t.Context(), 0, 100)
	for _, e := range events {
		if e.Message == state.SignInFailed {
			got = append(got, e.Detail)
		}
	}
	slices.Sort(got)
	want := []string{`{"client":"console","client_ip":"192.0.2.7","user":"ana","count":5}`, `{"client":"console","client_ip":"192.0.2.8","count":1}`}
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("events are %q, %v", got, err)
	}
}

func TestWrongTokensPauseButRightOnesWork(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	setUp(t, s)
	_, token, err := s.accounts.NewToken(httptest.NewRequest("POST", "/", nil), &auth.Login{Name: "ana", Role: auth.Admin}, "psql", auth.Analyst, 1)
	if err != nil {
		t.Fatal(err)
	}
	by := state.Actor{Client: "postgres", Address: "192.0.2.7"}
	for i := range 7 {
		login, err := s.accounts.SignInByToken(t.Context(), "ana", "seikan_WRONG", by)
		var wrong *auth.WrongPassword
		if login != nil || !errors.As(err, &wrong) || (wrong.Pause > 0) != (i >= 5) {
			t.Errorf("attempt %d: %+v, %v", i, login, err)
		}
	}
	if login, err := s.accounts.SignInByToken(t.Context(), "ana", token, by); err != nil || login.Role != auth.Analyst {
		t.Errorf("the right token: %+v, %v", login, err)
	}
	b := &browser{site: s, from: "192.0.2.7:999"}
	b.expect(t, "POST", "/api/v1/session", ana, 200, "") // the console still opens
}
