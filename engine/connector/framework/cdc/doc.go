// Package cdc copies tables and then follows their changes in the database's log. A connector such as MySQL-CDC
// supplies a [Database] with its [Log], and a [Capture] that reads the tables.
//
// Tables are read while they change, in pieces with a snapshot each, and the log is read from before the first
// snapshot. A change in the log is left out if the snapshot of the piece with its row contains its transaction. That
// needs no locks, and each change arrives once (pieces.go).
//
// Start reading at cdc.go, which has the interfaces, then enumerator.go and session.go. The code uses these terms:
//
//   - A section is a stretch of the log, read as one split for all tables. It ends where something changes that all
//     nodes must know, such as the columns of a table. The enumerator then makes the next section (nextsection.go).
//   - A follower reads one section (follower.go), over one connection at a time (session.go). The next
//     section may take over the connection (keptlog.go).
//   - A window holds the rows of all tables between two positions in the log (collector.go).
//   - An incident is something that the log cannot express as rows, such as TRUNCATE (incidents.go). It changes the
//     state of its table (tablestate.go).
//   - A table departs when the job no longer has its name, and may join again under another one (rename.go).
//   - A held table keeps its old columns, because a schema change waits for approval (holds.go).
//   - A table without a catalog grows when its rows need other columns (growth.go).
//   - A cascade is a change by a foreign key that the log lacks. The targets repeat it (cascades.go).
//   - Shards are tables with one target. A key that one of them removes is searched for in the others (shards.go).
//   - A pass copies a table again, page by page, while the log is read (pages.go).
//   - A reload reads a table without a key again, while the log waits. A deferred table gets no changes, and is reloaded at the
//     cutover (reload.go).
//   - A swap is a reload into a staging target, which then replaces the old one (swap.go). It repairs the tables whose targets
//     only append (appended.go).
//
// The package must never confirm an offset to the database before a completed checkpoint contains it, and never leave
// a target different from its source without reporting the table, unless an option asks for that. The JSON names of
// progress, section, positionToken and tableSplit are stored in checkpoints and must not change.
package cdc
