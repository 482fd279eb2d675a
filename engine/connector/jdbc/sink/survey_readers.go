package sink

import (
	"context"
	"database/sql"
	"slices"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/source"
	"seikan/engine/connector/jdbc/sqltext"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// findReaders finds the targets that a source of the job reads.
func (v *survey) findReaders(ctx context.Context) error {
	for _, reader := range v.request.Readers {
		effect := v.sinks[0].effect()
		read, err := v.readBy(ctx, reader, effect)
		if err != nil {
			return err
		}
		if read != nil && effect == source.Replaces {
			direct, err := v.readBy(ctx, reader, source.Updates)
			v.ReadIndirectly = direct == nil && err == nil
		}
		for _, i := range read {
			v.Read = append(v.Read, v.sinks[i].Path.String())
		}
	}
	v.ComparedServers = true
	return nil
}

// readBy returns the indexes of the targets that a source reads.
func (v *survey) readBy(ctx context.Context, reader plugin.Source, effect source.Effect) ([]int, error) {
	from, s := nativeSource(reader), v.sinks[0]
	if from == nil || from.Dialect().Traits().Flavor != s.Dialect.Traits().Flavor {
		return nil, nil
	}
	to := source.Destination{Dialect: s.Dialect, Config: s.c, Conn: v.conn, Tables: pathsOf(v.sinks), Effect: effect}
	if len(v.sinks) > 1 {
		return from.ReadsOf(ctx, to)
	}
	behind, err := s.tablesBehind(ctx, v.conn)
	if err != nil {
		return nil, err
	}
	to.Tables = append(to.Tables, behind...)
	read, err := from.ReadsOf(ctx, to)
	if len(read) == 0 {
		return nil, err
	}
	return []int{0}, err
}

// tablesBehind returns the tables that have the rows of a view or a partitioned table, and nothing for other targets.
func (s *sink) tablesBehind(ctx context.Context, conn *sql.Conn) ([]record.TablePath, error) {
	exists, err := dialect.Exists(ctx, conn, s.Dialect, s.Path)
	if err != nil || !exists {
		return nil, err
	}
	used, err := s.Dialect.Used(ctx, conn, "SELECT * FROM "+s.Dialect.Table(s.Path), false)
	if err != nil && s.Dialect.Classify(err) != dialect.Permanent { // the user may be allowed only to insert
		return nil, err
	}
	if slices.ContainsFunc(used, func(path record.TablePath) bool { return path.Table == s.Path.Table }) {
		return nil, nil
	}
	return used, nil
}

func (s *sink) effect() source.Effect {
	switch {
	case s.modes.Deletes():
		return source.Replaces
	case s.Upserts() || s.own != nil:
		return source.Updates
	}
	return source.Appends
}

// findEmptiedSources finds the tables that custom_sql would empty before the source reads them.
func (v *survey) findEmptiedSources(ctx context.Context) error {
	d := v.first.Dialect
	to := source.Destination{Dialect: d, Config: v.first.c, Conn: v.conn, Effect: source.Empties}
	inlined := map[string]string{} // by custom_sql
	for _, s := range v.sinks {
		if _, isKnown := inlined[s.customSQL]; isKnown {
			continue
		}
		script, err := source.Inline(ctx, v.conn, d, s.customSQL)
		if err != nil {
			return err
		}
		inlined[s.customSQL] = script
		for _, name := range sqltext.EmptiedTables(sqltext.Scan(script, d.Traits().Flavor)) {
			if path := pathInSQL(d, name); !slices.Contains(to.Tables, path) {
				to.Tables = append(to.Tables, path)
			}
		}
	}
	read, err := nativeSource(v.request.Source).ReadsOf(ctx, to)
	for _, i := range read {
		v.Deleted = append(v.Deleted, to.Tables[i].String())
	}
	if err != nil {
		return err
	}
	for _, s := range v.sinks {
		if err := v.findDeletedInput(ctx, s, inlined[s.customSQL]); err != nil {
			return err
		}
	}
	return nil
}

// findDeletedInput finds out whether custom_sql would delete rows of a target that the source has yet to read, and so could not
// write again. script is its sqltext.Inline.
func (v *survey) findDeletedInput(ctx context.Context, s *sink, script string) error {
	flavor := s.Dialect.Traits().Flavor
	if sqltext.Inserts(sqltext.Scan(script, flavor), s.Path.Table) { // a routine or a MERGE may renew the rows
		script = s.customSQL
	}
	deletions := sqltext.Deletions(script, flavor, s.Path.Table)
	if deletions == nil {
		return nil
	}
	from := nativeSource(v.request.Source)
	to := source.Destination{Dialect: s.Dialect, Config: s.c, Conn: v.conn, Tables: []record.TablePath{s.Path}, Effect: source.Updates}
	if read, err := from.ReadsOf(ctx, to); err != nil || read == nil {
		return err
	}
	for _, deletion := range deletions {
		reads, err := from.ReadsRows(ctx, s.Path, deletion)
		if err != nil {
			return err
		}
		if reads {
			v.Deleted = append(v.Deleted, s.Path.String())
			return nil
		}
	}
	return nil
}
