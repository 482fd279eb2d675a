package sink

import (
	"context"
	"crypto/rand"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/ledger"
)

// claimed is how the names of writers begin in the ledger's column session.
const claimed = "seikan "

// evictOlder ends the sessions of older attempts and gives this one a name. Whatever the older ones did since their last commit is rolled
// back, and their ledger rows are taken next, so that they cannot continue. The database may forbid all of that: then this attempt waits.
func (s *session) evictOlder(ctx context.Context, l *ledger.Ledger) error {
	e, ok := s.d.(dialect.Evictor)
	if !ok {
		return nil
	}
	older, err := l.OlderSessions(ctx, s.conn)
	if err != nil {
		return err
	}
	for name := range older {
		if !strings.HasPrefix(name, claimed) {
			continue
		}
		if err := e.Evict(ctx, s.conn, name); err != nil {
			s.task.Log.Warn("the session of an earlier attempt cannot be ended; if it still holds locks, this attempt waits for them", "error", dialect.Failed(s.d, err, "evict"))
			break
		}
	}
	s.claim(ctx, claimed+rand.Text())
	if s.name != "" {
		l.SetSession(s.name)
	}
	return ctx.Err()
}
