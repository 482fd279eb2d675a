package postgrescdc

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	"seikan/engine/connector/framework/cdc"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/clock"
	"seikan/engine/foundation/retry"
	"seikan/engine/record"
)

// The receiver compares the definitions of the tables with the catalog. The catalog is ahead of the log, so a difference is reported only
// when the log has been read up to where it ended after that query.

const (
	minPollInterval     = 2 * time.Second // at least; the queries take at most one pollShare of the time
	pollShare           = 20
	maxSingleQueries    = 20                     // for single tables, after which one for all tables is cheaper
	visibilityDelay     = 200 * time.Millisecond // a commit is in the log a moment before other sessions see it
	gapReminderInterval = time.Minute            // of a gap, which a resync does not close
)

// tracked is a table of the stream.
type tracked struct {
	definition
	entry *entry                      // the newest one; nil if the table does not exist
	sees  func(*cdc.Transaction) bool // whether its query has seen a transaction
	dirty bool                        // definition or entry have changed since they were compared
	due   lsn                         // where their difference is reported; 0 if there is none
	// newest is a transaction that the definition has and the entry may lack, or nil.
	newest *cdc.Transaction
	failed lsn // the transaction for which Broken was last reported
}

// watcher is the part of a receiver that knows the tables.
type watcher struct {
	tables  []tracked
	byName  map[[2]string]int // schema and table
	byOID   map[uint32]int
	poll    time.Time // of the next query for all tables
	singles int       // queries for one table since the last one
	pending bool      // a table is dirty
	due     lsn       // the first place at which a table is due; 0 if none is
}

// track reads the definitions of the tables.
func (r *receiver) track(tables []*record.Schema) error {
	r.tables = make([]tracked, len(tables))
	r.byName = map[[2]string]int{}
	r.byOID = map[uint32]int{}
	for i, t := range tables {
		r.tables[i].schema = t
		r.tables[i].dirty = true
		r.byName[[2]string{t.Path.Schema, t.Path.Table}] = i
	}
	if err := r.query(0, len(tables)); err != nil {
		return err
	}
	for i, t := range tables {
		r.tables[i].definition = r.s.db.definitionOf(t, r.tables[i].entry)
		if !r.tables[i].Gone {
			r.byOID[r.tables[i].OID] = i
		}
	}
	return nil
}

// query reads the entries of a range of the tables.
func (r *receiver) query(from, to int) error {
	began, tables := time.Now(), r.tables[from:to]
	schemas := make([]*record.Schema, len(tables))
	for i := range tables {
		schemas[i] = tables[i].schema
	}
	entries, snapshot, err := r.s.catalog.entries(r.s.ctx, schemas)
	r.singles++
	if len(tables) == len(r.tables) {
		r.poll = time.Now().Add(max(minPollInterval, pollShare*time.Since(began)))
		r.singles = 0
	}
	if err != nil || len(tables) == 0 {
		return err
	}
	sees, err := r.s.db.Contains(snapshot)
	for i, e := range entries {
		t := &tables[i]
		t.sees = sees
		if !reflect.DeepEqual(t.entry, e) || (t.due == 0 && r.s.db.reminderDue(t.schema)) {
			t.entry = e
			t.dirty = true
		}
		r.pending = r.pending || t.dirty
	}
	return err
}

// refresh makes the entry of a table at least as new as the current transaction.
func (r *receiver) refresh(table int) error {
	t := &r.tables[table]
	current := &cdc.Transaction{Number: uint64(r.xid)}
	for began, pause := time.Now(), time.Duration(0); !t.sees(current); pause = 2*pause + time.Millisecond {
		if time.Since(began) > visibilityDelay { // it waits for a synchronous standby
			t.newest = current
			t.dirty = true
			t.due = 0
			return nil
		}
		from, to := table, table+1
		if r.singles >= maxSingleQueries {
			from, to = 0, len(r.tables)
		}
		if err := errors.Join(clock.Sleep(r.s.ctx, pause), r.query(from, to)); err != nil {
			return err
		}
	}
	return nil
}

// compare is called between transactions. It polls the catalog, and reports the differences that the log has reached.
func (r *receiver) compare() error {
	if r.s.recheck.Swap(false) || time.Now().After(r.poll) {
		if err := r.query(0, len(r.tables)); err != nil {
			return err
		}
	}
	if r.pending {
		if err := r.schedule(); err != nil {
			return err
		}
	}
	if r.due == 0 || r.at < r.due {
		return nil
	}
	r.due = 0
	for i := range r.tables {
		switch t := &r.tables[i]; {
		case t.due == 0:
		case t.due <= r.at:
			if err := r.catchUp(i); err != nil {
				return err
			}
		case r.due == 0 || t.due < r.due:
			r.due = t.due
		}
	}
	return nil
}

