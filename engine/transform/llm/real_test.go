//go:build models

package llm

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"seikan/appliance/testbed/parts"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/transform/transformtest"
)

// The model is small and seldom gives a list by itself, so llama.cpp makes it choose from a few.
func TestRealModelAnswers(t *testing.T) {
	t.Parallel()
	e := parts.Env(t, "models", "MODELS_URL", "MODELS_KEY", "MODELS_CHAT")
	input := transformtest.Schema(t, "id bigint", "country string")
	in := transformtest.Batch(t, input, `[{"id": 1, "country": "France"}, {"id": 2, "country": "Italy"}, {"id": 3, "country": null}]`)
	tr := transformtest.MustOpen(t, "LLM", input, fmt.Sprintf(`model_provider = CUSTOM, model = %q, api_path = "%s/chat/completions", process_batch_size = 1
prompt = "What is the capital of this country?", inference_columns = [country], output_column_name = capital
custom_config {
  custom_request_headers { Authorization = "Bearer %s" }
  custom_response_parse = "$.choices[*].message.content"
  custom_request_body {
    model = "${model}"
    messages = [ { role = system, content = "${prompt}" }, { role = user, content = "${input}" } ]
    response_format { type = json_schema, json_schema { schema { type = array, minItems = 1, maxItems = 1, items { enum = [ Paris, Rome ] } } } }
  }
}`, e["MODELS_CHAT"], e["MODELS_URL"], e["MODELS_KEY"]))
	got := transformtest.Apply(t, tr, plugintest.Task(t, 1), in)
	if n := strings.Count(got+"\n", "|Paris\n") + strings.Count(got+"\n", "|Rome\n"); n != 3 {
		t.Errorf("%q", got)
	}
}

// Whatever a model writes, each row has an answer or is rejected with the reason.
func TestRealModelLosesNoRow(t *testing.T) {
	t.Parallel()
	e := parts.Env(t, "models", "MODELS_URL", "MODELS_KEY", "MODELS_CHAT")
	options := func(model, key string) string {
		return fmt.Sprintf("model_provider = OPENAI, model = %q, api_key = %s, api_path = \"%s/chat/completions\", prompt = \"Is it a fruit?\", output_data_type = boolean",
			model, key, e["MODELS_URL"])
	}
	input := transformtest.Schema(t, "name string")
	in := transformtest.Batch(t, input, `[{"name": "apple"}, {"name": "`+strings.Repeat("long ", 5000)+`"}]`)
	task := plugintest.Task(t, 1)
	var rejected []string
	task.Dirty = func(_ context.Context, row plugin.DirtyRow) error {
		rejected = append(rejected, row.Err.Error())
		return nil
	}
	tr := transformtest.MustOpen(t, "LLM", input, options(e["MODELS_CHAT"], e["MODELS_KEY"]))
	out, err := tr.Apply(t.Context(), task, in)
	if err != nil {
		t.Fatal(err)
	}
	if out.Rows()+len(rejected) != 2 || !strings.Contains(strings.Join(rejected, "\n"), "exceeds the available context size") {
		t.Errorf("%d rows came out, rejected %q", out.Rows(), rejected)
	}
	for want, options := range map[string]string{"check api_key": options(e["MODELS_CHAT"], "wrong"), "'nobody' not found": options("nobody", e["MODELS_KEY"])} {
		if _, err := transformtest.MustOpen(t, "LLM", input, options).Apply(t.Context(), task, in); !retry.IsPermanent(err) || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, expected %q", err, want)
		}
	}
}
