package node

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"testing"
	"time"

	"seikan/appliance/testbed/testlog"

	"seikan/appliance/api"
	"seikan/appliance/config"
)

// A client that waits without a limit says for which cluster and why, and so does the error when it is
// interrupted.
func TestWaitingClientShowsTheReason(t *testing.T) {
	t.Parallel()
	port := freePorts(t, 1)[0]
	log := testlog.New()
	c, err := api.NewClient(&config.Config{Client: config.ClientSettings{ConnectTimeout: -time.Millisecond, Members: []config.Member{{Host: "127.0.0.1", Port: port}}}},
		slog.New(slog.NewTextHandler(log, nil)))
	if err != nil {
		t.Fatal(err)
	}
	ctx, interrupt := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() {
		_, err := c.Connect(ctx)
		ended <- err
	}()
	log.Wait(t, "level=WARN", loopback(port), "connection refused")
	interrupt()
	if err := <-ended; !errors.Is(err, context.Canceled) || !strings.Contains(err.Error(), "connection refused") {
		t.Errorf("interrupted: %v", err)
	}
}
