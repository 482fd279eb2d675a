package views

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"time"
)

// RanBefore reports whether the history in a file has a started run with a Run.JobKey that was submitted before a time. A missing
// file has no runs.
func RanBefore(ctx context.Context, path, jobKey string, before time.Time) (ran bool, _ error) {
	if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	history, err := Open(path)
	if err != nil {
		return false, err
	}
	defer func() { _ = history.Close() }() // nothing is written
	const query = "SELECT EXISTS (SELECT 1 FROM run WHERE job_key = ? AND submit_ms < ? AND start_ms > 0)"
	if err := history.QueryRowContext(ctx, query, jobKey, before.UnixMilli()).Scan(&ran); err != nil {
		return false, fmt.Errorf("read the history %s: %w", path, err)
	}
	return ran, nil
}
