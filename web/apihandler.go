package web

import (
	"errors"
	"net/http"
	"strings"

	"github.com/labstack/echo/v4"

	"seikan/web/api"
	"seikan/web/auth"
	"seikan/web/auth/sso"
	"seikan/web/console"
	"seikan/web/rqlite"
)

// ownLogin reports whether a path checks logins itself, instead of the guard: the console's API and its files, and rqlite's API.
func ownLogin(path string) bool {
	return rqlite.Path(path) != "" || strings.HasPrefix(path, APIPrefix+"/") || path == console.Path || strings.HasPrefix(path, console.Path+"/")
}

// toConsole sends browsers that open the root to the console, from whichever host. Other clients get next's answer.
func (c *Config) toConsole(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		root := r.URL.Path == "/" || (c.ContextPath != "" && strings.TrimSuffix(r.URL.Path, "/") == c.ContextPath)
		if !root || !forPages(r) {
			next.ServeHTTP(w, r)
			return
		}
		w.Header().Set("Cache-Control", "no-store")
		http.Redirect(w, r, console.Path+"/", http.StatusFound)
	})
}

// addConsole registers the console and its API.
func (c *Config) addConsole(e *echo.Echo, a *api.API) {
	files := echo.WrapHandler(console.Handler())
	e.GET(console.Path, files)
	e.GET(console.Path+"/*", files)
	e.GET(console.SignInPath, func(ctx echo.Context) error {
		user, err := c.Login(ctx.Request())
		if err == nil {
			err = a.OpenSignInLink(&api.Call{Context: ctx, User: user}, console.Path)
		}
		return api.Fail(ctx, err)
	})
	e.GET(sso.StartPath, func(ctx echo.Context) error { return a.BeginSignOn(&api.Call{Context: ctx}, console.Path) })
	e.GET(sso.CallbackPath, func(ctx echo.Context) error { return a.FinishSignOn(&api.Call{Context: ctx}, console.Path) })
	for i := range APIRoutes {
		r := &APIRoutes[i]
		path := APIPrefix + strings.NewReplacer("{", ":", "}", "").Replace(r.Path)
		e.Add(r.Method, path, func(ctx echo.Context) error {
			call := &api.Call{Context: ctx}
			if ctx.Request().URL.RawPath != "" { // then echo takes parameters from the path as sent
				values := ctx.ParamValues()
				for i := range values {
					values[i] = decoded(values[i])
				}
				ctx.SetParamValues(values...)
			}
			call.Again = func() (err error) {
				if call.User, err = c.Login(ctx.Request()); err == nil {
					err = allow(call.User, r.Role)
				}
				if r.Role == "" && errors.Is(err, auth.ErrProviderDown) { // the same browser must be able to sign in as a local user
					return nil
				}
				return api.Explain(err)
			}
			err := sameOrigin(ctx.Request())
			if err == nil && r.Role != "" && auth.TokenInAddress(ctx.Request()) {
				err = &api.Problem{Status: http.StatusBadRequest, Code: "token_in_address", Detail: "An API token must not be in the address, which is stored in logs and " +
					"histories. Remove it there. " + auth.TokenHint}
			}
			if err == nil {
				err = call.Again()
				if call.User == nil && r.Do.Asks && !byScript(ctx.Request()) {
					ctx.Response().Header().Set("WWW-Authenticate", askForToken)
				}
			}
			if err == nil && c.Forward.Needed() && r.forwarded() {
				return api.Fail(ctx, c.forwardConsole(call, r.Do == &api.GetStream))
			}
			if err == nil {
				ctx.SetRequest(withUser(ctx.Request(), call.User))
				err = a.CheckGroup(call, r.Subject())
			}
			if err == nil {
				err = r.Do.Serve(a, call)
			}
			return api.Fail(ctx, err)
		})
	}
	e.Any(APIPrefix+"/*", func(ctx echo.Context) error { return api.Fail(ctx, echo.ErrNotFound) })
}

// byScript reports whether a page's script sends a request: browsers would open a dialog if it were asked for a password.
func byScript(r *http.Request) bool {
	mode := r.Header.Get("Sec-Fetch-Mode")
	return mode != "" && mode != "navigate"
}

// allow returns why a user may not call an operation that requires a role.
func allow(user *auth.Login, role auth.Role) error {
	switch {
	case role == "":
		return nil
	case user == nil:
		return &api.Problem{Status: http.StatusUnauthorized, Code: "not_signed_in", Detail: "Sign in, or send an API token."}
	case !user.Role.Includes(role):
		return &api.Problem{Status: http.StatusForbidden, Code: "requires_role", Role: role, Detail: "Requires the " + string(role) + " role."}
	}
	return nil
}
