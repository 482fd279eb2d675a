package jobs

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"seikan/db/state"
	"seikan/engine/foundation/notekey"
	"seikan/engine/manage/handover"
	"seikan/engine/manage/submit"
	"seikan/engine/runtime/fault"
	"seikan/storage"
)

// HasSavepoint reports whether SeaTunnel has stored the state of a job.
func (s *Service) HasSavepoint(ctx context.Context, id string) (found bool, err error) {
	err = s.withSavepoint(ctx, id, func(storage.Store, []string) error {
		found = true
		return nil
	})
	return found, err
}

// withSavepoint calls use if SeaTunnel has stored the state of a job.
func (s *Service) withSavepoint(ctx context.Context, id string, use func(from storage.Store, files []string) error) error {
	find := func(from storage.Store) error {
		files, err := handover.Find(ctx, from, id)
		if err != nil || len(files) == 0 {
			return err
		}
		return use(from, files)
	}
	if s.WithSeaTunnelStorage == nil {
		return find(s.Blobs)
	}
	return s.WithSeaTunnelStorage(ctx, find)
}

// takeOver sets j.Handover if j restores a job that only SeaTunnel has run. It fails if that job cannot continue exactly.
func (s *Service) takeOver(ctx context.Context, j *submit.Job) error {
	if !j.Restore || j.From > 0 {
		return nil
	}
	if _, err := s.State.Job(ctx, j.ID); !errors.Is(err, state.ErrNotFound) {
		return err
	}
	return s.withSavepoint(ctx, j.ID, func(from storage.Store, files []string) error {
		return fault.CatchPanic(s.Log, func() (err error) {
			j.Handover, err = s.readSavepoint(ctx, j, from, files)
			return err
		})
	})
}

// readSavepoint returns the encoded handover.Record of a job.
func (s *Service) readSavepoint(ctx context.Context, j *submit.Job, from storage.Store, files []string) (string, error) {
	common, err := s.forNewRun(ctx, nil, nil)
	if err != nil {
		return "", err
	}
	if err := errors.Join(submit.CheckVariables(j.File, ""), submit.Unsupported(j.File, nil).Err()); err != nil {
		return "", err
	}
	common.HandedOver = make([]json.RawMessage, len(j.File.Source))
	p, err := s.build(ctx, j.File, common)
	if err != nil {
		return "", fmt.Errorf("%w: %w", submit.ErrInvalid, err)
	}
	taken, err := handover.Take(ctx, from, files, p)
	if err != nil {
		return "", submit.Conflict("%w", err)
	}
	text, err := json.Marshal(taken)
	return string(text), err
}

// handoverOf returns the record of a job's handover, which is empty if there was none.
func (s *Service) handoverOf(ctx context.Context, id string) (handover.Record, error) {
	text, err := s.State.Notes(id).Get(ctx, notekey.Handover())
	if err != nil {
		return handover.Record{}, err
	}
	return decodeHandover(text)
}

func decodeHandover(text string) (r handover.Record, _ error) {
	if text == "" {
		return r, nil
	}
	if err := json.Unmarshal([]byte(text), &r); err != nil {
		return r, fmt.Errorf("read the position at which SeaTunnel has stopped: %w", err)
	}
	return r, nil
}

// checkNotResumed returns a state.ErrConflict if SeaTunnel has run a job again since its handover.
func (s *Service) checkNotResumed(ctx context.Context, id string) error {
	taken, err := s.handoverOf(ctx, id)
	if err != nil || taken.Files == nil {
		return err
	}
	return s.withSavepoint(ctx, id, func(from storage.Store, files []string) error {
		if slices.Max(files) <= slices.Max(taken.Files) { // the names begin with the time
			return nil
		}
		return submit.Conflict("SeaTunnel has run job %s again since its handover, so both systems have a position. To continue from "+
			"SeaTunnel's, copy the job's folder in %s to an unused ID, and restore that ID. To continue from Seikan's, move the folder away",
			id, from.String())
	})
}
