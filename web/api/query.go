package api

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/labstack/echo/v4"

	"seikan/db"
	"seikan/db/state"
)

// Serve checks the query of a request and does the operation.
func (o *Operation) Serve(a *API, c *Call) error {
	c.api = a
	if err := o.check(c.QueryParams()); err != nil {
		return err
	}
	if o.Long {
		return a.explain(c, o.Do(a, c))
	}
	ctx, cancel := context.WithTimeout(c.ctx(), within)
	defer cancel()
	c.SetRequest(c.Request().WithContext(ctx))
	err := http.NewResponseController(c.Response()).SetWriteDeadline(time.Now().Add(2 * within))
	if err != nil && !errors.Is(err, http.ErrNotSupported) {
		return err
	}
	return a.explain(c, o.Do(a, c))
}

// explain turns an error into a problem for the user. Errors that tell users nothing go to the log.
func (a *API) explain(c *Call, err error) error {
	var p *Problem
	var h *echo.HTTPError
	var away *db.Unavailable
	switch {
	case err == nil || errors.As(err, &p) || errors.As(err, &h) || c.Response().Committed || errors.Is(c.Request().Context().Err(), context.Canceled):
		return err
	case errors.Is(err, state.ErrForbidden):
		return outsideGroup(err)
	case errors.Is(err, state.ErrUnknown):
		return &Problem{Status: http.StatusServiceUnavailable, Code: "outcome_unknown", Detail: "The master changed during this request, which may have taken effect. Check before you repeat it."}
	case errors.As(err, &away):
		return &Problem{Status: http.StatusServiceUnavailable, Code: "not_ready", Detail: "The cluster has no master at the moment. Try again in a few seconds.", RetryAfterMS: 1000}
	case errors.Is(err, context.DeadlineExceeded):
		return Problem{Status: http.StatusGatewayTimeout, Code: "timeout"}.
			saying("This is taking longer than %s. Try again, or ask for less.", within.String())
	}
	a.log.Error("a request of the console failed", "path", c.Request().URL.Path, "error", err)
	return Problem{Status: http.StatusInternalServerError, Code: "internal"}.
		saying("This didn't work because of an internal error. The log of node %s has the details.", a.b.Addr())
}

// within is the time limit of a request.
const within = 30 * time.Second

// check rejects parameters that the operation does not have.
func (o *Operation) check(query url.Values) error {
	for _, name := range slices.Sorted(maps.Keys(query)) {
		if !slices.ContainsFunc(o.Query, func(p Parameter) bool { return p.Name == name }) {
			known := "this call takes none"
			if len(o.Query) > 0 {
				names := make([]string, len(o.Query))
				for i, p := range o.Query {
					names[i] = p.Name
				}
				known = "expected " + strings.Join(names, ", ")
			}
			return badParameter("Unknown query parameter %q: %s.", name, known)
		}
		if len(query[name]) > 1 {
			return badParameter("Query parameter %s appears %d times: send it once.", name, len(query[name]))
		}
	}
	return nil
}

func badParameter(format string, args ...any) error {
	return Problem{Status: http.StatusBadRequest, Code: "bad_parameter"}.saying(format, args...)
}

// oneOf returns a parameter that must have one of the given values; "" if it is missing.
func oneOf[T ~string](c *Call, name string, values ...T) (T, error) {
	v := T(c.QueryParam(name))
	if v == "" || slices.Contains(values, v) {
		return v, nil
	}
	return "", badParameter("%s: expected %s, not %q.", name, orList(values), clip(string(v)))
}

func orList[T ~string](values []T) string {
	words := make([]string, len(values))
	for i, v := range values {
		words[i] = string(v)
	}
	if len(words) < 2 {
		return strings.Join(words, "")
	}
	return strings.Join(words[:len(words)-1], ", ") + " or " + words[len(words)-1]
}

// clip shortens text of a request for messages.
func clip(text string) string {
	const most = 60
	if r := []rune(text); len(r) > most {
		return string(r[:most]) + "…"
	}
	return text
}

// span returns a parameter such as 15m, 24h or 7d, or the default if it is missing.
func span(c *Call, name string, otherwise time.Duration) (time.Duration, error) {
	text := c.QueryParam(name)
	if text == "" {
		return otherwise, nil
	}
	const longest = 400 * 24 * time.Hour
	units := map[byte]time.Duration{'m': time.Minute, 'h': time.Hour, 'd': 24 * time.Hour}
	n, err := strconv.Atoi(text[:len(text)-1])
	unit := units[text[len(text)-1]]
	if err != nil || unit == 0 || n < 1 || n > int(longest/unit) {
		return 0, badParameter("%s: expected a duration such as 15m, 24h or 7d, not %q.", name, clip(text))
	}
	return time.Duration(n) * unit, nil
}

// page is the part of a list that a request asks for.
type page struct {
	limit int
	after *rowCursor // nil: from the beginning
}

// rowCursor is where a row is in a list. Rows that are added later do not change it.
type rowCursor struct {
	Sort string  `json:"s,omitempty"`
	N    float64 `json:"n,omitempty"`
	Text string  `json:"t,omitempty"`
	At   int64   `json:"a,omitempty"`
	ID   string  `json:"i,omitempty"`
	// Clock is the time of the first page, in milliseconds. Later pages use it for values that grow.
	Clock int64 `json:"c,omitempty"`
}

func (p rowCursor) compare(o rowCursor) int {
	text := strings.Compare(p.Text, o.Text)
	if strings.HasPrefix(p.Sort, "-") {
		text = -text
	}
	return cmp.Or(cmp.Compare(p.N, o.N), text, cmp.Compare(p.At, o.At), strings.Compare(p.ID, o.ID))
}

func (p rowCursor) cursor() string {
	text, _ := json.Marshal(p) // always possible
	return base64.RawURLEncoding.EncodeToString(text)
}

// pageOf returns the page of a list in the order named sort.
func pageOf(c *Call, sort string) (page, error) {
	p := page{limit: 50}
	if text := c.QueryParam("limit"); text != "" {
		n, err := strconv.Atoi(text)
		if err != nil || n < 1 || n > 500 {
			return p, badParameter("limit: expected a number from 1 to 500, not %q.", clip(text))
		}
		p.limit = n
	}
	if text := c.QueryParam(cursor); text != "" {
		plain, err := base64.RawURLEncoding.DecodeString(text)
		p.after = &rowCursor{}
		if err != nil || json.Unmarshal(plain, p.after) != nil || p.after.Sort != sort {
			return p, badParameter("cursor: expected `next` of the previous page, with the same sort, not %q.", clip(text))
		}
	}
	return p, nil
}

// cut returns the page of rows, which are in order, and the cursor of the next one.
func cut[T any](rows []T, p page, placeOf func(T) rowCursor) (part []T, next string) {
	if p.after != nil {
		i, found := slices.BinarySearchFunc(rows, *p.after, func(r T, at rowCursor) int { return placeOf(r).compare(at) })
		if found {
			i++
		}
		rows = rows[i:]
	}
	if len(rows) <= p.limit {
		return rows, ""
	}
	return rows[:p.limit], placeOf(rows[p.limit-1]).cursor()
}

func ms(t time.Time) *int64 {
	if t.IsZero() {
		return nil
	}
	n := t.UnixMilli()
	return &n
}

func firstLine(text string) string {
	line, _, _ := strings.Cut(strings.TrimSpace(text), "\n")
	return strings.TrimSpace(line)
}
