package mysqlcdc

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"seikan/engine/record"
)

// The log has the values of ENUM and SET columns as numbers, so each row needs the members that its column had at its time. With
// binlog_row_metadata = FULL, the table map has them. Otherwise they are those in Column.Source, which follows the statements of the log.

func enumerated(c record.Column) bool {
	name, _, _ := strings.Cut(c.Source, "(")
	return name == "enum" || name == "set"
}

// sameMembers compares a column in the catalog, which has a question mark for each character outside utf8mb3, with one from the log.
func sameMembers(catalog, logged record.Column) bool {
	a, b := typeOf(catalog), typeOf(logged)
	return a.name == b.name && slices.EqualFunc(a.members, b.members, func(catalog, logged string) bool {
		return catalog == logged || catalog == catalogSpelling(logged)
	})
}

// catalogSpelling returns a member as the catalog shows it.
func catalogSpelling(member string) string {
	return strings.Map(func(r rune) rune {
		if r > 0xffff {
			return '?'
		}
		return r
	}, member)
}

// keepMembers gives a definition of the catalog the spelling of members that the log has given before.
func (d *definition) keepMembers(logged *record.Schema) {
	for i, c := range d.columns {
		if old := logged.Index(c.Name); old >= 0 && enumerated(c.Column) && sameMembers(c.Column, logged.Columns[old]) {
			d.columns[i].Source = logged.Columns[old].Source
		}
	}
}

// correctMembers gives tables the members of the catalog if the log from here on does not explain why the job has other ones: the change was
// not logged, or it is before a position that was saved in format 2 without it.
func (l *log) correctMembers(ctx context.Context, at offset) error {
	for _, t := range l.tables {
		if !slices.ContainsFunc(t.schema.Columns, enumerated) {
			continue
		}
		known, err := l.db.conn.Describe(ctx, t.schema.Path)
		if err != nil {
			return err
		}
		if known == nil {
			continue
		}
		differing := slices.DeleteFunc(known.Columns, func(c record.Column) bool {
			i := t.schema.Index(c.Name)
			return i < 0 || !enumerated(c) || !enumerated(t.schema.Columns[i]) || sameMembers(c, t.schema.Columns[i])
		})
		if len(differing) == 0 {
			continue
		}
		_, err = l.db.scoutAhead(ctx, at, func(st *statement) bool {
			differing = slices.DeleteFunc(differing, func(c record.Column) bool { return l.db.redefines(st, l.db.key(t.schema.Path), c.Name) })
			return len(differing) > 0
		})
		if err != nil {
			return err
		}
		d := definitionOf(t.schema)
		for _, c := range differing {
			old := &d.columns[t.schema.Index(c.Name)]
			now := column{Column: c, was: c.Name, generated: old.generated}
			now.changed = !l.db.keepsValues(*old, now, false)
			*old = now
		}
		if len(differing) > 0 {
			l.define(t, d, "", 0, true)
		}
	}
	return nil
}

// redefines reports whether a statement may give a column another definition.
func (db *database) redefines(st *statement, table record.TablePath, column string) bool {
	if !st.defines(table) || st.action != altersTable || st.moves != nil {
		return st.defines(table)
	}
	a := db.alterationOf(st)
	return a.err != nil || containsFold(a.dropped, column) || a.renamed[strings.ToLower(column)] != "" ||
		slices.ContainsFunc(a.declared, func(c declaration) bool { return strings.EqualFold(c.old, column) })
}

func unknownMember(number uint64, known []string) error {
	return fmt.Errorf("the log has member number %d of the ENUM or SET, and the job knows %d members for the time of this change; "+
		"run SET GLOBAL binlog_row_metadata = 'FULL' on the server if it has this setting, and submit the job again to copy the table again", number, len(known))
}
