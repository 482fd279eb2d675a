//go:build models

package embedding

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/appliance/testbed/parts"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/transform/transformtest"
)

func TestRealModelGivesVectors(t *testing.T) {
	t.Parallel()
	e := parts.Env(t, "models", "MODELS_URL", "MODELS_KEY", "MODELS_EMBED")
	input := transformtest.Schema(t, "text string")
	tr := transformtest.MustOpen(t, "Embedding", input, fmt.Sprintf("model_provider = OPENAI, model = %q, api_key = %s, api_path = \"%s/embeddings\", single_vectorized_input_number = 8\nvectorization_fields { v = text }",
		e["MODELS_EMBED"], e["MODELS_KEY"], e["MODELS_URL"]))
	task := plugintest.Task(t, 1)
	var rejected []string
	task.Dirty = func(_ context.Context, row plugin.DirtyRow) error {
		rejected = append(rejected, row.Err.Error())
		return nil
	}
	out, err := tr.Apply(t.Context(), task, transformtest.Batch(t, input,
		`[{"text": "a cat"}, {"text": "`+strings.Repeat("long ", 1000)+`"}, {"text": "a kitten"}, {"text": "tax law"}, {"text": null}]`))
	if err != nil {
		t.Fatal(err)
	}
	if out.Rows() != 4 || len(rejected) != 1 || !strings.Contains(rejected[0], "too large to process") { // with status 500
		t.Fatalf("%d rows came out, rejected %q", out.Rows(), rejected)
	}
	list := out.Data.Column(1).(*array.List)
	values := list.ListValues().(*array.Float32).Float32Values()
	product := func(a, b int) (sum float32) { // the vectors have length 1
		from, to := list.ValueOffsets(a)
		other, _ := list.ValueOffsets(b)
		for i := range to - from {
			sum += values[from+i] * values[other+i]
		}
		return sum
	}
	if near, far := product(0, 1), product(0, 2); product(0, 0) < 0.99 || near < far+0.2 {
		t.Errorf("cat and kitten: %v, cat and tax law: %v", near, far)
	}
	if !list.IsNull(3) {
		t.Error("null has a vector")
	}
}
