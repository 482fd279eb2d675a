package sink

import (
	"cmp"
	"context"
	"crypto/rand"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
)

// claimed is how the names of writers begin in the ledger's column session.
const claimed = "seikan "

// evictOlder ends the sessions of older attempts and gives this one a name. Whatever the older ones did since their last commit is rolled
// back, and their ledger rows are taken next, so that they cannot continue. The database may forbid all of that: then this attempt waits.
func (s *session) evictOlder(ctx context.Context, l *ledger) (err error) {
	e, ok := s.d.(dialect.Evictor)
	if !ok {
		return nil
	}
	var older map[string]bool
	if l.attempt > 1 {
		if older, err = l.texts(ctx, s.conn, "session", "attempt <", l.attempt); err != nil {
			return err
		}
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
	l.session = cmp.Or(s.name, l.session)
	return ctx.Err()
}
