package influxdb

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"math"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/endpoint"
)

// chunkRows is the number of rows in a chunk of a response.
const chunkRows = 1000

type client struct {
	http             *http.Client
	base             *url.URL
	header           http.Header
	database, policy string
	timeout          time.Duration
}

func newClient(job plugin.Job, opts *option.Values) (*client, error) {
	base, err := endpoint.ParseURL(opts.String("url"))
	if err != nil || base.User != nil || base.RawQuery != "" {
		return nil, opts.Problem("url", "", "expected http://HOST:PORT or https://HOST:PORT, without a login or parameters")
	}
	config, err := endpoint.TLS(job, opts)
	c := &client{http: endpoint.NewClient(config, time.Duration(opts.Int("connect_timeout_ms"))*time.Millisecond, 0), base: base, database: opts.String("database"),
		header: http.Header{"Content-Type": {"text/plain; charset=utf-8"}}, timeout: cmp.Or(time.Duration(opts.Int("query_timeout_sec"))*time.Second, math.MaxInt64)}
	if user, password := opts.String("username"), opts.String("password"); user+password != "" {
		c.header.Set("Authorization", endpoint.BasicAuth(user, password))
	}
	return c, err
}

func (c *client) String() string { return c.base.JoinPath(c.database).String() }

var errTimeout = advice.Errorf("no response within query_timeout_sec")

func (c *client) write(ctx context.Context, lines []byte) error {
	ctx, cancel := context.WithTimeoutCause(ctx, c.timeout, errTimeout)
	defer cancel()
	address := c.base.JoinPath("write").String() + "?" + url.Values{"db": {c.database}, "rp": {c.policy}}.Encode()
	response, err := endpoint.Request{Method: http.MethodPost, URL: address, Header: c.header, Body: lines, PublicQuery: true}.Send(ctx, c.http)
	switch {
	case err == nil && response.Status != http.StatusNoContent:
		return retry.Permanent(advice.Errorf(
			"%s answered a write with the status %d instead of 204; check that url is the address of InfluxDB",
			advice.Plain(c.base.Host), response.Status))
	case err != nil && strings.Contains(err.Error(), "retention policy not found"): // has the status 500
		return retry.Permanent(err)
	}
	return err
}

// series is a part of a result.
type series struct {
	Tags    map[string]string // of GROUP BY
	Columns []string
	Values  json.RawMessage // an array for each row
	Partial bool
}

// query streams the result of a statement, with times in nanoseconds.
func (c *client) query(ctx context.Context, statement string, each func(series) error) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	silence := time.AfterFunc(c.timeout, func() { cancel(errTimeout) })
	defer silence.Stop()
	form := url.Values{"db": {c.database}, "rp": {c.policy}, "q": {statement}, "epoch": {"ns"}, "chunked": {"true"}, "chunk_size": {strconv.Itoa(chunkRows)}}
	header := c.header.Clone()
	header.Set("Content-Type", "application/x-www-form-urlencoded")
	response, err := endpoint.Request{Method: http.MethodPost, URL: c.base.JoinPath("query").String(), Header: header, Body: []byte(form.Encode())}.Open(ctx, c.http)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	return readChunks(response.Body, func(s series) error {
		silence.Stop() // a slow target is not the server's fault
		defer silence.Reset(c.timeout)
		return each(s)
	})
}

// readChunks fails unless the last chunk says that the result is complete.
func readChunks(body io.Reader, each func(series) error) error {
	limited := &io.LimitedReader{R: body}
	for in, complete := json.NewDecoder(limited), false; ; {
		var chunk struct {
			Error   string
			Results []struct {
				Error   string
				Series  []series
				Partial bool
			}
		}
		limited.N = endpoint.MaxResponse
		switch err := in.Decode(&chunk); {
		case limited.N == 0:
			return retry.Permanent(advice.Errorf("a chunk of the result exceeds %d MiB; select fewer fields", endpoint.MaxResponse>>20))
		case err == io.EOF && complete:
			return nil
		case err != nil:
			return fmt.Errorf("the result is incomplete: %w", err)
		case chunk.Error != "":
			return queryError(chunk.Error)
		}
		for _, result := range chunk.Results {
			complete = !result.Partial
			if result.Error != "" {
				return queryError(result.Error)
			}
			for _, s := range result.Series {
				complete = complete && !s.Partial
				if s.Values == nil {
					continue
				}
				if err := each(s); err != nil {
					return err
				}
			}
		}
	}
}

func queryError(message string) error {
	err := advice.Errorf("the query has failed: %s", advice.Server(message))
	for _, temporary := range []string{"interrupted", "shutdown", "closed", "max-concurrent-queries"} {
		if strings.Contains(message, temporary) {
			return err
		}
	}
	return retry.Permanent(err)
}

// show returns the rows of a SHOW statement, each with its first two values.
func (c *client) show(ctx context.Context, what string) (rows [][2]string, err error) {
	err = c.query(ctx, "SHOW "+what, func(s series) error {
		var more [][2]string
		err := json.Unmarshal(s.Values, &more)
		rows = append(rows, more...)
		return err
	})
	return rows, err
}

func connect(ctx context.Context, job plugin.Job, opts *option.Values, search string) (found plugin.Connection, _ error) {
	c, err := newClient(job, opts)
	if err != nil {
		return found, err
	}
	defer c.http.CloseIdleConnections()
	measurements, err := c.show(ctx, "MEASUREMENTS")
	if err == nil && len(measurements) == 0 { // which is also the answer for a missing database
		err = c.query(ctx, "SHOW RETENTION POLICIES", func(series) error { return nil })
	}
	if err != nil {
		return found, err
	}
	var names []string
	for _, m := range measurements {
		if plugin.MatchesSearch(m[0], search) {
			names = append(names, m[0])
		}
	}
	found.List(names)
	pong, err := endpoint.Request{Method: http.MethodGet, URL: c.base.JoinPath("ping").String(), Header: c.header}.Send(ctx, c.http)
	found.System = "InfluxDB " + pong.Header.Get("X-Influxdb-Version")
	found.Option = "measurement"
	return found, err
}
