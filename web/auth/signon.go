package auth

import (
	"crypto/subtle"
	"encoding/json"
	"net/http"
	"strings"
	"time"

	"seikan/web/auth/sso"
)

const (
	// flowValid is how long a user has to sign in at the provider.
	flowValid = 10 * time.Minute
	// flowKey binds a sealed flow to its purpose.
	flowKey = "sign-on flow"
	// maxTarget keeps the cookie of a flow within the 4 kB that browsers store.
	maxTarget = 400
)

// signOnFlow is a sign-in with OpenID Connect that has begun. The browser keeps it in a sealed cookie, so any node can finish it.
type signOnFlow struct {
	sso.Flow
	Target  string    `json:"target"` // the console's page to open afterwards
	Expires time.Time `json:"expires"`
}

// BeginSignOn begins a sign-in with OpenID Connect, and returns the provider's page for the browser. FinishSignOn returns target.
// The provider must be configured; see SignOnLink.
func (a *Accounts) BeginSignOn(w http.ResponseWriter, r *http.Request, target string) (page string, err error) {
	x := &a.external
	sealer, err := x.sealer()
	if err != nil {
		return "", err
	}
	flow := signOnFlow{Expires: a.Clock().Add(flowValid)}
	if len(target) <= maxTarget {
		flow.Target = target
	}
	if flow.Flow, page, err = x.provider.Begin(r.Context()); err != nil {
		return "", a.providerFailed(r, sso.KindOIDC, err)
	}
	text, err := json.Marshal(flow)
	if err != nil {
		return "", err
	}
	a.setFlowCookie(w, r, sealer.SealText(flowKey, string(text)), int(flowValid.Seconds()))
	return page, nil
}

// FinishSignOn handles the browser's return from the provider, and sets the session cookie. It returns the target of BeginSignOn,
// also with most errors.
func (a *Accounts) FinishSignOn(w http.ResponseWriter, r *http.Request) (target string, err error) {
	x, callback := &a.external, r.URL.Query()
	flow, found := a.flowOf(r)
	if !found || subtle.ConstantTimeCompare([]byte(flow.State), []byte(callback.Get("state"))) != 1 {
		return "", a.refused(r, sso.KindOIDC, "", ErrStaleFlow)
	}
	a.setFlowCookie(w, r, "", -1)
	if callback.Has("error") {
		code, description := callback.Get("error"), callback.Get("error_description")
		a.Log.Info("the identity provider denied a sign-in", "error", code[:min(len(code), 100)], "description", description[:min(len(description), 300)])
		return flow.Target, a.refused(r, sso.KindOIDC, "", ErrDenied)
	}
	who, err := x.provider.Finish(r.Context(), flow.Flow, callback)
	if err != nil {
		return flow.Target, a.providerFailed(r, sso.KindOIDC, err)
	}
	_, secret, err := a.admit(r, sso.KindOIDC, who)
	if err != nil {
		return flow.Target, err
	}
	if who.Refresh == "" {
		a.Log.Warn("the identity provider issued no refresh token, so the user must sign in again after sso.recheck-seconds", "user", who.Name,
			"remedy", "set sso.oidc.prompt to consent, and allow the scope offline_access and the grant type refresh_token at the provider")
	}
	a.SetCookie(w, r, secret)
	return flow.Target, nil
}

func (a *Accounts) flowCookie(r *http.Request) string {
	return strings.Replace(a.cookie(r), cookieName, "seikan_signon", 1)
}

// setFlowCookie sets a cookie with SameSite=Lax, because the browser returns from another site.
func (a *Accounts) setFlowCookie(w http.ResponseWriter, r *http.Request, value string, seconds int) {
	http.SetCookie(w, &http.Cookie{
		Name:     a.flowCookie(r),
		Value:    value,
		Path:     "/",
		MaxAge:   seconds,
		HttpOnly: true,
		SameSite: http.SameSiteLaxMode,
		Secure:   usesHTTPS(r),
	})
}

// flowOf returns the flow in the cookie of a request, if a node has sealed it and it has not expired.
func (a *Accounts) flowOf(r *http.Request) (flow signOnFlow, found bool) {
	cookie, err := r.Cookie(a.flowCookie(r))
	if err != nil {
		return flow, false
	}
	sealer, err := a.external.sealer()
	if err != nil {
		return flow, false
	}
	text, err := sealer.OpenText(flowKey, cookie.Value)
	wasSealed := err == nil && text != cookie.Value // OpenText returns other text as it is
	found = wasSealed && json.Unmarshal([]byte(text), &flow) == nil && a.Clock().Before(flow.Expires)
	return flow, found
}
