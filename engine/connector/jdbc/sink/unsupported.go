package sink

import (
	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin/savemode"
)

// possible reports an option that asks for something that the database cannot do, before the job starts.
func (s *sink) possible(opts *option.Values) error {
	stages := s.Dialect.Abilities().TableChanger != nil
	publishes := s.Dialect.Abilities().Publisher != nil
	replacesAtomically := stages && s.Dialect.Begin() != "" && (publishes || s.Dialect.Traits().TransactionalDDL)
	switch {
	case s.ledger != "" && s.Dialect.LedgerDDL(s.ledger) == "":
		return opts.Problem("is_exactly_once", "false",
			"%s cannot store positions in the same transaction as the rows; with primary_keys, a row that is written twice replaces itself", s.Dialect.Name())
	case s.stages() && !replacesAtomically:
		key := "data_save_mode"
		if s.modes.Recreates() {
			key = "schema_save_mode"
		}
		return opts.Problem(key, "data_save_mode = "+savemode.CustomProcessing,
			`%s cannot replace the rows of a table atomically; to delete the old ones when the job starts, %s`,
			advice.Plain(s.Dialect.Name()), advice.Set("custom_sql", `"TRUNCATE TABLE `+s.Path.String()+`"`))
	}
	return nil
}
