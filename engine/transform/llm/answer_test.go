package llm

import (
	"bytes"
	"strings"
	"testing"

	"seikan/engine/record"
)

func TestAnswersAreFoundInWhatModelsWrite(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		`["a","b"]`: `"a"|"b"`,
		"Sure! Here is the list:\n```json\n[\n  \"a\",\n  \"b\"\n]\n```\nNote [1]: guessed.": `"a"|"b"`,
		"<think>Like [\"x\", \"y\"] or [1]?</think>\n[\"a\", \"b\"]":                         `"a"|"b"`,
		"The rows are [1, 2]. [\"x\"]</think>[null, {\"c\": [1]}]":                           `null|{"c": [1]}`,
		"<|channel|>analysis<|message|>[3,4]<|end|><|channel|>final<|message|>[1,2]":         `1|2`,
		`{"answers": ["a", "b"]}`:      `"a"|"b"`,
		`[True, None]`:                 `"True"|null`,
		`['it\'s "a"', 'b',]`:          `"it's \"a\""|"b"`,
		`[Yes, +1_000]`:                `"Yes"|"+1_000"`,
		"[\"two\nlines\", \"b\"]":      "\"two\nlines\"|\"b\"",
		`["a"]`:                        "1 answers for 2 rows",
		`["a", "b"`:                    "no JSON array",
		`I [really] cannot [help`:      "no JSON array",
		`<think>Perhaps ["a", "b"]`:    "ends within its reasoning",
		strings.Repeat(`[{"a":`, 5000): "no JSON array",
		``:                             "no JSON array",
		`[]`:                           "0 answers for 2 rows",
	} {
		found, err := elements(text, 2)
		if got := string(bytes.Join(found, []byte("|"))); (err == nil && got != want) || (err != nil && !strings.Contains(err.Error(), want)) {
			t.Errorf("%.100s: %s, %v", text, got, err)
		}
	}
}

func TestValuesInEverySpelling(t *testing.T) {
	t.Parallel()
	for kind, values := range map[record.Kind]map[string]string{
		record.Boolean: {`true`: `true`, `"True"`: `true`, `"YES."`: `true`, `1`: `true`, `"no"`: `false`, `0`: `false`, `"否"`: `false`, `"N/A"`: `null`, `"maybe"`: `"maybe"`, `2`: `2`},
		record.Int:     {`3`: `3`, `"3"`: `3`, `3.0`: `3.0`, `"1,234"`: `1234`, `"-1 234 567."`: `-1234567`, `"+5"`: `5`, `"unknown"`: `null`, `"1,23"`: `"1,23"`, `"three"`: `"three"`, `[3]`: `3`, `{"years": "3"}`: `3`, `{"a": 1, "b": 2}`: `{"a": 1, "b": 2}`},
		record.Double:  {`"1,234.5"`: `1234.5`, `"1e3"`: `1e3`, `"0.5."`: `0.5`, `null`: `null`},
		record.String:  {`"True"`: `"True"`, `3`: `3`, `"N/A"`: `"N/A"`},
	} {
		for value, want := range values {
			if got := string(spelled([]byte(value), record.Of(kind))); got != want {
				t.Errorf("%v %s: %s, expected %s", kind, value, got, want)
			}
		}
	}
}
