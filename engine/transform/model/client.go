package model

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/clock"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/conf"
	"seikan/engine/record/javacompat/jsonpath"
)

const (
	maxAnswer  = 64 << 20 // bytes
	maxExcerpt = 300      // bytes of a response to show in an error
)

// Client sends requests to one service. It is safe for concurrent use.
type Client struct {
	task              Task
	provider, model   string
	url               string
	apiKey, secretKey string
	oauth             string
	retries           int
	backoff           backoff
	dimension         int // of the vectors; 0: any
	concurrency       int // simultaneous requests of one Each
	http              *http.Client
	pace              rateLimiter
	log               *slog.Logger

	parse   *jsonpath.Path // CUSTOM
	headers map[string]string
	body    *conf.Node

	mu    sync.Mutex             // held while requesting an access token
	token atomic.Pointer[string] // QIANFAN's access token, or nil if there is none yet
}

// post sends body and tries again after failures that may pass, up to retries times. several says that the request is
// about more than one item: then one that takes too long is a Refusal too.
func (c *Client) post(ctx context.Context, body []byte, several bool) ([]byte, error) {
	answered := 0 // requests that had succeeded when this one last ran into a limit
	for try := 0; ; try++ {
		if err := c.pace.wait(ctx); err != nil {
			return nil, err
		}
		answer, err := c.once(ctx, body)
		if err == nil {
			c.pace.success()
			return answer, nil
		}
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
		f, _ := errors.AsType[failure](err)
		f.error = advice.Errorf("asking %s at %s: %w", advice.Plain(c), advice.Plain(c.url), err)
		if err := f.verdict(several); err != nil {
			return nil, err
		}
		if f.kind == limited && c.pace.progress(&answered) {
			try = 0 // others get through: it is this one's turn sometime
		}
		if try >= c.retries {
			return nil, advice.Errorf("%w (tried %d times)", f.error, try+1)
		}
		pause := f.pauseAfter(try, c.backoff)
		switch {
		case pause > maxLimited:
			return nil, retry.Permanent(advice.Errorf("%w; it accepts requests again in %s, and the longest wait is %s",
				f.error, advice.Plain(pause.Round(time.Second)), advice.Plain(maxLimited)))
		case f.kind == limited:
			c.pace.hold(c.log, pause, err)
		default:
			if err := clock.Sleep(ctx, pause); err != nil {
				return nil, err
			}
		}
	}
}

func (c *Client) once(ctx context.Context, body []byte) ([]byte, error) {
	address := c.url
	if c.provider == qianfan {
		token, err := c.access(ctx)
		if err != nil {
			return nil, err
		}
		address += "/" + url.PathEscape(c.model) + "?access_token=" + url.QueryEscape(token)
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, address, bytes.NewReader(body))
	if err != nil {
		return nil, never(errors.New("the address cannot be used"))
	}
	req.Header.Set("Content-Type", "application/json")
	switch {
	case c.apiKey == "" || c.provider == qianfan || c.provider == custom:
	case c.provider == microsoft && !strings.HasPrefix(c.apiKey, "eyJ"): // a token of Entra ID is a JWT, and is sent like those of other providers
		req.Header.Set("api-key", c.apiKey)
	default:
		req.Header.Set("Authorization", "Bearer "+c.apiKey)
	}
	for name, value := range c.headers {
		req.Header.Set(name, value)
	}
	answer, err := c.do(req)
	if err == nil && c.provider == qianfan {
		err = c.qianfanError(answer)
	}
	return answer, err
}

// do sends a request and returns the body of a successful response.
func (c *Client) do(req *http.Request) ([]byte, error) {
	resp, err := c.http.Do(req)
	if err != nil {
		return nil, c.transportError(err)
	}
	defer func() { _ = resp.Body.Close() }() // the body is read to its end, so closing it cannot lose data
	answer, err := io.ReadAll(io.LimitReader(resp.Body, maxAnswer+1))
	if err != nil {
		return nil, fmt.Errorf("reading the response: %w", c.transportError(err))
	}
	if len(answer) > maxAnswer {
		return nil, never(fmt.Errorf("the response is longer than %d MiB", maxAnswer>>20))
	}
	if err := c.responseError(resp, answer); err != nil {
		return nil, err
	}
	return answer, nil
}

// excerpt returns the start of a response for use in a message.
func (c *Client) excerpt(answer []byte) string {
	text := strings.ToValidUTF8(c.hide(string(answer)), "�")
	if len(text) > maxExcerpt {
		text = strings.ToValidUTF8(text[:maxExcerpt], "") + "…"
	}
	return strings.Join(strings.Fields(text), " ")
}

// hide removes secrets from a message.
func (c *Client) hide(text string) string {
	secrets := []string{c.apiKey, c.secretKey}
	if token := c.token.Load(); token != nil {
		secrets = append(secrets, *token)
	}
	for _, secret := range secrets {
		if secret != "" {
			text = strings.ReplaceAll(text, secret, "******")
			text = strings.ReplaceAll(text, url.QueryEscape(secret), "******")
		}
	}
	return text
}

// Close closes the connections that are kept for later requests.
func (c *Client) Close() error {
	c.http.CloseIdleConnections()
	return nil
}
