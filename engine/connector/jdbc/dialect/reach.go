package dialect

import (
	"context"
	"database/sql"
	"fmt"
	"slices"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/record"
)

// Cycles of foreign keys have chains of any length, and a dense schema has very many. Beyond these limits, chains are cut.
const (
	maxChainLength = 6
	maxChains      = 32
)

// Reach describes how a deletion in one of some tables can change rows of other tables, by the actions of foreign keys.
type Reach struct {
	d      Dialect
	tables []record.TablePath
	into   map[int][]ForeignKey      // by the index of the parent
	hidden map[record.TablePath]bool // the outside tables of which the user cannot read all rows
}

// Relative is a table that has rows in common with another one, because one is a partition of the other.
type Relative struct {
	Path record.TablePath
	Of   int // index of the other table
}

// ReadReach reads the enforced foreign keys that refer to the tables. If the user may not read a referring table, the attempt
// aborts an open transaction of PostgreSQL.
func ReadReach(ctx context.Context, conn *sql.Conn, d Dialect, tables []record.TablePath) (*Reach, error) {
	r := &Reach{d: d, tables: tables, into: map[int][]ForeignKey{}, hidden: map[record.TablePath]bool{}}
	if d.Abilities().Native == nil {
		return r, nil
	}
	if err := r.readKeys(ctx, conn); err != nil {
		return nil, err
	}
	for _, keys := range r.into {
		for _, k := range keys {
			if k.From != Outside || !k.Acts() || r.hidden[k.ChildPath] {
				continue
			}
			hidden, err := hidesRows(ctx, conn, d, k)
			if err != nil {
				return nil, err
			}
			r.hidden[k.ChildPath] = hidden
		}
	}
	return r, nil
}

// readKeys counts a key that refers to a Relative as one that refers to the table.
func (r *Reach) readKeys(ctx context.Context, conn *sql.Conn) (err error) {
	var relatives []Relative
	if d := r.d.Abilities().ObjectRelational; d != nil {
		if relatives, err = d.ReferencedRelatives(ctx, conn, r.tables); err != nil {
			return err
		}
	}
	paths := slices.Clone(r.tables)
	for _, relative := range relatives {
		paths = append(paths, relative.Path)
	}
	keys, err := r.d.Abilities().Native.ForeignKeys(ctx, conn, paths)
	for _, k := range keys {
		if k.From >= len(r.tables) {
			k.From = Outside
		}
		if k.To != Outside && k.To < len(r.tables) {
			r.into[k.To] = append(r.into[k.To], k)
		}
		for _, relative := range relatives {
			if relative.Path == k.ParentPath {
				k.To = relative.Of
				r.into[k.To] = append(r.into[k.To], k)
			}
		}
	}
	return err
}

// hidesRows reports whether the action of a key may change rows that the user cannot read.
func hidesRows(ctx context.Context, conn *sql.Conn, d Dialect, k ForeignKey) (bool, error) {
	err := Scan(ctx, conn, d, referringRows(d, k)+" AND 1 = 0", func([]any) {})
	if retry.IsPermanent(err) {
		return true, nil
	}
	security := d.Abilities().RowSecurity
	if err != nil || security == nil {
		return false, err
	}
	hidden, err := security.RowsHiddenInAll(ctx, conn, []record.TablePath{k.ChildPath})
	return hidden[0], err
}

// referringRows returns the query for the rows of a key's child that refer to any row.
func referringRows(d Dialect, k ForeignKey) string {
	return "SELECT 1 FROM " + d.Table(k.ChildPath) + " WHERE " + strings.Join(QuoteAll(d, k.Columns), " IS NOT NULL AND ") + " IS NOT NULL"
}

// Chain is one way in which rows of another table depend on the rows of a table.
type Chain struct {
	// Key is the foreign key of the other table.
	Key ForeignKey
	// Condition selects those rows. It names their table without an alias.
	Condition string
	// Direct indicates that Key refers to the table itself.
	Direct bool
	// Hidden indicates that the user cannot read the other table, so Condition assumes that it refers to every row.
	Hidden bool
	// Cut indicates that Condition follows only the first keys. It may select too many rows, and fewer once others are deleted.
	Cut bool
}

