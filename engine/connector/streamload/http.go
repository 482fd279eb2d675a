package streamload

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"time"

	"seikan/engine/connector/framework/warehouse"
	"seikan/engine/connector/jdbc/mysql"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/foundation/retry"
	"seikan/engine/foundation/secret"
	"seikan/engine/plugin/endpoint"
)

// answer has the fields of all responses. Their case varies, which the decoder ignores.
type answer struct {
	Status, Message, Msg, ErrorURL           string
	TxnID                                    int64
	NumberLoadedRows                         *int
	NumberFilteredRows, NumberUnselectedRows int
	State                                    string // of a label in StarRocks
	Data                                     any    // the same in Doris, or the reason why its frontend refuses
}

func (a answer) ok() bool { return strings.EqualFold(a.Status, "Success") || a.Status == "OK" }

type request struct {
	nodes        []*url.URL
	method, path string
	header       http.Header
	body         func(io.Writer) error // may be nil
}

func apiPath(parts ...string) string {
	path := "/api"
	for _, part := range parts {
		path += "/" + strings.ReplaceAll(url.PathEscape(part), "@", "%40")
	}
	return path
}

// loginInURL matches the login that Doris puts into a redirect, without escaping it.
var loginInURL = lazyregexp.New(`//.*@`)

// call sends a request once. It follows redirects itself, because http.Client would drop the login and quote the location in errors.
func (s *server) call(ctx context.Context, r request) (a answer, err error) {
	ctx, cancel := context.WithTimeout(ctx, s.requestTimeout)
	defer cancel()
	failures := s.failures.Load()
	node := r.nodes[int(failures)%len(r.nodes)]
	defer func() {
		if err != nil {
			s.failures.CompareAndSwap(failures, failures+1)
			err = advice.Errorf("%s: %w", advice.Plain(node.Host), err)
		}
	}()
	const maxRedirects = 5
	location := node.String() + r.path
	for range maxRedirects {
		response, body, err := s.exchange(ctx, r, location)
		if err != nil {
			return a, endpoint.Classify(err)
		}
		switch status := response.StatusCode; {
		case status == http.StatusTemporaryRedirect || status == http.StatusPermanentRedirect:
			next, err := endpoint.ParseURL(loginInURL.ReplaceAllString(response.Header.Get("Location"), "//"))
			if err != nil || (node.Scheme == "https" && next.Scheme != "https") {
				return a, retry.Permanent(advice.Errorf(
					"the redirect is invalid or leads from HTTPS to HTTP; check the proxy, or connect to the backends directly"))
			}
			node, location = next, next.String()
		case status == http.StatusOK && json.Unmarshal(body, &a) == nil:
			return a, nil
		case status == http.StatusOK || status >= 500 || status == http.StatusTooManyRequests || status == http.StatusRequestTimeout:
			return a, advice.Errorf("unexpected response: %s %s", advice.Plain(response.Status), advice.Server(s.excerpt(string(body))))
		case status == http.StatusUnauthorized, status == http.StatusForbidden:
			refused := advice.AboutSetup(fmt.Errorf("%s %s", response.Status, s.excerpt(string(body))))
			return a, retry.Permanent(endpoint.CauseOfStatus(status).Mark(refused))
		default:
			return a, retry.Permanent(advice.Errorf("%s %s", advice.Plain(response.Status), advice.Server(s.excerpt(string(body)))))
		}
	}
	return a, advice.Errorf("too many redirects")
}

func (s *server) exchange(ctx context.Context, r request, location string) (*http.Response, []byte, error) {
	out, err := http.NewRequestWithContext(ctx, r.method, location, nil)
	if err != nil {
		return nil, nil, err
	}
	for name, values := range r.header {
		out.Header[strings.ToLower(name)] = values // as in the manuals
	}
	out.SetBasicAuth(s.user, s.password)
	if r.body != nil {
		reader, writer := io.Pipe()
		var encoding sync.WaitGroup
		encoding.Go(func() { writer.CloseWithError(r.body(writer)) })
		defer encoding.Wait() // the caller releases the rows
		defer reader.Close()
		out.Header.Set("Expect", "100-continue")
		out.Body, out.ContentLength = reader, -1
		out.Close = true // to keep the connection, the transport would send the rows to a frontend that has redirected them
	}
	response, err := s.transport.RoundTrip(out)
	if err != nil {
		return nil, nil, err
	}
	defer response.Body.Close()
	if response.StatusCode/100 == 3 {
		return response, nil, nil
	}
	body, err := io.ReadAll(io.LimitReader(response.Body, 1<<20))
	return response, body, err
}

// errorLog returns the first reasons why rows were filtered, or else where to find them. It needs no login.
func (s *server) errorLog(ctx context.Context, location string) string {
	response, err := endpoint.Request{Method: http.MethodGet, URL: location}.Send(ctx, &http.Client{Transport: s.transport, Timeout: 10 * time.Second})
	if err != nil {
		return s.excerpt(location)
	}
	return s.excerpt(string(response.Body))
}

// excerpt shortens a text of the server to a line without the password.
func (s *server) excerpt(text string) string {
	if s.password != "" {
		text = strings.NewReplacer(endpoint.BasicAuth(s.user, s.password), secret.Masked, s.password, secret.Masked).Replace(text)
	}
	return strings.Join(strings.Fields(fmt.Sprintf("%.1000s", text)), " ")
}

var (
	busy    = lazyregexp.New(`(?i)current running txns|-235|too many (tablet )?versions|TXN_IN_PROCESSING`)
	badRows = lazyregexp.New(`(?i)too many filtered rows|DATA_QUALITY_ERROR|data quality error|primary key size exceed`)
	denied  = lazyregexp.New(`Access denied|NOT_AUTHORIZED|[Uu]nknown (table|database)`)
	lasting = lazyregexp.New(`(?i)access denied|unauthorized|NOT_AUTHORIZED|INVALID_ARGUMENT|unknown (table|database|column|partition)|` +
		`label format error|syntax error|duplicate column|column has no default value|only support|not support`)
)

// failure returns the error for an answer that is not ok. Unknown reasons are worth a retry, even in an ANALYSIS_ERROR, which
// is also what Doris calls a lock timeout.
func (s *server) failure(ctx context.Context, a answer) error {
	detail, _ := a.Data.(string)
	text := strings.Join([]string{a.Status, a.Message, a.Msg, detail}, " ")
	err := advice.Errorf("%s answered: %s", advice.Plain(s.name), advice.Server(s.excerpt(text)))
	if a.ErrorURL != "" {
		err = advice.Errorf("%w: %s", err, advice.Server(s.errorLog(ctx, a.ErrorURL)))
	}
	switch {
	case busy.MatchString(text), mysql.MissingReplicas.MatchString(text): // whatever else the text says
	case badRows.MatchString(text):
		return retry.Permanent(&warehouse.Refusal{Row: -1, Err: err})
	case denied.MatchString(text) && a.ErrorURL == "":
		return retry.Permanent(advice.AboutSetup(err))
	case lasting.MatchString(text):
		return retry.Permanent(err)
	}
	return err
}
