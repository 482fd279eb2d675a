package sqlshell

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"syscall"
	"time"

	"seikan/db/query"
	"seikan/web/api"
)

// Node is the history of a cluster, which one of its nodes answers for.
type Node struct {
	URL   *url.URL
	Token string // of a user; empty: none
	// Roots are the authorities of its certificate; nil: those of this machine.
	Roots *x509.CertPool

	client *http.Client
}

// String implements Source.
func (n *Node) String() string { return "the cluster at " + n.URL.String() }

// Close implements Source.
func (n *Node) Close() error {
	if n.client != nil {
		n.client.CloseIdleConnections()
	}
	return nil
}

// Query implements Source.
func (n *Node) Query(ctx context.Context, sql string, maxRows int) (Rows, error) {
	body, err := json.Marshal(api.SQLQuery{SQL: sql, MaxRows: maxRows})
	if err != nil {
		return nil, fmt.Errorf("encode the query: %w", err)
	}
	answer, err := n.ask(ctx, http.MethodPost, "/sql", body)
	if p, ok := errors.AsType[*problem](err); ok {
		return nil, &query.Error{Code: query.Code(p.Code), Message: p.Detail, Offset: offset(sql, p.Line, p.Column)}
	}
	if err != nil {
		return nil, err
	}
	return readAnswer(answer.Body)
}

// Schema implements Source.
func (n *Node) Schema(ctx context.Context) (*Schema, error) {
	answer, err := n.ask(ctx, http.MethodGet, "/sql/schema", nil)
	if err != nil {
		return nil, err
	}
	defer func() { _ = answer.Body.Close() }() // it is only read
	var s api.SQLSchema
	if err := json.NewDecoder(answer.Body).Decode(&s); err != nil {
		return nil, fmt.Errorf("read the schema: %w", err)
	}
	return schemaOf(s), nil
}

const apiPath = "/api/v1"

// problem is an error of the API.
type problem struct {
	Code, Detail string
	Line, Column int // in the statement, from 1; 0: unknown
}

func (p *problem) Error() string { return p.Detail }

// ask sends a request and returns an answer with status 200.
func (n *Node) ask(ctx context.Context, method, path string, body []byte) (*http.Response, error) {
	if n.client == nil {
		n.client = &http.Client{
			Transport: &http.Transport{Proxy: http.ProxyFromEnvironment, ForceAttemptHTTP2: true, TLSHandshakeTimeout: 10 * time.Second,
				TLSClientConfig: &tls.Config{MinVersion: tls.VersionTLS12, RootCAs: n.Roots}},
			CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }, // the token is for this address only
		}
	}
	r, err := http.NewRequestWithContext(ctx, method, n.URL.String()+apiPath+path, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	r.Header.Set("Content-Type", "application/json")
	r.Header.Set("Accept", "application/json")
	if n.Token != "" {
		r.Header.Set("Authorization", "Bearer "+n.Token)
	}
	answer, err := n.client.Do(r)
	if err != nil {
		return nil, n.explain(err)
	}
	if answer.StatusCode == http.StatusOK {
		return answer, nil
	}
	defer func() { _ = answer.Body.Close() }()
	text, err := io.ReadAll(io.LimitReader(answer.Body, 1<<16))
	if err != nil {
		return nil, fmt.Errorf("read the response of %s: %w", n.URL, err)
	}
	return nil, n.refused(answer, text)
}

// explain says what to do if a node cannot be reached.
func (n *Node) explain(err error) error {
	if wrapped, ok := errors.AsType[*url.Error](err); ok {
		err = wrapped.Err
	}
	var unknown x509.UnknownAuthorityError
	var name x509.HostnameError
	switch {
	case errors.As(err, &unknown):
		return fmt.Errorf("the certificate of %s is not trusted: %w\n  copy the certificate of the node, or that of its authority, to this machine and use --cacert FILE; "+
			"seikan setup puts it into /etc/seikan/seikan-https.crt", n.URL.Host, err)
	case errors.As(err, &name):
		return fmt.Errorf("the certificate of %s is for other names: %w", n.URL.Host, err)
	case n.URL.Scheme == "https" && (errors.Is(err, http.ErrSchemeMismatch) || errors.Is(err, syscall.ECONNRESET) || errors.Is(err, io.EOF)):
		return fmt.Errorf("%s has no HTTPS: turn it on with `seikan setup --remote login` on that host, or use --at http://%s in a network that you trust", n.URL.Host, n.URL.Host)
	}
	return fmt.Errorf("ask %s: %w", n.URL, err)
}

// refused turns an answer that is no result into an error.
func (n *Node) refused(answer *http.Response, text []byte) error {
	var p problem
	if json.Unmarshal(text, &p) != nil || p.Code == "" { // not from the API
		p.Detail = strings.TrimSpace(string(text))
	}
	switch {
	case answer.StatusCode == http.StatusUnauthorized && n.Token == "":
		return fmt.Errorf("%s requires an API token: create one in its web console with the analyst role, then set SEIKAN_TOKEN or use --token-file", n.URL)
	case answer.StatusCode == http.StatusUnauthorized:
		return fmt.Errorf("%s does not accept the API token: it is wrong, revoked or expired; create one in the web console", n.URL)
	case answer.StatusCode == http.StatusNotFound:
		return fmt.Errorf("there is no SQL at %s: the node runs an earlier version of Seikan and must be upgraded, or this is not its HTTP port (usually %s)", n.URL, httpPort)
	case p.Code == "" || p.Detail == "":
		return fmt.Errorf("%s answered %s: %.300s", n.URL, answer.Status, p.Detail)
	}
	return &p
}
