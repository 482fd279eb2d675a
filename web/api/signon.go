package api

import (
	"errors"
	"net/http"
	"net/url"

	"seikan/web/auth"
)

// BeginSignOn sends the browser to the OpenID Connect provider. console is the path of the console.
func (a *API) BeginSignOn(c *Call, console string) error {
	if !a.offersSignOn(c) {
		return a.toSignInPage(c, console, "", nil)
	}
	target := c.QueryParam("to")
	page, err := a.cfg.Accounts.BeginSignOn(c.Response(), c.Request(), target)
	if err != nil {
		return a.toSignInPage(c, console, target, err)
	}
	return c.Redirect(http.StatusSeeOther, page)
}

// FinishSignOn signs in a browser that returns from the OpenID Connect provider.
func (a *API) FinishSignOn(c *Call, console string) error {
	if !a.offersSignOn(c) {
		return a.toSignInPage(c, console, "", nil)
	}
	target, err := a.cfg.Accounts.FinishSignOn(c.Response(), c.Request())
	return a.toSignInPage(c, console, target, err)
}

// offersSignOn reports whether there is a provider. It also keeps the response out of caches, and its address from other sites.
func (a *API) offersSignOn(c *Call) bool {
	c.Response().Header().Set("Cache-Control", "no-store")
	c.Response().Header().Set("Referrer-Policy", "no-referrer")
	address, _ := a.cfg.Accounts.SignOnLink()
	return address != ""
}

// toSignInPage redirects to the sign-in page, which explains a refusal, or opens the target for a user who is signed in. The target
// is only ever a route of the console's script, so a link cannot use it to lead to another site.
func (a *API) toSignInPage(c *Call, console, target string, err error) error {
	query := url.Values{}
	if target != "" {
		query.Set("to", target)
	}
	if refusal, ok := errors.AsType[*auth.Refusal](err); ok {
		query.Set("refused", refusal.Code)
	} else if err != nil {
		a.log.Warn("single sign-on failed", "error", err)
		query.Set("refused", "failed")
	}
	page := url.URL{Path: console + "/login", RawQuery: query.Encode()}
	return c.Redirect(http.StatusSeeOther, page.String())
}
