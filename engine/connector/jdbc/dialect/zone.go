package dialect

import (
	"database/sql"
	"time"
)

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

// OffsetVaries reports whether a zone has had daylight saving time or another offset since 1992, when China gave up the former.
func OffsetVaries(zone *time.Location) bool {
	now := time.Now().In(zone)
	_, offset := now.Zone()
	for year := 1992; year <= now.Year()+1; year++ {
		_, winter := time.Date(year, 1, 1, 0, 0, 0, 0, zone).Zone()
		_, summer := time.Date(year, 7, 1, 0, 0, 0, 0, zone).Zone()
		if winter != offset || summer != offset {
			return true
		}
	}
	return false
}
