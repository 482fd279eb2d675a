package connection

import (
	"strings"
	"time"

	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// Zone returns the time zone of the connection, or nil for UTC.
func (c Config) Zone() *time.Location {
	if c.Target == nil {
		return nil
	}
	return c.Target.SessionZone(true)
}

// AssumeZone gives a URL without a time zone the job's SeaTunnelZone, as JDBC drivers take that of the JVM.
func (c *Config) AssumeZone(job plugin.Job) {
	if c.Target != nil && c.Target.Zone == nil {
		c.Target.Zone = job.SeaTunnelZone
	}
}

// HasZonedSessions reports whether AssumeZone applies to the database of a sink.
func HasZonedSessions(opts *option.Values) bool {
	c, _, err := Parse(plugin.Job{}, opts, true)
	return err == nil && c.Target != nil && c.Target.Zone == nil
}

// StoresInstants reports whether a column of the connection's database converts local times by the zone of the session.
func (c Config) StoresInstants(column record.Column) bool {
	return column.Type.Kind == record.TimestampTZ || (c.Target.Product.MySQLProtocol() && strings.HasPrefix(column.Source, "timestamp"))
}

// LocalZone returns the zone in which the connection reads a column of instants as local times, or nil.
func (c Config) LocalZone(column record.Column) *time.Location {
	if c.Target == nil || column.Type.Kind != record.Timestamp || !c.StoresInstants(column) {
		return nil
	}
	return c.Target.Zone
}
