package dialect

import (
	"context"
	"database/sql"
	"fmt"
	"log/slog"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/sqltext"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/record"
)

// Outside stands for the index of a table that is not among those that were asked for.
const Outside = -1

// ForeignKey is a foreign key from or to one of some tables.
type ForeignKey struct {
	sqltext.Reference
	Name                  string
	From, To              int // indexes of the child and the parent among the tables, or Outside
	ChildPath, ParentPath record.TablePath
	OfPartition           bool // it is declared on partitions of the child
}

// Acts reports whether the database changes rows of the child when rows of the parent are deleted or updated.
func (k ForeignKey) Acts() bool { return changesRows(k.OnDelete) || changesRows(k.OnUpdate) }

// ActsOnDelete reports whether the database changes rows of the child when rows of the parent are deleted.
func (k ForeignKey) ActsOnDelete() bool { return changesRows(k.OnDelete) }

func changesRows(action string) bool { return action != "" && action != "RESTRICT" }

// Violation describes the rows that violate a foreign key which the database does not enforce.
type Violation struct {
	Text        string
	FromOutside bool // only the parent is among the tables
}

// Move takes the rows of a staging table to their table.
type Move struct {
	Index    int // of To, as in ForeignKey
	From, To record.TablePath
	Info     *TableInfo // of To
	Columns  []string
	Key      []string // rows with the same values in these columns are updated; nil if all are inserted
}

// Moves are those of tables that refer to each other.
type Moves struct {
	Dialect     Dialect
	Tables      []Move
	Replace     bool         // the staged rows replace all old ones
	ForeignKeys []ForeignKey // from and to the tables
	Log         *slog.Logger
}

// ReplacingMove returns the move that gives the rows of a table all stored columns of the staged ones, by its first key.
func ReplacingMove(from, to record.TablePath, info *TableInfo) Move {
	m := Move{From: from, To: to, Info: info, Columns: slices.DeleteFunc(info.Schema.Names(), func(c string) bool { return slices.Contains(info.Generated, c) })}
	if keys := KeysOf(info.Schema); len(keys) > 0 {
		m.Key = keys[0]
	}
	return m
}

// Updated returns the columns that an existing row takes from the staged one. They include texts in the key, because keys that the table
// takes for equal may differ, as in case.
func (m Move) Updated() []string {
	return slices.DeleteFunc(slices.Clone(m.Columns), func(c string) bool {
		i := m.Info.Schema.Index(c)
		return slices.Contains(m.Key, c) && (i < 0 || m.Info.Schema.Columns[i].Type.Kind != record.String)
	})
}

// Insert returns the statement that copies the staged rows. It ends with a condition, which an upsert may follow.
func (m Move) Insert(d Dialect) string {
	renamed := make([]string, len(m.Columns)) // so that the names in an upsert are those of the table
	for i, c := range m.Columns {
		renamed[i] = fmt.Sprintf("%s AS seikan_%d", d.Quote(c), i)
	}
	return fmt.Sprintf("INSERT INTO %s (%s)%s SELECT * FROM (SELECT %s FROM %s) seikan WHERE 1 = 1",
		d.Table(m.To), strings.Join(QuoteAll(d, m.Columns), ", "), d.Overriding(), strings.Join(renamed, ", "), d.Table(m.From))
}

// Upsert returns Insert with the dialect's clause for rows whose key exists.
func (m Move) Upsert(d Dialect) string {
	if m.Key == nil {
		return m.Insert(d)
	}
	return m.Insert(d) + d.Upsert(m.Key, m.Updated())
}

// Missing returns the WHERE clause for the old rows whose key is not staged, or "" for all rows if there is no key.
func (m Move) Missing(d Dialect) string {
	if m.Key == nil {
		return ""
	}
	return " WHERE " + lacks(d, d.Table(m.From), m.Key, d.Table(m.To), m.Key)
}

// lacks returns the condition that a table has no row with the values of the outer row.
func lacks(d Dialect, table string, columns []string, outer string, outerColumns []string) string {
	same := make([]string, len(columns))
	for i, c := range columns {
		same[i] = "seikan_p." + d.Quote(c) + " = " + outer + "." + d.Quote(outerColumns[i])
	}
	return "NOT EXISTS (SELECT 1 FROM " + table + " seikan_p WHERE " + strings.Join(same, " AND ") + ")"
}

// Verify fails if a row would violate one of the chosen foreign keys after the moves.
func (m Moves) Verify(ctx context.Context, conn *sql.Conn, chosen func(ForeignKey) bool) error {
	d, moves := m.Dialect, map[int]Move{}
	for _, t := range m.Tables {
		moves[t.Index] = t
	}
	for _, k := range m.ForeignKeys {
		child, movesChild := moves[k.From]
		parent, movesParent := moves[k.To]
		if !chosen(k) || (!movesChild && !(movesParent && m.Replace)) {
			continue
		}
		if !movesChild {
			child.From = k.ChildPath
		}
		parents := []string{d.Table(k.ParentPath), d.Table(parent.From)}
		switch {
		case !movesParent:
			parents = parents[:1]
		case m.Replace && !movesChild && k.Acts() && parent.Key != nil && !slices.Equal(parent.Key, k.ParentColumns): // a row with another key is deleted first
			parents = []string{"(SELECT * FROM " + d.Table(parent.From) + " seikan_n WHERE NOT " +
				lacks(d, d.Table(parent.To), slices.Concat(parent.Key, k.ParentColumns), "seikan_n", slices.Concat(parent.Key, k.ParentColumns)) + ")"}
		case m.Replace:
			parents = parents[1:]
		}
		if err := m.findOrphan(ctx, conn, k, child.From, parents, movesChild); err != nil {
			return err
		}
	}
	return nil
}

