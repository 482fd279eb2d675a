package model

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
)

// access returns QIANFAN's access token. It requests one if necessary.
func (c *Client) access(ctx context.Context) (string, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if token := c.token.Load(); token != nil {
		return *token, nil
	}
	answer, err := c.requestToken(ctx, http.MethodGet)
	if f, ok := errors.AsType[failure](err); ok && f.kind >= refused { // a gateway may take only POST
		answer, err = c.requestToken(ctx, http.MethodPost)
	}
	if err != nil {
		err = fmt.Errorf("getting an access token at %s: %w", c.oauth, err)
		if f, ok := errors.AsType[failure](err); ok && f.kind == refused { // not because of a text
			err = never(err)
		}
		return "", err
	}
	var found struct {
		Token string `json:"access_token"`
	}
	if err := json.Unmarshal(answer, &found); err != nil || found.Token == "" {
		return "", never(fmt.Errorf("getting an access token at %s: there is none in the response: %s", c.oauth, c.excerpt(answer)))
	}
	c.token.Store(&found.Token)
	return found.Token, nil
}

func (c *Client) requestToken(ctx context.Context, method string) ([]byte, error) {
	query := url.Values{"grant_type": {"client_credentials"}, "client_id": {c.apiKey}, "client_secret": {c.secretKey}}
	req, err := http.NewRequestWithContext(ctx, method, c.oauth+"?"+query.Encode(), nil)
	if err != nil {
		return nil, never(errors.New("the token URL cannot be used"))
	}
	return c.do(req)
}

// qianfanError returns the error in a response with status 200. It drops an expired token.
func (c *Client) qianfanError(answer []byte) error {
	var found struct {
		Code int    `json:"error_code"`
		Text string `json:"error_msg"`
	}
	if json.Unmarshal(answer, &found) != nil || found.Code == 0 {
		return nil // invalid JSON is reported when the result is parsed
	}
	err := failure{error: fmt.Errorf("the service answered error %d: %s", found.Code, found.Text), kind: hopeless}
	switch found.Code {
	case 110, 111: // token invalid, expired
		c.token.Store(nil)
		err.kind = broken
	case 2, 336100: // service unavailable, busy
		err.kind = broken
	case 4, 18, 336501, 336502: // limits of requests and tokens
		err.kind = limited
	case 336003, 336007, 336103, 336104: // a text that is not valid, or too long
		err.kind = refused
	}
	return err
}
