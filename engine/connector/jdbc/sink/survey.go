package sink

import (
	"context"
	"database/sql"
	"errors"
	"slices"
	"strings"

	"seikan/engine/connector/framework/cdc"
	"seikan/engine/connector/jdbc/connection"
	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/connector/jdbc/schema"
	"seikan/engine/connector/jdbc/source"
	"seikan/engine/connector/jdbc/sqltext"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// survey finds what a run would meet in one database.
type survey struct {
	plugin.Survey
	request plugin.SurveyRequest
	sinks   []*sink
	first   *sink
	conn    *sql.Conn
	probed  map[int]bool // the tables whose HasRows is known
}

// Survey implements plugin.Surveyor.
func (j *joined) Survey(ctx context.Context, request plugin.SurveyRequest) (_ plugin.Survey, err error) {
	v := &survey{request: request, sinks: j.surveyable(), first: j.first, probed: map[int]bool{}}
	for _, s := range j.tables {
		v.Tables = append(v.Tables, plugin.SurveyedTable{Name: s.table(), Clash: s.clash})
	}
	v.RecordsLoads = j.loadTargets() != nil
	v.ComparedServers = j.first.c.FileIsMissing(j.first.Dialect) // nobody reads such a file
	steps := v.steps()
	if steps == nil {
		return v.Survey, nil
	}
	db, conn, err := j.first.openToRead(ctx, request.Waits)
	if err != nil {
		return v.Survey, err
	}
	defer func() { err = errors.Join(err, connection.Release(conn, err == nil), db.Close()) }()
	v.conn = conn
	for _, step := range steps {
		// A job may lack the privilege for any of these questions. The save modes report what the job itself needs.
		if err := step(ctx); err != nil && !retry.IsPermanent(err) {
			return v.Survey, err
		}
	}
	return v.Survey, nil
}

// surveyable returns the sinks with the paths that they write, or nil unless those and their catalog are known.
func (j *joined) surveyable() (sinks []*sink) {
	if j.first.Dialect.Abilities().Native == nil {
		return nil
	}
	if j.first.own == nil {
		return j.tables
	}
	for _, s := range j.tables {
		name := sqltext.WrittenTable(sqltext.Scan(strings.Join(s.own.pieces, " NULL "), s.Dialect.Traits().Flavor))
		if name == nil {
			return nil
		}
		named := *s
		named.Path = pathInSQL(s.Dialect, name)
		sinks = append(sinks, &named)
	}
	return sinks
}

// pathInSQL returns the table that the parts of a name in a statement mean.
func pathInSQL(d dialect.Dialect, name sqltext.Tokens) record.TablePath {
	last := len(name) - 1
	return record.TablePath{Schema: plainName(d, name.At(last-1).Text), Table: plainName(d, name[last].Text)}
}

// steps returns the questions that concern the job.
func (v *survey) steps() (steps []func(context.Context) error) {
	s, request := v.first, v.request
	if v.sinks == nil || s.c.FileIsMissing(s.Dialect) {
		return nil
	}
	if request.Lists && !request.New {
		return append(steps, v.listStanding)
	}
	if s.matcher != nil && s.matcher.unanswered {
		steps = append(steps, v.checkUnmatched)
	}
	if slices.ContainsFunc(request.Readers, func(reader plugin.Source) bool { return nativeSource(reader) != nil }) {
		steps = append(steps, v.findReaders)
	}
	if request.New && s.runsCustomSQL() && nativeSource(request.Source) != nil {
		steps = append(steps, v.findEmptiedSources)
	}
	if nativeSource(request.Source) != nil || s.sourcePath().Database != "" {
		steps = append(steps, v.findCutovers)
	} else if request.New {
		steps = append(steps, v.findMasks)
	}
	if s.own != nil {
		return steps
	}
	if s.changesEngine() || (s.constraints && request.Lists) {
		steps = append(steps, v.list)
	}
	if request.New && cdc.CopiesFirst(request.Source) && (s.block.mirror || s.mayEmptyFirst()) {
		steps = append(steps, v.findReferences)
	}
	if request.Loads && v.RecordsLoads {
		steps = append(steps, v.findLoads)
	}
	return steps
}

// openToRead connects without changing the database.
func (s *sink) openToRead(ctx context.Context, waits bool) (*connection.Lease, *sql.Conn, error) {
	c := s.c
	if !c.OnServer() { // a writer would change the journal mode
		c = c.ForProbe()
	}
	if waits {
		return connection.Await(ctx, s.Dialect, c)
	}
	ctx, cancel := context.WithTimeout(ctx, askWithin)
	defer cancel()
	return connection.Open(ctx, s.Dialect, c)
}

// nativeSource returns what reads the tables of a source, or nil unless they are in PostgreSQL, MySQL or SQLite.
func nativeSource(from plugin.Source) *source.Source {
	tables, _ := from.(*source.Source)
	if capture, ok := cdc.CaptureOf(from).(*source.Capture); ok {
		tables = capture.Source
	}
	if tables == nil || tables.Dialect().Abilities().Native == nil {
		return nil
	}
	return tables
}

// probeRows sets HasRows of some tables. A table that the user may not read counts as having rows.
func (v *survey) probeRows(ctx context.Context, tables []int) error {
	d := v.first.Dialect
	tables = slices.DeleteFunc(slices.Clone(tables), func(i int) bool { return v.probed[i] })
	paths := make([]record.TablePath, len(tables))
	for k, i := range tables {
		paths[k] = v.sinks[i].Path
	}
	infos, err := dialect.DescribeAll(ctx, v.conn, d, paths)
	if err != nil {
		return err
	}
	var existing []int
	var queries []string
	for k, i := range tables {
		v.probed[i] = true
		if infos[k] != nil {
			existing = append(existing, i)
			queries = append(queries, v.sinks[i].anyRow())
		}
	}
	answered := func(k int, rows dialect.TextRows) { v.Tables[existing[k]].HasRows = len(rows) > 0 }
	return dialect.Batch(ctx, v.conn, d, queries, answered, func(k int) error {
		hasRows, err := v.sinks[existing[k]].hasRows(ctx, v.conn)
		v.Tables[existing[k]].HasRows = hasRows || err != nil
		if retry.IsPermanent(err) {
			return nil
		}
		return err
	})
}

// list compares the tables of the source's database with those that no unfinished copy has created.
func (v *survey) list(ctx context.Context) error {
	s := v.first
	filling, err := schema.ReadFilling(ctx, v.conn, tablesOf(v.sinks))
	if err != nil {
		return err
	}
	v.Fills = s.changesEngine() && len(filling.Filled) > 0
	if !v.request.Lists {
		return nil
	}
	if len(filling.Filled) == 0 {
		v.Listing, err = filling.ListNamesakes(ctx, v.conn)
		return err
	}
	inventory, err := s.block.defining.Inventory(ctx, true)
	if err != nil {
		return err
	}
	if v.Listing, err = filling.List(ctx, v.conn, inventory.Stored, s.evolves); err != nil {
		return err
	}
	if !v.Fills { // within one engine, a sequence follows that of the source
		v.LooseSequences = nil
	}
	var filled []int
	for i, other := range v.sinks {
		info := filling.Filled[&other.Table]
		if info == nil {
			continue
		}
		filled = append(filled, i)
		if original := s.block.defining.TableInfo(other.Input.Table()); info.Parent && (original == nil || !original.Parent) {
			v.Inherited = append(v.Inherited, other.table())
		}
	}
	err = v.probeRows(ctx, filled)
	for _, i := range filled {
		if v.Tables[i].HasRows {
			v.WithRows = append(v.WithRows, v.Tables[i].Name)
		}
	}
	return err
}

// listStanding is list for a job that has prepared its tables.
func (v *survey) listStanding(ctx context.Context) error {
	s := v.first
	filling, err := schema.ReadFilling(ctx, v.conn, tablesOf(v.sinks))
	if err != nil {
		return err
	}
	var copied *schema.Definitions
	switch {
	case len(filling.Filled) == 0 && !s.changesEngine(): // the tables have brought their sequences
		return nil
	case len(filling.Filled) == 0:
	case s.changesEngine():
		for _, table := range filling.Created {
			v.OnlySource = append(v.OnlySource, table.Input.Table())
		}
	case s.constraints && s.block.whole: // every sequence follows that of the source
		return nil
	case s.constraints:
		migration, err := s.block.beginMigration(ctx, schema.ObjectOptions{})
		if err != nil {
			return err
		}
		copied = migration.Definitions()
	}
	v.LooseSequences, err = schema.LooseSequences(ctx, v.conn, tablesOf(v.sinks), copied)
	return err
}

// AfterSaveModes implements plugin.Surveyor.
func (j *joined) AfterSaveModes(ctx context.Context, task plugin.Task, source plugin.Source, found plugin.Survey) error {
	if err := j.emptyLinked(ctx, task); err != nil {
		return err
	}
	return j.releaseCutovers(ctx, task, source, found)
}
