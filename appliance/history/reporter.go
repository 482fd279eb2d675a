package history

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/url"
	"slices"
	"time"

	"seikan/appliance/config"
	"seikan/db/state"
	"seikan/engine/foundation/clock"
	"seikan/engine/foundation/outage"
)

// Reporter posts job events to the URL in event-report-http. Events are rows in the state anyway, so jobs never
// wait for it. The ID of the last posted event is stored, too, so that a new leader continues from there.
type Reporter struct {
	jobs *state.Jobs
	cfg  config.EventReport
	http *http.Client
	log  *slog.Logger
}

const (
	reportEvery = 10 * time.Second
	// reportKept is how many events are kept at most; older ones are dropped.
	reportKept = 2000
)

// NewReporter returns a Reporter for the events in jobs.
func NewReporter(jobs *state.Jobs, cfg config.EventReport, log *slog.Logger) *Reporter {
	// SeaTunnel's timeouts: 30 s to connect, 10 s to send.
	t := &http.Transport{Proxy: http.ProxyFromEnvironment, DialContext: (&net.Dialer{Timeout: 30 * time.Second}).DialContext, ResponseHeaderTimeout: 10 * time.Second, MaxIdleConns: 1}
	asIs := func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse } // a redirect would turn it into a GET
	return &Reporter{jobs: jobs, cfg: cfg, log: log, http: &http.Client{Transport: t, CheckRedirect: asIs, Timeout: time.Minute}}
}

// Run posts new events until ctx ends.
func (r *Reporter) Run(ctx context.Context) {
	defer r.http.CloseIdleConnections()
	failures := outage.Log{To: r.log, What: "events cannot be reported; the newest 2000 are kept"}
	for {
		failures.Note(ctx, r.Report(ctx))
		if clock.Sleep(ctx, reportEvery) != nil {
			return
		}
	}
}

// Report posts the events that have not been posted yet.
func (r *Reporter) Report(ctx context.Context) error {
	after, known, err := r.jobs.LastReported(ctx)
	if err != nil {
		return err
	}
	if !known { // events before the first report are not posted
		last, err := r.jobs.LastEvent(ctx)
		if err == nil {
			err = r.jobs.SetLastReported(ctx, last)
		}
		return err
	}
	events, err := r.jobs.EventsAfter(ctx, after, reportKept)
	if err != nil || len(events) == 0 {
		return err
	}
	if lost := events[0].ID - after - 1; lost > 0 {
		r.log.Warn("events dropped: too many were not reported yet", "events", lost, "url", r.place())
	}
	last := events[len(events)-1].ID
	// Receivers expect events of jobs.
	events = slices.DeleteFunc(events, func(e state.Event) bool {
		return e.Kind == state.AuditKind || e.Kind == state.NodeKind || e.Kind == state.FileKind || e.Kind == state.ClaimKind
	})
	if len(events) > 0 {
		if err := r.post(ctx, events); err != nil {
			return err
		}
	}
	return r.jobs.SetLastReported(ctx, last)
}

// place returns the URL without user, password, and query, which may be secret.
func (r *Reporter) place() string {
	q, err := http.NewRequest(http.MethodPost, r.cfg.URL, nil)
	if err != nil {
		return ""
	}
	return q.URL.Scheme + "://" + q.URL.Host + q.URL.Path
}

func (r *Reporter) post(ctx context.Context, events []state.Event) error {
	shown := make([]map[string]any, len(events))
	for i, e := range events {
		shown[i] = reported(e)
	}
	body, err := json.Marshal(shown)
	if err != nil {
		return fmt.Errorf("encode events: %w", err)
	}
	q, err := http.NewRequestWithContext(ctx, http.MethodPost, r.cfg.URL, bytes.NewReader(body))
	if err != nil {
		return fmt.Errorf("post events: %w", err)
	}
	q.Header.Set("Content-Type", "application/json")
	for name, value := range r.cfg.Headers {
		q.Header.Set(name, value)
	}
	answer, err := r.http.Do(q)
	if plain, ok := errors.AsType[*url.Error](err); ok { // its message has the full URL
		err = plain.Err
	}
	if err != nil {
		return fmt.Errorf("post %d events to %s (event-report-http): %w", len(events), r.place(), err)
	}
	text, _ := io.ReadAll(io.LimitReader(answer.Body, 300)) // it only adds detail to the error
	_ = answer.Body.Close()
	if answer.StatusCode/100 != 2 {
		return fmt.Errorf("post %d events to %s: %s: %s", len(events), r.place(), answer.Status, bytes.TrimSpace(text))
	}
	return nil
}

// reported converts an event to the format of SeaTunnel's receivers: createdTime, jobId, eventType, and the
// fields of that type. The detail of an event is JSON or empty.
func reported(e state.Event) map[string]any {
	out := map[string]any{}
	if (e.Kind != "STATUS" && json.Unmarshal([]byte(e.Detail), &out) != nil) || out == nil {
		out = map[string]any{}
	}
	delete(out, "parts") // see state.Event.Parts
	out["createdTime"], out["jobId"] = e.At.UnixMilli(), e.JobID
	switch e.Kind {
	case "STATUS":
		out["eventType"], out["jobStatus"] = "JOB_STATUS", e.Message
		if e.Detail != "" {
			out["message"] = e.Detail
		}
	case "DESIRED":
		out["eventType"], out["desired"] = "JOB_DESIRED", e.Message
	default:
		out["eventType"] = e.Kind
		if e.Message != "" {
			out["message"] = e.Message
		}
	}
	return out
}
