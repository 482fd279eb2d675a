package mysqlcdc

import (
	"context"
	"errors"
	"slices"

	"seikan/engine/record"
)

// When another table takes the name of one of the job's, the statement does not say how it is defined. A second connection to the log finds
// that out: either no later statement has changed it, so that the catalog is right, or earlier statements have made it.

// scout visits the statements between two places of the log, until visit returns false. XA END comes with the tables of its transaction.
func (db *database) scout(ctx context.Context, from, to offset, visit func(st *statement) bool) error {
	if from.server == db.server() && from.compareFiles(to) >= 0 {
		return nil
	}
	l, err := db.openAt(ctx, from, nil, randomID)
	if err != nil {
		return err
	}
	defer l.Close()
	mapped, compound := map[record.TablePath]bool{}, false
	for first := true; first || l.at.compareFiles(to) < 0; first = false {
		e, err := l.awaitEvent()
		if err != nil {
			return err
		}
		l.advanceTo(e)
		switch e.kind {
		case rotateEvent:
			l.rotate(e)
		case gtidEvent, anonymousGTIDEvent, taggedGTIDEvent, mariaGTIDEvent:
			clear(mapped)
			compound = e.compound()
		case tableMapEvent:
			if _, path, _, err := tableOf(e.body); err == nil {
				mapped[db.key(path)] = true
			}
		case queryEvent, mariaQueryEvent:
			q, err := db.queryOf(ctx, e, compound)
			if err != nil {
				return err
			}
			compound = q.text == "BEGIN"
			st := db.parse(q)
			if st.verb == "XA" {
				for path := range mapped {
					st.tables = append(st.tables, path)
				}
			}
			if !visit(st) {
				return nil
			}
		}
	}
	return nil
}

// awaitEvent returns the next event. At the end of the log, that is a heartbeat.
func (l *log) awaitEvent() (*event, error) {
	e, err := l.in.next(readTimeout)
	if e == nil && err == nil {
		return nil, errors.New("the server has stopped sending its binary log")
	}
	return e, l.db.explain(err)
}

// scoutAhead visits the statements from a place to the end of the log, and returns that end.
func (db *database) scoutAhead(ctx context.Context, from offset, visit func(st *statement) bool) (offset, error) {
	text, err := db.End(ctx)
	if err != nil {
		return offset{}, err
	}
	end, err := parseOffset(text)
	if err != nil {
		return end, err
	}
	end.server = db.server()
	end.gtids = ""
	return end, db.scout(ctx, from, end, visit)
}

// scoutBack collects the wanted statements before a place, one more file of the log at a time, until found accepts them.
func (db *database) scoutBack(ctx context.Context, to offset, wanted func(st *statement) bool, found func(earlier []*statement) (bool, error)) error {
	files, err := db.files(ctx)
	if err != nil {
		return err
	}
	var earlier []*statement
	for _, file := range slices.Backward(files[:slices.Index(files, to.file)+1]) {
		from := offset{file: file, pos: 4, server: db.server()}
		var some []*statement
		err := db.scout(ctx, from, to, func(st *statement) bool {
			if wanted(st) {
				some = append(some, st)
			}
			return true
		})
		if err != nil {
			return err
		}
		earlier = append(some, earlier...)
		to = from
		if done, err := found(earlier); done || err != nil {
			return err
		}
	}
	return nil
}

// definitionHere returns the definition of a table of the job behind the statement that was just read, or nil if there is no way to know.
func (l *log) definitionHere(ctx context.Context, t *table, st *statement) (*definition, error) {
	here := offset{file: l.at.file, pos: l.at.pos, server: l.db.server()}
	name := l.db.key(t.schema.Path)
	today, err := l.db.unchangedSince(ctx, here, name)
	if err != nil {
		return nil, err
	}
	var d *definition
	if today != nil {
		d = definitionOf(today)
		d.keepMembers(t.schema)
		if !mayRename(t.schema, today) {
			return d, nil
		}
	}
	r := replay{log: l, here: here, table: t}
	err = l.db.scoutBack(ctx, here, func(st *statement) bool { return st.action != harmless && st.action != changesRows }, func(earlier []*statement) (bool, error) {
		if len(earlier) == 0 || earlier[len(earlier)-1].text != st.text {
			return true, nil // the log does not say where the statement ends
		}
		r.statements = earlier
		replayed, err := r.definition(ctx, name, len(earlier))
		if replayed != nil && (today == nil || slices.Equal(today.Names(), replayed.schema(today).Names())) {
			d = replayed
		}
		return replayed != nil, err
	})
	return d, err
}

