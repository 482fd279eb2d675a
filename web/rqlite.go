package web

import (
	"errors"
	"net/http"

	"github.com/labstack/echo/v4"

	"seikan/db/query"
	"seikan/web/api"
	"seikan/web/auth"
	"seikan/web/rqlite"
)

// addRqlite registers the endpoints for clients of rqlite.
func (c *Config) addRqlite(e *echo.Echo, console *api.API) {
	s := console.Rqlite()
	for i := range rqlite.Routes {
		r := &rqlite.Routes[i]
		e.Match(r.Methods, r.Path, func(ctx echo.Context) error {
			s.Label(ctx.Response().Header())
			err := c.serveRqlite(ctx, r, s, console)
			if err == nil || ctx.Response().Committed {
				return err
			}
			return failRqlite(ctx, err)
		})
	}
}

func (c *Config) serveRqlite(ctx echo.Context, r *rqlite.Route, s *rqlite.Server, console *api.API) error {
	if err := sameOrigin(ctx.Request()); err != nil {
		return err
	}
	user, err := c.Login(ctx.Request())
	if err == nil {
		err = allow(user, auth.Analyst)
	}
	if err != nil {
		return api.Explain(err)
	}
	if r.Path == "/db/backup" && c.Forward.Needed() { // the gateway forwards queries itself
		return ForwardingProblem(c.relay(ctx.Response(), ctx.Request(), user))
	}
	by := query.Asker{User: user.Name, Client: "rqlite", IP: auth.ActorOf(ctx.Request(), user).Address}
	by.WithoutRows = !console.SeesAllRows(ctx.Request().Context(), user.Caller())
	return r.Do(s, &rqlite.Call{W: ctx.Response(), Request: ctx.Request(), By: by})
}

// failRqlite sends an error as text, which clients of rqlite show.
func failRqlite(ctx echo.Context, err error) error {
	var f *rqlite.Failure
	var p *api.Problem
	switch {
	case errors.As(err, &f):
		return ctx.String(f.Status, f.Message)
	case errors.As(err, &p) && p.Status == http.StatusUnauthorized:
		ctx.Response().Header().Set("WWW-Authenticate", askForToken)
		return ctx.String(p.Status, "The history requires a login with the analyst role. "+auth.TokenHint)
	case errors.As(err, &p):
		return ctx.String(p.Status, p.Detail)
	}
	return err
}

// plainPath removes the second slash that rqlite's shell sends.
func plainPath(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if path := rqlite.Path(r.URL.Path); path != "" && path != r.URL.Path {
			r = r.Clone(r.Context())
			r.URL.Path, r.URL.RawPath = path, ""
		}
		next.ServeHTTP(w, r)
	})
}
