package influxdb

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/scan"
	"seikan/engine/record"
)

type source struct {
	scan.Source
	client      *client
	measurement string // "" for a query
	statement   statement
	table       *record.Schema
	described   bool                                // table has all columns of the measurement
	tags        []string                            // of the measurement
	unit        int64                               // see epochUnit
	splitColumn string                              // "" without ranges
	omitted     atomic.Pointer[[]report.Difference] // see checkOmissions
	warnings    plugin.WarnOnce
}

var _ plugin.TableNamer = (*source)(nil)

func newSource(ctx context.Context, job plugin.Job, opts *option.Values) (plugin.Source, error) {
	c, err := newClient(job, opts)
	declared, invalid := scan.Declared(opts)
	if err = cmp.Or(err, invalid); err != nil {
		return nil, err
	}
	c.policy = opts.String("rp")
	s := &source{client: c, table: declared, unit: epochUnit(opts)}
	if opts.Given("sql") {
		var ok bool
		if s.statement, ok = parseStatement(opts.String("sql")); !ok {
			return nil, opts.Problem("sql", "", "sql must be one SELECT statement without INTO, or one SHOW statement")
		} else if declared == nil {
			return nil, opts.Problem("sql", "", "an InfluxQL result has no types; add schema, or set measurement instead of sql")
		}
	} else {
		s.measurement = opts.String("measurement")
		s.statement = statement{head: "SELECT *" + s.from(), divisible: true, wildcard: true, references: references{sources: []string{s.from()}}}
		var stored *record.Schema
		if err := retry.Planning(job.Started, job.Log).Do(ctx, func() (err error) {
			stored, err = s.describe(ctx)
			return err
		}); err != nil {
			return nil, fmt.Errorf("measurement %s of %s: %w", s.measurement, c, err)
		}
		s.table, s.described = cmp.Or(declared, stored), declared == nil
	}
	s.Readings = []plugin.MessageReading{scan.Typed(s.table)}
	s.Rereads = true
	s.Read = s.read
	return s, s.divide(opts)
}

// NameOf implements plugin.TableNamer.
func (s *source) NameOf(table string) (system, name string) {
	return s.client.String(), cmp.Or(s.measurement, table)
}

func (s *source) from() string {
	if s.client.policy != "" {
		return " FROM " + quote(s.client.policy) + "." + quote(s.measurement)
	}
	return " FROM " + quote(s.measurement)
}

// describe returns the columns of the measurement, and sets tags.
func (s *source) describe(ctx context.Context) (*record.Schema, error) {
	defer s.client.http.CloseIdleConnections()
	fields, err := s.client.show(ctx, "FIELD KEYS"+s.from())
	if err != nil {
		return nil, err
	} else if len(fields) == 0 {
		return nil, retry.Permanent(errors.New("it does not exist, or is in another retention policy; check measurement and rp"))
	}
	tags, err := s.client.show(ctx, "TAG KEYS"+s.from())
	columns := []record.Column{{Name: timeColumn, Type: record.Type{Kind: record.TimestampTZ, Scale: 9}}}
	s.tags = nil
	for _, tag := range tags {
		s.tags = append(s.tags, tag[0])
		columns = append(columns, record.Column{Name: tag[0], Type: record.Of(record.String)})
	}
	types := map[string]record.Type{"float": record.Of(record.Double), "integer": record.Of(record.BigInt), "unsigned": record.DecimalOf(20, 0),
		"string": record.Of(record.String), "boolean": record.Of(record.Boolean)}
	for _, field := range fields {
		t, known := types[field[1]]
		if !known {
			return nil, retry.Permanent(fmt.Errorf("field %s has the unknown type %s", field[0], field[1]))
		}
		if slices.ContainsFunc(columns, func(c record.Column) bool { return c.Name == field[0] }) { // SELECT * would return the values of one type only
			return nil, retry.Permanent(fmt.Errorf("field %s has several types, or is also a tag; select each in sql, such as %s::%s", field[0], quote(field[0]), field[1]))
		}
		columns = append(columns, record.Column{Name: field[0], Type: t})
	}
	return (&record.Schema{Path: record.TablePath{Database: s.client.database, Table: s.measurement}, Columns: columns}).Freeze(), err
}

// divide sets Splits. The data of a split is its condition.
func (s *source) divide(opts *option.Values) error {
	n := opts.Int("partition_num")
	if n == 0 {
		return nil
	}
	column := opts.String("split_column")
	lower := opts.Int("lower_bound")
	upper := opts.Int("upper_bound")
	if column == "" || lower > upper {
		return opts.Problem("partition_num", "", "partition_num requires split_column, and a lower_bound that does not exceed upper_bound")
	}
	if !s.statement.divisible {
		n = 1
	}
	s.splitColumn = column
	s.Splits = func(context.Context) (splits []plugin.Split, _ error) {
		for i, condition := range ranges(column, lower, upper, n) {
			splits = append(splits, plugin.Split{ID: fmt.Sprint("range-", i), Data: []byte(condition)})
		}
		return splits, nil
	}
	return nil
}

func (s *source) read(ctx context.Context, split plugin.Split, out *scan.Output) error {
	defer s.client.http.CloseIdleConnections()
	rows := newDecoder(s.table, s.unit)
	query := s.statement.where(string(split.Data))
	began := false
	defer rows.builder.Release()
	emit := func() error {
		if rows.truncated > 0 {
			out.Task.ReportFor(s.table.Table(), report.Difference{Code: report.ValuesRounded, Column: timeColumn, Count: rows.truncated,
				Cause: "times are truncated to the unit of epoch", Remedy: readNanoseconds})
			rows.truncated = 0
		}
		batch, rejected := rows.take()
		return out.EmitRows(batch, rejected, nil)
	}
	policy := retry.Planning(out.Task.RunID != "", out.Task.Log)
	policy.Retryable = func(err error) bool { return !began && !retry.IsPermanent(err) }
	err := policy.Do(ctx, func() error {
		if err := s.checkOmissions(ctx, out.Task); err != nil {
			return err
		}
		return s.client.query(ctx, query, func(part series) error {
			began = true
			if err := cmp.Or(s.checkColumns(part, out.Task), rows.add(part)); err != nil ||
				(rows.count < out.Task.MaxRows()-chunkRows && rows.bytes < plugin.BatchBytes) {
				return retry.Permanent(err)
			}
			return emit()
		})
	})
	switch {
	case err != nil:
		return err
	case !began:
		s.warnings.Warn(out.Task.Log, "", "the query has returned no points", "query", query)
	case rows.count > 0:
		return emit()
	}
	return nil
}

var readNanoseconds = advice.Define("%s", advice.Set("epoch", "n"))

func (s *source) checkColumns(part series, task plugin.Task) error {
	for _, name := range part.Columns {
		if s.described && s.table.Index(name) < 0 {
			return advice.Errorf("measurement %s has the new column %s; run the job again",
				advice.Plain(s.measurement), advice.Column(name))
		}
	}
	for _, c := range s.table.Columns {
		switch _, grouped := part.Tags[c.Name]; {
		case s.described, grouped, slices.Contains(part.Columns, c.Name):
		case s.statement.wildcard: // which expands to the columns of the shards that are read
			s.warnings.Warn(task.Log, c.Name, "the result lacks a column of the schema, so its values are null", "column", c.Name)
		default:
			return advice.Errorf("the result has no column %s, only %s",
				advice.Column(c.Name), advice.Plain(strings.Join(part.Columns, ", ")))
		}
	}
	return nil
}
