//go:build kafka

package kafka

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"seikan/appliance/testbed/wait"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kmsg"

	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

// The sink works with exactly these rights, and names the one that is missing.
func TestRightsOfTheSink(t *testing.T) {
	t.Parallel()
	e := secured(t)
	for semantics, rights := range map[string][]right{
		non:         {{kmsg.ACLOperationWrite, "topic"}},
		exactlyOnce: {{kmsg.ACLOperationWrite, "topic"}, {kmsg.ACLOperationRead, "topic"}, {kmsg.ACLOperationWrite, "transactional-id"}, {kmsg.ACLOperationRead, "group"}},
	} {
		t.Run(semantics, func(t *testing.T) {
			t.Parallel()
			g := newTarget(t, 1)
			admin := kadm.NewClient(g.client)
			g.broker = e["KAFKA_SASL_ADDR"]
			change := func(r right, grant bool) {
				t.Helper()
				var err error
				if grant {
					_, err = admin.CreateACLs(context.WithoutCancel(t.Context()), r.acl(e, g.topic))
				} else {
					_, err = admin.DeleteACLs(context.WithoutCancel(t.Context()), r.acl(e, g.topic))
				}
				if err != nil {
					t.Error(err)
				}
			}
			try := func() error {
				return g.writesOnce(t, fmt.Sprintf("semantics = %s\ntransaction_prefix = %q\nkafka.config { security.protocol = SASL_PLAINTEXT\n%s }", semantics, g.topic, login("PLAIN", e["KAFKA_GUEST"], e["KAFKA_PASSWORD"])))
			}
			for _, r := range rights {
				change(r, true)
				t.Cleanup(func() { change(r, false) })
			}
			wait.For(t, "the rights", func() bool { return try() == nil })
			for _, r := range rights {
				change(r, false)
				var err error
				wait.For(t, "the loss of "+r.String(), func() bool {
					err = try()
					return err != nil
				})
				if !retry.IsPermanent(err) || !strings.Contains(strings.ToLower(err.Error()), "lacks the permission "+strings.ToLower(r.String())) {
					t.Errorf("without %s: %v", r, err)
				}
				change(r, true)
				wait.For(t, "the right", func() bool { return try() == nil })
			}
		})
	}
}

// writesOnce does what a new job does.
func (g *target) writesOnce(t *testing.T, options string) error {
	t.Helper()
	s, err := g.tryTo(plugintest.Schema(), options)
	if err != nil {
		t.Fatal(err)
	}
	task := plugintest.Task(t, 1)
	task.RunID = fmt.Sprint(time.Now().UnixNano())
	if err := s.(plugin.TablePreparer).PrepareTable(t.Context(), task); err != nil {
		return err
	}
	c, err := s.Committer(t.Context(), task)
	if err != nil {
		return err
	}
	if c != nil {
		defer c.Close()
		if err := c.Recover(t.Context(), nil); err != nil {
			return err
		}
	}
	w, err := plugin.OpenWriter(t.Context(), s, task, nil)
	if err != nil {
		return err
	}
	defer w.Close()
	b := plugintest.Batch(plugintest.Schema(), "s", 0, 3)
	defer b.Release()
	if err := w.Write(t.Context(), 0, b); err != nil {
		return err
	}
	_, err = w.Prepare(t.Context(), record.Barrier{})
	return err
}
