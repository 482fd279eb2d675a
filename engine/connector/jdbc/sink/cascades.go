package sink

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/record"
)

// A row may name foreign keys that have changed other rows in the source, see record.Cascade. Such a row is a step of its
// own, or shares one with deletes that name the same keys. The writer first finds all rows that the keys reach, and then
// changes them. If the target has some of the keys itself, the statements find less to do.

const (
	// parentsPerStatement limits the parent rows whose children one statement changes.
	parentsPerStatement = 100
	// maxUpdateDepth is the number of levels through which InnoDB cascades.
	maxUpdateDepth = 15
)

// AppliesCascades implements plugin.RuleChecker.
func (j *joined) AppliesCascades() bool {
	return j.first.Dialect.Abilities().Native != nil
}

// tieCascades ties the waiting tables to those that their cascades reach, and returns the latter.
func (w *writer) tieCascades() (reached []*tableWriter) {
	var seen map[*record.Cascade]bool
	var tie func(parent *tableWriter, keys []*record.Cascade)
	tie = func(parent *tableWriter, keys []*record.Cascade) {
		for _, k := range keys {
			if seen[k] {
				continue
			}
			if seen == nil {
				seen = map[*record.Cascade]bool{}
			}
			seen[k] = true
			child := w.tableOf(k.Table)
			if child == nil { // cascade.follow fails
				continue
			}
			hasForeignKeys := (parent.link != nil && parent.link.hasForeignKeys) || (child.link != nil && child.link.hasForeignKeys)
			w.joinLinks(parent, child)
			parent.link.hasForeignKeys = hasForeignKeys
			reached = append(reached, child)
			tie(child, k.Next)
		}
	}
	for _, a := range w.arrivals {
		for i := range a.batch.Notes {
			tie(a.table, a.batch.Notes[i].Cascades)
		}
	}
	return reached
}

// tableOf returns the writer of an input table, or nil.
func (w *writer) tableOf(input string) *tableWriter {
	if w.byInput == nil {
		w.byInput = map[string]*tableWriter{}
		for _, t := range w.tables {
			w.byInput[t.s.Input.Table()] = t
		}
	}
	return w.byInput[input]
}

// cascade has the statements for the cascades of one step, from the parents down.
type cascade struct {
	w          *writer
	statements []cascadeStatement
	deleted    map[deletedParent]bool // ends cycles of rows
}

type cascadeStatement struct {
	table *tableWriter
	text  string
	args  []any
}

type deletedParent struct {
	key    *record.Cascade
	values string
}

// keyUpdate has the values of the parent columns of a key. after is nil if the row is deleted.
type keyUpdate struct{ before, after []any }

// writeCascading writes a step whose rows name foreign keys. Children are deleted before their parents, and updated after.
func (u *unit) writeCascading(ctx context.Context, s *step) error {
	c := &cascade{w: u.writer, deleted: map[deletedParent]bool{}}
	for _, k := range s.cascades {
		if err := c.follow(ctx, k, u.parentsOf(s, k), 0); err != nil {
			return err
		}
	}
	if s.deletes {
		slices.Reverse(c.statements)
		if err := c.run(ctx); err != nil {
			return err
		}
		return u.writeStep(ctx, s)
	}
	if err := u.writeStep(ctx, s); err != nil {
		return err
	}
	return c.run(ctx)
}

// parentsOf returns the values to which a key refers in the rows of a step. A row with an invalid value is left out, because
// the step rejects it.
func (u *unit) parentsOf(s *step, k *record.Cascade) (parents []keyUpdate) {
	for _, p := range s.spans {
		a := u.arrivals[p.arrival]
		columns := columnsOf(a.batch.Schema, k.ParentColumns)
		for row := p.from; row < p.to && columns != nil; row++ {
			values, err := a.table.values(a.batch, row, columns)
			parent := keyUpdate{before: values}
			if !s.deletes {
				if err != nil || row == 0 || a.batch.Note(row).Unpaired {
					continue
				}
				parent.after = values
				parent.before, err = a.table.values(a.batch, row-1, columns)
			}
			if err == nil {
				parents = append(parents, parent)
			}
		}
	}
	return parents
}

