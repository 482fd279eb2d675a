package savemode

import (
	"context"
	"errors"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"testing"

	"seikan/engine/foundation/notekey"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

type notes map[notekey.Key]string

func (n notes) Get(_ context.Context, key notekey.Key) (string, error) { return n[key], nil }

func (n notes) Set(_ context.Context, key notekey.Key, text string) error {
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
		announced := strings.Contains(noted[notekey.DeletedFirst()], cause.Error())
		if refused := retry.IsPermanent(cause); staged || (err == nil) != refused || announced != refused {
			t.Errorf("after %q: staged %v, error %v, notes %q", cause, staged, err, noted)
		}
	}
}

// named is a target that can be switched. tables has the staging tables of its server.
type named struct {
	unchecked
	name   string
	tables map[string]string
}

func (n named) TargetName() string { return n.name }

func (n named) Identify(_ context.Context, name string) (string, error) { return n.tables[name], nil }

func (n named) CreateStaging(_ context.Context, name string, _ bool) error {
	n.tables[name] = "for " + n.name
	return nil
}

func (n named) DropStaging(_ context.Context, name string) error {
	delete(n.tables, name)
	return nil
}

// listed is a target that takes all tables of its server for staging tables.
type listed struct{ named }

func (l listed) ListStaging(context.Context) ([]string, error) {
	return slices.Collect(maps.Keys(l.tables)), nil
}

func TestP15OnlyStagingTablesAreLeftovers(t *testing.T) {
	foreign := map[string]string{"t": "", "t_backup": "", "t_0123abcd_old": "", "u_0123abcd": ""}
	tables := maps.Clone(foreign)
	tables["t_0123abcd"] = ""
	w := NewSwitcher(plugin.Job{}, new(record.Schema), Modes{CreateIfMissing, DropData}, listed{named{tables: tables}})
	_, err := w.Stage(t.Context(), plugin.Task{Notes: notes{}, Log: slog.New(slog.DiscardHandler)}, false)
	if err != nil || !maps.Equal(tables, foreign) {
		t.Errorf("left are %v: %v", tables, err)
	}
}

func TestAStagingTableServesOnlyItsOwnTarget(t *testing.T) {
	ctx, tables := t.Context(), map[string]string{}
	task := plugin.Task{Notes: notes{}, Log: slog.New(slog.DiscardHandler)}
	to := func(name string) Switcher {
		return NewSwitcher(plugin.Job{}, new(record.Schema), Modes{CreateIfMissing, DropData}, named{name: name, tables: tables})
	}
	if staged, err := to("db.a").Stage(ctx, task, true); !staged || err != nil {
		t.Fatalf("staged %v, error %v", staged, err)
	}

	edited := to("db.b")
	_, writing := edited.StagingName(ctx, task)
	for _, err := range []error{edited.CheckRestore(ctx, task, true), writing, edited.SwitchTarget(ctx, task)} {
		if !retry.IsPermanent(err) || !strings.Contains(err.Error(), "db.a, but its changed file writes to db.b") {
			t.Errorf("with another target: %v", err)
		}
	}
	if discarded, err := edited.DiscardStaging(ctx, task); discarded || err != nil {
		t.Errorf("with another target: discarded %v, error %v", discarded, err)
	}

	name, err := to("db.a").StagingName(ctx, task)
	if err := errors.Join(err, to("db.a").CheckRestore(ctx, task, true)); err != nil || tables[name] != "for db.a" {
		t.Errorf("with the first target: staging table %q, error %v", name, err)
	}

	task.RunID = "next"
	if err := edited.CheckRestore(ctx, task, false); err != nil {
		t.Fatalf("before any row: %v", err)
	}
	_, preparing := edited.Stage(ctx, task, true)
	name, err = edited.StagingName(ctx, task)
	if err := errors.Join(preparing, err); err != nil || tables[name] != "for db.b" {
		t.Errorf("before any row: staging table %q, error %v", name, err)
	}
}
