package schema

import (
	"context"
	"database/sql"
	"fmt"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/sqltext"
)

// A job that follows changes copies a renamed table again, and leaves the old one in the target. Except in MySQL, the name of an index
// must be unique among all tables, so the old table holds the names that the new one needs. So does the source of a table that
// is copied under another name within its schema.

// renamed reports whether the job gives the table another name than it has in the source.
func (g *design) renamed() bool {
	return !strings.EqualFold(g.table.Path.Table, g.table.Input.Path.Table)
}

// substitute returns an index under a name that begins with that of its table. It returns false if the index needs no other name, or if the
// source uses that one, too.
func (g *design) substitute(a addition) (addition, bool) {
	name := dialect.IndexName(g.table.Dialect, g.table.Path.Table, a.name)
	used := slices.ContainsFunc(g.source.Indexes, func(i dialect.Index) bool { return i.Name == name })
	mayBeTaken := g.defined.follows || g.renamed()
	if !a.index || !mayBeTaken || g.traits().IndexNamesPerTable || used {
		return a, false
	}
	out := a
	out.name = name
	out.constraint = withName(a.constraint, g.flavor, a.name, g.table.Dialect.Quote(name))
	out.statement = withName(a.statement, g.flavor, a.name, g.table.Dialect.Quote(name))
	return out, true
}

// substituteKey is substitute for the key with which a renamed table is created.
func (g *design) substituteKey(part tablePart) (tablePart, bool) {
	other, possible := g.substitute(addition{name: part.keyName, constraint: part.key, statement: part.keyIndex, index: true})
	part.key, part.keyIndex = other.constraint, other.statement
	return part, possible && part.keyName != "" && part.line == "" && g.renamed()
}

// withName replaces the name in the definition of an index or a constraint.
func withName(definition string, flavor sqltext.Flavor, name, quoted string) string {
	tokens := sqltext.Scan(definition, flavor)
	for i, t := range tokens {
		if t.Name() == name && tokens.At(i-1).Is("INDEX", "CONSTRAINT") {
			return definition[:t.Start] + quoted + definition[t.End:]
		}
	}
	return definition
}

// withoutSubstituted returns the additions that the table does not have under a substitute name, and notes the others.
func (g *design) withoutSubstituted(ctx context.Context, conn *sql.Conn, additions []addition) ([]addition, error) {
	var has map[memberName]bool
	var out []addition
	for _, a := range additions {
		other, possible := g.substitute(a)
		if possible && has == nil {
			var err error
			if has, err = g.table.namesInTarget(ctx, conn); err != nil {
				return nil, err
			}
		}
		if possible && has[other.memberName()] && !has[a.memberName()] {
			g.noteSubstitute(a, other)
			continue
		}
		out = append(out, a)
	}
	return out, nil
}

// addSubstitute adds a refused index under another name, and reports whether the database has accepted that.
func (g *design) addSubstitute(ctx context.Context, conn *sql.Conn, a addition) (bool, error) {
	other, possible := g.substitute(a)
	if !possible {
		return false, nil
	}
	reason, err := g.refusal(ctx, conn, g.statement(other))
	if err != nil || reason != "" {
		return false, err
	}
	g.noteSubstitute(a, other)
	return true, nil
}

// noteSubstitute notes the other name as a difference, unless the job has asked for another name of the table.
func (g *design) noteSubstitute(a, other addition) {
	if g.renamed() {
		return
	}
	const format = "the name of %s: it was taken, as by a table from before a rename, so the index is called %s"
	d := Omitted(fmt.Sprintf(format, a.about, other.name))
	d.Remedy = "drop the table that has the name, and rename the index"
	g.leftOut = append(g.leftOut, d)
}