// columnsOf returns the places of some columns, or nil if one is missing.
func columnsOf(t *record.Schema, names []string) []int {
	places := make([]int, len(names))
	for i, name := range names {
		if places[i] = t.Index(name); places[i] < 0 {
			return nil
		}
	}
	return places
}

// follow adds the statements by which a key acts on the children of some parents, which are all deleted or all updated.
func (c *cascade) follow(ctx context.Context, k *record.Cascade, parents []keyUpdate, depth int) error {
	parents = slices.DeleteFunc(parents, func(p keyUpdate) bool { return slices.Contains(p.before, nil) || c.wasDeleted(k, p) })
	if len(parents) == 0 {
		return nil
	}
	deleted := parents[0].after == nil
	if k.Action(deleted) == "" || (!deleted && depth > maxUpdateDepth) {
		return nil
	}
	child := c.w.tableOf(k.Table)
	if child == nil || columnsOf(child.s.Input, k.Columns) == nil {
		const text = "a foreign key has changed rows of table %s, which the writer lacks or has with other columns"
		return retry.Permanent(fmt.Errorf(text, k.Table))
	}
	size := parentsPerStatement
	if !deleted { // each has other new values
		size = 1
	}
	for some := range slices.Chunk(parents, size) {
		if err := c.act(ctx, k, child, some, depth); err != nil {
			return err
		}
	}
	return nil
}

// wasDeleted reports whether a key has been followed for a deleted parent, and remembers that it has.
func (c *cascade) wasDeleted(k *record.Cascade, p keyUpdate) bool {
	if p.after != nil {
		return false
	}
	parent := deletedParent{k, fmt.Sprintf("%#v", p.before)}
	known := c.deleted[parent]
	c.deleted[parent] = true
	return known
}

// act adds the statement of a key for some parents, and follows the keys that refer to the changed rows.
func (c *cascade) act(ctx context.Context, k *record.Cascade, child *tableWriter, parents []keyUpdate, depth int) error {
	s := child.s
	columns := columnsOf(s.Input, k.Columns)
	if err := child.doubtSpellings(ctx, columns); err != nil {
		return inTable(child, err)
	}
	action := k.Action(parents[0].after == nil)
	removes := parents[0].after == nil && action == record.CascadeRows
	assigned := parents[0].after
	if action == record.SetNull {
		assigned = make([]any, len(columns))
	}
	var before []any
	for _, p := range parents {
		before = append(before, p.before...)
	}
	where := func(earlier int) string {
		terms := make([]string, len(parents))
		for i := range parents {
			terms[i] = s.equals(columns, earlier+i*len(columns), " AND ")
		}
		return " WHERE " + strings.Join(terms, " OR ")
	}
	tables, err := child.rowTables(ctx)
	if err != nil {
		return inTable(child, err)
	}
	for _, table := range tables {
		statement := cascadeStatement{child, "DELETE FROM " + table + where(0), before}
		if !removes {
			statement.text = "UPDATE " + table + " SET " + s.equals(columns, 0, ", ") + where(len(columns))
			statement.args = slices.Concat(assigned, before)
		}
		c.statements = append(c.statements, statement)
	}
	for _, next := range k.Next {
		changesKey := slices.ContainsFunc(next.ParentColumns, func(name string) bool { return slices.Contains(k.Columns, name) })
		if next.Action(removes) == "" || (!removes && !changesKey) {
			continue
		}
		changed, err := child.selectKeys(ctx, tables, next.ParentColumns, where(0), before)
		if err != nil {
			return inTable(child, err)
		}
		for i := 0; i < len(changed) && !removes; i++ {
			changed[i].after = withAssigned(changed[i].before, next.ParentColumns, k.Columns, assigned)
		}
		if err := c.follow(ctx, next, changed, depth+1); err != nil {
			return err
		}
	}
	return nil
}

