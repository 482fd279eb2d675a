package rqlite

import (
	"errors"
	"net/http"
	"strconv"

	"seikan/db/query"
	"seikan/web/transfer"
)

// backup sends a copy of the history.
func (s *Server) backup(c *Call) error {
	if format := c.URL.Query().Get("fmt"); format != "" && format != "binary" {
		return &Failure{http.StatusNotImplemented, "the history can be downloaded only as an SQLite file: use .backup FILE"}
	}
	g := s.SQL()
	if g == nil {
		return &Failure{http.StatusServiceUnavailable, noHistory.Message}
	}
	file, err := g.Copy(c.Context(), c.By)
	if e, ok := errors.AsType[*query.Error](err); ok {
		return &Failure{http.StatusServiceUnavailable, e.Message}
	} else if err != nil {
		return err
	}
	defer file.Close()
	c.W.Header().Set("Content-Type", "application/octet-stream")
	c.W.Header().Set("Content-Length", strconv.FormatInt(file.Size, 10))
	return transfer.Send(c.W, file.Reader())
}
