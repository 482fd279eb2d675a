package dialect

import (
	"context"
	"database/sql"

	"seikan/engine/record"
)

// Identifier is the part of a Server that tells which data a connection reaches, whatever its address is.
type Identifier interface {
	// TableIDs returns for each table a text that is the same for all of its names, also on a replica. The text may be empty for a
	// table that does not exist. Tables of unrelated servers may have the same text.
	TableIDs(ctx context.Context, conn *sql.Conn, paths []record.TablePath) ([]string, error)
	// SameServer reports whether two connections reach one server, or a primary and its replica. A clone is another server.
	// The error is permanent if a server cannot answer.
	SameServer(ctx context.Context, source, target *sql.Conn) (bool, error)
	// Subscribed returns the tables that logical replication fills in the source's database from the same tables of the target's.
	// The error is permanent if a server cannot answer.
	Subscribed(ctx context.Context, source, target *sql.Conn) ([]record.TablePath, error)
	// DatabaseIDs names the database of a connection in ways that outlast restarts and failovers. Targets store the names.
	DatabaseIDs(ctx context.Context, conn *sql.Conn) ([]string, error)
	// Instance returns a text that is equal only for the same process of a server, and the replication slots of the connection's
	// database. The error is permanent if the server cannot answer.
	Instance(ctx context.Context, conn *sql.Conn) (id string, slots []string, _ error)
	// FindTable returns the existing tables of the List with a name in other schemas too, at least in those of near.
	FindTable(ctx context.Context, conn *sql.Conn, name string, near []record.TablePath) ([]record.TablePath, error)
}
