package sink

import (
	"cmp"
	"context"
	"database/sql"
	"slices"
	"strings"
	"time"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/schema"
	"seikan/engine/foundation/report"
	"seikan/engine/plugin"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
)

// With native types, a source may deliver instants that it otherwise shows as local times, see record.Meaning.LocalZone.
// A column that has been filled with those local times keeps getting them, because instants would not match its rows.

// localForms returns the shifts from the source's zone to that of the session, for the columns of a table that keep local times.
func (s *sink) localForms(info *dialect.TableInfo) (out []shift) {
	if info == nil || s.own != nil {
		return nil
	}
	for i, in := range s.Input.Columns {
		stored := s.StoredColumn(info, i)
		if in.LocalZone == nil || stored == nil || !s.hasLocalForm(i, info.Schema, *stored) {
			continue
		}
		if found := (fit.Shift{Column: stored.Name, From: in.LocalZone, To: s.shownZone(*stored)}); found.Moves() {
			out = append(out, shift{found, i})
		}
	}
	return out
}

// shownZone returns the zone in which instants become the local times of a column. Only MySQL uses the session's for a text.
func (s *sink) shownZone(stored record.Column) *time.Location {
	if s.c.Target == nil || (stored.Type.Kind == record.String && !s.Dialect.Traits().ZonedTexts) {
		return time.UTC
	}
	return cmp.Or(s.c.Zone(), time.UTC)
}

// hasLocalForm reports whether a job without native types writes the local times of input column i to a column unchanged.
func (s *sink) hasLocalForm(i int, table *record.Schema, stored record.Column) bool {
	switch {
	case schema.IsMarkedForInstants(stored):
		return false
	case s.c.Target == nil:
		return stored.Type.Kind != record.TimestampTZ
	case !s.holdsInstants(stored):
		return true
	}
	showsMarks := s.Dialect.Traits().ShowsComments
	return showsMarks && (slices.Contains(s.Keys, i) || inUniqueKey(table, stored.Name)) // see fit.Shift.InKey
}

// toLocalForms returns the shifts after which the session shows instants as the local times of localForms.
func toLocalForms(forms []shift) (out []shift) {
	for _, c := range forms {
		out = append(out, shift{fit.Shift{From: time.UTC, To: c.From}, c.input})
		out = append(out, shift{fit.Shift{From: c.To, To: time.UTC}, c.input})
	}
	return out
}

// markEmptyKeys marks the key columns for instants in an empty table of PostgreSQL, so that this job and all later ones write
// exact instants to them. It updates info. It changes nothing unless the user owns the table.
func (s *sink) markEmptyKeys(ctx context.Context, conn *sql.Conn, info *dialect.TableInfo) error {
	d := s.Dialect.Abilities().Commenter
	catalog := s.Dialect.Abilities().ObjectRelational
	if d == nil || catalog == nil || !s.NativeTypes || s.stages() {
		return nil
	}
	var marked [][2]string
	for i, in := range s.Input.Columns {
		stored := s.StoredColumn(info, i)
		if stored != nil && s.MayComeAsLocalTimes(in) && s.holdsInstants(*stored) && s.hasLocalForm(i, info.Schema, *stored) {
			marked = append(marked, [2]string{stored.Name, strings.TrimSpace(stored.Comment + " " + schema.InstantsMark)})
		}
	}
	if marked == nil {
		return nil
	}
	if owns, err := catalog.Owns(ctx, conn, s.Path); err != nil || !owns {
		return err
	}
	if found, err := s.hasRows(ctx, conn); found || err != nil {
		return err
	}
	for _, statement := range d.Comments(s.Dialect.Table(s.Path), "", marked) {
		if err := s.execute(ctx, conn, statement); err != nil {
			return err
		}
	}
	for _, c := range marked {
		info.Schema.Columns[info.Schema.Index(c[0])].Comment = c[1]
	}
	return nil
}

