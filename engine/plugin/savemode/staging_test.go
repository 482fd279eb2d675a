package savemode

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"testing"

	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

type notes map[string]string

func (n notes) Get(_ context.Context, key string) (string, error) { return n[key], nil }

func (n notes) Set(_ context.Context, key, text string) error {
	n[key] = text
	return nil
}

// unchecked is a target whose Obstacle fails.
type unchecked struct {
	Switchable
	err error
}

func (unchecked) Dataset(context.Context) plugin.Dataset        { return plugin.Dataset{Name: "table t"} }
func (unchecked) StagingPrefix() string                         { return "t_" }
func (unchecked) ListStaging(context.Context) ([]string, error) { return nil, nil }

func (u unchecked) Obstacle(context.Context, bool) (plugin.Obstacle, error) {
	return plugin.Obstacle{}, u.err
}

func TestOnlyACheckThatIsRefusedForGoodMakesARunDeleteFirst(t *testing.T) {
	for _, cause := range []error{errors.New("timeout"), retry.Permanent(errors.New("no such command"))} {
		noted := notes{}
		task := plugin.Task{Notes: noted, Log: slog.New(slog.DiscardHandler)}
		w := NewSwitcher(plugin.Job{}, new(record.Schema), Modes{CreateIfMissing, DropData}, unchecked{err: cause})
		staged, err := w.Stage(t.Context(), task, true)
		announced := strings.Contains(noted[plugin.DeletionNote], cause.Error())
		if refused := retry.IsPermanent(cause); staged || (err == nil) != refused || announced != refused {
			t.Errorf("after %q: staged %v, error %v, notes %q", cause, staged, err, noted)
		}
	}
}
