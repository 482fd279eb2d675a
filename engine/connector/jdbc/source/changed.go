package source

import (
	"context"
	"errors"

	"seikan/engine/connector/jdbc/connection"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
)

// explainChange adds to an error of a statement that its table has changed since the job started, if that is why it failed.
func (s *splitReader) explainChange(ctx context.Context, failed error) (err error) {
	d := s.reader.source.dialect
	if !retry.IsPermanent(failed) || s.table.hasOwnQuery || s.reader.snapshotSession != nil || d.Hint(failed, "") != nil {
		return failed
	}
	ctx, cancel := context.WithTimeout(ctx, s.reader.source.config.Timeout)
	defer cancel()
	conn, err := s.reader.db.Resource.Conn(ctx)
	if err != nil {
		return failed
	}
	defer func() { err = errors.Join(err, connection.Release(conn, true)) }()
	info, err := d.Describe(ctx, conn, s.table.path)
	switch {
	case err != nil:
		return failed
	case info == nil:
		return advice.Errorf("%w; table %s was dropped or renamed while the job was running: see the option table_path",
			failed, advice.Plain(s.table.path))
	}
	for _, c := range s.table.schema.Columns {
		if info.Schema.Index(c.Name) < 0 {
			return advice.Errorf("%w; column %s of table %s was dropped while the job was running: "+
				"restore the job to continue without it", failed, advice.Column(c.Name), advice.Plain(s.table.path))
		}
	}
	return failed
}
