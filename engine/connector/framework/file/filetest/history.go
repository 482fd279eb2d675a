package filetest

import (
	"context"
	"iter"
	"maps"
	"slices"
	"strings"
	"testing"

	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

// History is a plugin.DeliveryHistory in memory.
type History struct {
	Delivered, Reserved map[string]string
	HasFixedTargets     bool // the result of KeepsTargets
}

// KeepsTargets reports whether all delivered items of a table have reached its present targets.
func (h *History) KeepsTargets(string) bool { return h.HasFixedTargets }

// Scope implements plugin.DeliveryHistory.
func (*History) Scope(string) string { return "" }

// Place implements plugin.DeliveryHistory.
func (*History) Place(_, now string) string { return now }

// Known implements plugin.DeliveryHistory.
func (h *History) Known(context.Context) (func(string) (string, bool), error) {
	return func(key string) (string, bool) {
		version, known := h.Delivered[key]
		return version, known
	}, nil
}

// Items returns the delivered items.
func (h *History) Items() iter.Seq2[string, string] { return maps.All(h.Delivered) }

// Claim implements plugin.DeliveryHistory.
func (h *History) Claim(_ context.Context, items map[string]string) (map[string]string, error) {
	h.Reserved = items
	return items, nil
}

// Claimed implements plugin.DeliveryHistory.
func (h *History) Claimed(context.Context) (map[string]string, error) { return h.Reserved, nil }

// Finish ends a run.
func (h *History) Finish() {
	if h.Delivered == nil {
		h.Delivered = map[string]string{}
	}
	maps.Copy(h.Delivered, h.Reserved)
	h.Reserved = nil
}

// Run returns the rows that a run of a source delivers, and finishes the run unless it fails.
func (h *History) Run(ctx context.Context, s plugin.Source, task plugin.Task) (rows []string, err error) {
	task.History = h
	err = plugin.ReadAll(ctx, s, task, func(b *record.Batch) error {
		rows = append(rows, plugintest.Rows(b)...)
		return nil
	})
	if err == nil {
		h.Finish()
	}
	return rows, err
}

// changedFiles checks that a delivered file is judged by its content.
func changedFiles(t *testing.T, c Case) {
	dir := c.dir(t)
	var history History
	run := func(text string) ([]string, error) {
		c.put(t, dir, map[string]string{"a.csv": text})
		return history.Run(t.Context(), c.Source(t, dir, csv+"path = \"$DIR\"\ndiscovery_mode = new"), plugintest.Task(t, 1))
	}
	for _, step := range []struct {
		text string
		rows []string
	}{
		{"id,name\n1,a", []string{"+I|1|a"}},
		{"id,name\n1,a", nil},
		{"id,name\n1,a\n2,b", []string{"+I|2|b"}},
		{"id,name\n1,a\n2,b\n3,c\n", []string{"+I|3|c"}},
	} {
		if rows, err := run(step.text); err != nil || !slices.Equal(rows, step.rows) {
			t.Fatalf("%q: got the rows %q and the error %v, want %q", step.text, rows, err, step.rows)
		}
	}
	if _, err := run("id,name\n1,x\n2,b\n3,c\n4,d\n"); err == nil || !strings.Contains(err.Error(), "a.csv has changed") {
		t.Errorf("a corrected row gives the error %v", err)
	}
}
