package mysql

import (
	"cmp"
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"slices"
	"strings"

	"github.com/go-sql-driver/mysql"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/cause"
	"seikan/engine/foundation/lazyregexp"
)

// The numbers of errors, see https://dev.mysql.com/doc/mysql-errors/8.4/en/server-error-reference.html and
// https://mariadb.com/kb/en/mariadb-error-code-reference/.
var (
	mysqlRaced     = []uint16{1050, 1213, 1614, 3101} // 1050: another session has just created the table
	mysqlLocked    = []uint16{1205, 3572}
	mysqlTransient = []uint16{1021, 1037, 1038, 1040, 1041, 1047, 1053, 1077, 1078, 1079, 1080, 1114, 1135, 1152, 1158, 1159, 1160, 1161, 1180, 1184, 1189, 1190, 1203, 1206,
		1290, 1317, 1412, 1792, 1836, 1927, 1969, 3024, 3032, 3100, 4031}
	mysqlRejected = []uint16{1022, 1048, 1062, 1118, 1138, 1153, 1169, 1216, 1217, 1242, 1264, 1265, 1292, 1366, 1367, 1406, 1411, 1416, 1441, 1451, 1452, 1525, 1526, 1557, 1586, 1644, 1645,
		1690, 1748, 1761, 1762, 3140, 3141, 3143, 3144, 3156, 3157, 3819, 3903, 3905, 4025, 4035, 4038}
	// Logins, privileges, limits, locks and missing objects.
	mysqlSetup = []uint16{1021, 1040, 1044, 1045, 1049, 1053, 1054, 1114, 1129, 1130, 1142, 1143, 1146, 1203, 1205, 1226, 1227, 1290,
		1370, 1665, 1698, 1792, 1836, 1927, 3572, 4031}
)

func (d family) Classify(err error) dialect.Failure {
	var e *mysql.MySQLError
	if own := mysqlOwns[d.target.Product]; own.kind != nil && errors.As(err, &e) {
		if kind, known := own.kind(e); known {
			return kind
		}
	}
	switch {
	case errors.Is(err, mysql.ErrPktTooLarge):
		return dialect.RejectedRow
	case errors.As(err, new(dialect.SetupError)):
		return dialect.Permanent
	case !errors.As(err, &e):
		return dialect.Transient
	case slices.Contains(mysqlRaced, e.Number):
		return dialect.Raced
	case slices.Contains(mysqlLocked, e.Number):
		return dialect.Locked
	case slices.Contains(mysqlTransient, e.Number), d.Full(err):
		return dialect.Transient
	case slices.Contains(mysqlRejected, e.Number), parameterTooLarge(err):
		return dialect.RejectedRow
	}
	return dialect.Permanent
}

func (family) Duplicate(err error) bool {
	var e *mysql.MySQLError
	return errors.As(err, &e) && (e.Number == 1062 || strings.Contains(e.Message, otherKey))
}

// Full implements dialect.Errors. 1226 also stands for the user's limits for an hour.
func (family) Full(err error) bool {
	e, fromServer := errors.AsType[*mysql.MySQLError](err)
	if !fromServer {
		return false
	}
	return e.Number == 1040 || e.Number == 1203 || (e.Number == 1226 && strings.Contains(e.Message, "max_user_connections"))
}

// Cause implements dialect.Errors.
func (family) Cause(err error) cause.Code {
	e, fromServer := errors.AsType[*mysql.MySQLError](err)
	if !fromServer {
		return ""
	}
	switch e.Number {
	case accessDenied, 1698, 1862, 3118, 4151: // also a missing password, an expired one, and a locked account
		return cause.LoginRejected
	case 1044, 1142, 1143, 1227, 1370:
		return cause.PermissionDenied
	case 1146:
		return cause.TableMissing
	}
	return ""
}

// Topic implements dialect.Errors.
func (family) Topic(err error) dialect.Topic {
	e, fromServer := errors.AsType[*mysql.MySQLError](err)
	isLost := dialect.LostHint(err, mysql.ErrInvalidConn) != nil || errors.Is(err, driver.ErrBadConn)
	if (fromServer && slices.Contains(mysqlSetup, e.Number)) || (!fromServer && isLost) {
		return dialect.SetupTopic
	}
	return dialect.AnyTopic
}

// blamedNames finds the columns in an error about a row. A unique key, and a check in MariaDB, is by default named after its column.
var blamedNames = lazyregexp.New(
	`^Column (.+) cannot be null|.* for column (.+) at row|.* for key (.+)$|FOREIGN KEY \((.+?)\) REFERENCES|^CONSTRAINT (.+) failed for`)

