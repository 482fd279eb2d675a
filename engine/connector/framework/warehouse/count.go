package warehouse

import (
	"context"
	"fmt"
	"slices"
	"strconv"

	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
)

// CountRows implements plugin.Pruner.
func (s *Sink) CountRows(ctx context.Context) (int64, error) {
	stored, err := s.Server.Describe(ctx, s.Path)
	if stored == nil {
		return 0, err
	}
	return s.count(ctx, QuoteTable(s.Server, s.Path))
}

// CountTarget implements plugin.CountedSink.
func (s *Sink) CountTarget(ctx context.Context, task plugin.Task, limit int64) (int64, error) {
	filled, err := s.filled(ctx, task)
	if err != nil {
		return 0, err
	}
	rows, err := filled.countMerged(ctx, limit)
	if retry.IsPermanent(err) { // a user who only writes needs no right to read
		return 0, plugin.Uncountable("the server refuses to count the rows: " + err.Error())
	}
	return rows, err
}

// MergeKey implements plugin.MergingSink.
func (s *Sink) MergeKey() (columns []int) {
	t := s.Stored
	if t == nil || s.Recreates() || len(t.Merged) == 0 || t.Uncountable != "" {
		return nil
	}
	for _, name := range t.Key {
		i := slices.IndexFunc(s.Input.Names(), func(input string) bool {
			c := t.Find(input)
			return c != nil && c.Name == name
		})
		if i < 0 {
			return nil
		}
		columns = append(columns, i)
	}
	return columns
}

func (s *Sink) countMerged(ctx context.Context, limit int64) (int64, error) {
	if s.Uncountable != "" {
		return 0, s.Uncountable
	}
	stored, err := s.Server.Describe(ctx, s.Path)
	if stored == nil {
		return 0, err
	}
	if stored.Uncountable != "" {
		return 0, stored.Uncountable
	}
	from := QuoteTable(s.Server, stored.Path)
	if stored.Final {
		from += " FINAL"
	}
	if limit > 0 {
		from = fmt.Sprintf("(SELECT 1 AS one FROM %s LIMIT %d) counted", from, limit)
	}
	return s.count(ctx, from)
}

func (s *Sink) count(ctx context.Context, from string) (int64, error) {
	rows, err := s.Server.Query(ctx, "SELECT count(*) FROM "+from)
	if err != nil || len(rows) == 0 {
		return 0, err
	}
	return strconv.ParseInt(rows[0][0], 10, 64)
}
