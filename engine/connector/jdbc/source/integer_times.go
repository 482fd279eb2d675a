package source

import (
	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/release"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
)

// readIntegerTimes tells the tables how to read integers in date and time columns.
func (s *Source) readIntegerTimes(job plugin.Job, opts *option.Values) {
	key := dialect.TimeUnitOption.Key
	d := s.dialect.Abilities().DynamicTyper
	if d == nil {
		opts.Ignore(key, "it applies only to SQLite")
		return
	}
	s.timeUnit = opts.String(key)
	if !opts.Given(key) && !job.Has(release.IntegerTimes) {
		s.timeUnit = dialect.UnitMilliseconds
	}
	for _, t := range s.tables {
		t.times = d.IntegerTimes(t.schema.Table(), t.from, s.timeUnit, nil)
	}
}

// KeyChecker is a sink that can find misread times in the keys of its target table, so that the source need not reject
// ambiguous ones.
type KeyChecker interface {
	ChecksMisreadKeys() bool
}

// UsedAsKey implements plugin.CorrectedSource.
func (s *Source) UsedAsKey(table string, columns []string, by plugin.Sink) {
	d := s.dialect.Abilities().DynamicTyper
	if d == nil {
		return
	}
	if checker, ok := by.(KeyChecker); ok && checker.ChecksMisreadKeys() {
		return
	}
	for _, t := range s.tables {
		if t.schema.Table() == table {
			t.sinkKeys = append(t.sinkKeys, columns...)
			t.times = d.IntegerTimes(table, t.from, s.timeUnit, t.sinkKeys)
		}
	}
}
