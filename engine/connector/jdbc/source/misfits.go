package source

import (
	"cmp"
	"context"
	"database/sql"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

// misfitFinder returns the dialect if the job examines the values of its tables, or nil. The target must be a SQL
// database: its existing columns keep their types, whereas a folder would get files of two types. Behind a JDBC driver,
// any target will do if a misfit would fail the job, so that no run which succeeds without the examination changes.
func (s *Source) misfitFinder(job plugin.Job) dialect.MisfitFinder {
	d := s.dialect.Abilities().MisfitFinder
	verbatim := s.dialect.Traits().System == job.TargetSystem
	suitsTarget := job.TargetSystem != "" && !verbatim
	if dialect.IsBridged(s.dialect) {
		suitsTarget = !job.AllowsRejected
	}
	if !job.Surveys || !job.NativeTypes || !suitsTarget {
		return nil
	}
	return d
}

// examined returns the tables that are read as a whole, without the columns whose type the job has chosen.
func (s *Source) examined(job plugin.Job) (out []dialect.ExaminedTable) {
	for _, t := range s.tables {
		if t.info == nil || t.hasOwnQuery || t.onlyNew || t.hasBounds() {
			continue
		}
		schema := *t.schema
		schema.Columns = slices.DeleteFunc(slices.Clone(schema.Columns), func(c record.Column) bool {
			_, converted := conversionOf(job, t.schema, c)
			return converted
		})
		if len(schema.Columns) > 0 {
			out = append(out, dialect.ExaminedTable{Schema: &schema, From: t.from})
		}
	}
	return out
}

// savedState returns the state of the enumerator from which the job continues, or nil.
func savedState(ctx context.Context, job plugin.Job) (*plugin.State, error) {
	if job.Saved == nil {
		return nil, nil
	}
	return job.Saved(ctx, job.Pipeline)
}

// fitTypes gives the columns types that hold their values. A restored job keeps those with which it began.
func (s *Source) fitTypes(ctx context.Context, conn *sql.Conn, job plugin.Job) error {
	if s.dialect.Abilities().MisfitFinder == nil || !job.NativeTypes {
		return nil
	}
	state, err := savedState(ctx, job)
	if err != nil {
		return err
	}
	if state != nil {
		var saved enumeratorState
		err := saved.read(state)
		s.retype(job, saved.Retyped)
		return err
	}
	d := s.misfitFinder(job)
	if d == nil {
		return nil
	}
	misfits, err := s.findMisfits(ctx, conn, d, s.examined(job))
	if err != nil {
		return advice.Errorf("examining the values of the tables: %w", err)
	}
	s.retype(job, misfits)
	return refuseMisfits(job, slices.DeleteFunc(misfits, func(m dialect.Misfit) bool { return m.Type != nil }))
}

// retype applies the types of misfits. The tables are still ordered and divided by their declared types.
func (s *Source) retype(job plugin.Job, misfits []dialect.Misfit) {
	for _, m := range misfits {
		t, err := s.find(m.Table)
		if err != nil || m.Type == nil || t.schema.Index(m.Column) < 0 { // a restored job may have lost either
			continue
		}
		columns := slices.Clone(t.schema.Columns)
		c := &columns[t.schema.Index(m.Column)]
		if m.Type.Kind != c.Type.Kind && m.Type.Kind == record.String {
			job.Report(report.Difference{
				Code:   report.TypePoorer,
				Origin: report.Predicted,
				Table:  m.Table,
				Column: m.Column,
				Cause:  "the column is read as text, because its declared type does not hold all its values",
				Remedy: "convert the column in the target after the copy, or correct the values and copy them into a new table",
			})
		} else {
			report.LogStep(job.Log, "a column gets its type from its values",
				"table", m.Table, "column", m.Column, "declared", c.Source, "type", m.Type)
		}
		c.Type, c.Length = *m.Type, m.Length
		t.logical, t.schema = cmp.Or(t.logical, t.schema), t.schema.WithColumns(columns)
		s.retyped = append(s.retyped, m)
	}
}

// DeclaredTypes returns the usual types of those columns of a table that have got others from their values.
func (s *Source) DeclaredTypes(table string) map[string]record.Type {
	t, err := s.find(table)
	if err != nil {
		return nil
	}
	types := map[string]record.Type{}
	for _, m := range s.retyped {
		if m.Table == table {
			types[m.Column] = t.logical.Columns[t.logical.Index(m.Column)].Type
		}
	}
	return types
}

// RefuseMisfits fails if a new job would meet values that it rejects. A log is read with the declared types.
func (c *Capture) RefuseMisfits(ctx context.Context, job plugin.Job, to *Connection) error {
	d := c.misfitFinder(job)
	if d == nil || !stopsAtMisfit(job) {
		return nil
	}
	if state, err := savedState(ctx, job); err != nil || state != nil {
		return err
	}
	var misfits []dialect.Misfit
	err := to.Do(ctx, func(ctx context.Context, conn *sql.Conn) (err error) {
		misfits, err = d.Misfits(ctx, conn, c.examined(job))
		return err
	})
	if err != nil {
		return advice.Errorf("examining the values of the tables: %w", err)
	}
	return refuseMisfits(job, misfits)
}

// stopsAtMisfit reports whether the job is about to start, and would fail at a rejected row.
func stopsAtMisfit(job plugin.Job) bool { return job.ID != "" && !job.Started && !job.AllowsRejected }

// refuseMisfits returns one error for all misfits, with a line for each remedy. Defaults alone cause a warning.
func refuseMisfits(job plugin.Job, misfits []dialect.Misfit) error {
	if len(misfits) == 0 || !stopsAtMisfit(job) {
		return nil
	}
	var kinds []dialect.Misfit // the first with each remedy
	columns := map[string][]string{}
	for _, m := range misfits {
		remedy := m.Remedy.Error()
		if columns[remedy] == nil {
			kinds = append(kinds, m)
		}
		columns[remedy] = append(columns[remedy], m.Table+"."+m.Column)
	}
	line := func(m dialect.Misfit) *advice.Message {
		return advice.New("%s: %s; %s", advice.Plain(m.Problem), advice.Plain(strings.Join(columns[m.Remedy.Error()], ", ")), m.Remedy)
	}
	list := line(kinds[0])
	for _, m := range kinds[1:] {
		list = advice.New("%s\n  %s", list, line(m))
	}
	if !slices.ContainsFunc(misfits, func(m dialect.Misfit) bool { return !m.Latent }) {
		report.LogPrediction(job.Log, "the defaults of some columns are "+list.Error())
		return nil
	}
	return retry.Permanent(advice.Errorf("the source has values that cannot be copied as they are:\n  %s", list))
}
