package web

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"runtime/debug"
	"slices"
	"strings"
	"time"

	"github.com/labstack/echo/v4"

	"seikan/web/api"
	"seikan/web/auth"
	"seikan/web/forward"
	"seikan/web/rest"
)

// Config configures the handlers.
type Config struct {
	ContextPath string      // of V2: "" or "/x"
	V1          V1          // which endpoints V1 offers
	Guard       *auth.Guard // nil: only this host may call. Open routes are always allowed
	HTTPS       bool        // the HTTP port offers HTTPS, which other hosts must use
	Proxy       auth.Proxy
	// Login returns who sends a request; nil: nobody who is signed in.
	Login func(*http.Request) (*auth.Login, error)
	// RequireLogin makes SeaTunnel's calls require a login, too, from every host.
	RequireLogin bool
	// Basic, unless nil, is required of the calls that Guard allows without a login.
	Basic *auth.Basic
	// Forward reaches the nodes with a replica; nil: this node answers all calls itself.
	Forward *forward.Client
	// Commands serves CommandsPath, and checks logins itself. It may be nil.
	Commands http.Handler
	// Within is the time limit of a request, except for Slow routes; 0: two minutes.
	Within time.Duration
	Log    *slog.Logger // nil: slog.Default()
}

// V1 is network.rest-api of hazelcast.yaml.
type V1 struct {
	Enabled bool
	Groups  map[string]bool // endpoint groups that are enabled
}

func (c Config) filled() Config {
	if c.Log == nil {
		c.Log = slog.Default()
	}
	if c.Within == 0 {
		c.Within = 2 * time.Minute
	}
	if c.Login == nil {
		c.Login = func(*http.Request) (*auth.Login, error) { return nil, nil }
	}
	guard := auth.Guard{Log: c.Log}
	if c.Guard != nil {
		guard = *c.Guard
	}
	c.Guard = &guard
	return c
}

// Handler returns the handler of the HTTP port: V2, and the console with its API.
func Handler(cfg Config, seatunnel *rest.API, console *api.API) http.Handler {
	cfg = cfg.filled()
	e := cfg.echo(rest.V2)
	cfg.addConsole(e, console)
	if cfg.Commands != nil {
		e.POST(CommandsPath+"*", echo.WrapHandler(cfg.Commands))
	}
	cfg.addRqlite(e, console)
	for i := range Routes {
		r := &Routes[i]
		if !r.V2 {
			continue
		}
		methods := []string{r.Method}
		if r.Method == get {
			methods = append(methods, http.MethodHead)
		}
		path := r.Path
		if path == "" {
			path = cfg.ContextPath + "/" + r.Name
		}
		serve := func(c echo.Context) error {
			arg := strings.TrimPrefix(strings.TrimPrefix(c.Request().URL.Path, path), "/")
			return cfg.serve(r, seatunnel, &rest.Call{Context: c, Version: rest.V2, Arg: arg})
		}
		pattern := strings.ReplaceAll(path, ":", `\:`) // or echo takes it for a parameter
		var checks []echo.MiddlewareFunc
		if !r.Open && exempt(path) { // a context path such as /api/v1 has put it among the paths that admit lets through
			checks = append(checks, echo.WrapMiddleware(cfg.checkCaller))
		}
		e.Match(methods, pattern, serve, checks...)
		if r.Path == "" || r.Deep {
			e.Match(methods, pattern+"/*", serve, checks...)
		}
	}
	return cfg.Proxy.Wrap(cfg.preferHTTPS(cfg.toConsole(plainPath(cfg.admit(e)))))
}

// ConsoleHandler returns a handler of the console and its API alone, for jobs that run without a cluster.
func ConsoleHandler(cfg Config, console *api.API) http.Handler {
	cfg = cfg.filled()
	e := cfg.echo(rest.V2)
	cfg.addConsole(e, console)
	return cfg.toConsole(e)
}

