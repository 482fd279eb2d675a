package local

import (
	"context"
	"fmt"
)

// Scrubbed reports whether FinishScrub has been called for the file. The mark is SQLite's user_version, which earlier releases
// ignore.
func (s *Store) Scrubbed(ctx context.Context) (bool, error) {
	var version int
	if err := s.waitBusy(ctx, func() error { return s.reader.QueryRowContext(ctx, "PRAGMA user_version").Scan(&version) }); err != nil {
		return false, fmt.Errorf("read %s: %w", s.path, hint(err))
	}
	return version > 0, nil
}

// FinishScrub erases replaced and deleted values from the file's free space and from its write-ahead log, and sets the mark.
func (s *Store) FinishScrub(ctx context.Context) error {
	if err := s.Erase(ctx); err != nil {
		return err
	}
	return s.maintain(ctx, "PRAGMA user_version = 1")
}

// Erase removes replaced and deleted values from the file's free space and, unless another process is reading, from its
// write-ahead log.
func (s *Store) Erase(ctx context.Context) error {
	return s.maintain(ctx, "VACUUM", "PRAGMA wal_checkpoint(TRUNCATE)")
}

func (s *Store) maintain(ctx context.Context, statements ...string) error {
	for _, statement := range statements {
		if err := s.waitBusy(ctx, func() error {
			_, err := s.writer.ExecContext(ctx, statement)
			return err
		}); err != nil {
			return fmt.Errorf("%s of %s: %w", statement, s.path, hint(err))
		}
	}
	return nil
}
