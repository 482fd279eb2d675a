package sink

import (
	"context"
	"crypto/sha256"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/sqltext"
	"seikan/engine/record"
)

// incompleteID identifies the table in that list.
func (s *sink) incompleteID() string {
	return fmt.Sprintf("%x", sha256.Sum256([]byte(s.Dialect.Table(s.Path))))
}

// design returns the design of the table on this server.
func (s *sink) design(ctx context.Context, conn *sql.Conn, defined *definitions) (*design, error) {
	known, err := s.collations(ctx, conn)
	if err != nil {
		return nil, err
	}
	if s, err = s.withTypesOf(ctx, conn); err != nil {
		return nil, err
	}
	s = s.withKeyTypes(defined)
	layout, warnings, err := s.layout(known)
	if err != nil {
		return nil, err
	}
	return newDesign(s, defined, layout, warnings), nil
}

// keyCharacters is the length that the texts of a foreign key share in MySQL if they have none. It leaves room for numbers in an index.
const keyCharacters = 700

// withKeyTypes returns a sink whose columns can be in the foreign keys and checks of the source. MySQL needs a length, and one collation on both sides.
func (s *sink) withKeyTypes(defined *definitions) *sink {
	at, stored := defined.at[s.Input.Table()]
	if !stored || defined.native(s) || s.Dialect.(dialect.Definer).Flavor() != sqltext.MySQL {
		return s
	}
	out, columns := *s, slices.Clone(s.Input.Columns)
	limit := func(name string, length int) {
		if i := s.inputIndex(name); i >= 0 {
			out.linkedColumns = append(slices.Clip(out.linkedColumns), i)
			if c := &columns[i]; c.Length == nil && !slices.Contains(s.Keys, i) {
				c.Length = new(int64(length))
			}
		}
	}
	for _, c := range defined.Tables[at].Clauses {
		if c.Kind == dialect.Enumeration {
			limit(c.Column, 63) // of a label in PostgreSQL
		}
	}
	for _, c := range defined.Tables[at].Checks { // the default collation would ignore case in them
		for _, t := range append(sqltext.Scan(c.Condition, defined.flavor), sqltext.Token{Text: c.Column}) {
			out.linkedColumns = append(slices.Clip(out.linkedColumns), s.inputIndex(t.Name()))
		}
	}
	for _, k := range defined.Tables[at].ForeignKeys {
		for _, name := range k.Columns {
			limit(name, keyCharacters/len(k.Columns))
		}
	}
	for _, k := range defined.referenced[at] {
		for _, name := range k.ParentColumns {
			limit(name, keyCharacters/len(k.Columns))
		}
	}
	out.Input = s.Input.WithColumns(columns)
	return &out
}

// createObjects creates or sets objects that do not exist, outside a transaction, and returns those that the database refuses.
func createObjects(ctx context.Context, conn *sql.Conn, d dialect.Dialect, objects []dialect.Object, table string) (leftOut []string, err error) {
	for _, o := range objects {
		var exists bool
		if o.Exists != "" {
			if err := conn.QueryRowContext(ctx, o.Exists).Scan(&exists); err != nil && d.Classify(err) != dialect.Permanent {
				return nil, dialect.Failed(d, err, o.Exists)
			}
		}
		if exists {
			continue
		}
		reason, err := refusal(ctx, conn, d, o.Statement(table))
		if err != nil {
			return nil, err
		}
		if reason != "" {
			leftOut = append(leftOut, o.About+": "+reason)
		}
	}
	return leftOut, nil
}

// prepareDefinitions creates what the missing tables need, such as types. What the database refuses is reported when the job ends.
func (j *joined) prepareDefinitions(ctx context.Context, conn *sql.Conn, log *slog.Logger) error {
	d := j.first.Dialect
	if j.defined.Load() {
		return nil
	}
	if err := j.checkApart(); err != nil {
		return err
	}
	defined, err := j.first.block.definitions(ctx)
	if err != nil {
		return err
	}
	infos, err := dialect.DescribeAll(ctx, conn, d, pathsOf(j.tables))
	if err == nil && slices.Contains(infos, nil) && defined.native(j.first) {
		_, err = createObjects(ctx, conn, d, defined.Before, "")
	}
	if err == nil {
		err = j.warnOfTriggers(ctx, conn, infos, log)
	}
	j.defined.Store(err == nil)
	return err
}

