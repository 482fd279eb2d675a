package reporting

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"sync"
	"time"

	"seikan/engine/foundation/notekey"
	"seikan/engine/foundation/secret"
	"seikan/engine/plan"
	"seikan/engine/plugin"
)

// TargetStart is the state of a target after the save modes. With the zero value it is not known.
type TargetStart struct {
	Empty      bool   `json:"empty,omitempty"`
	Emptied    bool   `json:"emptied,omitempty"`     // the save modes have created it, or deleted its rows
	NotCounted string `json:"not_counted,omitempty"` // why a count at the end would say nothing
}

// TargetStarts is keyed by plan.Destination.ID. It is stored in the job's notes, so it survives restarts and restores.
type TargetStarts map[string]TargetStart

// LoadStarts returns what ProbeTargets has found. After an error nothing is known, which prevents only the count.
func LoadStarts(ctx context.Context, task plugin.Task) TargetStarts {
	starts := TargetStarts{}
	if _, err := loadNote(ctx, task, notekey.TargetStarts(), &starts); err != nil && ctx.Err() == nil {
		task.Log.Info("cannot read whether the targets were empty", "reason", err)
	}
	return starts
}

func loadNote(ctx context.Context, task plugin.Task, key notekey.Key, into any) (found bool, err error) {
	if task.Notes == nil {
		return false, nil
	}
	text, err := task.Notes.Get(ctx, key)
	if err != nil || text == "" {
		return false, err
	}
	return true, json.Unmarshal([]byte(text), into)
}

func storeNote(ctx context.Context, task plugin.Task, key notekey.Key, value any) error {
	text, err := json.Marshal(value)
	if err != nil {
		return err
	}
	return task.Notes.Set(ctx, key, string(text))
}

// FreshTables collects the tables that the save modes prepare in one go. No row has been written to them. A nil
// *FreshTables collects nothing.
type FreshTables struct {
	mu      sync.Mutex
	emptied map[freshTable]bool // true if the sink has said that the target starts without rows
	created map[freshTable]bool // see plugin.Task.Created
}

type freshTable struct {
	sink  notekey.Set
	table string
}

// NewFreshTables returns an empty collection.
func NewFreshTables() *FreshTables {
	return &FreshTables{emptied: map[freshTable]bool{}, created: map[freshTable]bool{}}
}

// Add notes that a table is being prepared. emptied indicates that its target starts without rows.
func (f *FreshTables) Add(s *plan.SinkNode, table string, emptied bool) {
	if f == nil {
		return
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	key := freshTable{s.SaveModeKey(), table}
	f.emptied[key] = f.emptied[key] || emptied
}

// AddCreated notes that the save modes have created the target of a table.
func (f *FreshTables) AddCreated(s *plan.SinkNode, table string) {
	if f == nil {
		return
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.created[freshTable{s.SaveModeKey(), table}] = true
}

// probeTimeout limits how long a job waits to learn which targets of a pipeline are empty.
const probeTimeout = 30 * time.Second

// ProbeTargets notes which of the targets that have just been prepared are empty. It runs before any reader starts, and
// after the save modes of all pipelines, since these may share a target.
func ProbeTargets(ctx context.Context, p *plan.Plan, identity plugin.Task, fresh *FreshTables) error {
	prepared := map[*plan.Destination]int{}
	emptied := map[*plan.Destination]int{}
	created := map[*plan.Destination]bool{}
	for _, pipeline := range p.Pipelines {
		for _, s := range pipeline.Sinks {
			sink := s.SaveModeKey()
			for _, t := range s.Tables {
				empty, ok := fresh.emptied[freshTable{sink, t.Table}]
				if ok {
					prepared[t.Destination]++
				}
				if empty {
					emptied[t.Destination]++
				}
				if empty || fresh.created[freshTable{sink, t.Table}] {
					created[t.Destination] = true
				}
			}
		}
	}
	found := TargetStarts{}
	for _, pipeline := range p.Pipelines {
		var unknown []*comparedTarget
		for _, t := range targetsOf(pipeline) {
			counted := t.sink().CountedSink != nil
			switch {
			case !counted || prepared[t.Destination] < t.Tables || t.Pipelines[0] != pipeline.ID:
			case emptied[t.Destination] == t.Tables:
				found[t.ID] = TargetStart{Empty: true, Emptied: true}
			default:
				unknown = append(unknown, t)
			}
		}
		identity.Pipeline = pipeline.ID
		identity.Parallelism = pipeline.Parallelism
		for t, count := range countTargets(ctx, identity, unknown, 1, probeTimeout) {
			start := startOf(count)
			start.Emptied = created[t.Destination]
			found[t.ID] = start
		}
	}
	if len(found) == 0 {
		return ctx.Err()
	}
	starts := LoadStarts(ctx, identity)
	maps.Copy(starts, found)
	return storeNote(ctx, identity, notekey.TargetStarts(), starts)
}

func startOf(count plugin.TargetCount) TargetStart {
	switch {
	case count.Err != nil:
		return TargetStart{NotCounted: whyNotCounted(count.Err)}
	case count.Rows > 0:
		return TargetStart{NotCounted: "the target had rows before the run"}
	}
	return TargetStart{Empty: true}
}

func whyNotCounted(err error) string {
	if reason, ok := errors.AsType[plugin.Uncountable](err); ok {
		return secret.Conceal(string(reason))
	}
	return secret.Conceal("the target could not be counted: " + err.Error())
}
