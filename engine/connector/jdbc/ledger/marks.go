package ledger

import (
	"context"
	"crypto/sha256"
	"database/sql"
	"fmt"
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
	// Matched says that a job has found the table empty, and fills it. The origin is the unfolded name that the job has asked for.
	Matched MarkKind = "matched"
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
	query := "SELECT kind, table_name, origin, job_id, marked_at FROM " + d.Table(list) + " WHERE released = 0"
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
	if err := createMarks(ctx, conn, d); err != nil {
		return err
	}
	insert := "INSERT INTO " + d.Quote(dialect.TargetList) + " (id, kind, table_name, origin, job_id, marked_at, released) VALUES "
	upsert := d.Upsert([]string{"id"}, []string{"job_id", "marked_at", "released"})
	seen := map[Mark]bool{} // one statement cannot upsert a row twice
	marks = slices.DeleteFunc(slices.Clone(marks), func(m Mark) bool {
		repeated := seen[m]
		seen[m] = true
		return repeated
	})
	for some := range slices.Chunk(marks, ledgerRowsPerInsert) {
		var values valueList
		for _, m := range some {
			values.add(d, m.id(), string(m.Kind), m.Target, m.Origin, by.JobID, by.At.UTC().Format(time.RFC3339), int64(0))
		}
		if _, err := conn.ExecContext(ctx, insert+values.String()+upsert, values.args...); err != nil {
			return dialect.Failed(d, err, insert+"…")
		}
	}
	return nil
}

// CheckMayMark returns a permanent error if SetMarks would be denied. It changes nothing.
func CheckMayMark(ctx context.Context, conn *sql.Conn, d dialect.Dialect) error {
	exists, err := dialect.Exists(ctx, conn, d, record.TablePath{Table: dialect.TargetList})
	if err != nil {
		return err
	}
	if !exists {
		return dialect.Failed(d, d.MayCreate(ctx, conn, dialect.TargetList), "CREATE TABLE "+dialect.TargetList)
	}
	return dialect.ExecAll(ctx, conn, d, fmt.Sprintf("INSERT INTO %[1]s SELECT * FROM %[1]s WHERE 1 = 0", d.Quote(dialect.TargetList)))
}

func createMarks(ctx context.Context, conn *sql.Conn, d dialect.Dialect) error {
	// In PostgreSQL, IF NOT EXISTS fails if another transaction is creating the table.
	if err := (dialect.Replacement{Dialect: d}).Lock(ctx, conn, dialect.TargetList, false); err != nil {
		return err
	}
	exists, err := dialect.Exists(ctx, conn, d, record.TablePath{Table: dialect.TargetList})
	if err != nil || exists {
		return err
	}
	list := d.Quote(dialect.TargetList)
	statements := []string{"CREATE TABLE IF NOT EXISTS " + list + " (id VARCHAR(64) NOT NULL PRIMARY KEY, kind TEXT, table_name TEXT, " +
		"origin TEXT, job_id TEXT, marked_at TEXT, released INTEGER NOT NULL)" + d.Traits().UnicodeTable}
	if d.Abilities().ObjectRelational != nil { // a mark must also stop the jobs of other users, and it has only names
		statements = append(statements, "GRANT SELECT ON "+list+" TO PUBLIC")
	}
	return dialect.ExecAll(ctx, conn, d, statements...)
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
	for list, ids := range byList {
		update := "UPDATE " + d.Table(list) + " SET released = 1 WHERE id IN ('" + strings.Join(ids, "', '") + "')"
		if err := dialect.ExecAll(ctx, conn, d, update); err != nil {
			return err
		}
	}
	return nil
}