// warnOfTriggers names the triggers of the tables that exist.
func (j *joined) warnOfTriggers(ctx context.Context, conn *sql.Conn, infos []*dialect.TableInfo, log *slog.Logger) error {
	var paths []record.TablePath
	for i, info := range infos {
		if info != nil {
			paths = append(paths, j.tables[i].Path)
		}
	}
	if paths == nil {
		return nil
	}
	target, err := j.first.Dialect.(dialect.Definer).Define(ctx, conn, paths, false)
	if err != nil {
		return err
	}
	for i, t := range target.Tables {
		triggers := slices.DeleteFunc(t.LeftOut, func(about string) bool {
			return !strings.HasPrefix(about, "trigger ") && !strings.HasPrefix(about, "rule ")
		})
		if len(triggers) > 0 {
			log.Warn("the table has triggers, which may change the copied rows or other tables; disable them during the copy, or check the result with seikan verify",
				"table", paths[i].String(), "triggers", strings.Join(triggers, ", "))
		}
	}
	return nil
}

// emptyIfIncomplete deletes the rows of a table that an unfinished job has created, and reports whether it was one.
func (s *sink) emptyIfIncomplete(ctx context.Context, conn *sql.Conn) (bool, error) {
	listed, err := incompleteTables(ctx, conn, s.Dialect)
	if _, unfinished := listed[s.incompleteID()]; err != nil || !unfinished || !s.constraints {
		return false, err
	}
	if s.runLog != nil {
		s.runLog.Warn("an unfinished copy has created this table, which has no key; its rows are deleted and copied again", "table", s.table())
	}
	return true, dialect.ExecAll(ctx, conn, s.Dialect, s.Dialect.Truncate(s.Dialect.Table(s.Path)))
}

// createIncomplete creates the table without what follows the load, and lists it as incomplete.
func (s *sink) createIncomplete(ctx context.Context, conn *sql.Conn) error {
	d := s.Dialect
	defined, err := s.block.definitions(ctx)
	if err != nil {
		return err
	}
	g, err := s.design(ctx, conn, defined)
	if err != nil {
		return err
	}
	g.creating = true
	for _, o := range g.before {
		if err := dialect.ExecAll(ctx, conn, d, o.SQL); err != nil {
			return err
		}
	}
	if err := s.listIncomplete(ctx, conn, nil); err != nil {
		return err
	}
	if err := g.create(ctx, conn); err != nil {
		return err
	}
	if s.block.follows() { // the job may never end, so the table gets the indexes that it would get without create_constraints
		return g.add(ctx, conn, slices.DeleteFunc(g.indexes, func(a addition) bool {
			return g.native && !slices.ContainsFunc(s.Input.Constraints, func(k record.ConstraintKey) bool { return k.Name == a.name })
		}))
	}
	if g.flavor != sqltext.SQLite || defined.referenced[defined.at[s.Input.Table()]] == nil {
		return nil
	}
	// Its foreign keys are there from the start. If they are enforced, they need their unique indexes.
	return g.add(ctx, conn, slices.DeleteFunc(g.indexes, func(a addition) bool { return !strings.HasPrefix(a.statement, "CREATE UNIQUE") }))
}

// create creates the table with all parts or, if the database refuses that, with those that it takes.
func (g *design) create(ctx context.Context, conn *sql.Conn) error {
	s, d := g.s, g.s.Dialect
	reason, err := g.try(ctx, conn, g.parts, true)
	if err != nil || reason == "" {
		return err
	}
	if reason, err = g.try(ctx, conn, nil, false); err != nil {
		return err
	}
	var taken []tablePart
	var refused []string
	for i := 0; i < len(g.parts) && reason == ""; i++ { // otherwise the table itself is refused, which fails below
		why, err := g.try(ctx, conn, append(slices.Clip(taken), g.parts[i]), false)
		if err != nil {
			return err
		}
		if why == "" {
			taken = append(taken, g.parts[i])
		} else {
			refused = append(refused, g.parts[i].about+": "+why)
		}
	}
	statements, err := g.s.createStatements(ctx, conn, g.withoutIndexes(), taken)
	if err == nil {
		err = s.listIncomplete(ctx, conn, refused)
	}
	if err != nil {
		return err
	}
	return dialect.ExecAll(ctx, conn, d, statements...)
}

func (g *design) withoutIndexes() *dialect.Layout {
	return &dialect.Layout{Columns: g.layout.Columns, Key: g.layout.Key}
}

