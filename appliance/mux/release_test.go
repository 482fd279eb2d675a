package mux

import (
	"errors"
	"strings"
	"testing"

	"seikan/engine/foundation/release"
)

func TestAnExpiredNodeOnlyExchangesIdentities(t *testing.T) {
	t.Parallel()
	current := open(t, func(s *setup) {
		s.id.Release = release.Current
		s.id.Version = "0.0.1" // a packager's own number does not count
	})
	previous := open(t, func(s *setup) { s.id.Version = release.Previous })
	old := open(t, func(s *setup) { s.id.Version = "0.2.0" })
	for _, kind := range []Kind{Raft, Store, Gossip, RPC} {
		reach := func(from, to *node) error { return tryEcho(from.Mux, to.Addr().String(), kind, "x") }
		for _, n := range []*node{current, previous, old} {
			echo(t, n.Mux, kind)
		}
		if err := errors.Join(reach(current, previous), reach(previous, current)); err != nil {
			t.Errorf("%s: %v", kind, err)
		}
		for _, err := range []error{reach(current, old), reach(old, current)} {
			var refused *RefusedError
			if !errors.As(err, &refused) || !strings.Contains(refused.Reason, "runs 0.2.0") {
				t.Errorf("%s: %v", kind, err)
			}
		}
	}
	if !strings.Contains(current.log.String(), "upgrade that node") {
		t.Errorf("the log has no remedy:\n%s", current.log)
	}
	if id, err := current.Ask(t.Context(), old.Addr().String(), ""); err != nil || !id.Expired() {
		t.Errorf("%+v, %v", id, err)
	}
}
