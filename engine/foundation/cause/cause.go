package cause

import (
	"cmp"
	"context"
	"errors"
	"io"
	"io/fs"
	"net"
	"os"
	"syscall"

	"seikan/engine/foundation/retry"
)

// The sides of a job. They are the kinds of plugins.
const (
	Source    = "source"
	Transform = "transform"
	Sink      = "sink"
)

// Facts are the parts of a cause that an error knows. Each may be empty.
type Facts struct {
	Code       Code
	Side       string // Source, Transform or Sink
	Connection string // the named connection of that side
	Table      string
}

// Or completes the facts with others. A connection stays with its side.
func (f Facts) Or(other Facts) Facts {
	f.Code = cmp.Or(f.Code, other.Code)
	f.Table = cmp.Or(f.Table, other.Table)
	if f.Side == "" {
		f.Side, f.Connection = other.Side, other.Connection
	}
	return f
}

// Carrier is an error that knows facts of its cause.
type Carrier interface {
	error
	CauseFacts() Facts
}

type marked struct {
	error
	facts Facts
}

func (m marked) Unwrap() error     { return m.error }
func (m marked) CauseFacts() Facts { return m.facts }

// Mark adds the facts to an error, and does not change its text. They take the place of those that the error has.
// It returns err itself if that is nil or there are no facts.
func (f Facts) Mark(err error) error {
	if err == nil || f == (Facts{}) {
		return err
	}
	return marked{err, f}
}

// Mark adds the code to an error, as Facts.Mark does.
func (c Code) Mark(err error) error { return Facts{Code: c}.Mark(err) }

// Of returns the facts that an error carries. Without a mark, the code is that of a standard error in its chain, or else empty.
func Of(err error) Facts {
	facts := carried(err)
	if facts.Code != "" {
		return facts
	}
	if retry.IsFull(err) {
		facts.Code = TooManyConnections
		return facts
	}
	facts.Code = cmp.Or(sqlStates[sqlStateOf(err)], ofType(err))
	return facts
}

func carried(err error) Facts {
	carrier, found := errors.AsType[Carrier](err)
	if !found {
		return Facts{}
	}
	return carrier.CauseFacts().Or(carried(errors.Unwrap(carrier)))
}

const databaseLogin = "the database rejected the login"

// Summarize returns the phrase for an error whose cause has a code, or "" for Other. Where the code only refines what the type of
// the error says, the phrase is that of the type, as in all releases.
func Summarize(err error, code Code) string {
	isRefined := code.IsAboutConnection() || code == PermissionDenied || carried(err).Code == ""
	switch ofError := ofType(err); {
	case isRefined && ofError == LoginRejected:
		return databaseLogin
	case isRefined && ofError != "":
		return ofError.Summary()
	case code == Other:
		return ""
	}
	return code.Summary()
}

// sqlStates has the codes of those SQLSTATEs that say more than their class.
var sqlStates = map[string]Code{
	"42501": PermissionDenied,
	"42P01": TableMissing, // PostgreSQL
	"42S02": TableMissing, // ODBC, and most JDBC drivers
	"42X05": TableMissing, // Derby
}

// sqlClasses has the codes by the first two characters of a SQLSTATE.
var sqlClasses = map[string]Code{
	"08": ConnectionFailed,
	"22": ValueRejected,
	"23": ConstraintViolated,
	"28": LoginRejected,
	"40": RolledBack,
	"42": StatementInvalid,
	"53": OutOfResources,
	"57": Unavailable,
}

func sqlStateOf(err error) string {
	var sql interface{ SQLState() string }
	if !errors.As(err, &sql) {
		return ""
	}
	return sql.SQLState()
}

// ofType returns the code of a standard error in the chain of err, or "".
func ofType(err error) Code {
	switch state := sqlStateOf(err); {
	case len(state) >= 2:
		return sqlClasses[state[:2]]
	case errors.Is(err, context.DeadlineExceeded), errors.Is(err, os.ErrDeadlineExceeded):
		return Timeout
	case errors.As(err, new(*net.OpError)), errors.As(err, new(*net.DNSError)):
		return Unreachable
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
		return Interrupted
	case errors.Is(err, fs.ErrNotExist):
		return FileMissing
	case errors.Is(err, fs.ErrPermission):
		return FileDenied
	case errors.Is(err, syscall.ENOSPC):
		return DiskFull
	}
	return ""
}
