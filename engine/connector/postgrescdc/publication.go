package postgrescdc

import (
	"context"
	"database/sql"
	"fmt"
	"strings"

	"seikan/engine/plugin"
	"seikan/engine/record"
)

// publication says which tables the log has for a job. It never has all tables of the database: in one without a key, the statements of
// applications would fail.
type publication struct {
	name string
	own  bool // Seikan creates it, and adds tables
}

// gap is what a publication lacks.
type gap struct {
	exists    bool             // the publication
	tables    []*record.Schema // those that it does not contain
	statement string           // adds them; "" if there are none
}

// missing returns which of the tables the publication lacks.
func (db *database) missing(ctx context.Context, conn *sql.Conn, tables []*record.Schema) (g gap, err error) {
	name := quoted(db.publication.name)
	if err := db.ask(ctx, conn, &g.exists, "SELECT count(*) > 0 FROM pg_publication WHERE pubname = $1", db.publication.name); err != nil {
		return g, err
	}
	var lacks []string
	for _, t := range tables {
		var published bool
		const ask = "SELECT count(*) > 0 FROM pg_publication_tables WHERE pubname = $1 AND schemaname = $2 AND tablename = $3"
		if g.exists {
			if err := db.ask(ctx, conn, &published, ask, db.publication.name, t.Path.Schema, t.Path.Table); err != nil {
				return g, err
			}
		}
		if !published {
			// ONLY leaves out inheriting tables, which the job does not follow and which may have no replica identity. Partitions stay in.
			g.tables, lacks = append(g.tables, t), append(lacks, "ONLY "+quoted(t.Path.Schema, t.Path.Table))
		}
	}
	switch list := strings.Join(lacks, ", "); {
	case list == "":
	case g.exists:
		g.statement = "ALTER PUBLICATION " + name + " ADD TABLE " + list
	default:
		g.statement = "CREATE PUBLICATION " + name + " FOR TABLE " + list + " WITH (publish_via_partition_root = true)"
	}
	return g, nil
}

// ownsPublication reports whether the user may change the publication, or would own it because it does not exist yet.
func (db *database) ownsPublication(ctx context.Context, conn *sql.Conn) (owns bool, err error) {
	err = db.ask(ctx, conn, &owns, "SELECT count(*) = 0 FROM pg_publication WHERE pubname = $1 AND NOT pg_has_role(pubowner, 'USAGE')", db.publication.name)
	return owns, err
}

// wouldBlock is the message for a table that must not be published, and the reason.
const wouldBlock = "publishing table %s would make UPDATE and DELETE on it fail: %s"

// publish makes the publication contain the tables, unless that would block applications. late reports whether tables were added to an existing one.
func (db *database) publish(ctx context.Context, conn *sql.Conn, tables []*record.Schema) (late bool, err error) {
	g, err := db.missing(ctx, conn, tables)
	if err != nil || g.statement == "" {
		return false, err
	}
	for _, t := range g.tables {
		ids, err := db.identities(ctx, conn, t)
		if err != nil {
			return false, err
		}
		if h := hazardOf(ids); h != nil {
			return false, plugin.Permanent(fmt.Errorf(wouldBlock+"; %s", quoted(t.Path.Schema, t.Path.Table), h.reason, h.help))
		}
	}
	if !db.publication.own {
		return false, plugin.Permanent(fmt.Errorf("publication %s lacks tables of the job, and publication.autocreate.mode is disabled; %s", db.publication.name, g.statement))
	}
	return g.exists, db.exec(ctx, conn, g.statement)
}
