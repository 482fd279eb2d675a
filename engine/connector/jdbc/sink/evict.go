package sink

import (
	"context"
	"crypto/rand"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/ledger"
)

// sessionPrefix begins the names of writers in the ledger's column session.
const sessionPrefix = "seikan "

// evictOlder ends the sessions of older attempts and gives this one a name. Whatever the older attempts did since their
// last commit is rolled back, and their ledger rows are taken next, so that they cannot continue. If the database
// forbids ending a session, this attempt waits for its locks.
func (s *session) evictOlder(ctx context.Context, l *ledger.Ledger) error {
	e := s.d.Abilities().Server
	if e == nil {
		return nil
	}
	older, err := l.OlderSessions(ctx, s.conn)
	if err != nil {
		return err
	}
	for name := range older {
		if !strings.HasPrefix(name, sessionPrefix) {
			continue
		}
		if err := e.Evict(ctx, s.conn, name); err != nil {
			s.task.Log.Warn("the session of an earlier attempt cannot be ended; if it still holds locks, this attempt waits for them",
				"error", dialect.Failed(s.d, err, "evict"))
			break
		}
	}
	s.claim(ctx, sessionPrefix+rand.Text())
	if s.name != "" {
		l.SetSession(s.name)
	}
	return ctx.Err()
}
