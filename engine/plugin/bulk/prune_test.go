package bulk

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"testing"

	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

// memory is a Store whose keys are the numbers of the rows. It lets a test lose the Set at an exact moment.
type memory struct{ records, members map[string]bool }

func (m *memory) Count(context.Context, int64) (int64, error) { return int64(len(m.records)), nil }
func (m *memory) Set(string) Set                              { return m }
func (m *memory) Create(context.Context) error                { return nil }

func (m *memory) Scan(_ context.Context, each func([]Change) error) error {
	var deletes []Change
	for key := range m.records {
		deletes = append(deletes, Change{Key: key})
	}
	return each(deletes)
}

func (m *memory) Add(_ context.Context, members []string) error {
	for _, member := range members {
		m.members[member] = true
	}
	return nil
}

func (m *memory) Has(_ context.Context, members []string) (found []bool, _ error) {
	for _, member := range members {
		found = append(found, m.members[member])
	}
	return found, nil
}

func (m *memory) Drop(context.Context) error {
	clear(m.members)
	return nil
}

func (m *memory) sink(t *testing.T, job plugin.Job, facts Facts) *Keyed {
	k := &Keyed{Sink: Sink{Name: "target"}}
	k.Encode = func(b *record.Batch) (Encoder, error) {
		return func(dst []byte, row int, _ bool) (Change, error) {
			return Change{Key: fmt.Sprint(b.Ordinal(row)), Data: append(dst, "put"...)}, nil
		}, nil
	}
	k.Open = SendFunc(func(_ context.Context, changes []Change) error {
		for _, c := range changes {
			delete(m.records, c.Key)
			if c.Data != nil {
				m.records[c.Key] = true
			}
		}
		return nil
	}).Open
	opts, _ := (&option.Spec{Options: []option.Option{ExclusiveOption}}).Parse(conf.ObjectOf("exclusive", true))
	facts.Store = m
	facts.Upserts = true
	facts.Whole = true
	if err := k.Init(job, opts, facts); err != nil {
		t.Fatal(err)
	}
	return k
}

// TestAPassDeletesOnlyWhatNoWriterHasWritten gives each step to a new writer, as after a kill or in another subtask.
func TestAPassDeletesOnlyWhatNoWriterHasWritten(t *testing.T) {
	for name, c := range map[string]struct{ steps, want []string }{
		"complete":           {[]string{"begin", "1", "2", "end"}, []string{"1", "2"}},
		"repeated steps":     {[]string{"begin", "begin", "1", "1", "2", "end", "end"}, []string{"1", "2"}},
		"abandoned":          {[]string{"begin", "1", "abandon", "end"}, []string{"1", "9"}},
		"the set is lost":    {[]string{"begin", "1", "lose", "2", "end"}, []string{"1", "2", "9"}},
		"never begun":        {[]string{"1", "end"}, []string{"1", "9"}},
		"empty at the start": {[]string{"clear", "begin", "1", "end"}, []string{"1"}},
	} {
		m := &memory{records: map[string]bool{"9": true}, members: map[string]bool{}}
		sink := m.sink(t, plugin.Job{}, Facts{})
		for _, step := range c.steps {
			w, _ := plugin.OpenWriter(t.Context(), sink, plugin.Task{JobID: "7", Log: slog.New(slog.DiscardHandler)}, nil)
			var err error
			switch step {
			case "lose":
				clear(m.members)
			case "1", "2":
				row := int64(step[0] - '0')
				b := plugintest.Batch(plugintest.Schema(), "s", row-1, row)
				b.Pass = 3
				err = w.Write(t.Context(), 0, b)
				b.Release()
			default:
				err = w.(*writer).Act(t.Context(), 0, record.TableAction{Kind: record.ActionKind(step), Pass: 3})
			}
			if _, failed := w.Prepare(t.Context(), record.Barrier{}); err != nil || failed != nil || w.Close() != nil {
				t.Fatalf("%s, %s: %v, %v", name, step, err, failed)
			}
		}
		if got := slices.Sorted(maps.Keys(m.records)); !slices.Equal(got, c.want) || len(m.members) > 0 {
			t.Errorf("%s: the target has %v and %d recorded keys, want %v", name, got, len(m.members), c.want)
		}
	}
}

func TestOnlyATargetOfOneTableIsPrunedOrRepaired(t *testing.T) {
	prefix := func(place string) Facts { return Facts{Place: place, IsPrefix: true} }
	for name, c := range map[string]struct {
		job             plugin.Job
		own, other      Facts
		prunes, repairs bool
	}{
		"other names":             {own: Facts{Place: "a"}, other: Facts{Place: "ab"}, prunes: true, repairs: true},
		"other prefixes":          {own: prefix("t1:"), other: prefix("t10:"), prunes: true, repairs: true},
		"one name":                {own: Facts{Place: "a"}, other: Facts{Place: "a"}},
		"a longer prefix":         {own: prefix("user:"), other: prefix("user:role:")},
		"a name within a pattern": {own: Facts{Place: "by-a"}, other: prefix("by-")},
		"begun by release 0.2.0":  {job: plugin.Job{OldDefaults: true}, own: Facts{Place: "a"}, repairs: true},
	} {
		own, other := new(memory).sink(t, c.job, c.own), new(memory).sink(t, c.job, c.other)
		own.ShareTarget([]plugin.Sink{own, other})
		_, err := own.RepairSink()
		if prunes := own.Prunable() != ""; prunes != c.prunes || (err == nil) != c.repairs {
			t.Errorf("%s: prunes is %v, and a repair gives %v", name, prunes, err)
		}
	}
}
