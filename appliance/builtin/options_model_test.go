package builtin

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

// models answers all HTTP requests of this package's tests, without a network.
type models struct {
	logs sync.Map // host to log
	n    atomic.Int64
}

var service models

func init() { http.DefaultTransport = &service }

// serveModels makes a host of language models, which logs its requests.
func serveModels(t *testing.T, log slog.Handler) (host string) {
	host = fmt.Sprintf("models%d.test", service.n.Add(1))
	service.logs.Store(host, slog.New(log))
	t.Cleanup(func() { service.logs.Delete(host) })
	return host
}

// RoundTrip implements http.RoundTripper. The path decides what the service does: /slow answers after a second, /busy
// never.
func (m *models) RoundTrip(r *http.Request) (*http.Response, error) {
	log, ok := m.logs.Load(r.URL.Host)
	if !ok {
		return nil, errors.New("tests have no network")
	}
	var body []byte
	if r.Body != nil {
		var err error
		if body, err = io.ReadAll(r.Body); err != nil {
			return nil, err
		}
	}
	log.(*slog.Logger).Info("request", "url", r.URL, "headers", r.Header, "body", string(body))
	var wait time.Duration
	status, answer := http.StatusOK, ""
	switch kind := strings.Split(r.URL.Path, "/"); kind[1] {
	case "slow":
		wait = time.Second
	case "busy":
		status, answer = http.StatusServiceUnavailable, "busy"
	case "token":
		answer = `{"access_token": "t"}`
	case "registry":
		status, answer = schemaRegistry(r.Method, strings.Join(kind[2:], "/"))
	case "chat", "embeddings":
	default:
		status = http.StatusNotFound
	}
	select {
	case <-time.After(wait):
	case <-r.Context().Done():
		return nil, r.Context().Err()
	}
	if answer == "" {
		answer = answerTo(body)
	}
	return &http.Response{StatusCode: status, Header: http.Header{}, Body: io.NopCloser(strings.NewReader(answer)), Request: r}, nil
}

// answerTo answers a request for vectors, or one about rows.
func answerTo(body []byte) string {
	var asked struct {
		Input    []string
		Messages []struct{ Content string }
	}
	if err := json.Unmarshal(body, &asked); err != nil {
		return err.Error()
	}
	if len(asked.Messages) == 0 {
		vectors := make([]string, len(asked.Input))
		for i, text := range asked.Input {
			vectors[i] = fmt.Sprintf(`{"index": %d, "embedding": [%d, 0.5]}`, i, len(text))
		}
		return `{"data": [` + strings.Join(vectors, ", ") + `]}`
	}
	var rows []any
	if err := json.Unmarshal([]byte(asked.Messages[len(asked.Messages)-1].Content), &rows); err != nil {
		return err.Error()
	}
	answers := bytes.Repeat([]byte(`,1`), len(rows))
	text, err := json.Marshal("[" + string(answers[1:]) + "]")
	if err != nil {
		return err.Error()
	}
	return `{"choices": [{"message": {"content": ` + string(text) + `}}]}`
}
