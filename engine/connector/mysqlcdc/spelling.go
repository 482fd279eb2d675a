package mysqlcdc

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"math/bits"
	"slices"
	"strconv"
	"strings"

	driver "github.com/go-sql-driver/mysql"

	"seikan/engine/connector/framework/cdc"
	jdbcmysql "seikan/engine/connector/jdbc/mysql"
	"seikan/engine/foundation/report"
	"seikan/engine/record/schemadiff"
)

// The catalog has a question mark for each character of an ENUM or SET member that is outside utf8mb3. If the log has no members
// either, only a value of the column's type tells the spelling. MariaDB can make one; in MySQL, a row of the table must have it. It is
// looked up when the log first has the member.

// doubtfulMember is a member with a question mark.
type doubtfulMember struct {
	column, index int
	// absentUntil is the end of the log at the time when no row had the member. All rows with it up to there have changed since.
	absentUntil cdc.Offset
}

// doubtMembers notes the doubtful members of a column whose table map has none.
func (t *table) doubtMembers(db *database, column int) {
	const widest = 4 // bytes of a character
	if db.charsets[charsetOf(t.schema.Columns[column].Collation)].width < widest {
		return
	}
	for i, member := range t.members[column] {
		if strings.Contains(member, "?") {
			t.doubtful = append(t.doubtful, doubtfulMember{column: column, index: i})
		}
	}
}

// hasMember reports whether a row of the log, which may be nil, has a member.
func (t *table) hasMember(row [][]byte, m doubtfulMember) bool {
	if row == nil || row[m.column] == nil {
		return false
	}
	number := littleUint(row[m.column])
	if t.formats[m.column].kind == typeSet {
		return number&(1<<m.index) != 0
	}
	return number == uint64(m.index)+1
}

// spellMembers corrects the doubtful members in the rows of an event.
func (l *log) spellMembers(ctx context.Context, t *table, e *cdc.Event) error {
	for i := len(t.doubtful) - 1; i >= 0; i-- {
		m := &t.doubtful[i]
		isUsed := t.hasMember(e.Before, *m) || t.hasMember(e.After, *m)
		if !isUsed || (m.absentUntil != "" && !l.db.Reached(l.at.text(), m.absentUntil)) {
			continue
		}
		end, err := l.db.End(ctx)
		if err != nil {
			return err
		}
		spelling, err := l.db.storedMember(ctx, t, *m)
		if err != nil {
			return err
		}
		if catalogSpelling(spelling) != catalogSpelling(t.members[m.column][m.index]) { // no row has it, or the members have changed
			m.absentUntil = end
			l.db.reportDoubtful(t, m.column, e)
			continue
		}
		t.members[m.column] = slices.Clone(t.members[m.column])
		t.members[m.column][m.index] = spelling
		t.doubtful = slices.Delete(t.doubtful, i, i+1)
	}
	return nil
}

// storedMember returns a member as the table has it, or "". The log may be ahead of the commit of its last transaction.
func (db *database) storedMember(ctx context.Context, t *table, m doubtfulMember) (member string, err error) {
	const noSuchColumn, noSuchMember = 1054, 1265
	column := "`" + strings.ReplaceAll(t.schema.Columns[m.column].Name, "`", "``") + "`"
	isSet := t.formats[m.column].kind == typeSet
	has := fmt.Sprintf("%s + 0 = %d", column, m.index+1)
	if isSet {
		has = fmt.Sprintf("%s & 1 << %d", column, m.index)
	}
	ask := fmt.Sprintf("SELECT %[1]s, %[1]s | 0 FROM %s WHERE %s LIMIT 1", column, sqlName(t.schema.Path), has)
	if db.mariadb && db.atLeast("10.2.2") {
		ask = memberQuery(t, m, column)
	}
	var number string
	err = db.conn.Do(ctx, func(ctx context.Context, conn *sql.Conn) error {
		tx, err := conn.BeginTx(ctx, &sql.TxOptions{Isolation: sql.LevelReadUncommitted})
		if err != nil {
			return db.conn.Failed(err, ask)
		}
		err = tx.QueryRowContext(ctx, ask).Scan(&member, &number)
		isAltered := errors.Is(err, &driver.MySQLError{Number: noSuchColumn}) || errors.Is(err, &driver.MySQLError{Number: noSuchMember})
		if errors.Is(err, sql.ErrNoRows) || noSuchTable(err) || isAltered {
			err = nil
		}
		return db.conn.Failed(errors.Join(err, tx.Rollback()), ask)
	})
	if err != nil || !isSet {
		return member, err
	}
	set, _ := strconv.ParseUint(number, 10, 64) // 0 without a row
	names := strings.Split(member, ",")
	if len(names) != bits.OnesCount64(set) {
		return "", nil
	}
	return names[bits.OnesCount64(set&(1<<m.index-1))], nil
}

// memberQuery returns the query for a member and its number that reads no row.
func memberQuery(t *table, m doubtfulMember, column string) string {
	number := uint64(m.index) + 1
	if t.formats[m.column].kind == typeSet {
		number = 1 << m.index
	}
	return jdbcmysql.MemberQuery(sqlName(t.schema.Path), column, number)
}

// reportDoubtful reports a column with an unknown member if the target finds its rows by it. Otherwise, a later change replaces the
// value, so that only some targets keep it.
func (db *database) reportDoubtful(t *table, column int, e *cdc.Event) {
	name, key := t.schema.Columns[column].Name, schemadiff.Key(t.schema)
	d := report.Difference{
		Code:   report.ValuesChanged,
		Table:  t.schema.Table(),
		Column: name,
		Cause:  "a question mark in a member of an ENUM or SET may stand for another character, so a change may miss its row",
		Remedy: "set binlog_row_metadata = FULL on the server, and resync the table",
	}
	if len(key) == 0 || slices.Contains(key, name) {
		db.differences.Report(db.log, d)
		return
	}
	d.Cause = "a question mark in a member of an ENUM or SET may stand for another character in changes that were written"
	d.Remedy = "set binlog_row_metadata = FULL on the server for later changes"
	e.Superseded = append(e.Superseded, d)
}
