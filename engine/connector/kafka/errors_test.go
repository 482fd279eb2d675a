package kafka

import (
	"context"
	"crypto/tls"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"seikan/engine/format/formattest"
	"seikan/engine/foundation/advice"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

func TestViewersSeeNoTopicThatARowHasNamed(t *testing.T) {
	known := &topics{}
	known.known.Store("PRIVATE", topic{fromRow: true})
	known.known.Store("orders", topic{})
	for name, shown := range map[string]string{"PRIVATE": "[withheld]", "orders": "orders"} {
		for code, reason := range map[error]string{kerr.TopicAuthorizationFailed: "--topic " + shown, kerr.MessageTooLarge: "is larger"} {
			w := &writer{connection: &connection{servers: []string{"broker"}}, pacer: newPacer(known)}
			w.acknowledged(&kgo.Record{Topic: name}, code)
			got := advice.Of(advice.WhileHandlingRows(w.err())).WithoutRows().Error()
			if !strings.Contains(got, reason) || got != strings.ReplaceAll(w.err().Error(), name, shown) {
				t.Errorf("viewers get %q for %q", got, w.err())
			}
		}
	}
}

func TestAPropertyIsAdvisedAsAnOption(t *testing.T) {
	err := (&connection{}).failed(connecting, tls.RecordHeaderError{})
	if a := advice.Of(err).Remedy(); sinkSpec().At(a.Option) == nil || a.Target() != "PLAINTEXT" {
		t.Errorf("%v advises %+v", err, a)
	}
}

func TestARejectedRowIsNamedByItsKey(t *testing.T) {
	table := formattest.Schema(t, "id int")
	table.PrimaryKey = &record.PrimaryKey{Columns: []string{"id"}}
	b := formattest.Batch(t, table, "7")
	defer b.Release()
	e := encoding{s: &sink{}, task: plugin.Task{Dirty: func(_ context.Context, row plugin.DirtyRow) error { return row.Err }}}
	if err := e.reject(t.Context(), b, 0, advice.Errorf("too large")); err.Error() != "row 1: too large (key id = 7)" {
		t.Error(err)
	}
}