// schedule decides where the differences of the dirty tables are reported.
func (r *receiver) schedule() error {
	var end lsn
	r.pending = false
	for i := range r.tables {
		t := &r.tables[i]
		if !t.dirty {
			continue
		}
		t.due = 0
		if t.newest != nil && !t.sees(t.newest) { // the entry is older than the definition
			continue
		}
		t.dirty = false
		t.newest = nil
		removed, err := r.s.db.unpublish(r.s.ctx, t.schema, t.entry)
		if removed {
			err = r.query(i, i+1)
		}
		if err != nil {
			return err
		}
		e := t.entry
		logIsComplete := e == nil || e.unidentified() || (e.Publication.Member != "" && len(r.s.db.gaps(t.schema, e)) == 0)
		if logIsComplete && !t.atCatalog(e, nil).leadsFrom(t.definition) {
			continue
		}
		if end == 0 {
			at, err := r.s.db.End(r.s.ctx)
			if err != nil {
				return err
			}
			if end, err = parseLSN(at); err != nil {
				return err
			}
		}
		t.due = end
		if r.due == 0 {
			r.due = end
		}
	}
	return nil
}

// catchUp reports what distinguishes a table from its entry.
func (r *receiver) catchUp(table int) error {
	t, db := &r.tables[table], r.s.db
	t.due = 0
	e := t.entry
	if e == nil {
		return r.report(table, t.atCatalog(nil, nil))
	}
	gaps := slices.DeleteFunc(db.gaps(t.schema, e), func(g gap) bool { return !g.inLog && !db.mirror })
	if e.unidentified() { // the table is deferred, so only its snapshot matters
		gaps = slices.DeleteFunc(gaps, func(g gap) bool { return g.inLog })
	} else if e.Publication.Member == "" && len(gaps) == 0 {
		t.Member = unpublished
		err := db.conn.Do(r.s.ctx, func(ctx context.Context, conn *sql.Conn) error {
			_, err := db.publish(ctx, conn, []*record.Schema{t.schema})
			return err
		})
		switch {
		case err == nil:
			return r.query(table, table+1)
		case !retry.IsPermanent(err):
			return err
		}
		gaps = append(gaps, gap{text: fmt.Sprintf("the log lacks the changes of table %s", quoted(t.schema.Path.Schema, t.schema.Path.Table)), help: err.Error()})
	}
	if len(gaps) > 0 && (db.mirror || (e.Publication.Member == "" && !t.isTable(e.OID))) {
		r.add(cdc.Event{Kind: cdc.Broken, Table: table, Err: advice.AboutSetup(errors.New(gaps[0].String()))})
		return nil
	}
	if len(gaps) > 0 && db.mayRemind(t.schema) {
		r.add(cdc.Event{Kind: cdc.Altered, Table: table, Effect: cdc.Adds | cdc.Removes, Statement: gaps[0].String()})
	}
	empty, err := r.emptyPartitions(t)
	if err != nil {
		return err
	}
	return r.report(table, t.atCatalog(e, empty))
}

// mayRemind reports whether a gap of a table has not been reported lately. Each report ends a section of the log, and the next one finds
// the gap again.
func (db *database) mayRemind(t *record.Schema) bool {
	last, reported := db.reported.Load(t.Table())
	return !reported || time.Since(last.(time.Time)) > gapReminderInterval
}

// reminderDue reports whether a table has had a gap, which is to be reported again if it is still there.
func (db *database) reminderDue(t *record.Schema) bool {
	_, reported := db.reported.Load(t.Table())
	return reported && db.mayRemind(t)
}

// emptyPartitions returns the new partitions of a table that have no rows.
func (r *receiver) emptyPartitions(t *tracked) (map[uint32]bool, error) {
	var oids []string
	for _, p := range t.entry.Parts {
		if _, known := t.part(p.OID); !known && p.File != 0 && p.Link != "" {
			oids = append(oids, fmt.Sprint(p.OID))
		}
	}
	empty := map[uint32]bool{}
	if len(oids) == 0 {
		return empty, nil
	}
	return empty, r.s.catalog.query(r.s.ctx, "SELECT oid FROM unnest($1::oid[]) oid WHERE pg_relation_size(oid) = 0", []string{textArray(oids)}, func(row [][]byte) error {
		var oid uint32
		_, err := fmt.Sscan(string(row[0]), &oid)
		empty[oid] = true
		return err
	})
}

// report makes a change the definition of a table from here on.
func (r *receiver) report(table int, c *change) error {
	t := &r.tables[table]
	if !c.leadsFrom(t.definition) {
		return nil
	}
	if c.Member != "" && c.Member != unpublished && c.Member != t.Member && c.effect != 0 { // a copy must wait for changes that the log lacks
		if err := r.s.db.conn.Do(r.s.ctx, r.s.db.awaitOlderTransactions); err != nil {
			return err
		}
	}
	if r.inTransaction {
		c.Since = r.position
	}
	c.schema = c.stored()
	if len(c.steps) > 0 {
		c.schema.Version++
	}
	if r.byOID[t.OID] == table {
		delete(r.byOID, t.OID)
	}
	if former := r.relations[t.OID]; former != nil && former.table == table && c.OID != t.OID {
		former.table = -1 // it has lost the name, even if the log does not describe it again
	}
	t.definition = c.definition
	if !t.Gone {
		r.byOID[t.OID] = table
	}
	t.dirty = true
	r.pending = true
	r.add(cdc.Event{Kind: cdc.Columns, Table: table, Schema: c.schema, Changes: c.steps, Effect: c.effect, Adopted: true,
		Statement: strings.Join(c.reasons, "; "), HidesRenames: len(c.renamed) > 0, Renamed: c.renamed})
	return nil
}

