package postgres

import (
	"time"

	"seikan/engine/connector/jdbc/postgres/pgbinary"
	"seikan/engine/record"
)

// Object IDs of timestamptz and its array, see pg_type.dat.
const (
	instantOID      = 1184
	instantArrayOID = 1185
)

// writerZone returns the zone of the sessions that write, or nil for UTC.
func (d family) writerZone() *time.Location {
	if d.target == nil {
		return nil
	}
	return d.target.SessionZone(true)
}

// needsZone reports whether the zone of the session decides what a column stores. COPY in binary format knows only UTC.
func (d family) needsZone(from []record.Type, to []pgbinary.Target) bool {
	if d.writerZone() == nil {
		return false
	}
	for i, t := range from {
		if t.Kind == record.Array {
			t = *t.Elem
		}
		if (t.Kind == record.TimestampTZ) != (to[i].OID == instantOID || to[i].OID == instantArrayOID) {
			return true
		}
	}
	return false
}
