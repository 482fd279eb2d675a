// Package rest implements both versions of SeaTunnel's REST API: V1 below /hazelcast/rest/maps on the node port and V2
// on the HTTP port. Each endpoint is a method of API; package web has the paths.
package rest

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"runtime"
	"time"

	"github.com/labstack/echo/v4"
	"github.com/prometheus/client_golang/prometheus"

	"seikan/db/state"
	"seikan/engine/foundation/clock"
	"seikan/engine/foundation/secret"
)

// Config configures the API. The zero Config suits tests and small machines.
type Config struct {
	Clock    func() time.Time // nil: time.Now
	Location *time.Location   // of times in answers, which carry no zone; nil: time.Local
	Log      *slog.Logger     // nil: slog.Default()
	// HTTPPort and ContextPath are those of V2, for links to logs. HTTPPort is this node's, and assumed for nodes that do
	// not report theirs; ContextPath is the same on every node.
	HTTPPort    int
	ContextPath string // "" or "/x"
	Service     HTTPService
	// ScheduleStrategy is job-schedule-strategy.
	ScheduleStrategy string
	// MaxBody is the largest request body in bytes; 0: 100 MB.
	MaxBody int64
	// Bodies limits the memory of all request bodies together; nil: four times MaxBody.
	Bodies *Bodies
	// BodyWithin is the time limit for receiving a body; 0: two minutes.
	BodyWithin time.Duration
	// InitWithin is how long a submit waits for the job's plan; 0: one minute. A job that takes longer is submitted too.
	InitWithin time.Duration
	// Stacks returns the stacks of all goroutines in the form of runtime.Stack; nil: calls runtime.Stack.
	Stacks func() []byte
	// Poll waits between two reads of a job's row; nil: 20 ms.
	Poll func(ctx context.Context) error
}

const defaultMaxBody = 100 << 20

// API implements the endpoints.
type API struct {
	b      Backend
	cfg    Config
	log    *slog.Logger
	bodies *Bodies
	compat *prometheus.Registry // SeaTunnel's metrics
	all    *prometheus.Registry // those and Seikan's own
}

// New returns the API of a node.
func New(b Backend, cfg Config) *API {
	if cfg.Clock == nil {
		cfg.Clock = time.Now
	}
	if cfg.Location == nil {
		cfg.Location = time.Local
	}
	if cfg.Log == nil {
		cfg.Log = slog.Default()
	}
	if cfg.MaxBody == 0 {
		cfg.MaxBody = defaultMaxBody
	}
	if cfg.BodyWithin == 0 {
		cfg.BodyWithin = 2 * time.Minute
	}
	if cfg.InitWithin == 0 {
		cfg.InitWithin = time.Minute
	}
	if cfg.Stacks == nil {
		cfg.Stacks = stacks
	}
	if cfg.Poll == nil {
		cfg.Poll = func(ctx context.Context) error { return clock.Sleep(ctx, 20*time.Millisecond) }
	}
	if cfg.Bodies == nil {
		cfg.Bodies = NewBodies(4 * cfg.MaxBody)
	}
	a := &API{b: b, cfg: cfg, log: cfg.Log, bodies: cfg.Bodies}
	a.compat, a.all = a.registries()
	return a
}

// Version is a version of the API.
type Version int

// The versions.
const (
	V1 Version = 1
	V2 Version = 2
)

// Call is one request.
type Call struct {
	echo.Context
	Version Version
	// Arg is what follows the endpoint's name in the path, without the leading slash.
	Arg string
}

// json sends v with status 200. It does not escape <, > and &.
func (c *Call) json(v any) error {
	text, err := encode(v)
	if err != nil {
		return fmt.Errorf("encode response: %w", err)
	}
	return c.Blob(http.StatusOK, echo.MIMEApplicationJSON, text)
}

func encode(v any) ([]byte, error) {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	err := e.Encode(v)
	return bytes.TrimSuffix(b.Bytes(), []byte("\n")), err
}

// Failure is an error with the HTTP status to send.
type Failure struct {
	Status  int
	Message string
	Detail  string // place and reason; SeaTunnel has no such field
	Empty   bool   // send no body
}

// Error returns the message.
func (f *Failure) Error() string { return f.Message }

func bad(format string, args ...any) error {
	return &Failure{Status: http.StatusBadRequest, Message: fmt.Sprintf(format, args...)}
}

func empty(status int) error {
	return &Failure{Status: status, Message: http.StatusText(status), Empty: true}
}

// Fail sends an error in SeaTunnel's form: {"status":"fail","message":…}.
func Fail(c echo.Context, v Version, err error) error {
	f := failure(err)
	if f.Empty {
		return c.NoContent(f.Status)
	}
	body := struct {
		Status  string  `json:"status"`
		Message *string `json:"message"`
		Detail  string  `json:"detail,omitempty"`
	}{Status: "fail", Detail: secret.Conceal(f.Detail)}
	if message := secret.Conceal(f.Message); message != "" {
		body.Message = &message
	}
	text, err := encode(body)
	if err != nil {
		return fmt.Errorf("encode error response: %w", err)
	}
	kind := echo.MIMEApplicationJSON
	if v == V2 {
		kind += ";charset=UTF-8"
	}
	return c.Blob(f.Status, kind, text)
}

// Unready returns status 503 for an internal error of a node that is not ready, since that explains it. Other errors stay
// as they are.
func (a *API) Unready(err error) error {
	if err == nil || failure(err).Status != http.StatusInternalServerError || errors.As(err, new(*Failure)) || withoutMaster(err) != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Second) // the context of the request may have ended
	defer cancel()
	if why := a.b.Ready(ctx); why != nil {
		return &Failure{Status: http.StatusServiceUnavailable, Message: "This node is not ready, retry in a moment: " + why.Error(), Detail: err.Error()}
	}
	return err
}

func failure(err error) *Failure {
	if f := withoutMaster(err); f != nil {
		return f
	}
	var f *Failure
	var h *echo.HTTPError
	var large *http.MaxBytesError
	switch {
	case errors.As(err, &f):
		return f
	case errors.Is(err, state.ErrForbidden):
		return &Failure{Status: http.StatusForbidden, Message: err.Error()}
	case errors.As(err, &large):
		return &Failure{Status: http.StatusRequestEntityTooLarge, Message: fmt.Sprintf(
			"The request body is larger than %d bytes. To allow more, raise seatunnel.seikan.max-body-bytes in seatunnel.yaml", large.Limit)}
	case errors.As(err, &h):
		return &Failure{Status: h.Code, Message: fmt.Sprint(h.Message)}
	case errors.Is(err, context.DeadlineExceeded):
		return &Failure{Status: http.StatusInternalServerError, Message: "timed out: " + err.Error()}
	}
	return &Failure{Status: http.StatusInternalServerError, Message: err.Error()}
}

const maxStacks = 32 << 20 // bytes

func stacks() []byte {
	for n := 1 << 20; ; n *= 2 {
		b := make([]byte, n)
		if got := runtime.Stack(b, true); got < n || n >= maxStacks {
			return b[:got]
		}
	}
}
