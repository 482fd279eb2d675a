package kafka

import (
	"errors"
	"io"
	"net"
	"syscall"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
)

func TestRequestsWaitForARestartingBroker(t *testing.T) {
	t.Parallel()
	answers := []error{&net.OpError{Op: "dial", Err: syscall.ECONNREFUSED}, &kgo.ErrFirstReadEOF{}, io.EOF, kerr.NotCoordinator, kerr.ConcurrentTransactions, nil, kerr.ProducerFenced}
	next := func() error {
		err := answers[0]
		answers = answers[1:]
		return err
	}
	if err := repeated(t.Context(), next); err != nil || len(answers) != 1 {
		t.Errorf("%v, and %d answers were not asked for", err, len(answers))
	}
	if err := repeated(t.Context(), next); !errors.Is(err, kerr.ProducerFenced) {
		t.Errorf("a fenced writer can still write: %v", err)
	}
}
