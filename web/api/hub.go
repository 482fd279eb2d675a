package api

import (
	"bytes"
	"context"
	"fmt"
	"hash/fnv"
	"net/http"
	"net/url"
	"runtime/debug"
	"strings"
	"sync"
	"time"

	"github.com/labstack/echo/v4"

	"seikan/db/state"
)

// hub keeps the topics that open consoles listen to. Each is computed and serialized once, however many listen.
type hub struct {
	api  *API
	echo *echo.Echo // makes the requests for which topics are the answers

	mu     sync.Mutex
	topics map[string]*topic
}

// topic is an operation whose answer is sent whenever it has changed.
type topic struct {
	name string // as in the request, such as job:7 or jobs?state=running
	of   *Operation
	job  string
	args string
	// wording is the value of wordingHeader with which the operation is called.
	wording string
	// withholds is Call.withholdsValues of its listeners.
	withholds bool
	caller    state.Caller // of its listeners

	// The next fields are guarded by hub.mu.
	listeners map[*listener]bool
	stop      context.CancelFunc
	event     []byte // the newest one, without its ID
	version   uint32 // of the event's content; 0: there is none yet
}

// key identifies the topics that have the same events.
func (t *topic) key() string {
	return fmt.Sprintf("%s %t %t %q %s", t.wording, t.withholds, t.caller.Admin, t.caller.Groups, t.name)
}

// listener is an open stream.
type listener struct{ wake chan struct{} }

const (
	// update is how often topics are computed. One that takes long is computed less often.
	update = time.Second
	// atLeast is how often every topic is computed, however long it takes.
	atLeast = 3 * time.Second
)

// topicOf parses the name of a topic.
func topicOf(name string) (*topic, error) {
	t := &topic{name: name, listeners: map[*listener]bool{}}
	what, args, _ := strings.Cut(name, "?")
	t.args = args
	kind, id, hasID := strings.Cut(what, ":")
	t.of = map[string]*Operation{"overview": &GetOverview, "jobs": &ListJobs, "nodes": &ListNodes, "job": &GetJob, "graph": &GetGraph, "logs": &GetJobLogs}[kind]
	t.job = id
	if needsID := kind == "job" || kind == "graph" || kind == "logs"; t.of == nil || needsID != hasID || (needsID && !isJobID(id)) {
		return nil, badParameter("Unknown topic %q: expected overview, jobs, nodes, job:ID, graph:ID or logs:ID.", clip(name))
	}
	query, err := url.ParseQuery(args)
	if err == nil {
		err = t.of.check(query)
	}
	return t, err
}

// isJobID reports whether text can be the ID of a job.
func isJobID(text string) bool {
	return text != "" && len(text) <= 20 && strings.Trim(text, "0123456789") == ""
}

// listen adds a listener to topics.
func (h *hub) listen(names []*topic, l *listener) (all []*topic, leave func()) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, t := range names {
		if known := h.topics[t.key()]; known != nil {
			t = known
		} else {
			h.topics[t.key()] = t
			var ctx context.Context
			ctx, t.stop = context.WithCancel(state.WithCaller(context.Background(), t.caller))
			go h.keep(ctx, t)
		}
		t.listeners[l] = true
		all = append(all, t)
	}
	return all, func() {
		h.mu.Lock()
		defer h.mu.Unlock()
		for _, t := range all {
			delete(t.listeners, l)
			if len(t.listeners) == 0 {
				t.stop()
				delete(h.topics, t.key())
			}
		}
	}
}

// keep computes a topic until nobody listens any more.
func (h *hub) keep(ctx context.Context, t *topic) {
	for {
		began := time.Now()
		data, err := h.answer(ctx, t)
		if err == nil {
			h.publish(t, data)
		}
		took := time.Since(began)
		select {
		case <-ctx.Done():
			return
		case <-time.After(max(update-took, min(10*took, atLeast))):
		}
	}
}

// answer returns what the topic's operation answers.
func (h *hub) answer(ctx context.Context, t *topic) (data []byte, err error) {
	defer func() {
		if p := recover(); p != nil { // a defect here must not stop the node
			h.api.log.Error("panic in a topic of the console", "topic", t.name, "panic", p, "stack", string(debug.Stack()))
			err = fmt.Errorf("topic %s: panic", t.name)
		}
	}()
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, "/?"+t.args, http.NoBody)
	if err != nil {
		return nil, fmt.Errorf("topic %s: %w", t.name, err)
	}
	r.Header.Set(wordingHeader, t.wording)
	var w answerWriter
	c := h.echo.NewContext(r, &w)
	c.SetParamNames("job")
	c.SetParamValues(t.job)
	err = t.of.Serve(h.api, &Call{Context: c, withholds: t.withholds})
	return bytes.TrimSpace(w.body.Bytes()), err
}

// answerWriter keeps an answer in memory.
type answerWriter struct {
	header http.Header
	body   bytes.Buffer
}

// Header implements http.ResponseWriter.
func (w *answerWriter) Header() http.Header {
	if w.header == nil {
		w.header = http.Header{}
	}
	return w.header
}

// Write implements http.ResponseWriter.
func (w *answerWriter) Write(b []byte) (int, error) { return w.body.Write(b) }

// WriteHeader implements http.ResponseWriter.
func (w *answerWriter) WriteHeader(int) {}

// publish wakes the listeners of a topic if its answer has changed.
func (h *hub) publish(t *topic, data []byte) {
	version := versionOf(data)
	h.mu.Lock()
	defer h.mu.Unlock()
	if version == t.version {
		return
	}
	t.version = version
	t.event = fmt.Appendf(nil, "event: %s\ndata: %s\n\n", t.name, data)
	for l := range t.listeners {
		select {
		case l.wake <- struct{}{}:
		default: // it has yet to handle the wake before
		}
	}
}

// versionOf identifies content, whenever and on whichever node it was computed: the time of the answer does not count.
func versionOf(data []byte) uint32 {
	if bytes.HasPrefix(data, []byte(`{"at_ms":`)) {
		_, data, _ = bytes.Cut(data, []byte{','})
	}
	h := fnv.New32a()
	_, _ = h.Write(data)
	return max(h.Sum32(), 1)
}

// news returns the events of topics that have changed since the given versions, which it updates.
func (h *hub) news(topics []*topic, sent []uint32) (events [][]byte) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for i, t := range topics {
		if t.version != 0 && t.version != sent[i] {
			events, sent[i] = append(events, t.event), t.version
		}
	}
	return events
}
