package mysqlcdc

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/go-mysql-org/go-mysql/mysql"
	driver "github.com/go-sql-driver/mysql"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
)

// Numbers of errors that the server sends in place of the log.
const (
	errReading   = 1236 // for all that is wrong with the position
	errReplicaID = 4052 // MariaDB: another replica has the same ID
)

// denials are the numbers of errors about missing privileges.
var denials = []uint16{1044, 1142, 1143, 1227}

func denied(err error) bool {
	var e *driver.MySQLError
	return errors.As(err, &e) && slices.Contains(denials, e.Number)
}

func noSuchTable(err error) bool { return errors.Is(err, &driver.MySQLError{Number: 1146}) }

// restartAdvice is what to do when the log cannot continue.
const restartAdvice = "delete the rows of the job's tables from the target, and submit the job again with startup.mode = initial"

// causes explain errReading by parts of its texts.
var causes = []struct{ text, cause string }{
	{"could not find first log file", "the server has deleted the file of its binary log from which the job has to continue; " + restartAdvice + ", and keep the log for longer (binlog_expire_logs_seconds)"},
	{"purged required binary logs", "the server has deleted transactions that the job has not read; " + restartAdvice + ", and keep the log for longer (binlog_expire_logs_seconds)"},
	{"purged binary logs", "the server has deleted transactions that the job has not read; " + restartAdvice + ", and keep the log for longer (binlog_expire_logs_seconds)"},
	{"too old", "the server has deleted transactions that the job has not read; " + restartAdvice + ", and keep the log for longer (binlog_expire_logs_seconds)"},
	{"more gtids", "the server does not have all transactions that the job has read: it was reset, or it is a replica that lacks some; " + restartAdvice},
	{"not in the master's binlog", "the server does not have all transactions that the job has read: it was reset, or it is a replica that lacks some; " + restartAdvice},
	{"impossible position", "the binary log of the server is shorter than the position of the job: the server was reset, or has lost the end of its log; " + restartAdvice},
	{"position > file size", "the binary log of the server is shorter than the position of the job: the server was reset, or has lost the end of its log; " + restartAdvice},
	{"truncated in the middle", "no event begins at the position; name the start of a transaction, see SHOW BINLOG EVENTS"},
	{"bogus data", "no event begins at the position; name the start of a transaction, see SHOW BINLOG EVENTS"},
	{"max_allowed_packet", "a row is larger than max_allowed_packet of the server, or no event begins at the position; run SET GLOBAL max_allowed_packet = 1073741824 on the server"},
	{"server_id", "the server has no ID; set server_id = 1 in its configuration, and restart it"},
	{"not open", "the server has no binary log; set log_bin in its configuration, and restart it"},
}

// explain says what to do about an error of the connection to the log.
func (db *database) explain(err error) error {
	var e *mysql.MyError
	if !errors.As(err, &e) {
		return err
	}
	switch {
	case e.Code == errReading:
		for _, c := range causes {
			if strings.Contains(strings.ToLower(e.Message), c.text) {
				return retry.Permanent(advice.AboutSetup(fmt.Errorf("%s (the server says: %s)", c.cause, e.Message)))
			}
		}
		return retry.Permanent(advice.AboutSetup(fmt.Errorf("the server cannot send its binary log: %s", e.Message)))
	case e.Code == errReplicaID && len(db.ids) == 1:
		return retry.Permanent(advice.AboutSetup(fmt.Errorf("another job or replica reads the binary log with the ID %d; "+
			"choose another one in server-id", db.ids[0])))
	case e.Code == errReplicaID:
		return advice.AboutSetup(errors.New("another replica uses the job's server ID; switching to a different ID"))
	}
	return db.conn.Failed(&driver.MySQLError{Number: e.Code, Message: e.Message}, "")
}