// reportLocalForms names the columns of an existing table that get local times in place of instants.
func (s *sink) reportLocalForms(info *dialect.TableInfo, to report.Reporter) {
	for _, c := range s.localForms(info) {
		cause := "the column gets the local times of the source's time zone, as without native types, " +
			"because it was not created for instants"
		remedy := "drop the table, and let a job with native types create it"
		if s.c.Target != nil && s.holdsInstants(*s.StoredColumn(info, c.input)) {
			cause = "the key column gets shifted instants, as without native types, because its comment does not say that it has exact ones"
			remedy = "delete the rows with shifted instants, and end the column's comment with " + schema.InstantsMark
		}
		to(c.Difference(s.Input.Table(), s.Path.Table, cause, remedy))
	}
	s.reportMissingOffsets(info, to)
}

// reportMissingOffsets names the columns for instants that store a source's local times as they are, which only SQLite does.
func (s *sink) reportMissingOffsets(info *dialect.TableInfo, to report.Reporter) {
	if s.Dialect.Traits().Typed {
		return
	}
	for i, in := range s.Input.Columns {
		stored := s.StoredColumn(info, i)
		if in.Zone == nil || stored == nil || stored.Type.Kind != record.TimestampTZ {
			continue
		}
		if dialect.RestoresInstants(s.Dialect, in, *stored) {
			continue
		}
		c := fit.Shift{Column: stored.Name, From: in.Zone, To: time.UTC}
		to(c.Difference(s.Input.Table(), s.Path.Table,
			"a column for instants gets local times without an offset, which do not match the instants that it has",
			c.KeyRemedy()))
	}
}

var _ plugin.ZoneKeeper = (*sink)(nil)

// KeptZones returns the zones in which the table has the instants of input columns as local times, for verify.
func (s *sink) KeptZones(ctx context.Context) (map[string]*time.Location, error) {
	if s.own != nil || s.c.FileIsMissing(s.Dialect) {
		return nil, nil
	}
	var info *dialect.TableInfo
	err := s.connected(ctx, func(conn *sql.Conn) (err error) {
		info, err = s.Dialect.Describe(ctx, conn, s.Path)
		return err
	})
	if err != nil || info == nil {
		return nil, err
	}
	zones := map[string]*time.Location{}
	for i, in := range s.Input.Columns {
		stored := s.StoredColumn(info, i)
		hasInstants := in.Zone != nil || in.LocalZone != nil
		marked := stored != nil && s.c.Target != nil && schema.IsMarkedForInstants(*stored)
		if hasInstants && marked && !s.holdsInstants(*stored) {
			zones[in.Name] = cmp.Or(s.c.Zone(), time.UTC)
		}
	}
	for _, c := range s.localForms(info) {
		zones[s.Input.Columns[c.input].Name] = c.From
	}
	return zones, nil
}

// TakesInstants implements plugin.InstantTarget. The sink keeps the form of each column by its type, except in SQLite,
// where a column for instants may have been filled with local times.
func (s *sink) TakesInstants(ctx context.Context, columns []string) (bool, error) {
	if s.Dialect.Traits().Typed || s.own != nil || s.c.FileIsMissing(s.Dialect) {
		return true, nil
	}
	hasLocalTimes := false
	err := s.connected(ctx, func(conn *sql.Conn) error {
		info, err := s.Dialect.Describe(ctx, conn, s.Path)
		if err != nil || info == nil {
			return err
		}
		var terms []string
		for _, c := range info.Schema.Columns {
			named := slices.ContainsFunc(columns, func(name string) bool { return s.Dialect.SameName(name, c.Name) })
			if named && c.Type.Kind == record.TimestampTZ {
				terms = append(terms, s.Dialect.Quote(c.Name)+" LIKE '____-__-__ __:__:__%'") // instants have a T
			}
		}
		if terms == nil {
			return nil
		}
		ask := "SELECT EXISTS (SELECT 1 FROM " + s.Dialect.Table(s.Path) + " WHERE " + strings.Join(terms, " OR ") + ")"
		return conn.QueryRowContext(ctx, ask).Scan(&hasLocalTimes)
	})
	return err == nil && !hasLocalTimes, err
}
