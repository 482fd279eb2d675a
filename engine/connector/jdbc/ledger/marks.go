package ledger

import (
	"context"
	"crypto/sha256"
	"database/sql"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/retry"
	"seikan/engine/record"
)

// MarkKind says what a Mark records. The values are stored.
type MarkKind string

// The kinds of marks.
const (
	// CutOver says that the table belongs to an application. The origin is the source table that it has succeeded.
	CutOver MarkKind = "cut over"
	// Identified says which table a cutover has filled. The origin is its dialect.Identifier.TableIDs. Releases before 0.6.0 ignore it.
	Identified MarkKind = "identified"
	// Filled is Identified for a database without identities of tables. The origin is the table's dialect.Traits.DefinitionStamp and a
	// number of rows that it had, with a space between them. Releases before 0.6.0 ignore it.
	Filled MarkKind = "filled"
	// Matched says that a job has found the table empty, and fills it. The origin is the unfolded name that the job has asked for.
	Matched MarkKind = "matched"
	// Masked is a plugin.MaskRecord, whose text is the origin. Releases before 0.6.0 ignore it.
	Masked MarkKind = "masked"
)

// Mark is a fact about a target table that outlasts its job. It is a row of dialect.TargetList.
type Mark struct {
	Kind   MarkKind
	Target string // the key of the table
	Origin string
}

func (m Mark) id() string {
	return fmt.Sprintf("%x", sha256.Sum256([]byte(string(m.Kind)+"\x00"+m.Target+"\x00"+m.Origin)))
}

// Marking says which job has set a mark, and when.
type Marking struct {
	JobID string
	At    time.Time

	list record.TablePath // that has the mark
}

// markLists returns the lists that may have marks of some tables. A job writes to the list in its default schema, which depends on its URL.
func markLists(ctx context.Context, conn *sql.Conn, d dialect.Dialect, tables []record.TablePath) ([]record.TablePath, error) {
	if server := d.Abilities().Server; server != nil {
		return server.FindTable(ctx, conn, dialect.TargetList, tables)
	}
	list := record.TablePath{Table: dialect.TargetList}
	if exists, err := dialect.Exists(ctx, conn, d, list); err != nil || !exists {
		return nil, err
	}
	return []record.TablePath{list}, nil
}

// ReadMarks returns at least the marks of some tables, and whether the user may read all lists that it has found. It must not run in
// a transaction.
func ReadMarks(ctx context.Context, conn *sql.Conn, d dialect.Dialect, tables []record.TablePath) (_ map[Mark]Marking, complete bool, _ error) {
	lists, err := markLists(ctx, conn, d, tables)
	if err != nil {
		return nil, false, err
	}
	marks := map[Mark]Marking{}
	complete = true
	for _, list := range lists {
		err := readList(ctx, conn, d, list, marks)
		if err != nil && !retry.IsPermanent(err) {
			return nil, false, err
		}
		complete = complete && err == nil
	}
	return marks, complete, nil
}

func readList(ctx context.Context, conn *sql.Conn, d dialect.Dialect, list record.TablePath, into map[Mark]Marking) error {
	query := "SELECT kind, table_name, origin, job_id, marked_at FROM " + d.Table(list) + " WHERE released = 0 AND kind NOT IN " + feedKinds
	return dialect.Texts(ctx, conn, d, query, nil, func(row []string) {
		at, err := time.Parse(time.RFC3339, row[4])
		if err != nil { // the mark counts even if somebody has edited its time
			at = time.Unix(0, 0)
		}
		into[Mark{MarkKind(row[0]), row[1], row[2]}] = Marking{JobID: row[3], At: at, list: list}
	})
}

// SetMarks stores marks, and creates their list if it is missing. It must run in a transaction of its own, and may be repeated.
func SetMarks(ctx context.Context, conn *sql.Conn, d dialect.Dialect, by Marking, marks []Mark) error {
	byID := map[string]Mark{}
	for _, m := range marks {
		byID[m.id()] = m
	}
	return writeMarks(ctx, conn, d, by, byID)
}

// writeMarks writes to the account's table of the list, inside a transaction.
func writeMarks(ctx context.Context, conn *sql.Conn, d dialect.Dialect, by Marking, byID map[string]Mark) error {
	return dialect.Targets(d).Write(ctx, conn, d, func(lists dialect.Lists) error {
		return upsertMarks(ctx, conn, d, record.TablePath{Table: lists.Chosen}, by, byID)
	})
}

// OwnList returns the name of the table to which the account writes marks, and whether that exists.
func OwnList(ctx context.Context, conn *sql.Conn, d dialect.Dialect) (name string, exists bool, _ error) {
	lists, err := dialect.Targets(d).Find(ctx, conn, d)
	_, exists = lists.Table(lists.Chosen)
	return lists.Chosen, exists, err
}

// upsertMarks writes rows in the order of their IDs, so that two jobs cannot deadlock.
func upsertMarks(ctx context.Context, conn *sql.Conn, d dialect.Dialect, list record.TablePath, by Marking, byID map[string]Mark) error {
	insert := "INSERT INTO " + d.Table(list) + " (id, kind, table_name, origin, job_id, marked_at, released) VALUES "
	upsert := d.Upsert([]string{"id"}, []string{"origin", "job_id", "marked_at", "released"})
	for ids := range slices.Chunk(slices.Sorted(maps.Keys(byID)), ledgerRowsPerInsert) {
		var values valueList
		for _, id := range ids {
			m := byID[id]
			values.add(d, id, string(m.Kind), m.Target, m.Origin, by.JobID, by.At.UTC().Format(time.RFC3339), int64(0))
		}
		if _, err := conn.ExecContext(ctx, insert+values.String()+upsert, values.args...); err != nil {
			return dialect.Failed(d, err, insert+"…")
		}
	}
	return nil
}

// CheckMayMark returns a permanent error if SetMarks would be denied. It changes nothing.
func CheckMayMark(ctx context.Context, conn *sql.Conn, d dialect.Dialect) error {
	list, exists, err := OwnList(ctx, conn, d)
	if err != nil {
		return err
	}
	if !exists {
		return dialect.Failed(d, d.MayCreate(ctx, conn, list), "CREATE TABLE "+list)
	}
	return dialect.ExecAll(ctx, conn, d, fmt.Sprintf("INSERT INTO %[1]s SELECT * FROM %[1]s WHERE 1 = 0", d.Quote(list)))
}

// ReleaseMarks ends marks of some tables. Their rows stay, so that a list needs the same privileges as a ledger.
func ReleaseMarks(ctx context.Context, conn *sql.Conn, d dialect.Dialect, tables []record.TablePath, marks []Mark) error {
	stored, _, err := ReadMarks(ctx, conn, d, tables)
	if err != nil {
		return err
	}
	byList := map[record.TablePath][]string{}
	for _, mark := range marks {
		if marking, found := stored[mark]; found {
			byList[marking.list] = append(byList[marking.list], mark.id())
		}
	}
	return releaseRows(ctx, conn, d, byList)
}

func releaseRows(ctx context.Context, conn *sql.Conn, d dialect.Dialect, byList map[record.TablePath][]string) error {
	for list, ids := range byList {
		update := "UPDATE " + d.Table(list) + " SET released = 1 WHERE id IN ('" + strings.Join(ids, "', '") + "')"
		if err := dialect.ExecAll(ctx, conn, d, update); err != nil {
			return err
		}
	}
	return nil
}
