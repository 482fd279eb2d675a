package postgrescdc

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
)

// release drops the slot and the publication of a canceled job, so that the server does not keep its log for nobody. They stay if the job
// can be restored, if an administrator manages them, or if another job has taken them over.
func (db *database) release(ctx context.Context, saved bool) error {
	var err error
	switch {
	case saved:
		err = errors.New("the job has a savepoint")
	case db.keep || !db.publication.own:
		err = errors.New("the job does not manage its slot")
	default:
		err = db.conn.Do(ctx, db.drop)
	}
	if err != nil {
		return fmt.Errorf("%w; the server keeps its log until you run SELECT pg_drop_replication_slot(%s)", err, literal(db.slot))
	}
	return nil
}

// retained says what stays on the server while the job can be restored, and how to drop what release would.
func (db *database) retained() string {
	drop := fmt.Sprintf("SELECT pg_drop_replication_slot(%s);", literal(db.slot))
	if db.publication.own && db.publication.name == db.slot {
		drop += " DROP PUBLICATION IF EXISTS " + quoted(db.publication.name) + ";"
	}
	return fmt.Sprintf("PostgreSQL keeps its WAL for replication slot %s until then. To abandon the job, run in the source database: %s", db.slot, drop)
}

func (db *database) drop(ctx context.Context, conn *sql.Conn) error {
	owns, err := db.ownsPublication(ctx, conn)
	if err != nil {
		return err
	}
	owner, _, err := db.owner(ctx, conn)
	if err != nil || owns && owner.job != db.job { // a job cannot mark a publication of somebody else
		return err
	}
	if err := db.remove(ctx, conn); err != nil || !owns || db.publication.name != db.slot { // one with a name of its own may have other readers
		return err
	}
	return db.exec(ctx, conn, "DROP PUBLICATION "+quoted(db.publication.name))
}
