package elasticsearch

import (
	"encoding/json"
	"strings"
	"testing"
)

func TestShapesOfJSON(t *testing.T) {
	var shapes shaper
	for text, want := range map[string]shape{
		`[[],null]`:                 0,
		` {"a":[1,{"a":2}],"b":{}}`: hasObjects,
		`[1,["a"]]`:                 hasScalars,
		`[1,{}]`:                    hasObjects | hasScalars,
		`0.12345678901234567890`:    hasScalars | hasLongFraction,
		`{"a":{"b":1,"\u0062":2}}`:  hasObjects | unfit,
		`{"_json":"x","more":1}`:    hasObjects,
		`{"_json":["x"]}`:           unfit,
		`"_json:"`:                  unfit,
		`null`:                      unfit,
		``:                          unfit,
		`{"a":`:                     unfit,
		strings.Repeat("9", 501):    hasScalars | unfit,
		strings.Repeat("[", 60) + strings.Repeat("]", 60): unfit,
	} {
		if got := shapes.shapeOf([]byte(text)); got != want {
			t.Errorf("%.40s has the shape %b, want %b", text, got, want)
		}
	}
}

func TestEscapedTextsAreRestored(t *testing.T) {
	for _, text := range []string{"", `{"_json":"x"}`, "a\n\"b", "x" + strings.Repeat("😀", maxLeafBytes)} {
		for _, asObject := range []bool{true, false} {
			escaped := appendEscaped(nil, text, asObject)
			if got, ok := unescape(escaped); !ok || got != text || !json.Valid(escaped) {
				t.Errorf("%.40q is restored as %.40q", text, got)
			}
		}
	}
}

func TestTheWriteIndexDecides(t *testing.T) {
	indexes := []definition{{name: "a-2"}, {name: "a-3"}, {name: "a-1"}}
	if got := writeIndex("a", indexes).name; got != "a-3" {
		t.Errorf("got %s instead of the newest index", got)
	}
	indexes[2].Aliases = map[string]map[string]json.RawMessage{"a": {"is_write_index": []byte("true")}}
	if got := writeIndex("a", indexes).name; got != "a-1" {
		t.Errorf("got %s instead of the write index", got)
	}
}
