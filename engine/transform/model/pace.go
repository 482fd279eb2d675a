package model

import (
	"context"
	"log/slog"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"time"

	"seikan/engine/foundation/clock"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/plugin"
)

const (
	firstPause   = 500 * time.Millisecond // after a failure
	firstLimited = 4 * time.Second        // after a rate limit that does not say how long
	maxPause     = time.Minute
	maxLimited   = time.Hour // longest wait that a service may ask for
)

// rateLimiter holds back all requests of a client while the service limits their rate.
type rateLimiter struct {
	mu       sync.Mutex
	until    time.Time
	answered int // requests that have succeeded
	warned   plugin.WarnOnce
}

// wait waits until requests may be sent.
func (p *rateLimiter) wait(ctx context.Context) error {
	for {
		p.mu.Lock()
		left := time.Until(p.until)
		p.mu.Unlock()
		if err := clock.Sleep(ctx, left); err != nil || left <= 0 {
			return err
		}
	}
}

// success notes that a request has succeeded.
func (p *rateLimiter) success() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.answered++
}

// progress reports whether more than answered requests have succeeded, and updates answered.
func (p *rateLimiter) progress(answered *int) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	before := *answered
	*answered = p.answered
	return p.answered > before
}

// hold lets no request out for a while.
func (p *rateLimiter) hold(log *slog.Logger, pause time.Duration, why error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if until := time.Now().Add(pause); until.After(p.until) {
		p.until = until
	}
	if log != nil {
		p.warned.Warn(log, "limit", "requests to the model pause because of a rate limit", "seconds", int(pause.Seconds()), "error", why)
	}
}

// backoff has the pauses between the attempts of a request.
type backoff struct{ first, firstLimited, longest time.Duration }

// pauseAfter returns how long to wait after a failure, when try requests have failed before it.
func (f failure) pauseAfter(try int, b backoff) time.Duration {
	first := b.first
	if f.kind == limited {
		if try == 0 && f.after > 0 {
			return f.after
		}
		first = b.firstLimited
	}
	return max(f.after, min(first<<min(try, 10), b.longest))
}

var waitInText = lazyregexp.New(`(?i)(?:retryDelay" ?: ?"|try again in |retry after )(\d[\d.hms]*)`)

// pauseOf returns how long a service with a rate limit wants requests to wait; 0 if it does not say. Services say it
// in different headers, Gemini only in the body.
func pauseOf(h http.Header, body []byte, now time.Time) time.Duration {
	for _, name := range []string{"Retry-After-Ms", "X-Ms-Retry-After-Ms"} {
		if ms, err := strconv.ParseFloat(h.Get(name), 64); err == nil && ms > 0 {
			return time.Duration(ms * float64(time.Millisecond))
		}
	}
	if d := parsePause(h.Get("Retry-After"), now); d > 0 {
		return d
	}
	// There is a limit for requests, another one for tokens, and so on. Those that are used up count, or else the
	// first to be reset.
	var longest, shortest time.Duration
	for name, values := range h {
		name = strings.ToLower(name)
		if !strings.Contains(strings.ReplaceAll(name, "-", ""), "ratelimit") || !strings.Contains(name, "reset") {
			continue
		}
		d := parsePause(values[0], now)
		if left := h.Get(strings.Replace(name, "reset", "remaining", 1)); left == "" || left == "0" {
			longest = max(longest, d)
		}
		if shortest == 0 || (d > 0 && d < shortest) {
			shortest = d
		}
	}
	if longest > 0 {
		return longest
	}
	if m := waitInText.FindSubmatch(body); shortest == 0 && m != nil {
		return parsePause(strings.TrimRight(string(m[1]), "."), now)
	}
	return shortest
}

// parsePause parses a number of seconds, a duration such as 6m0s, a Unix time or a date. It returns 0 for anything else.
func parsePause(text string, now time.Time) time.Duration {
	if n, err := strconv.ParseFloat(text, 64); err == nil {
		switch {
		case n >= 1e12: // a Unix time in milliseconds
			return max(0, time.UnixMilli(int64(n)).Sub(now))
		case n >= 1e9:
			return max(0, time.Unix(int64(n), 0).Sub(now))
		case n > 0:
			return time.Duration(n * float64(time.Second))
		}
		return 0
	}
	if d, err := time.ParseDuration(text); err == nil {
		return max(0, d)
	}
	at, err := http.ParseTime(text)
	if err != nil {
		if at, err = time.Parse(time.RFC3339, text); err != nil {
			return 0
		}
	}
	return max(0, at.Sub(now))
}
