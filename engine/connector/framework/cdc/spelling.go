package cdc

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"sync"

	"seikan/engine/format/changelog"
	"seikan/engine/foundation/notekey"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
)

// Spelling chooses, for each topic, between Debezium's spelling of records and that of release 0.4.0. The records in the target
// decide. If they cannot be read, a job with runs of that release keeps its spelling.
type Spelling struct {
	// Former describes what that release made of the columns.
	Former changelog.FormerTypes

	note      notekey.Key
	fixed     bool // see plugin.Job.KeepsOldForms
	ranBefore bool
	mu        sync.Mutex // of the note; sinks may be prepared concurrently
}

const keptSpelling = "the records keep the spelling of release 0.4.0, which is not Debezium's for some types; " +
	"for Debezium's, start a job with a new name and an empty target"

// NewSpelling returns Config.Spelling, which is nil unless the source writes records.
func NewSpelling(ctx context.Context, job plugin.Job, opts *option.Values) (_ *Spelling, err error) {
	if !WritesRecords(opts) {
		return nil, nil
	}
	s := &Spelling{note: notekey.FormerSpelling(job.Pipeline), fixed: job.KeepsOldForms()}
	if !s.fixed {
		s.ranBefore, err = job.KeepsTableNames(ctx) // both have changed in the same release
	}
	return s, err
}

// noted returns whether each topic that was examined has the former spelling.
func (s *Spelling) noted(ctx context.Context, task plugin.Task) (map[string]bool, error) {
	former := map[string]bool{}
	if task.Notes == nil {
		return former, nil
	}
	text, err := task.Notes.Get(ctx, s.note)
	if err != nil || text == "" {
		return former, err
	}
	return former, json.Unmarshal([]byte(text), &former)
}

// applyTo configures the records of a reader.
func (s *Spelling) applyTo(ctx context.Context, task plugin.Task, r *changelog.Records) error {
	noted, err := s.noted(ctx, task)
	if err != nil {
		return err
	}
	others := s.fixed || slices.Contains(slices.Collect(maps.Values(noted)), true) || (len(noted) == 0 && s.ranBefore)
	if others && task.Subtask == 0 && task.Log != nil {
		task.Log.Warn(keptSpelling)
	}
	r.Former = s.Former
	r.IsFormer = func(topic string) bool {
		if former, examined := noted[topic]; examined {
			return former
		}
		return others
	}
	return nil
}

var _ plugin.RecordSource = (*source)(nil)

// FollowTarget implements plugin.RecordSource.
func (s *source) FollowTarget(ctx context.Context, task plugin.Task, sample func(topic string) ([]byte, error)) error {
	if s.spelling == nil || s.spelling.fixed || task.Notes == nil || task.DryRun {
		return nil
	}
	s.spelling.mu.Lock()
	defer s.spelling.mu.Unlock()
	noted, err := s.spelling.noted(ctx, task)
	if err != nil {
		return err
	}
	for _, table := range s.visible {
		topic := s.records.Topic(table.Path)
		text, err := sample(topic)
		former, known := changelog.HasFormerSpelling(text)
		if err != nil || !known { // a job may be allowed to write, but not to read
			task.Log.Info("the target's records cannot be examined, so the job's history decides their spelling", "topic", topic, "error", err)
			former = s.spelling.ranBefore
		}
		noted[topic] = noted[topic] || former
	}
	text, err := json.Marshal(noted)
	if err != nil {
		return err
	}
	return task.Notes.Set(ctx, s.spelling.note, string(text))
}
