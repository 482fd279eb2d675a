package mysqlcdc

import (
	"cmp"
	"context"
	"database/sql"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"seikan/engine/connector/framework/cdc"
	"seikan/engine/record"
)

// A foreign key acts only while it exists, so the job applies each statement to the keys that it knows, as with definitions.

var _ cdc.CascadingLog = (*database)(nil)

// ParentName implements cdc.CascadingLog.
func (db *database) ParentName(table record.TablePath) record.TablePath { return db.key(table) }

// ReadForeignKeys implements cdc.CascadingLog.
func (db *database) ReadForeignKeys(ctx context.Context, tables []*record.Schema) ([]cdc.ForeignKeys, error) {
	if !db.followsCascades {
		return nil, nil
	}
	all := make([]cdc.ForeignKeys, len(tables))
	err := db.conn.Do(ctx, func(ctx context.Context, conn *sql.Conn) (err error) {
		for i, t := range tables {
			if all[i].Keys, err = db.foreignKeys(ctx, conn, t.Path); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return all, nil
}

// foreignKeys returns those that a table has today, or none if it is missing or hidden.
func (db *database) foreignKeys(ctx context.Context, conn *sql.Conn, table record.TablePath) ([]cdc.ForeignKey, error) {
	ask := "SHOW CREATE TABLE " + sqlName(table) // MariaDB's catalog hides foreign keys from a user who may only select
	rows, err := query(ctx, conn, ask)
	if err = db.conn.Failed(err, ask); noSuchTable(err) || denied(err) {
		return nil, nil
	}
	if err != nil || len(rows) == 0 {
		return nil, err
	}
	return db.foreignKeysIn(table, rows[0][1]), nil
}

// foreignKeysIn returns the foreign keys in the result of SHOW CREATE TABLE.
func (db *database) foreignKeysIn(table record.TablePath, definition string) []cdc.ForeignKey {
	a := &alteration{db: db, st: &statement{tables: []record.TablePath{table}}}
	for line := range strings.Lines(definition) {
		if strings.HasPrefix(line, "  CONSTRAINT ") && strings.Contains(line, " FOREIGN KEY (") {
			t := scan(line, syntax{sqlMode: ansiQuotes})
			a.constraint(&t)
		}
	}
	return a.addedKeys
}

// references takes what follows REFERENCES, and returns the key without its name and columns.
func (a *alteration) references(t *tokens) cdc.ForeignKey {
	parent := record.TablePath{Table: t.next().text}
	if len(a.st.tables) > 0 {
		parent.Database = a.st.tables[0].Database
	}
	if t.accept(".") {
		parent = record.TablePath{Database: parent.Table, Table: t.next().text}
	}
	k := cdc.ForeignKey{Parent: a.db.key(parent)}
	for _, column := range t.list() {
		k.ParentColumns = append(k.ParentColumns, column.peek().text)
	}
	if t.accept("MATCH") {
		t.next()
	}
	for {
		action := &k.OnUpdate
		if t.phrase("ON", "DELETE") {
			action = &k.OnDelete
		} else if !t.phrase("ON", "UPDATE") {
			return k
		}
		switch {
		case t.accept("CASCADE"):
			*action = record.CascadeRows
		case t.phrase("SET", "NULL"):
			*action = record.SetNull
		default: // InnoDB treats SET DEFAULT like RESTRICT
			t.accept("SET", "NO")
			t.next()
		}
	}
}

// applyToForeignKeys returns the keys that a table has after the statement, or false if the statement does not say.
func (a *alteration) applyToForeignKeys(table string, before []cdc.ForeignKey) ([]cdc.ForeignKey, bool) {
	keys := slices.Clone(before)
	named := func(name string) func(cdc.ForeignKey) bool {
		return func(k cdc.ForeignKey) bool { return strings.EqualFold(k.Name, name) }
	}
	certain := a.err == nil && !slices.ContainsFunc(before, func(k cdc.ForeignKey) bool { return k.Doubtful })
	for _, name := range slices.Concat(a.droppedKeys, a.droppedConstraints) {
		unknown := len(before) > 0 && !slices.ContainsFunc(before, named(name)) // the server may generate other names
		certain = certain && !unknown
		keys = slices.DeleteFunc(keys, named(name))
	}
	for i := range keys {
		keys[i].Columns = a.newNames(keys[i].Columns)
	}
	for _, k := range a.addedKeys {
		certain = certain && len(k.ParentColumns) == len(k.Columns)
		switch {
		case k.Name != "" && slices.ContainsFunc(keys, named(k.Name)), k.Name == "" && slices.ContainsFunc(keys, k.Same):
			certain = false // IF NOT EXISTS, a duplicate, or the keys are newer than the statement
		case k.Name == "":
			k.Name = generatedName(table, slices.Concat(before, keys))
			fallthrough
		default:
			keys = append(keys, k)
		}
	}
	return keys, certain
}

// generatedName returns the name that InnoDB gives to the next foreign key of a table.
func generatedName(table string, keys []cdc.ForeignKey) string {
	prefix := table + "_ibfk_"
	last := 0
	for _, k := range keys {
		if n, err := strconv.Atoi(strings.TrimPrefix(k.Name, prefix)); err == nil {
			last = max(last, n)
		}
	}
	return fmt.Sprint(prefix, last+1)
}

// newNames returns the names that some columns have after the statement.
func (a *alteration) newNames(columns []string) []string {
	names := make([]string, len(columns))
	for i, name := range columns {
		names[i] = cmp.Or(a.renamed[strings.ToLower(name)], name)
		for _, c := range a.declared {
			if strings.EqualFold(c.old, name) {
				names[i] = c.name
			}
		}
	}
	return names
}

// followForeignKeys reports what a statement has done to the foreign keys of the job's tables. It is called after the
// statement's other events are queued.
func (l *log) followForeignKeys(ctx context.Context, st *statement) error {
	changesKeys := slices.Contains([]action{createsTable, altersTable, renamesTables, dropsTables}, st.action)
	if !l.followsCascades || !changesKeys {
		return nil
	}
	a := &alteration{}
	if (st.action == createsTable && st.like.Table == "") || st.action == altersTable {
		a = l.db.alterationOf(st)
	}
	for _, t := range l.tables {
		known, _ := cdc.ForeignKeysOf(t.schema) // the follower has read the missing ones
		keys, certain := l.ownKeysAfter(st, a, t, known.Keys)
		keys = withNewParents(keys, st, a)
		if !certain {
			var err error
			if keys, err = l.keysHere(ctx, t, keys); err != nil {
				return err
			}
		}
		if len(keys)+len(known.Keys) > 0 {
			known.Keys = keys
			l.setOptions(t, known.Options(t.schema))
		}
	}
	return l.watchAncestors(ctx)
}

// ownKeysAfter returns the keys of a table after a statement, without regard to changes of their parents. It returns false
// if the statement does not say.
func (l *log) ownKeysAfter(st *statement, a *alteration, t *table, before []cdc.ForeignKey) ([]cdc.ForeignKey, bool) {
	name := l.db.key(t.schema.Path)
	if !slices.Contains(st.tables, name) {
		return before, true
	}
	from, exists := st.origin(name)
	isEnforced := slices.Contains([]string{"innodb", ""}, factsOf(t.schema).Engine)
	isCleared := func(e cdc.Event) bool { return e.Kind == cdc.Cleared }
	switch {
	case !exists, st.action == dropsTables, !isEnforced:
		return nil, true
	case from != name:
		return before, false
	case name != st.tables[0], st.action == createsTable && !slices.ContainsFunc(l.queue, isCleared): // IF NOT EXISTS
		return before, true
	case st.action == createsTable:
		before = nil
	}
	return a.applyToForeignKeys(t.schema.Path.Table, before)
}

// withNewParents returns keys after a statement that may rename their parents, or columns of those.
func withNewParents(before []cdc.ForeignKey, st *statement, a *alteration) []cdc.ForeignKey {
	keys := slices.Clone(before)
	for i := range keys {
		k := &keys[i]
		if st.action == altersTable && k.Parent == st.tables[0] {
			k.ParentColumns = a.newNames(k.ParentColumns)
		}
		for _, m := range st.moves {
			if k.Parent == m.from {
				k.Parent = m.to
			}
		}
	}
	return keys
}

// keysHere returns the keys of a table behind the statement that was just read. If the catalog is ahead, it returns both
// those of the catalog and the presumed ones, as doubtful. The statement that has changed the table since leads here again.
func (l *log) keysHere(ctx context.Context, t *table, presumed []cdc.ForeignKey) ([]cdc.ForeignKey, error) {
	today, err := l.db.ReadForeignKeys(ctx, []*record.Schema{t.schema})
	if err != nil {
		return nil, err
	}
	keys := today[0].Keys
	changed := false
	here := offset{file: l.at.file, pos: l.at.pos, server: l.db.server()}
	_, err = l.db.scoutAhead(ctx, here, func(st *statement) bool {
		changed = st.defines(l.db.key(t.schema.Path))
		return !changed
	})
	if err != nil || !changed {
		return keys, err
	}
	for _, k := range presumed {
		if !slices.ContainsFunc(keys, k.Same) {
			keys = append(keys, k)
		}
	}
	for i := range keys {
		keys[i].Doubtful = true
	}
	return keys, nil
}

// setOptions gives a table other Options. Their event goes first, because the job opens the log again after a new definition.
func (l *log) setOptions(t *table, options map[string]string) {
	if maps.Equal(t.schema.Options, options) {
		return
	}
	after := *t.schema
	after.Options = options
	t.schema = &after
	l.reportBegin()
	first := 0
	for i, e := range slices.Backward(l.queue) {
		if e.Kind == cdc.Columns && e.Table == t.number {
			l.queue[i].Schema = t.schema
			return
		}
		if e.Kind == cdc.Begin {
			first = i + 1
		}
	}
	l.queue = slices.Insert(l.queue, first, cdc.Event{Kind: cdc.Columns, Table: t.number, Schema: t.schema, Adopted: true})
}

// reportUnknownCascades reports the tables that refer to one whose changes the job does not know.
func (l *log) reportUnknownCascades(parent *table) {
	name := l.db.key(parent.schema.Path)
	for _, t := range l.tables {
		known, _ := cdc.ForeignKeysOf(t.schema) // unknown ones are not followed
		if slices.ContainsFunc(known.Keys, func(k cdc.ForeignKey) bool { return k.Acts() && k.Parent == name }) {
			l.cascaded(t)
		}
	}
}

// cascaded reports that foreign keys may have changed rows of a table, once in each transaction.
func (l *log) cascaded(t *table) {
	if l.followsCascades && t.cascaded != l.epoch {
		t.cascaded = l.epoch
		l.report(cdc.Event{Kind: cdc.Cascaded, Table: t.number})
	}
}
