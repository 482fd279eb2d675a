package model

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"seikan/engine/foundation/clock"
	"seikan/engine/foundation/retry"
)

// transport is a service without a network, for tests with a fake clock. It returns a status, headers ("name: value") and
// a body.
type transport func(r *http.Request) (status int, headers []string, body string)

func (f transport) RoundTrip(r *http.Request) (*http.Response, error) {
	status, headers, body := f(r)
	if err := r.Context().Err(); err != nil {
		return nil, err
	}
	h := http.Header{}
	for _, line := range headers {
		name, value, _ := strings.Cut(line, ": ")
		h.Set(name, value)
	}
	return &http.Response{StatusCode: status, Header: h, Body: io.NopCloser(strings.NewReader(body))}, nil
}

const greeting = `{"choices": [{"message": {"content": "hi"}}]}`

func clientOf(t *testing.T, options string, service transport) *Client {
	t.Helper()
	c, err := client(t, Chat, "model_provider = LOCAL\nmodel = m\napi_path = \"http://x/\"\n"+options)
	if err != nil {
		t.Fatal(err)
	}
	c.http.Transport = service
	return c
}

func TestPauses(t *testing.T) {
	t.Parallel()
	now := time.Date(2025, 1, 31, 12, 0, 0, 0, time.UTC)
	for headers, want := range map[string]time.Duration{
		"": 0,
		"Retry-After: 20\nx-ratelimit-reset-requests: 1s":        20 * time.Second,
		"Retry-After: Fri, 31 Jan 2025 12:01:00 GMT":             time.Minute,
		"Retry-After: Fri, 31 Jan 2025 11:59:00 GMT":             0,
		"retry-after-ms: 1500\nRetry-After: 2":                   1500 * time.Millisecond,
		"x-ms-retry-after-ms: 300":                               300 * time.Millisecond,
		"x-ratelimit-reset-requests: 6m0s":                       6 * time.Minute, // OpenAI
		"x-ratelimit-reset-requests: 12":                         12 * time.Second,
		"anthropic-ratelimit-tokens-reset: 2025-01-31T12:00:30Z": 30 * time.Second,
		"X-RateLimit-Reset: 1738324805":                          5 * time.Second,
		"X-RateLimit-Reset: 1738324805500":                       5500 * time.Millisecond,
		"RateLimit-Reset: 50\nRateLimit-Remaining: 0":            50 * time.Second,
		"x-ratelimit-remaining-requests: 0\nx-ratelimit-reset-requests: 8s\nx-ratelimit-remaining-tokens: 99\nx-ratelimit-reset-tokens: 9h": 8 * time.Second,
		"x-ratelimit-remaining-requests: 7\nx-ratelimit-reset-requests: 8s\nx-ratelimit-remaining-tokens: 99\nx-ratelimit-reset-tokens: 9h": 8 * time.Second,
		"Retry-After: soon": 0,
	} {
		h := http.Header{}
		for line := range strings.Lines(headers) {
			name, value, _ := strings.Cut(strings.TrimSpace(line), ": ")
			h.Set(name, value)
		}
		if got := pauseOf(h, nil, now); got != want {
			t.Errorf("%q: %v, expected %v", headers, got, want)
		}
	}
	for body, want := range map[string]time.Duration{
		`[{"error": {"details": [{"retryDelay": "34s"}]}}]`:   34 * time.Second, // Gemini
		`{"error": {"message": "Please try again in 6m0s."}}`: 6 * time.Minute,
		`Please retry after 20 seconds.`:                      20 * time.Second,
		`slow down`:                                           0,
	} {
		if got := pauseOf(nil, []byte(body), now); got != want {
			t.Errorf("%s: %v, expected %v", body, got, want)
		}
	}
}