func (m Moves) findOrphan(ctx context.Context, conn *sql.Conn, k ForeignKey, child record.TablePath, parents []string, isNew bool) error {
	d := m.Dialect
	var conditions []string
	for _, c := range k.Columns {
		conditions = append(conditions, "seikan_c."+d.Quote(c)+" IS NOT NULL")
	}
	for _, p := range parents {
		conditions = append(conditions, lacks(d, p, k.ParentColumns, "seikan_c", k.Columns))
	}
	query := fmt.Sprintf("SELECT %s FROM %s seikan_c WHERE %s", strings.Join(QuoteAll(d, k.Columns), ", "), d.Table(child), strings.Join(conditions, " AND "))
	var values []string
	err := Scan(ctx, conn, d, d.First(query, 1), func(row []any) {
		for _, v := range row {
			if text, ok := v.([]byte); ok {
				v = string(text)
			}
			values = append(values, fmt.Sprint(v))
		}
	})
	if err != nil || values == nil {
		return err
	}
	row := advice.New("row of table %s with (%s) = (%s)",
		advice.Plain(k.ChildPath), advice.Plain(strings.Join(k.Columns, ", ")), advice.Value(strings.Join(values, ", ")))
	key := strings.TrimSpace("foreign key " + k.Name)
	if isNew {
		return retry.Permanent(advice.Errorf("a new %s violates the %s: table %s lacks that key; copy that table too, "+
			"or correct the source", row, advice.Plain(key), advice.Plain(k.ParentPath)))
	}
	return retry.Permanent(advice.Errorf("a %s refers by the %s to a row that the new data of table %s lacks, "+
		"and the job changes no other table; "+
		"replace both tables in one sink, or delete such rows first", row, advice.Plain(key), advice.Plain(k.ParentPath)))
}

// Cascade applies ON DELETE CASCADE and SET NULL to the staged rows whose parents are missing. The database could not do so when these
// were deleted, and the log of MySQL has no such changes. applied gets the number of rows of each statement.
func (m Moves) Cascade(ctx context.Context, conn *sql.Conn, applied func(k ForeignKey, rows int64)) error {
	d, staged := m.Dialect, map[int]string{}
	for _, t := range m.Tables {
		staged[t.Index] = d.Table(t.From)
	}
	for again := true; again; {
		again = false
		for _, k := range m.ForeignKeys {
			acts := k.OnDelete == "CASCADE" || k.OnDelete == "SET NULL"
			if staged[k.From] == "" || k.To == Outside || !acts {
				continue
			}
			statement := cascadeStatement(d, k, staged[k.From], staged[k.To])
			result, err := conn.ExecContext(ctx, statement)
			if err != nil {
				return Failed(d, err, statement)
			}
			if n, err := result.RowsAffected(); err == nil && n > 0 {
				again = true
				applied(k, n)
			}
		}
	}
	return nil
}

// Drop drops the staging tables.
func (m Moves) Drop(ctx context.Context, conn *sql.Conn) error {
	for _, t := range m.Tables {
		if err := ExecAll(ctx, conn, m.Dialect, "DROP TABLE "+m.Dialect.Table(t.From)); err != nil {
			return err
		}
	}
	return nil
}

// Statements returns those that apply the moves in a session that does not check foreign keys after each one. Staged rows that would be
// added twice by a repetition are deleted.
func (m Moves) Statements() []string {
	d := m.Dialect
	var first, then []string
	for _, t := range m.Tables {
		then = append(then, t.Upsert(d))
		if m.Replace {
			first = append(first, "DELETE FROM "+d.Table(t.To)+t.Missing(d))
		} else if t.Key == nil {
			then = append(then, "DELETE FROM "+d.Table(t.From))
		}
	}
	return append(first, then...)
}

// cascadeStatement returns the statement that applies the ON DELETE action of a foreign key to the staged rows without a
// parent. child and parent are the quoted names of the staging tables; parent is "" if there is none.
func cascadeStatement(d Dialect, k ForeignKey, child, parent string) string {
	columns := QuoteAll(d, k.Columns)
	statement := "DELETE FROM " + child
	if k.OnDelete == "SET NULL" {
		statement = "UPDATE " + child + " SET " + strings.Join(columns, " = NULL, ") + " = NULL"
	}
	statement += " WHERE " + strings.Join(columns, " IS NOT NULL AND ") + " IS NOT NULL AND " +
		lacks(d, d.Table(k.ParentPath), k.ParentColumns, child, k.Columns)
	if parent == "" {
		return statement
	}
	if k.To == k.From { // MySQL reads the table that it changes only through a copy
		parent = "(SELECT DISTINCT " + strings.Join(QuoteAll(d, k.ParentColumns), ", ") + " FROM " + parent + ")"
	}
	return statement + " AND " + lacks(d, parent, k.ParentColumns, child, k.Columns)
}