// mayRename reports whether a table has both lost and gained names of columns.
func mayRename(before, after *record.Schema) bool {
	lacks := func(a, b *record.Schema) bool {
		return slices.ContainsFunc(a.Columns, func(c record.Column) bool { return b.Index(c.Name) < 0 })
	}
	return lacks(before, after) && lacks(after, before)
}

// unchangedSince returns the table that had a name at a place, as the catalog has it, or nil if it may have been changed since.
func (db *database) unchangedSince(ctx context.Context, from offset, name record.TablePath) (today *record.Schema, err error) {
	for renamed := true; renamed; {
		if today, err = db.describe(ctx, name); err != nil {
			return nil, err
		}
		changed := false
		renamed = false
		from, err = db.scoutAhead(ctx, from, func(st *statement) bool {
			changed = st.action != renamesTables && st.defines(name)
			for _, m := range st.moves {
				if m.from == name {
					name = m.to
					renamed = true
				}
			}
			return !changed
		})
		if changed || err != nil {
			return nil, err
		}
	}
	return today, nil
}

// replay derives definitions from earlier statements. The last one is that which the log has just read.
type replay struct {
	log        *log
	here       offset
	table      *table // whose definition is wanted
	statements []*statement
}

// definition returns that of a table after the first n statements, or nil.
func (r *replay) definition(ctx context.Context, name record.TablePath, n int) (*definition, error) {
	defines := func(st *statement) bool { return st.defines(name) }
	last := len(r.statements) - 1
	// If the last statement is read again, its other tables may have their new definitions already.
	if t := r.log.named[name]; t != nil && n <= last && !slices.ContainsFunc(r.statements[n:last], defines) && (t == r.table || !defines(r.statements[last])) {
		return definitionOf(t.schema), nil
	}
	for i, st := range slices.Backward(r.statements[:n]) {
		if !defines(st) {
			continue
		}
		from, exists := st.origin(name)
		switch {
		case st.action == createsTable && st.like.Table != "":
			return r.definition(ctx, st.like, i)
		case st.action == createsTable:
			d, _, err := r.log.db.created(ctx, st, r.here)
			return d, err
		case !exists, st.action != altersTable && st.action != renamesTables:
			return nil, nil
		}
		d, err := r.definition(ctx, from, i)
		if d != nil && st.action == altersTable && from == st.tables[0] && r.log.db.alterationOf(st).apply(d) != nil {
			d = nil
		}
		return d, err
	}
	return nil, nil
}

// created returns the table that a CREATE TABLE with columns defines, or nil if that is not understood.
func (db *database) created(ctx context.Context, st *statement, at offset) (*definition, *alteration, error) {
	d := &definition{storage: storage{Engine: "innodb"}}
	a := db.alterationOf(st)
	if a.charset == (charsetClause{}) && a.err == nil {
		var err error
		if d.Collation, err = db.defaultCollation(ctx, st.tables[0].Database, at); err != nil {
			return nil, a, err
		}
	}
	if a.apply(d) != nil || len(d.columns) == 0 {
		return nil, a, nil
	}
	for i, c := range d.columns {
		d.columns[i].was = c.Name
	}
	return d, a, nil
}

// defaultCollation returns that of a database at a place in the log, or "" if it may have been changed since.
func (db *database) defaultCollation(ctx context.Context, name string, at offset) (string, error) {
	rows, err := db.rows(ctx, "SELECT default_collation_name FROM information_schema.schemata WHERE schema_name = ?", name)
	changed := false
	if err == nil {
		_, err = db.scoutAhead(ctx, at, func(st *statement) bool {
			changed = ((st.action == altersDatabase && !st.conditional) || st.action == dropsDatabase) && st.tables[0].Database == name
			return !changed
		})
	}
	if err != nil || changed || len(rows) == 0 {
		return "", err
	}
	return rows[0][0], nil
}