func TestFailuresAreJudged(t *testing.T) {
	t.Parallel()
	for answer, want := range map[string]kind{
		"401 no": hopeless, "403 no": hopeless, "404 no": hopeless, "402 Insufficient Balance": hopeless,
		`429 {"error": {"code": "insufficient_quota"}}`: hopeless,
		"400 API key not valid":                         hopeless,
		"400 Model Not Exist":                           hopeless,
		"429 slow down":                                 limited, "503 Loading model": limited, "529 Overloaded": limited,
		"429 Request too large for gpt-4o: Limit 30000, Requested 44000": refused,
		"500 oops": broken, "502 Bad Gateway": broken, "408 x": broken, "504 The request took too long": broken,
		`400 {"error": {"code": "content_filter"}}`:              refused,
		"400 This model's maximum context length is 8192 tokens": refused,
		"400 whatever": refused, "413 x": refused, "422 x": refused,
		"403 your input was flagged by moderation":                                          refused,
		"500 input (1002 tokens) is too large to process. increase the physical batch size": refused,
	} {
		var status int
		if _, err := fmt.Sscan(answer, &status); err != nil {
			t.Fatal(err)
		}
		if got := kindOf(status, []byte(answer[4:])); got != want {
			t.Errorf("%s: %d, expected %d", answer, got, want)
		}
	}
}

// A service takes three requests a minute. It is asked for more once a minute and not by each request on its own.
func TestRequestsPauseTogether(t *testing.T) {
	t.Parallel()
	for name, header := range map[string]string{"told": "Retry-After: 60", "not told": "X: y"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				var mu sync.Mutex
				var minute time.Time
				taken, refusals := 0, 0
				c := clientOf(t, "request_concurrency = 4", func(*http.Request) (int, []string, string) {
					mu.Lock()
					defer mu.Unlock()
					if now := time.Now(); now.Sub(minute) >= time.Minute {
						minute, taken = now, 0
					}
					taken++
					if taken > 3 {
						refusals++
						return http.StatusTooManyRequests, []string{header}, "slow down"
					}
					return http.StatusOK, nil, greeting
				})
				began := time.Now()
				err := c.Each(t.Context(), 30, 1, func(ctx context.Context, _, _ int) error {
					_, err := c.Answer(ctx, "p", "in", false)
					return err
				}, nil)
				if err != nil {
					t.Fatal(err)
				}
				if took := time.Since(began); took < 9*time.Minute || took > 20*time.Minute {
					t.Errorf("10 minutes' work took %v", took)
				}
				if limit := map[string]int{"told": 40, "not told": 200}[name]; refusals > limit {
					t.Errorf("%d requests ran into the limit", refusals)
				}
			})
		})
	}
}

func TestFailuresAreTriedAgain(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		answer string // until it heals
		heals  time.Duration
		header string
		want   time.Duration // when there is an answer; 0: none
		text   string        // in the error
	}{
		{"429 slow down", time.Minute, "X: y", time.Minute, ""}, // 4 + 8 + 16 + 32 s
		{"429 slow down", 45 * time.Minute, "Retry-After: 2700", 45 * time.Minute, ""},
		{"429 slow down", 8 * time.Hour, "Retry-After: 28800", 0, "it accepts requests again in 8h0m0s"},
		{"429 slow down", time.Hour, "X: y", 0, "429 Too Many Requests: slow down (tried 6 times)"},
		{"500 oops", 3 * time.Second, "X: y", 3500 * time.Millisecond, ""}, // 0.5 + 1 + 2 s
		{"500 oops", time.Minute, "X: y", 0, "(tried 6 times)"},
		{`200 {"error": {"code": 502, "message": "no"}}`, 3 * time.Second, "X: y", 3500 * time.Millisecond, ""}, // OpenRouter
		{"401 no", time.Minute, "X: y", 0, "check api_key"},
		{"404 no", time.Minute, "X: y", 0, "check api_path and model"},
	} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			m := clientOf(t, "", func(*http.Request) (int, []string, string) {
				if time.Since(began) >= c.heals {
					return http.StatusOK, nil, greeting
				}
				var status int
				_, _ = fmt.Sscan(c.answer, &status)
				return status, []string{c.header}, c.answer[4:]
			})
			_, err := m.Answer(t.Context(), "p", "in", false)
			took := time.Since(began)
			if c.want != 0 && (err != nil || took != c.want) {
				t.Errorf("%+v: after %v: %v", c, took, err)
			}
			if c.want == 0 && (err == nil || !strings.Contains(err.Error(), c.text)) {
				t.Errorf("%+v: after %v: %v", c, took, err)
			}
		})
	}
}

