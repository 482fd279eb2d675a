package postgrescdc

import (
	"context"
	"database/sql"
	"slices"

	"seikan/engine/connector/framework/cdc"
	"seikan/engine/foundation/retry"
	"seikan/engine/record"
)

// With keyless-tables = follow, the replica identity of a table decides how its rows are found: by a key, by all columns, or not
// at all. In the last case, the publication must not have the table, and package cdc defers it. So it does with an unlogged table.

// unidentifiedKey is in the options of a schema whose facts are Unidentified. Its value is an obstacle.
const unidentifiedKey = "pg_catalog.unidentified"

// obstacle is why a table is deferred. Checkpoints store the values.
type obstacle string

const (
	noIdentity  obstacle = "true"
	notLogged   obstacle = "unlogged"
	noGenerated obstacle = "generated"
)

var obstacleTexts = map[obstacle]string{
	noIdentity:  "it has no usable replica identity; to follow it, give it a primary key or REPLICA IDENTITY FULL",
	notLogged:   cdc.UnloggedTable,
	noGenerated: "the log lacks its generated columns; to follow it, give it a primary key without them",
}

// Unfollowable implements cdc.Deferrer.
func (db *database) Unfollowable(t *record.Schema) string {
	return obstacleTexts[obstacle(t.Options[unidentifiedKey])]
}

// keyIndex returns the unique index that stands in for the primary key, or nil. The log must have its columns for old rows.
func (e *entry) keyIndex() *index {
	if !e.adaptable || slices.ContainsFunc(e.Indexes, func(x index) bool { return x.Primary }) {
		return nil
	}
	isFull := slices.ContainsFunc(e.Parts, func(p part) bool { return p.OID == e.OID && p.Full })
	mayBeNull := func(number int) bool {
		a := e.attribute(number)
		return a == nil || !a.NotNull || !a.sent()
	}
	for i, x := range e.Indexes {
		if (x.Identity || isFull) && x.Unique && !x.Deferred && !slices.ContainsFunc(x.Columns, mayBeNull) {
			return &e.Indexes[i]
		}
	}
	return nil
}

// unidentified reports whether the job must defer the table. e may be nil.
func (e *entry) unidentified() bool { return e != nil && e.obstacle() != "" }

// obstacle returns why the job must defer the table, or "".
func (e *entry) obstacle() obstacle {
	if e.defersUnlogged && e.unlogged() {
		return notLogged
	}
	if !e.adaptable {
		return ""
	}
	key := e.columnsOf(e.keyIndex())
	if at := slices.IndexFunc(e.Indexes, func(x index) bool { return x.Primary }); at >= 0 {
		key = e.columnsOf(&e.Indexes[at])
	}
	lacksIdentity := func(p part) bool {
		hasRows := p.File != 0
		return !p.Full && (key == nil || (hasRows && !p.Indexed))
	}
	switch {
	case e.unobtainable(key) != "":
		return noGenerated
	case slices.ContainsFunc(e.Parts, lacksIdentity):
		return noIdentity
	}
	return ""
}

// unlogged reports whether the log lacks the changes of the table or of one of its partitions.
func (e *entry) unlogged() bool {
	return slices.ContainsFunc(e.Parts, func(p part) bool { return !p.Logged })
}

// columnsOf returns the columns of an index without expressions, which may be nil.
func (e *entry) columnsOf(x *index) (names []string) {
	for i := 0; x != nil && i < len(x.Columns); i++ {
		names = append(names, e.attribute(x.Columns[i]).Name)
	}
	return names
}

// keyColumns implements jdbcsource.CaptureOptions.KeyIndex.
func (db *database) keyColumns(ctx context.Context, t *record.Schema) ([]string, error) {
	entries, err := db.entries(ctx, []*record.Schema{t})
	if err != nil || entries[0] == nil {
		return nil, err
	}
	return entries[0].columnsOf(entries[0].keyIndex()), nil
}

// unpublish removes a table that has lost its replica identity from the job's own publication, because the server rejects
// UPDATE and DELETE on it until then. It reports whether it has done so.
func (db *database) unpublish(ctx context.Context, t *record.Schema, e *entry) (removed bool, _ error) {
	if !e.unidentified() || !e.Publication.ByTable || !db.publication.own {
		return false, nil
	}
	statement := "ALTER PUBLICATION " + quoted(db.publication.name) + " DROP TABLE ONLY " + quoted(t.Path.Schema, t.Path.Table)
	err := db.conn.Do(ctx, func(ctx context.Context, conn *sql.Conn) error { return db.exec(ctx, conn, statement) })
	if !retry.IsPermanent(err) {
		return err == nil, err
	}
	if db.log != nil {
		db.log.Warn("a published table has no replica identity, so UPDATE and DELETE on it may fail",
			"table", t.Table(), "error", err, "help", statement)
	}
	return false, nil
}

var _ cdc.Deferrer = (*database)(nil)
