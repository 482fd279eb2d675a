// Package rqlite lets clients of rqlite 8 query the history of jobs: its shell, pyrqlite, SQLAlchemy, gorqlite and others.
// They can only read. Start with Routes.
package rqlite

import (
	"fmt"
	"net/http"
	"strings"

	"seikan/db/query"
)

// Server answers rqlite's API.
type Server struct {
	SQL     func() *query.Gateway // which may be nil: there is no history
	Addr    func() string         // address of this node, which identifies it
	Version func() string         // of the program
}

// Call is a request of somebody who may query the history.
type Call struct {
	W http.ResponseWriter
	*http.Request
	By query.Asker
}

// Route is an endpoint of rqlite's API, on the HTTP port. It requires the analyst role.
type Route struct {
	Methods []string
	Path    string
	Summary string // for the manual
	Do      func(*Server, *Call) error
}

var (
	read  = []string{http.MethodGet}
	write = []string{http.MethodPost}
	both  = []string{http.MethodGet, http.MethodPost}
)

// Routes are all endpoints.
var Routes = []Route{
	{both, "/db/query", "Runs queries: one as `q` in the address, or a JSON array of them as the body.", (*Server).query},
	{write, "/db/request", "The same. Statements that write get an error.", (*Server).query},
	{write, "/db/execute", "The same. Some clients send queries here that do not begin with `SELECT`.", (*Server).query},
	{read, "/db/backup", "Downloads the history as an SQLite file: `.backup FILE` in rqlite's shell.", (*Server).backup},
	{read, "/status", "Describes this node.", (*Server).status},
	{read, "/nodes", "Lists this node alone, as the leader: each node answers all queries, and clients keep to the address that they know.", (*Server).nodes},
	{read, "/readyz", "Says whether this node has a history to query.", (*Server).ready},
}

// Failure is an error of a request, sent as text with its status. Errors of a statement are in the answer instead.
type Failure struct {
	Status  int
	Message string
}

// Error returns the message.
func (f *Failure) Error() string { return f.Message }

func badRequest(format string, args ...any) error {
	return &Failure{http.StatusBadRequest, fmt.Sprintf(format, args...)}
}

// Path returns the path of a route that a client means; "" if it is none. rqlite's shell sends //status.
func Path(sent string) string {
	path := "/" + strings.TrimLeft(sent, "/")
	for i := range Routes {
		if Routes[i].Path == path {
			return path
		}
	}
	return ""
}

// Label adds the header with the version, which rqlite's shell shows.
func (s *Server) Label(h http.Header) { h.Set("X-Rqlite-Version", "v8 (Seikan "+s.Version()+")") }
