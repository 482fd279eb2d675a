package changelog

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"seikan/engine/format/formattest"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// sample returns a message from testdata.
func sample(t testing.TB, name string) plugin.Message {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("testdata", name+".json"))
	if err != nil {
		t.Fatal(err)
	}
	return plugin.Message{Value: text}
}

// value returns a message with the given text.
func value(text string) plugin.Message { return plugin.Message{Value: []byte(text)} }

func decoderOf(t testing.TB, f plugin.MessageFormat, options string, schema *record.Schema) plugin.MessageDecoder {
	t.Helper()
	r, err := f.Reading(t.Context(), plugin.Job{}, formattest.Options(t, f.ReadOptions(), options), schema, "topic")
	if err != nil {
		t.Fatal(err)
	}
	d, err := r.Decoder()
	if err != nil {
		t.Fatal(err)
	}
	return d
}

// decode returns the rows and errors of messages: "0 +I {...}", where 0 is the index of the message.
func decode(t testing.TB, d plugin.MessageDecoder, schema *record.Schema, messages ...plugin.Message) []string {
	t.Helper()
	out, err := d.Decode(context.Background(), messages)
	if err != nil {
		t.Fatal(err)
	}
	var lines []string
	for _, r := range out.Rejected {
		lines = append(lines, fmt.Sprintf("%d error: %v", r.Index, r.Err))
	}
	if out.Data == nil {
		return lines
	}
	b := record.NewBatch(schema, out.Data)
	defer b.Release()
	b.Kinds = out.Kinds
	for i := range b.Rows() {
		of := int32(i)
		if out.Of != nil {
			of = out.Of[i]
		}
		lines = append(lines, fmt.Sprintf("%d %s %s", of, b.Kind(i).Short(), formattest.AppendRow(nil, b, i)))
	}
	slices.SortStableFunc(lines, func(a, b string) int {
		var x, y int
		fmt.Sscan(a, &x)
		fmt.Sscan(b, &y)
		return x - y
	})
	return lines
}

// check compares lines. An expected line that ends with … is only the start.
func check(t *testing.T, got []string, want ...string) {
	t.Helper()
	same := slices.EqualFunc(got, want, func(g, w string) bool {
		start, cut := strings.CutSuffix(w, "…")
		return g == w || (cut && strings.HasPrefix(g, start))
	})
	if !same {
		t.Errorf("got:\n%s\nwant:\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

// encode returns the messages that a sink sends for the rows of b.
func encode(t testing.TB, f plugin.MessageFormat, options string, b *record.Batch) []plugin.Message {
	t.Helper()
	w, err := f.Writing(t.Context(), plugin.Job{}, formattest.Options(t, append(f.WriteOptions(), EmbedSchema), options), b.Schema, "topic", plugin.ValuePart)
	if err != nil {
		t.Fatal(err)
	}
	e, err := w.Encoder()
	if err != nil {
		t.Fatal(err)
	}
	messages := make([]plugin.Message, b.Rows())
	rejected, err := e.Encode(context.Background(), b, messages)
	if err != nil || len(rejected) > 0 {
		t.Fatal(err, rejected)
	}
	return slices.DeleteFunc(messages, func(m plugin.Message) bool { return m.Merged })
}
