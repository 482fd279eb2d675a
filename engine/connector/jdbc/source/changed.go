package source

import (
	"context"
	"errors"
	"fmt"

	"seikan/engine/connector/jdbc/connection"
	"seikan/engine/foundation/retry"
)

// changed adds to an error of a statement that its table has changed since the job started, if that is why it failed.
func (s *splitReader) changed(ctx context.Context, failed error) (err error) {
	d := s.r.s.d
	if !retry.IsPermanent(failed) || s.t.hasOwnQuery || s.r.seat != nil || d.Hint(failed, "") != "" {
		return failed
	}
	ctx, cancel := context.WithTimeout(ctx, s.r.s.c.Timeout)
	defer cancel()
	conn, err := s.r.db.Resource.Conn(ctx)
	if err != nil {
		return failed
	}
	defer func() { err = errors.Join(err, connection.Release(conn, true)) }()
	info, err := d.Describe(ctx, conn, s.t.path)
	switch {
	case err != nil:
		return failed
	case info == nil:
		return fmt.Errorf("%w; table %s was dropped or renamed while the job was running: see the option table_path", failed, s.t.path)
	}
	for _, c := range s.t.schema.Columns {
		if info.Schema.Index(c.Name) < 0 {
			return fmt.Errorf("%w; column %s of table %s was dropped while the job was running: restore the job to continue without it", failed, c.Name, s.t.path)
		}
	}
	return failed
}