func TestCancelEndsWaiting(t *testing.T) {
	t.Parallel()
	for _, status := range []int{http.StatusServiceUnavailable, http.StatusInternalServerError} {
		synctest.Test(t, func(t *testing.T) {
			m := clientOf(t, "request_retries = 100", func(*http.Request) (int, []string, string) { return status, nil, "no" })
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			began := time.Now()
			if _, err := m.Answer(ctx, "p", "in", false); !errors.Is(err, context.DeadlineExceeded) || time.Since(began) != time.Minute {
				t.Errorf("%d: after %v: %v", status, time.Since(began), err)
			}
		})
	}
}

// A request about many rows that takes too long is made for fewer, and not again as it is.
func TestSlowRequestsAreHalved(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		requests := 0
		m := clientOf(t, "request_timeout_ms = 10000", func(r *http.Request) (int, []string, string) {
			requests++
			body, _ := io.ReadAll(r.Body)
			_ = clock.Sleep(r.Context(), time.Duration(strings.Count(string(body), "x"))*4*time.Second)
			return http.StatusOK, nil, greeting
		})
		ask := func(ctx context.Context, from, to int) error {
			_, err := m.Answer(ctx, "p", strings.Repeat("x", to-from), to-from > 1)
			return err
		}
		if err := m.Each(t.Context(), 8, 8, ask, func(int, error) error { return errors.New("rejected") }); err != nil || requests != 7 {
			t.Errorf("%d requests: %v", requests, err)
		}
	})
}

func TestOneRefusedItemIsRejectedAlone(t *testing.T) {
	t.Parallel()
	m := clientOf(t, "", func(r *http.Request) (int, []string, string) {
		if body, _ := io.ReadAll(r.Body); strings.Contains(string(body), "MARK") {
			return http.StatusBadRequest, nil, `{"error": {"code": "content_filter"}}`
		}
		return http.StatusOK, nil, greeting
	})
	var rejected, answered []int
	var mu sync.Mutex
	err := m.Each(t.Context(), 9, 4, func(ctx context.Context, from, to int) error {
		text := ""
		for i := from; i < to; i++ {
			text += fmt.Sprintf("[%d]", i)
		}
		_, err := m.Answer(ctx, "p", strings.ReplaceAll(text, "[5]", "MARK"), to-from > 1)
		if err == nil {
			mu.Lock()
			defer mu.Unlock()
			for i := from; i < to; i++ {
				answered = append(answered, i)
			}
		}
		return err
	}, func(i int, err error) error {
		rejected = append(rejected, i)
		return nil
	})
	if err != nil || fmt.Sprint(rejected) != "[5]" || len(answered) != 8 {
		t.Errorf("rejected %v, answered %v: %v", rejected, answered, err)
	}
	limit := errors.New("no more")
	refuse := func(context.Context, int, int) error { return Refuse(errors.New("no")) }
	calls := 0
	if err := m.Each(t.Context(), 1000, 100, refuse, func(int, error) error {
		calls++
		return limit
	}); !errors.Is(err, limit) || calls > 4 {
		t.Errorf("%d rows were rejected beyond the limit: %v", calls, err)
	}
	if err := m.Each(t.Context(), 8, 8, func(context.Context, int, int) error {
		calls++
		return retry.Permanent(limit)
	}, nil); !retry.IsPermanent(err) {
		t.Error(err)
	}
}
