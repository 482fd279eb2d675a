package fieldencrypt

import (
	"context"
	"strings"
	"testing"

	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
	"seikan/engine/transform/transformtest"
)

const (
	key  = "MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY="
	rows = `[{"id": 1, "name": "Ann"}, {"id": 2, "name": null}, {"id": 3, "name": ""}, {"id": 4, "name": "é😀 with more than 16 bytes"}]`
)

func TestConformance(t *testing.T) {
	t.Parallel()
	input := transformtest.Schema(t, "id bigint", "name string")
	plugintest.Transform(t, plugintest.TransformCase{
		New: func(t *testing.T) plugin.Transform {
			return transformtest.MustOpen(t, "FieldEncrypt", input, "fields = [name], key = \""+key+"\"")
		},
		Input: func(t *testing.T) *record.Batch { return transformtest.Batch(t, input, rows) },
	})
	// Decrypting, unlike encrypting, gives the same text each time.
	sealed := strings.ReplaceAll(`[{"id": 1, "name": "X"}, {"id": 2, "name": null}, {"id": 3, "name": "X"}]`, "X", known[0].text)
	transformtest.Conformance(t, "FieldEncrypt", input, "fields = [name], mode = DECRYPT, key = \""+key+"\"", sealed, record.Insert, record.UpdateAfter, record.Delete)
}

func TestDecryptedValuesAreTheOriginalOnes(t *testing.T) {
	t.Parallel()
	input := transformtest.Schema(t, "id bigint", "name string")
	task := plugintest.Task(t, 1)
	for _, algorithm := range []string{aesGCM, aesCBC} {
		for _, k := range []string{"MDEyMzQ1Njc4OWFiY2RlZg==", "base64:MDEyMzQ1Njc4OWFiY2RlZg", "MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3", key} {
			options := "fields = [id, name], algorithm = " + algorithm + ", key = \"" + k + "\", mode = "
			seal := transformtest.MustOpen(t, "FieldEncrypt", input, options+encrypt)
			sealed, err := seal.Apply(t.Context(), task, transformtest.Batch(t, input, rows, record.Delete, record.Insert, record.Insert, record.Insert))
			if err != nil {
				t.Fatal(err)
			}
			if text := strings.Join(plugintest.Rows(sealed), "\n"); strings.Contains(text, "|Ann\n") || strings.Contains(text, "|1|") || sealed.Data.Column(1).NullN() != 1 {
				t.Errorf("%s gives %s", options, text)
			}
			got := transformtest.Apply(t, transformtest.MustOpen(t, "FieldEncrypt", sealed.Schema, options+decrypt), task, sealed)
			if want := "-D|1|Ann\n+I|2|∅\n+I|3|\n+I|4|é😀 with more than 16 bytes"; got != want {
				t.Errorf("%s: %q", options, got)
			}
		}
	}
}

// known are texts that `openssl enc -aes-256-cbc` and Node.js made: the format must not change.
var known = []struct{ algorithm, text string }{
	{aesGCM, "AAECAwQFBgcICQoLdyYHDrB7unJuxAPpL+4qYPyftqh3DFo="},
	{aesCBC, "AAECAwQFBgcICQoLDA0OD878iy2uOD4HoC736QcYuXs="},
}

func TestFormatIsStable(t *testing.T) {
	t.Parallel()
	input := transformtest.Schema(t, "v string")
	for _, c := range known {
		tr := transformtest.MustOpen(t, "FieldEncrypt", input, "fields = [v], mode = decrypt, algorithm = "+c.algorithm+", key = \""+key+"\"")
		if got := transformtest.Apply(t, tr, plugintest.Task(t, 1), transformtest.Batch(t, input, `[{"v": "`+c.text+`"}]`)); got != "+I|Zürich" {
			t.Errorf("%s: %q", c.algorithm, got)
		}
	}
}

