package plugin

import (
	"context"
	"slices"
	"strings"

	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
)

// ConnectFunc tests the connection of a block, for the console's forms. opts has the options of the group Connection
// alone, see option.Spec.ForConnection. It reads names only, never rows, and changes nothing. search limits Tables to
// names that contain it, ignoring case.
type ConnectFunc func(ctx context.Context, job Job, opts *option.Values, search string) (Connection, error)

// MaxTables is how many names a Connection has at most.
const MaxTables = 500

// Connection is the result of a connection test.
type Connection struct {
	System string   // product and version of the server: "SQLite 3.50.4"
	Tables []string // tables, topics or files that are there, sorted, at most MaxTables
	More   bool     // there are more of them
	Option string   // the option that takes one of Tables as it is written there; "" if none does
}

// List sorts names, and sets Tables and More from them.
func (c *Connection) List(names []string) {
	slices.Sort(names)
	c.Tables = names[:min(len(names), MaxTables)]
	c.More = len(names) > MaxTables
}

// MatchesSearch reports whether name contains search, ignoring case.
func MatchesSearch(name, search string) bool {
	return strings.Contains(strings.ToLower(name), strings.ToLower(search))
}

// Resolve returns a block with the options of its named connection, if it has one. The error has the position of the
// reference.
func (j Job) Resolve(ctx context.Context, spec *option.Spec, block *conf.Node) (*conf.Node, error) {
	name := spec.ConnectionName(block)
	if name == "" {
		return block, nil
	}
	problem := conf.Diagnostic{Code: option.CodeConnection, Pos: block.Get(option.ConnectionKey).Value.Pos, Message: "named connections are not available here"}
	if j.FindConnection == nil {
		return nil, conf.Diagnostics{problem}
	}
	of, values, err := j.FindConnection(ctx, name)
	if err != nil {
		problem = problem.Saying("%s", err)
		if !retry.IsPermanent(err) {
			problem.Cause = retry.Transient(err)
		}
		return nil, conf.Diagnostics{problem}
	}
	return spec.Connect(block, of, values)
}
