package mysql

import (
	"context"
	"database/sql/driver"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/go-sql-driver/mysql"

	"seikan/engine/foundation/advice"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
)

// setZone sets the zone of the session by its name or, if the server does not know it, by its current offset.
func (c *mysqlConn) setZone(ctx context.Context, zone *time.Location) error {
	if zone == nil {
		return nil
	}
	c.zone = zone
	_, err := c.ExecContext(ctx, "SET time_zone = '"+strings.ReplaceAll(zone.String(), "'", "")+"'", nil)
	if !errors.As(err, new(*mysql.MySQLError)) {
		return err
	}
	if fit.OffsetVaries(zone) {
		c.zoneErr = advice.AboutSetup(fmt.Errorf("serverTimezone is %s, which the server does not know; "+
			"load the time zones into it with mysql_tzinfo_to_sql", zone))
	}
	now := time.Now().In(zone)
	_, offset := now.Zone()
	c.zone = time.FixedZone("", offset)
	_, err = c.ExecContext(ctx, "SET time_zone = '"+now.Format("-07:00")+"'", nil)
	return err
}

// ZoneError implements dialect.ZonedSession.
func (c *mysqlConn) ZoneError() error { return c.zoneErr }

// query runs a query. Its TIMESTAMP values are in UTC whatever the zone of the session is, so that stored positions keep their meaning.
func (c *mysqlConn) query(ctx context.Context, query string, args []driver.NamedValue) (mysqlResult, error) {
	rows, err := c.mysqlSession.QueryContext(ctx, query, args)
	if err != nil {
		return nil, err
	}
	result := rows.(mysqlResult)
	if columns := c.zonedColumns(result); len(columns) > 0 {
		return &utcRows{mysqlResult: result, zone: c.zone, columns: columns}, nil
	}
	return result, nil
}

// zonedColumns returns the indexes of the columns whose texts need inUTC.
func (c *mysqlConn) zonedColumns(rows mysqlResult) (columns []int) {
	if c.zone == nil {
		return nil
	}
	for i := range rows.Columns() {
		if rows.ColumnTypeDatabaseTypeName(i) == "TIMESTAMP" {
			columns = append(columns, i)
		}
	}
	return columns
}

// utcRows converts some columns from a zone to UTC.
type utcRows struct {
	mysqlResult
	zone    *time.Location
	columns []int
}

func (r *utcRows) Next(dest []driver.Value) error {
	if err := r.mysqlResult.Next(dest); err != nil {
		return err
	}
	for _, i := range r.columns {
		if text, ok := dest[i].([]byte); ok {
			dest[i] = inUTC(text, r.zone)
		}
	}
	return nil
}

// inUTC converts the text of a TIMESTAMP from a zone. The fraction of a second stays as it is.
func inUTC(text []byte, zone *time.Location) []byte {
	if len(text) < len(time.DateTime) {
		return text
	}
	at, err := time.ParseInLocation(time.DateTime, string(text[:len(time.DateTime)]), zone)
	if err != nil { // the zero date has no zone
		return text
	}
	return append(at.UTC().AppendFormat(make([]byte, 0, len(text)), time.DateTime), text[len(time.DateTime):]...)
}

// utcArgument stands for a value that query has returned, in a session that is not in UTC. CONVERT_TZ makes null of the zero date.
const utcArgument = "IFNULL(CONVERT_TZ(?, '+00:00', @@session.time_zone), '0000-00-00 00:00:00')"

// readsInZone reports whether a source reads a column as a TIMESTAMP of a session that is not in UTC.
func (d family) readsInZone(c record.Column) bool {
	return d.target != nil && d.target.SessionZone(false) != nil && mysqlStamp.MatchString(c.Source)
}
