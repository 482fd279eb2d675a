package dialect

import "database/sql"

// ZonedSession is a driver's connection to a server that may not know the time zone of the URL.
type ZonedSession interface {
	// ZoneError says why the session has only the current offset of the zone. It is nil if the session has the zone itself.
	ZoneError() error
}

// ZoneError returns that of a connection, if it is a ZonedSession.
func ZoneError(conn *sql.Conn) (reason error) {
	_ = conn.Raw(func(session any) error { // a lost connection fails at its next statement
		if zoned, ok := session.(ZonedSession); ok {
			reason = zoned.ZoneError()
		}
		return nil
	})
	return reason
}