// route is the start of a chain.
type route struct {
	keys    []ForeignKey
	table   int      // whose rows the keys change
	updated []string // the columns that change there; nil if the rows are deleted
}

// follow returns the route after one more key, or false if the key does not act on the change.
func (from route) follow(k ForeignKey) (route, bool) {
	next := route{keys: append(slices.Clip(from.keys), k), table: k.From, updated: k.Columns}
	if from.updated != nil {
		isUpdated := func(name string) bool {
			return slices.ContainsFunc(from.updated, func(other string) bool { return strings.EqualFold(name, other) })
		}
		return next, changesRows(k.OnUpdate) && slices.ContainsFunc(k.ParentColumns, isUpdated)
	}
	if k.OnDelete == "CASCADE" {
		next.updated = nil
	}
	return next, changesRows(k.OnDelete)
}

// Chains returns the ways in which a deletion in a table changes outside tables.
func (r *Reach) Chains(table int) (chains []Chain) {
	if len(r.hidden) == 0 { // no outside table has a key that acts
		return nil
	}
	for queue := []route{{table: table}}; len(queue) > 0; queue = queue[1:] {
		for _, k := range r.into[queue[0].table] {
			next, acts := queue[0].follow(k)
			if !acts {
				continue
			}
			if k.From == Outside {
				chains = append(chains, r.chain(table, queue[0].keys, k))
				continue
			}
			exits := r.exits(next, map[*ForeignKey]bool{})
			if len(exits) > 0 && len(next.keys) < maxChainLength && len(chains)+len(queue) < maxChains {
				queue = append(queue, next)
				continue
			}
			for _, exit := range exits {
				chains = append(chains, r.cutChain(table, next.keys, exit))
			}
		}
	}
	return chains
}

// exits returns the keys of outside tables to which a route may lead. seen has the keys that were followed, with true if
// they have deleted rows.
func (r *Reach) exits(from route, seen map[*ForeignKey]bool) (exits []ForeignKey) {
	keys := r.into[from.table]
	for i, k := range keys {
		next, acts := from.follow(k)
		deletes := next.updated == nil
		hasDeleted, followed := seen[&keys[i]]
		if isNew := !followed || (deletes && !hasDeleted); !acts || !isNew {
			continue
		}
		seen[&keys[i]] = deletes
		if k.From == Outside {
			exits = append(exits, k)
		} else {
			exits = append(exits, r.exits(next, seen)...)
		}
	}
	return exits
}

// References returns a direct Chain for each key that refers to a table, whatever its child and its action.
func (r *Reach) References(table int) (chains []Chain) {
	for _, k := range r.into[table] {
		chains = append(chains, r.chain(table, nil, k))
	}
	return chains
}

// Guards returns the References that a deletion must be checked against if it may neither change another row nor be refused.
// It leaves out a key that only refuses if the user cannot read its table. Like ReadReach, it must not run in a transaction.
func (r *Reach) Guards(ctx context.Context, conn *sql.Conn, table int) (chains []Chain, _ error) {
	for _, k := range r.into[table] {
		hidden, err := hidesRows(ctx, conn, r.d, k)
		switch {
		case err != nil:
			return nil, err
		case !hidden:
			chains = append(chains, r.chain(table, nil, k))
		case k.ActsOnDelete():
			chains = append(chains, Chain{Key: k, Direct: true, Hidden: true, Condition: r.referenced(table, "", nil)})
		}
	}
	return chains, nil
}

func (r *Reach) chain(table int, via []ForeignKey, last ForeignKey) Chain {
	c := Chain{Key: last, Direct: len(via) == 0, Hidden: r.hidden[last.ChildPath]}
	if !c.Hidden {
		via = append(slices.Clip(via), last)
	}
	c.Condition = r.referenced(table, r.d.Table(r.tables[table]), via)
	return c
}

