package raft

import (
	"errors"
	"io"
	"testing"
	"time"
)

func TestAStoreThatHangsDoesNotHoldUpTheClose(t *testing.T) {
	t.Parallel()
	hang := func(bool) error {
		<-t.Context().Done()
		return nil
	}
	if err := closeInTime(hang, time.After(0)); !errors.Is(err, errCloseHangs) {
		t.Errorf("a store that hangs: %v", err)
	}
	if err := closeInTime(func(bool) error { return io.EOF }, nil); !errors.Is(err, io.EOF) {
		t.Errorf("a store that fails: %v", err)
	}
}
