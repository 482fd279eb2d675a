package node

import (
	"context"
	"path/filepath"
	"runtime/debug"

	"seikan/appliance/api"
	"seikan/appliance/config"
	"seikan/appliance/history"
	"seikan/db/query"
	"seikan/db/views"
)

// openSQL makes the gateway for users' queries of the history. worker is the command that runs query.Work.
func (s *Server) openSQL(worker []string) (err error) {
	c := s.Config.SQL
	s.queries = &history.QueryLog{Log: s.Log}
	s.sql, err = query.New(query.Config{File: filepath.Join(s.Config.StateDir, views.File), Worker: worker,
		Limits: query.Limits{Time: c.Time, Rows: c.Rows, Bytes: c.Bytes, Memory: queryMemory(c.Memory, debug.SetMemoryLimit(-1), c.AtOnce)}, AtOnce: c.AtOnce, PerUser: c.PerUser, Ended: s.queries.Ended,
		Remote: s.queryHolder, Room: func(size int64) error { return s.record.roomFor(size) }})
	return err
}

// queryMemory returns the memory that a query may take. All of them together take at most a quarter of the node's limit:
// in some containers, Linux ends all processes when one of them has exhausted the memory.
func queryMemory(configured, node int64, atOnce int) int64 {
	return min(configured, max(node/4/int64(max(atOnce, 1)), config.LeastSQLMemory))
}

// recordQueries writes users' queries to the audit log until ctx ends.
func (s *Server) recordQueries(ctx context.Context) {
	s.queries.Jobs = s.jobs
	s.Background.Go(func() { s.queries.Run(ctx) })
}

// recordQuery answers api.MethodQueried.
func (s *Server) recordQuery(_ context.Context, q api.Queried) error {
	s.queries.Ended(q.Record())
	return nil
}