// repeats reports whether the log is before the place in a transaction at which the definition of a table begins.
func (r *receiver) repeats(table int) bool {
	since := r.tables[table].Since
	return since.Commit == r.position.Commit && r.position.Changes < since.Changes
}

// relation learns the columns of a table. The message comes before its first row, and again after each change.
func (r *receiver) relation(id uint32, rel *relation) error {
	k := &knownRelation{relation: rel, table: -1}
	r.relations[id] = k
	r.described = id
	table, named := r.byName[[2]string{rel.schema, rel.name}]
	if !named {
		if table, named = r.byOID[id]; !named {
			return nil
		}
		if err := r.refresh(table); err != nil {
			return err
		}
		if e := r.tables[table].entry; e == nil || e.OID != id { // it has not got its name back
			return r.catchUp(table)
		}
	}
	k.table = table
	if !r.repeats(table) {
		if err := r.redefine(id, k); err != nil || k.err != nil {
			return err
		}
	}
	if k.layout, k.err = layoutOf(r.tables[table].definition, rel, r.s.text); k.err == nil {
		r.chunk.described = append(r.chunk.described, described{event: len(r.chunk.events), table: table, layout: k.layout})
	}
	return nil
}

// redefine gives a table the columns of a relation.
func (r *receiver) redefine(id uint32, k *knownRelation) error {
	t := &r.tables[k.table]
	if err := r.refresh(k.table); err != nil {
		return err
	}
	types := map[typeID]*dataType{}
	for i := 0; t.entry != nil && i < len(t.entry.Attributes); i++ {
		a := &t.entry.Attributes[i]
		types[typeID{a.Type, a.Modifier}] = a.typ
	}
	if slices.ContainsFunc(k.columns, func(c relationColumn) bool { return types[typeID{c.oid, c.modifier}] == nil }) {
		for _, c := range k.columns {
			types[typeID{c.oid, c.modifier}] = nil
		}
		if err := r.s.catalog.types(r.s.ctx, types); err != nil {
			return err
		}
	}
	c, err := t.atRelation(id, k.relation, types, t.entry)
	k.err = err
	if err != nil {
		return nil
	}
	return r.report(k.table, c)
}

// partition notes that a partition has rows in the target. It may be gone before the catalog is read again.
func (r *receiver) partition(table int, oid uint32) error {
	t := &r.tables[table]
	at, known := t.part(oid)
	if known || (t.entry != nil && t.entry.Kind != "p") {
		return nil
	}
	c := &change{definition: t.definition}
	c.Parts = slices.Insert(slices.Clone(c.Parts), at, storage{OID: oid, File: oid, Link: unlinked})
	return r.report(table, c)
}

// truncated takes the new files of a table that the current transaction has truncated, so that they are not taken for another statement.
func (r *receiver) truncated(table int) error {
	t := &r.tables[table]
	if err := r.refresh(table); err != nil || t.entry == nil || r.repeats(table) {
		return err
	}
	e := t.entry
	isAltered := func(c columnFacts) bool {
		a := e.attribute(c.Number)
		return a == nil || a.Stamp != c.Stamp
	}
	if (e.Kind != "p" && e.Publication.ByTable) || e.Last != t.Last || slices.ContainsFunc(t.Columns, isAltered) {
		return nil
	}
	c := &change{definition: t.definition}
	c.Parts = slices.Clone(c.Parts)
	for _, p := range t.entry.Parts {
		if at, known := c.part(p.OID); known && p.Changed == r.xid {
			c.Parts[at].File = p.File
			c.Parts[at].Toast = p.Toast
		}
	}
	return r.report(table, c)
}

// checkLabels notes that a row has a value that its enum no longer has. It may have been added and renamed between two queries.
func (r *receiver) checkLabels(k *knownRelation, row [][]byte) error {
	t := &r.tables[k.table]
	unknown := func(i int) bool {
		a := t.entry.attribute(t.Columns[i].Number)
		return row[i] != nil && a != nil && a.Type == t.Columns[i].Type && !a.typ.labels[string(row[i])]
	}
	if t.Doubt != "" || !slices.ContainsFunc(k.layout.enums, unknown) {
		return nil
	}
	if err := r.refresh(k.table); err != nil || !slices.ContainsFunc(k.layout.enums, unknown) {
		return err
	}
	c := &change{definition: t.definition}
	c.Doubt = "a value of an enum was renamed"
	return r.report(k.table, c)
}
