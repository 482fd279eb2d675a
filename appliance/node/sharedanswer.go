package node

import (
	"context"
	"encoding/json"
	"sync"
	"time"

	"seikan/appliance/api"
)

// sharedAnswer is an answer of the master about all jobs, for which every node of release 0.3.0 or earlier asks. Computed for each
// of them, its cost would grow with nodes × jobs.
// It is reused for a time in proportion to its cost, so small clusters always get a new one.
type sharedAnswer struct {
	compute func() (any, error)
	now     func() time.Time

	mu    sync.Mutex
	text  json.RawMessage
	until time.Time
}

const (
	reuseFactor  = 500
	longestReuse = 5 * time.Second
)

// serveShared is serve for a method whose callers share an answer.
func serveShared[A any](m api.Method[api.Empty, A], rule accessRule, compute func() (A, error)) method {
	a := &sharedAnswer{compute: func() (any, error) { return compute() }, now: time.Now}
	return method{name: m.Name(), rule: rule, handle: func(context.Context, json.RawMessage) (any, error) { return a.get() }}
}

func (a *sharedAnswer) get() (json.RawMessage, error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	began := a.now()
	if began.Before(a.until) {
		return a.text, nil
	}
	value, err := a.compute()
	if err != nil {
		return nil, err
	}
	text, err := json.Marshal(value)
	if err != nil {
		return nil, err
	}
	a.text = text
	a.until = began.Add(min(reuseFactor*a.now().Sub(began), longestReuse))
	return text, nil
}
