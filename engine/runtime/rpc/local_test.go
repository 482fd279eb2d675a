package rpc

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
)

func TestLocalLinkDeliversCopiesAndThenTheError(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const messages = 100
		failure := errors.New("made to fail")
		link := LocalLink(t.Context(), func(s Stream[CoordinatorMessage, SubtaskMessage]) error {
			var reused CoordinatorMessage
			for n := range int64(messages) {
				reused.Complete = n
				if err := s.Send(&reused); err != nil {
					return err
				}
			}
			return failure
		})
		synctest.Wait()
		if link.Send(&SubtaskMessage{}) == nil {
			t.Error("the link is still open")
		}
		for i := range int64(messages) {
			if m, err := link.Recv(); err != nil || m.Complete != i {
				t.Fatalf("message %d: %+v, %v", i, m, err)
			}
		}
		if _, err := link.Recv(); !errors.Is(err, failure) {
			t.Errorf("the link ends with %v", err)
		}
	})
}

func TestLocalLinkEndsWithItsContext(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	served := make(chan error, 1)
	link := LocalLink(ctx, func(s Stream[CoordinatorMessage, SubtaskMessage]) error {
		_, err := s.Recv()
		served <- err
		return err
	})
	cancel()
	if _, err := link.Recv(); !errors.Is(err, context.Canceled) || !errors.Is(<-served, context.Canceled) {
		t.Errorf("a side was not canceled; the subtask got %v", err)
	}
}
