package embedding

import (
	"context"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
	"seikan/engine/transform/transformtest"
)

// serve runs an embedding service that returns the vector (length, first byte) for each text.
func serve(t *testing.T) (options string, requests *atomic.Int64) {
	requests = new(atomic.Int64)
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		requests.Add(1)
		var body struct{ Input []string }
		raw, _ := io.ReadAll(r.Body)
		if err := json.Unmarshal(raw, &body); err != nil || len(body.Input) == 0 {
			http.Error(w, "what?", http.StatusBadRequest)
			return
		}
		if slices.Contains(body.Input, "refused") {
			http.Error(w, "the input is too long", http.StatusBadRequest)
			return
		}
		var data []any
		for i, text := range body.Input {
			data = append(data, map[string]any{"index": i, "embedding": []int{len(text), int((text + "\x00")[0])}})
		}
		_ = json.NewEncoder(w).Encode(map[string]any{"data": data})
	}))
	t.Cleanup(s.Close)
	return "model_provider = LOCAL\nmodel = m\napi_path = \"" + s.URL + "\"\n", requests
}

const rows = `[{"id": 1, "a": "x", "b": "yyy"}, {"id": 2, "a": null, "b": "z"}, {"id": 3, "a": "w", "b": null}]`

func TestConformance(t *testing.T) {
	t.Parallel()
	options, _ := serve(t)
	transformtest.Conformance(t, "embedding", transformtest.Schema(t, "id bigint", "a string", "b string"), options+"vectorization_fields { va = a }", rows, record.Insert, record.UpdateAfter, record.Delete)
}

func TestTextsBecomeVectors(t *testing.T) {
	t.Parallel()
	for size, want := range map[string]int64{"1": 5, "2": 3, "100": 1} {
		options, requests := serve(t)
		input := transformtest.Schema(t, "id bigint", "a string", "b string")
		tr := transformtest.MustOpen(t, "Embedding", input, options+"vectorization_fields { va = a, b = b, vi = id }\nsingle_vectorized_input_number = "+size)
		if c := transformtest.Columns(tr.Schema()); c != "id BIGINT, a STRING, b FLOAT_VECTOR, va FLOAT_VECTOR, vi FLOAT_VECTOR" {
			t.Error(c)
		}
		got := transformtest.Apply(t, tr, plugintest.Task(t, 1), transformtest.Batch(t, input, rows))
		if got != "+I|1|x|[3,121]|[1,120]|[1,49]\n+I|2|∅|[1,122]|∅|[1,50]\n+I|3|w|∅|[1,119]|[1,51]" {
			t.Errorf("%q", got)
		}
		if n := requests.Load(); n != want+map[string]int64{"1": 2, "2": 1, "100": 0}[size] {
			t.Errorf("%d requests for texts in groups of %s", n, size)
		}
	}
}

func TestARefusedTextIsABadRow(t *testing.T) {
	t.Parallel()
	options, _ := serve(t)
	input := transformtest.Schema(t, "id bigint", "a string", "b string")
	tr := transformtest.MustOpen(t, "Embedding", input, options+"vectorization_fields { va = a, vb = b }\nsingle_vectorized_input_number = 10")
	in := transformtest.Batch(t, input, `[{"id": 1, "a": "x", "b": "y"}, {"id": 2, "a": "refused", "b": "refused"}, {"id": 3, "a": "z", "b": null}]`)
	if _, err := tr.Apply(t.Context(), plugintest.Task(t, 1), in); err == nil || !strings.Contains(err.Error(), `embedding column "a"`) || !strings.Contains(err.Error(), "too long") {
		t.Error(err)
	}
	var bad []string
	task := plugintest.Task(t, 1)
	task.Dirty = func(_ context.Context, row plugin.DirtyRow) error {
		bad = append(bad, string(row.Raw))
		return nil
	}
	got := transformtest.Apply(t, tr, task, in)
	if got != "+I|1|x|y|[1,120]|[1,121]\n+I|3|z|∅|[1,122]|∅" || len(bad) != 1 || bad[0] != "refused" {
		t.Errorf("%q, rejected %q", got, bad)
	}
}

func TestAServiceThatRefusesFailsTheJob(t *testing.T) {
	t.Parallel()
	s := httptest.NewServer(http.NotFoundHandler())
	t.Cleanup(s.Close)
	input := transformtest.Schema(t, "a string")
	tr := transformtest.MustOpen(t, "Embedding", input, "model_provider = LOCAL\nmodel = m\napi_path = \""+s.URL+"\"\nvectorization_fields { v = a }")
	_, err := tr.Apply(t.Context(), plugintest.Task(t, 1), transformtest.Batch(t, input, `[{"a": "x"}]`))
	if err == nil || !retry.IsPermanent(err) || !strings.Contains(err.Error(), "404") {
		t.Error(err)
	}
}

func TestBadOptionsAreRefused(t *testing.T) {
	t.Parallel()
	for options, want := range map[string]string{
		"model_provider = OPENAI\nmodel = m":                                 "vectorization_fields",
		"model_provider = OPENAI\nmodel = m\nvectorization_fields { }":       "no column is named",
		"model_provider = OPENAI\nmodel = m\nvectorization_fields { v = x }": "can't find input field(s) [x]",
		"model_provider = KIMIAI\nmodel = m\nvectorization_fields { v = a }": "no default address",
	} {
		if _, err := transformtest.Open(t, "Embedding", transformtest.Schema(t, "a string"), options); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", options, err)
		}
	}
}

func TestOtherDimensionsAndImagesAreRefused(t *testing.T) {
	t.Parallel()
	options, _ := serve(t)
	input := transformtest.Schema(t, "id bigint", "a string", "b string")
	in := transformtest.Batch(t, input, rows)
	tr := transformtest.MustOpen(t, "Embedding", input, options+"vectorization_fields { v = a }, dimension = 2")
	transformtest.Apply(t, tr, plugintest.Task(t, 1), in)
	tr = transformtest.MustOpen(t, "Embedding", input, options+"vectorization_fields { v = a }, dimension = 3")
	if _, err := tr.Apply(t.Context(), plugintest.Task(t, 1), in); !retry.IsPermanent(err) || !strings.Contains(err.Error(), "dimension is 3") {
		t.Error(err)
	}
	_, err := transformtest.Open(t, "Embedding", input, options+"vectorization_fields { v { field = a, modality = png } }")
	if err == nil || !strings.Contains(err.Error(), "multimodal") {
		t.Error(err)
	}
}

func TestAttemptsIncludeTheFirst(t *testing.T) {
	t.Parallel()
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusBadGateway) }))
	defer s.Close()
	input := transformtest.Schema(t, "a string")
	tr := transformtest.MustOpen(t, "Embedding", input, `model_provider = ZHIPU, model = m, api_path = "`+s.URL+`"
		vectorization_fields { v = a }, model_retry_max_attempts = 3, model_retry_backoff_ms = 0`)
	_, err := tr.Apply(t.Context(), plugintest.Task(t, 1), transformtest.Batch(t, input, `[{"a": "x"}]`))
	if err == nil || !strings.Contains(err.Error(), "tried 3 times") {
		t.Error(err)
	}
}