// doubtSpellings handles a foreign key whose texts the source may take for equal although the target tells them apart, such as abc and
// ABC. No statement finds exactly the rows that it has changed. So the engine compares the table, or else the job reports the column.
func (w *tableWriter) doubtSpellings(ctx context.Context, columns []int) error {
	s := w.s
	for _, i := range columns {
		in := s.Input.Columns[i]
		if !mayMissSpellings(in, s.Existing(i)) || slices.Contains(w.doubtedColumns, in.Name) {
			continue
		}
		if w.task.Suspect != nil {
			w.task.Suspect(s.Input.Table())
			return nil
		}
		info, err := w.d.Describe(ctx, w.conn, w.target().Path) // only tables that have had rows are described
		if err != nil || info == nil {
			return err
		}
		w.doubtedColumns = append(w.doubtedColumns, in.Name)
		if mayMissSpellings(in, s.StoredColumn(info, i)) {
			w.task.Report(missedSpellings(s.Input.Table(), in.Name))
		}
	}
	return nil
}

// mayMissSpellings reports whether a column of the input may be compared more loosely than the stored one, which may be nil.
func mayMissSpellings(in record.Column, stored *record.Column) bool {
	return strings.HasSuffix(in.Collation, "_ci") && (stored == nil || stored.Collation != in.Collation)
}

func missedSpellings(table, column string) report.Difference {
	return report.Difference{
		Code:   report.ChangesMissed,
		Origin: report.Predicted,
		Strict: report.PassesStrict,
		Table:  table,
		Column: column,
		Cause:  "a foreign key that ignores case has acted in the source, so the target may have missed rows that spell their parent differently",
		Remedy: "verify the table, and resync it if it differs",
	}
}

// withAssigned returns the values of some columns after an assignment to others, of which some are the same.
func withAssigned(values []any, columns, assignedColumns []string, assigned []any) []any {
	out := slices.Clone(values)
	for i, name := range columns {
		if at := slices.Index(assignedColumns, name); at >= 0 {
			out[i] = assigned[at]
		}
	}
	return out
}

// rowTables returns the quoted names of the tables that may have rows of the input: the target, and its staging tables.
func (w *tableWriter) rowTables(ctx context.Context) (tables []string, _ error) {
	if w.holder != nil {
		tables = append(tables, w.d.Table(w.holder.s.Path))
	}
	if !w.stages() || w.stager.direct {
		return append(tables, w.target().Rows()), nil
	}
	paths := []record.TablePath{w.target().Path, w.stager.staging.Path}
	infos, err := dialect.DescribeAll(ctx, w.conn, w.d, paths)
	if err != nil {
		return nil, err
	}
	for i, s := range []*sink{w.target(), w.stager.staging} {
		if infos[i] != nil {
			tables = append(tables, s.Rows())
		}
	}
	return tables, nil
}

// selectKeys returns some columns of the rows that a WHERE clause selects, as arguments for other statements.
func (w *tableWriter) selectKeys(
	ctx context.Context, tables, names []string, where string, args []any,
) (out []keyUpdate, _ error) {
	columns := columnsOf(w.s.Input, names)
	if columns == nil {
		return nil, retry.Permanent(fmt.Errorf("a foreign key refers to columns that the input lacks: %q", names))
	}
	for _, table := range tables {
		query := "SELECT " + strings.Join(dialect.QuoteAll(w.d, w.s.Names(columns)), ", ") + " FROM " + table + where
		err := dialect.ScanWith(ctx, w.conn, w.d, query, args, func(row []any) {
			values := make([]any, len(row))
			for i, value := range row {
				values[i] = asArgument(value, w.s.Input.Columns[columns[i]].Type.Kind)
			}
			out = append(out, keyUpdate{before: values})
		})
		if err != nil {
			return nil, err
		}
	}
	return out, nil
}

// asArgument returns a value of a query with the type of its column. MySQL's driver gives bytes for most types, which the
// server would compare without their collation, or as floating-point numbers.
func asArgument(value any, kind record.Kind) any {
	text, isBytes := value.([]byte)
	if !isBytes || kind == record.Bytes {
		return value
	}
	if n, err := strconv.ParseInt(string(text), 10, 64); err == nil && kind.Integer() {
		return n
	}
	return string(text)
}

func (c *cascade) run(ctx context.Context) error {
	for _, s := range c.statements {
		if _, err := c.w.conn.ExecContext(ctx, s.text, s.args...); err != nil {
			return inTable(s.table, dialect.Failed(c.w.d, err, s.text))
		}
	}
	return nil
}