// V1Handler returns the handler of V1, for the node port.
func V1Handler(cfg Config, api *rest.API) http.Handler {
	cfg = cfg.filled()
	e := cfg.echo(rest.V1)
	e.Any("/*", func(c echo.Context) error {
		request := c.Request()
		r, arg := matchV1(request.Method, request.URL.EscapedPath())
		if r == nil {
			for _, other := range []string{get, post} {
				if there, _ := matchV1(other, request.URL.EscapedPath()); there != nil {
					c.Response().Header().Set(echo.HeaderAllow, other)
					return echo.ErrMethodNotAllowed
				}
			}
			return echo.ErrNotFound
		}
		if r.Group != "" && (!cfg.V1.Enabled || !cfg.V1.Groups[r.Group]) {
			return &rest.Failure{Status: http.StatusForbidden, Message: fmt.Sprintf(
				"This endpoint is off. To turn it on, set hazelcast.network.rest-api.enabled: true and endpoint-groups.%s.enabled: true in hazelcast.yaml", r.Group)}
		}
		return cfg.serve(r, api, &rest.Call{Context: c, Version: rest.V1, Arg: arg})
	})
	return cfg.Proxy.Wrap(cfg.admit(e))
}

// serve runs an endpoint within its time limit.
func (c *Config) serve(r *Route, api *rest.API, call *rest.Call) error {
	if err := r.allow(userOf(call.Request()), call.Arg); err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(call.Request().Context())
	defer cancel() // releases the memory that the body has reserved
	if !r.Slow {
		ctx, cancel = context.WithTimeout(ctx, c.Within)
		defer cancel()
	}
	call.SetRequest(call.Request().WithContext(ctx))
	if !r.Slow {
		// The client has the same time again to read the response.
		err := http.NewResponseController(call.Response()).SetWriteDeadline(time.Now().Add(2 * c.Within))
		if err != nil && !errors.Is(err, http.ErrNotSupported) {
			return err
		}
	}
	if c.Forward.Needed() && slices.Contains(forwardedNames, r.Name) {
		return c.forwardREST(call)
	}
	return api.Unready(r.Do(api, call))
}

// echo returns a router that logs requests at debug level, recovers from panics and sends errors in the form of version.
func (c *Config) echo(version rest.Version) *echo.Echo {
	e := echo.New()
	e.HideBanner, e.HidePort = true, true
	e.HTTPErrorHandler = func(err error, ctx echo.Context) {
		path := ctx.Request().URL.Path
		switch {
		case errors.Is(err, echo.ErrNotFound):
			err = &rest.Failure{Status: http.StatusNotFound, Message: "Path " + path + " not found"}
		case errors.Is(err, echo.ErrMethodNotAllowed):
			err = &rest.Failure{Status: http.StatusMethodNotAllowed, Message: fmt.Sprintf("%s does not support %s", path, ctx.Request().Method)}
		}
		if ctx.Response().Committed {
			c.Log.Debug("response aborted", "path", path, "error", err)
			return
		}
		if err := rest.Fail(ctx, version, err); err != nil {
			c.Log.Debug("couldn't send error response", "path", path, "error", err)
		}
	}
	e.Use(c.access, c.recover)
	return e
}

func (c *Config) access(next echo.HandlerFunc) echo.HandlerFunc {
	return func(ctx echo.Context) error {
		began := time.Now()
		ctx.Response().Header().Set(echo.HeaderXContentTypeOptions, "nosniff")
		err := next(ctx)
		half := err != nil && ctx.Response().Committed
		if err != nil {
			ctx.Error(err)
		}
		r := ctx.Request()
		c.Log.Debug("http request", "method", r.Method, "path", r.URL.Path, "status", ctx.Response().Status, "bytes", ctx.Response().Size,
			"took", time.Since(began), "peer", r.RemoteAddr)
		if half {
			panic(http.ErrAbortHandler) // the client must see that the response is incomplete
		}
		return nil
	}
}

func (c *Config) recover(next echo.HandlerFunc) echo.HandlerFunc {
	return func(ctx echo.Context) (err error) {
		defer func() {
			p := recover()
			switch {
			case p == nil:
			case p == http.ErrAbortHandler:
				panic(p)
			default:
				c.Log.Error("panic in HTTP handler", "path", ctx.Request().URL.Path, "panic", p, "stack", string(debug.Stack()))
				err = &rest.Failure{Status: http.StatusInternalServerError, Message: "Internal error. The log of this node has the details."}
			}
		}()
		return next(ctx)
	}
}