func (r *Reach) cutChain(table int, via []ForeignKey, exit ForeignKey) Chain {
	c := Chain{Key: exit, Hidden: r.hidden[exit.ChildPath], Cut: true}
	c.Condition = r.referenced(table, r.d.Table(r.tables[table]), via)
	if !c.Hidden {
		c.Condition = "(EXISTS (" + referringRows(r.d, exit) + ") AND " + c.Condition + ")"
	}
	return c
}

// referenced returns the condition that a row refers to that of parent by the first key, another to this row by the second, and so on.
func (r *Reach) referenced(table int, parent string, keys []ForeignKey) string {
	if len(keys) == 0 {
		return "(1 = 1)"
	}
	d, k := r.d, keys[0]
	child, alias := d.Table(k.ChildPath), fmt.Sprint("seikan_child", len(keys))
	terms := []string{r.referenced(table, alias, keys[1:])}
	if k.From == table { // MySQL reads the table of a DELETE only through a materialized subquery
		child = fmt.Sprintf("(SELECT DISTINCT %s FROM %s %s WHERE %s)", strings.Join(QuoteAll(d, k.Columns), ", "), child, alias, terms[0])
		terms = nil
	}
	for i, name := range k.Columns { // SQLite takes the collation from the left side, and a foreign key has that of its parent
		terms = append(terms, parent+"."+d.Quote(k.ParentColumns[i])+" = "+alias+"."+d.Quote(name))
	}
	return "EXISTS (SELECT 1 FROM " + child + " " + alias + " WHERE " + strings.Join(terms, " AND ") + ")"
}

// FindChain returns the first chain that selects one of some rows, or nil. rows is a table's name and a WHERE clause without OR.
func FindChain(ctx context.Context, conn *sql.Conn, d Dialect, chains []Chain, rows string, args ...any) (*Chain, error) {
	for _, c := range chains {
		found := false
		err := ScanWith(ctx, conn, d, d.First("SELECT 1 FROM "+rows+" AND "+c.Condition, 1), args, func([]any) { found = true })
		if err != nil {
			return nil, err
		}
		if found {
			return &c, nil
		}
	}
	return nil, nil
}

// CheckChains returns a permanent error if FindChain finds a chain.
func CheckChains(ctx context.Context, conn *sql.Conn, d Dialect, chains []Chain, rows string, args ...any) error {
	c, err := FindChain(ctx, conn, d, chains, rows, args...)
	if c == nil {
		return err
	}
	return retry.Permanent(advice.Errorf("the rows are not deleted, because %s", c.Obstacle()))
}

// Obstacle says why the rows of the chain are not deleted, and how to allow that.
func (c Chain) Obstacle() *advice.Message {
	child, parent := advice.Plain(c.Key.ChildPath), advice.Plain(c.Key.ParentPath)
	if c.Hidden {
		return advice.New("table %s has a foreign key to %s, and the user cannot see which of its rows would change; "+
			"let the user read all of them, or drop the foreign key", child, parent)
	}
	return advice.New("rows of table %s depend on them by its foreign key to %s; "+
		"in the target, delete or change the referring rows, or drop the foreign key", child, parent)
}

// VerifyReach fails if deleting the old rows would change a table that the moves do not replace. stepwise indicates that
// foreign keys act before the new rows are there, so that a cascade also passes through rows that are about to get another parent.
func (m Moves) VerifyReach(ctx context.Context, conn *sql.Conn, stepwise bool) error {
	if !m.Replace {
		return nil
	}
	d := m.Dialect
	paths := make([]record.TablePath, len(m.Tables))
	for i, t := range m.Tables {
		paths[i] = t.To
	}
	reach, err := ReadReach(ctx, conn, d, paths)
	if err != nil {
		return err
	}
	for i, t := range m.Tables {
		chains := slices.DeleteFunc(reach.Chains(i), func(c Chain) bool { return !c.Direct && !stepwise })
		rows := Only(d, t.To, t.Info) + t.Missing(d)
		if t.Key == nil {
			rows += " WHERE 1 = 1"
		}
		if err := CheckChains(ctx, conn, d, chains, rows); err != nil {
			return err
		}
	}
	return nil
}
