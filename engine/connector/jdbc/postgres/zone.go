package postgres

import (
	"database/sql/driver"
	"fmt"
	"time"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/connector/jdbc/dialect"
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

// bindInZone gives instants with the offset of a zone. The server drops it for a column without time zone, which so gets the local time.
func bindInZone(zone *time.Location) func(arrow.Array) dialect.Cell {
	return func(a arrow.Array) dialect.Cell {
		col, unit := a.(*array.Timestamp), a.DataType().(*arrow.TimestampType).Unit
		return func(i int) (driver.Value, error) {
			at := col.Value(i).ToTime(unit).In(zone)
			const afterYear = "-01-02 15:04:05.999999999-07:00:00"
			if at.Year() < 1 {
				return fmt.Sprintf("%04d%s BC", 1-at.Year(), at.Format(afterYear)), nil
			}
			return at.Format("2006" + afterYear), nil
		}
	}
}
