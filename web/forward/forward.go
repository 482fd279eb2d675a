// Package forward carries calls from a node without a replica to a holder: a node that has the state and the history.
package forward

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
)

// Holders are the nodes with a replica.
type Holders interface {
	// Here reports whether this node answers all calls itself.
	Here() bool
	// Addrs returns their addresses in the order in which to try them.
	Addrs() []string
	// Dial connects to the handler that Accept has returned on a holder. Both sides must have proved that they are nodes.
	Dial(ctx context.Context, addr string) (net.Conn, error)
}

// The errors of a call without a response.
var (
	ErrUnavailable = errors.New("no node with a replica responds; check the nodes with seikan cluster status, and try again")
	ErrUnknown     = errors.New("the node that received the request has stopped responding; check its effect before you repeat it")
)

// lastResortHeader asks a holder to answer even if its history is incomplete.
const lastResortHeader = "Seikan-Last-Resort"

// Accept returns the handler of a holder. It declines calls before they have any effect if the node has no replica, or if its
// history is incomplete and other holders have yet to be tried.
func Accept(next http.Handler, holds, complete func() bool) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		suffices := complete() || r.Header.Get(lastResortHeader) != ""
		if !holds() || !suffices {
			w.WriteHeader(http.StatusMisdirectedRequest)
			return
		}
		next.ServeHTTP(w, r)
	})
}

// Client sends calls to the holders.
type Client struct {
	holders   Holders
	transport *http.Transport
}

// notSent is the error of a call that has had no effect.
type notSent struct{ error }

var errDeclined = errors.New("it has declined the call")

// NewClient returns a Client. Each call has its own connection, whose handshake shows that the holder is alive before the call is sent.
func NewClient(holders Holders) *Client {
	dial := func(ctx context.Context, _, addr string) (net.Conn, error) {
		conn, err := holders.Dial(ctx, addr)
		if err != nil {
			return nil, notSent{err}
		}
		return conn, nil
	}
	return &Client{holders, &http.Transport{DialContext: dial, DisableKeepAlives: true, DisableCompression: true}}
}

// Needed reports whether this node must forward calls. c may be nil.
func (c *Client) Needed() bool { return c != nil && !c.holders.Here() }

// Ask posts a request that changes nothing, and returns the body of the response.
func (c *Client) Ask(ctx context.Context, path string, body []byte) (io.ReadCloser, error) {
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, path, http.NoBody)
	if err != nil {
		return nil, err
	}
	response, err := c.Do(r, body, true)
	if err != nil {
		return nil, err
	}
	if response.StatusCode != http.StatusOK {
		return nil, errors.Join(fmt.Errorf("%w (%s)", ErrUnavailable, response.Status), response.Body.Close())
	}
	return response.Body, nil
}

// Do sends a request with a body to one holder after another until one responds. Unless the request is repeatable, at most one
// holder executes it. The error is ErrUnavailable or ErrUnknown.
func (c *Client) Do(r *http.Request, body []byte, repeatable bool) (*http.Response, error) {
	addrs := c.holders.Addrs()
	holders := len(addrs)
	failure := errors.New("none is known")
	for i := 0; i < len(addrs) && r.Context().Err() == nil; i++ {
		lastResort := i >= holders
		response, err := c.send(r, body, addrs[i], lastResort)
		switch {
		case errors.As(err, new(notSent)):
		case err != nil && !repeatable:
			return nil, fmt.Errorf("%w (%s: %w)", ErrUnknown, addrs[i], err)
		case err != nil:
		case declines(response.StatusCode, repeatable && !lastResort):
			err = errors.Join(errDeclined, response.Body.Close())
			if !lastResort {
				addrs = append(addrs, addrs[i])
			}
		default:
			return response, nil
		}
		failure = fmt.Errorf("%s: %w", addrs[i], err)
	}
	return nil, fmt.Errorf("%w (%w)", ErrUnavailable, failure)
}

// declines reports whether another holder is asked after a status.
func declines(status int, mayRepeat bool) bool {
	failing := status == http.StatusServiceUnavailable || status == http.StatusInternalServerError
	return status == http.StatusMisdirectedRequest || (failing && mayRepeat)
}

func (c *Client) send(r *http.Request, body []byte, addr string, lastResort bool) (*http.Response, error) {
	r = r.Clone(r.Context())
	r.URL.Scheme = "http"
	r.URL.Host = addr
	r.TransferEncoding = nil
	r.ContentLength = int64(len(body))
	r.Body = http.NoBody
	if len(body) > 0 {
		r.Body = io.NopCloser(bytes.NewReader(body))
	}
	r.Header.Del(lastResortHeader)
	if lastResort {
		r.Header.Set(lastResortHeader, "true")
	}
	return c.transport.RoundTrip(r)
}
