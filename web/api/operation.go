package api

import (
	"context"
	"net/http"

	"github.com/labstack/echo/v4"

	"seikan/web/auth"
)

// Operation is an endpoint. Its path, and who may call it, are in web.Routes.
type Operation struct {
	Summary string
	Query   []Parameter
	Body    any // a value of the type of the request's body; nil: it has none
	Answer  any // a value of the type of the answer; nil: 204 without a body
	// MayBeEmpty indicates that the answer is 204 without a body if there is nothing to say.
	MayBeEmpty bool
	// Types are content types that the answer can have as well, or instead if Answer is nil.
	Types []string
	Text  bool // the body may also be text
	Do    func(*API, *Call) error
	Long  bool // the request may last as long as the client wants
	// Asks makes a request without a login fail with WWW-Authenticate. Spreadsheets and similar programs ask for a
	// password only then.
	Asks bool
}

// Parameter is a parameter of a query.
type Parameter struct{ Name, Doc string }

// Call is one request.
type Call struct {
	echo.Context
	User *auth.Login // who asks; nil: nobody is signed in, which only open operations allow
	// Again checks the login again during a long request, and returns an error if the user lost access. It may be nil.
	Again func() error

	api       *API                    // set by Serve
	withholds bool                    // of a topic, which has no User; see withholdsValues
	hidden    func(jobID string) bool // see hiddenRuns
}

func (c *Call) ctx() context.Context { return c.Request().Context() }

// answer sends v with status 200, worded for the console if that is the client.
func (c *Call) answer(v any) error {
	w := reworderFor(c.api, c.Request())
	v = c.withholder().answer(v, c.Param("job"))
	return c.JSON(http.StatusOK, w.answer(v, c.Param("job")))
}

// withholdsValues reports whether the reader lacks the role that may see the values of rows.
func (c *Call) withholdsValues() bool {
	return c.withholds || (c.User != nil && !c.User.Role.Includes(auth.Operator))
}

const (
	cursor    = "cursor"
	cursorDoc = "`next` of the page before. Without it: the first page."
	limitDoc  = "Rows of a page, 1 to 500. Default: 50."
	rangeDoc  = "How far back, such as `15m`, `1h`, `6h` or `24h`. Default: `1h`."
)

var paging = []Parameter{{cursor, cursorDoc}, {"limit", limitDoc}}