// try creates the table with some parts, and returns why the database refuses that. Without keep, it leaves no table.
func (g *design) try(ctx context.Context, conn *sql.Conn, parts []tablePart, keep bool) (reason string, _ error) {
	s, d := g.s, g.s.Dialect
	begin := []string{"SAVEPOINT seikan_create"}
	commit := []string{"RELEASE SAVEPOINT seikan_create"}
	undo := []string{"ROLLBACK TO SAVEPOINT seikan_create", "RELEASE SAVEPOINT seikan_create"}
	if !d.TransactionalDDL() {
		begin = nil
		commit = nil
		undo = nil
		if !keep { // after a kill, the table must not look finished
			s = s.staging("")
			undo = []string{"DROP TABLE IF EXISTS " + d.Table(s.Path)}
			begin = undo
		}
	}
	statements, err := s.createStatements(ctx, conn, g.withoutIndexes(), parts)
	if err == nil {
		err = dialect.ExecAll(ctx, conn, d, begin...)
	}
	if err != nil {
		return "", err
	}
	err = dialect.ExecAll(ctx, conn, d, statements...)
	var refused *dialect.StatementError
	switch kind := d.Classify(err); {
	case err == nil && keep:
		return "", dialect.ExecAll(ctx, conn, d, commit...)
	case errors.As(err, &refused) && (kind == dialect.Permanent || kind == dialect.RejectedRow):
		reason = refused.Error()
	case err != nil:
		return "", err
	}
	return reason, dialect.ExecAll(ctx, conn, d, undo...)
}

// openIncomplete creates the list, and keeps other jobs from dropping it until the transaction ends.
func openIncomplete(ctx context.Context, conn *sql.Conn, d dialect.Dialect) error {
	if err := (dialect.Replacement{Dialect: d}).Lock(ctx, conn, dialect.IncompleteList, true); err != nil {
		return err
	}
	return dialect.ExecAll(ctx, conn, d, "CREATE TABLE IF NOT EXISTS "+d.Quote(dialect.IncompleteList)+" (id VARCHAR(64) NOT NULL PRIMARY KEY, left_out TEXT)")
}

// listIncomplete lists the table, with the parts that the database has refused.
func (s *sink) listIncomplete(ctx context.Context, conn *sql.Conn, refused []string) error {
	d := s.Dialect
	notes, err := json.Marshal(refused)
	if err != nil {
		return err
	}
	insert := fmt.Sprintf("INSERT INTO %s (id, left_out) VALUES (%s, %s)%s", d.Quote(dialect.IncompleteList), d.Parameter(1), d.Parameter(2), d.Upsert([]string{"id"}, []string{"left_out"}))
	_, err = conn.ExecContext(ctx, insert, s.incompleteID(), string(notes))
	return dialect.Failed(d, err, insert)
}

// incompleteTables returns the refused parts of the listed tables by their IDs, or nil if there is no list.
func incompleteTables(ctx context.Context, conn *sql.Conn, d dialect.Dialect) (map[string][]string, error) {
	if info, err := d.Describe(ctx, conn, record.TablePath{Table: dialect.IncompleteList}); err != nil || info == nil {
		return nil, err
	}
	out := map[string][]string{}
	return out, dialect.Texts(ctx, conn, d, "SELECT id, left_out FROM "+d.Quote(dialect.IncompleteList), nil, func(row []string) {
		var refused []string
		if err := json.Unmarshal([]byte(row[1]), &refused); err != nil {
			refused = []string{row[1]}
		}
		out[row[0]] = refused
	})
}

// unlistIncomplete removes tables from the list, and drops that if it is empty.
func unlistIncomplete(ctx context.Context, conn *sql.Conn, d dialect.Dialect, sinks []*sink) error {
	list := d.Quote(dialect.IncompleteList)
	return dialect.InTransaction(ctx, context.WithoutCancel(ctx), conn, d, func(ctx context.Context) error {
		if err := (dialect.Replacement{Dialect: d}).Lock(ctx, conn, dialect.IncompleteList, false); err != nil {
			return err
		}
		for some := range slices.Chunk(sinks, 500) {
			remove := "DELETE FROM " + list + " WHERE id IN (''"
			for _, s := range some {
				remove += ", '" + s.incompleteID() + "'"
			}
			if err := dialect.ExecAll(ctx, conn, d, remove+")"); err != nil {
				return err
			}
		}
		rest, err := incompleteTables(ctx, conn, d)
		if err != nil || len(rest) > 0 {
			return err
		}
		_, err = refusal(ctx, conn, d, "DROP TABLE "+list) // in MySQL, that takes a separate privilege
		return err
	})
}
