package alert

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"strconv"
	"time"
)

// errInvalidURL does not show the URL, which may be a secret.
var errInvalidURL = errors.New("the URL of the alert is not valid")

// direct follows no redirects: most of them drop the body, and the message would count as delivered.
var direct = &http.Client{CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}

// statusError is an answer with a status other than 2xx.
type statusError struct {
	error
	status     int
	retryAfter time.Duration
}

// post sends JSON and returns the beginning of the answer. Errors name only the host.
func post(ctx context.Context, client *http.Client, to string, body []byte, header http.Header) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, to, bytes.NewReader(body))
	if err != nil {
		return nil, errInvalidURL
	}
	maps.Copy(r.Header, header)
	r.Header.Set("Content-Type", "application/json")
	response, err := client.Do(r)
	if detail, ok := errors.AsType[*url.Error](err); ok {
		err = detail.Err
	}
	if err != nil {
		return nil, fmt.Errorf("send the alert to %s: %w", r.URL.Host, err)
	}
	defer response.Body.Close()
	text, _ := io.ReadAll(io.LimitReader(response.Body, 4096)) // the status decides
	if response.StatusCode/100 == 2 {
		return text, nil
	}
	seconds, _ := strconv.Atoi(response.Header.Get("Retry-After")) // 0 without a number
	return nil, statusError{fmt.Errorf("send the alert to %s: %s %.300s", r.URL.Host, response.Status, bytes.TrimSpace(text)), response.StatusCode, time.Duration(min(seconds, 600)) * time.Second}
}