// Blames implements dialect.ColumnBlamer.
func (family) Blames(err error, _ *dialect.TableInfo, column string) bool {
	e, ok := errors.AsType[*mysql.MySQLError](err)
	if !ok {
		return false
	}
	m := blamedNames.FindStringSubmatch(e.Message)
	if m == nil {
		return false
	}
	return slices.ContainsFunc(strings.Split(cmp.Or(m[1:]...), ", "), func(name string) bool {
		unqualified := name[strings.LastIndexByte(name, '.')+1:]
		return strings.EqualFold(strings.Trim(unqualified, "'`"), column)
	})
}

// OutOfRange implements dialect.Errors. The server calls a date beyond its range incorrect.
func (family) OutOfRange(err error) bool {
	e, fromServer := errors.AsType[*mysql.MySQLError](err)
	if !fromServer {
		return errors.Is(err, errNoNumber)
	}
	return e.Number == 1264 || (e.Number == 1292 && strings.HasPrefix(e.Message, "Incorrect date"))
}

// The numbers of errors about a login.
const (
	accessDenied   = 1045
	hostBlocked    = 1129
	hostNotAllowed = 1130
)

// refusesHost reports whether the server may admit the same login from another host. An account is a user at a host, and the server does
// not tell a missing account from a wrong password.
func refusesHost(err error) bool {
	e, fromServer := errors.AsType[*mysql.MySQLError](err)
	return fromServer && slices.Contains([]uint16{accessDenied, hostBlocked, hostNotAllowed}, e.Number)
}

func isMissingTable(err error) bool {
	var e *mysql.MySQLError
	return errors.As(err, &e) && e.Number == 1146
}

// MayCreate implements dialect.Transactions. The server checks privileges when it prepares a statement.
func (d family) MayCreate(ctx context.Context, conn *sql.Conn, table string) error {
	name := d.Quote(table)
	uses := []string{"CREATE TABLE " + name + " (attempt BIGINT)", "UPDATE " + name + " SET attempt = 0", "SELECT attempt FROM " + name}
	for _, statement := range uses {
		_, err := conn.ExecContext(ctx, "PREPARE seikan FROM '"+strings.ReplaceAll(statement, "'", "''")+"'")
		var e *mysql.MySQLError
		if err != nil && !(errors.As(err, &e) && slices.Contains([]uint16{1050, 1146, 1295}, e.Number)) { // it exists, does not exist yet, or the server cannot tell
			return dialect.Failed(d, err, statement)
		}
	}
	_, err := conn.ExecContext(ctx, "DEALLOCATE PREPARE seikan")
	if errors.As(err, new(*mysql.MySQLError)) { // the last statement could not be prepared
		err = nil
	}
	return err
}

// mysqlDenied finds what a user may not do: SELECT command denied to user 'u'@'h' for table 't'.
var mysqlDenied = lazyregexp.New(`^([A-Z, ]+) command denied to user '.*'@'.*' for table (.*)$`)

func (family) Hint(err error, _ string) *advice.Message {
	var e *mysql.MySQLError
	switch {
	case errors.Is(err, mysql.ErrNoTLS):
		return advice.New("the server does not encrypt connections; %s",
			advice.New("remove sslMode from the url option to connect without TLS").For(advice.Console, "turn TLS off to connect anyway").
				For(advice.Copy, "turn TLS off to connect anyway"))
	case errors.Is(err, mysql.ErrPktTooLarge):
		return advice.New("the row is larger than max_allowed_packet of the server")
	case !errors.As(err, &e):
		return cmp.Or(dialect.CertificateHint(err), dialect.LostHint(err, mysql.ErrInvalidConn))
	}
	switch e.Number {
	case accessDenied:
		return dialect.CheckLogin
	case 1044:
		return advice.New("the job's user has no privilege in this database; %s",
			advice.New("check the url option").For(advice.Console, "check the name of the database").
				For(advice.Copy, "check the name of the database"))
	case 1049:
		return dialect.CheckDatabase
	case 1142, 1143:
		if m := mysqlDenied.FindStringSubmatch(e.Message); m != nil {
			return dialect.NeedsGrant(m[1], "TABLE", m[2])
		}
	case 1364:
		return dialect.FillColumn
	case 1227:
		return advice.New("the job's user needs that privilege")
	case 1205, 3572:
		return advice.New("another session holds the lock; SHOW PROCESSLIST and information_schema.INNODB_TRX show which")
	case 1040, 1203:
		return advice.New("the server allows no more connections; lower the job's parallelism or raise max_connections and " +
			"max_user_connections")
	case 1290, 1792, 1836:
		return advice.New("the server is read-only; name the primary server %s", dialect.InURL)
	case 1665:
		return advice.New("set binlog_format = ROW or MIXED on the server")
	}
	return nil
}