func TestEqualValuesDiffer(t *testing.T) {
	t.Parallel()
	input := transformtest.Schema(t, "a string", "b string")
	tr := transformtest.MustOpen(t, "FieldEncrypt", input, "fields = [a, b], key = \""+key+"\"")
	seen := map[string]bool{}
	for _, row := range strings.Split(transformtest.Apply(t, tr, plugintest.Task(t, 1), transformtest.Batch(t, input, `[{"a": "x", "b": "x"}, {"a": "x", "b": "x"}]`)), "\n") {
		for _, text := range strings.Split(row, "|")[1:] {
			seen[text] = true
		}
	}
	if len(seen) != 4 {
		t.Errorf("4 values gave %d texts", len(seen))
	}
}

func TestTextsOfAnotherKeyAreRejected(t *testing.T) {
	t.Parallel()
	input := transformtest.Schema(t, "v string")
	for _, c := range []struct{ algorithm, text string }{
		{aesGCM, "plain text"}, {aesGCM, ""}, {aesGCM, "AAAA"}, {aesGCM, known[1].text}, {aesGCM, "B" + known[0].text[1:]},
		{aesCBC, "plain text"}, {aesCBC, ""}, {aesCBC, "AAAA"}, {aesCBC, known[0].text},
	} {
		tr := transformtest.MustOpen(t, "FieldEncrypt", input, "fields = [v], mode = DECRYPT, algorithm = "+c.algorithm+", key = \""+key+"\"")
		task := plugintest.Task(t, 1)
		var why error
		task.Dirty = func(_ context.Context, row plugin.DirtyRow) error {
			why = row.Err
			return nil
		}
		if got := transformtest.Apply(t, tr, task, transformtest.Batch(t, input, `[{"v": "`+c.text+`"}]`)); got != "" || why == nil || !strings.Contains(why.Error(), `column "v": the text was not encrypted with this key`) {
			t.Errorf("%s of %q: %q, %v", c.algorithm, c.text, got, why)
		}
	}
}

func TestKeysWithAnEncryptedColumnAreDropped(t *testing.T) {
	t.Parallel()
	length := int64(9)
	input := transformtest.Schema(t, "id int", "v string")
	input.Columns[1].Length = &length
	input.Columns[1].Default = "secret"
	input.Columns[1].Comment = "c"
	input.PrimaryKey = &record.PrimaryKey{Columns: []string{"id"}}
	input.Constraints = []record.ConstraintKey{{Name: "u", Columns: []record.KeyColumn{{Name: "id"}, {Name: "v"}}}}
	for fields, kept := range map[string]bool{"[v]": true, "[id]": false} {
		s := transformtest.MustOpen(t, "FieldEncrypt", input, "key = \""+key+"\", fields = "+fields).Schema()
		if (s.PrimaryKey != nil) != kept || len(s.Constraints) != 0 {
			t.Errorf("%s: %v, %v", fields, s.PrimaryKey, s.Constraints)
		}
		if c := s.Columns[1]; fields == "[v]" && (c.Length != nil || c.Default != nil || c.Comment != "c") {
			t.Errorf("%+v", c)
		}
	}
	if s := transformtest.MustOpen(t, "FieldEncrypt", input, "fields = [v], mode = DECRYPT, key = \""+key+"\"").Schema(); s.PrimaryKey == nil || len(s.Constraints) != 1 {
		t.Error("decrypting drops keys")
	}
}

func TestInvalidOptionsAreRejected(t *testing.T) {
	t.Parallel()
	for options, want := range map[string]string{
		"":                                                    "key",
		"fields = [v], key = \"?!\"":                          "the key is not in Base64",
		"fields = [v], key = \"AAAA\"":                        "the key has 3 bytes",
		"fields = [V], key = \"" + key + "\"":                 `did you mean "v"?`,
		"fields = [], key = \"" + key + "\"":                  "the list is empty",
		"fields = [v, v], key = \"" + key + "\"":              `"v" is listed twice`,
		"fields = [l], key = \"" + key + "\"":                 `"l" of type ARRAY<INT> cannot be encrypted`,
		"fields = [i], mode = DECRYPT, key = \"" + key + "\"": `"i" of type INT holds no encrypted text`,
	} {
		_, err := transformtest.Open(t, "FieldEncrypt", transformtest.Schema(t, "v string", "i int", "l array<int>"), options)
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), key) {
			t.Errorf("%s: %v", options, err)
		}
	}
}
