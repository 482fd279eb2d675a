package postgrescdc

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/record"
)

// publication says which tables the log has for a job. It never has all tables of the database: in one without a key, the statements of
// applications would fail.
type publication struct {
	name string
	own  bool // Seikan creates it, and adds tables
	// exclusive indicates that it is known to exist only for the job's slot.
	exclusive bool
}

// createdMark is the line in the comment of a publication that Seikan has created. Releases before 0.5.0 wrote none.
const createdMark = "Created by Seikan"

// statement returns the one that adds tables to the publication, which exists or not.
func (p publication) statement(exists bool, tables []*record.Schema) string {
	names := make([]string, len(tables))
	for i, t := range tables {
		// ONLY leaves out inheriting tables, which the job does not follow and which may have no replica identity. Partitions stay in.
		names[i] = "ONLY " + quoted(t.Path.Schema, t.Path.Table)
	}
	if exists {
		return "ALTER PUBLICATION " + quoted(p.name) + " ADD TABLE " + strings.Join(names, ", ")
	}
	members := ""
	if len(names) > 0 {
		members = " FOR TABLE " + strings.Join(names, ", ")
	}
	return "CREATE PUBLICATION " + quoted(p.name) + members + " WITH (publish_via_partition_root = true)"
}

// ownsPublication reports whether the user may change the publication, or would own it because it does not exist yet.
func (db *database) ownsPublication(ctx context.Context, conn *sql.Conn) (owns bool, err error) {
	err = db.queryValue(ctx, conn, &owns, "SELECT count(*) = 0 FROM pg_publication WHERE pubname = $1 AND NOT pg_has_role(pubowner, 'USAGE')", db.publication.name)
	return owns, err
}

// wouldBlock is the message for a table that must not be published, and the reason.
const wouldBlock = "publishing table %s would make UPDATE and DELETE on it fail: %s"

// publish makes the publication contain the tables, unless that would block applications. late reports whether tables were added to an existing one.
func (db *database) publish(ctx context.Context, conn *sql.Conn, tables []*record.Schema) (late bool, err error) {
	entries, err := db.entries(ctx, tables)
	if err != nil {
		return false, err
	}
	var lacking []*record.Schema
	var theirs []*entry
	exists := true
	for i, e := range entries {
		if e == nil {
			continue
		}
		exists = e.Publication.Exists
		if e.Publication.Member == "" && !e.unidentified() {
			lacking = append(lacking, tables[i])
			theirs = append(theirs, e)
		}
	}
	if len(lacking) == 0 && exists {
		return false, nil
	}
	identities, err := db.identities(ctx, conn, theirs)
	if err != nil {
		return false, err
	}
	for i, t := range lacking {
		if h := hazardOf(identities[i]); h != nil {
			return false, retry.Permanent(advice.AboutSetup(fmt.Errorf(wouldBlock+"; %s",
				quoted(t.Path.Schema, t.Path.Table), h.reason, h.help)))
		}
	}
	statement := db.publication.statement(exists, lacking)
	if !db.publication.own {
		return false, retry.Permanent(advice.AboutSetup(fmt.Errorf("publication %s lacks tables of the job, "+
			"and publication.autocreate.mode is disabled; %s", db.publication.name, statement)))
	}
	_, err = conn.ExecContext(ctx, statement)
	var denied *pgconn.PgError
	if errors.As(err, &denied) && denied.Code == "42501" {
		return false, retry.Permanent(advice.AboutSetup(fmt.Errorf("the user may not publish tables; an administrator can do so: "+
			"%s", statement)))
	}
	if err != nil || exists {
		return exists, db.conn.Failed(err, statement)
	}
	return false, db.setComment(ctx, conn, []string{createdMark})
}

// noteMembers replaces the tables that were planned before they were published by copies that have this fact.
func (db *database) noteMembers(ctx context.Context, tables []*record.Schema) error {
	entries, err := db.entries(ctx, tables)
	for i, e := range entries {
		if d := db.definitionOf(tables[i], e); e != nil && !d.Assumed && d.Member == "" {
			d.join(e)
			tables[i] = d.stored()
		}
	}
	return err
}
