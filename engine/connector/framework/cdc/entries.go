package cdc

import (
	"strings"

	"seikan/engine/jobfile/option"
)

// entriesByTable returns the entries of table-names-config by the table that each names. opts may be nil.
func entriesByTable(opts *option.Values) map[string]*option.Values {
	entries := map[string]*option.Values{}
	if opts == nil {
		return entries
	}
	for _, entry := range opts.Objects("table-names-config") {
		entries[entry.String("table")] = entry
	}
	return entries
}

// EntryOf implements plugin.ListedSource. An entry may leave out the database and the schema of its table.
func (s *source) EntryOf(table string) *option.Values {
	for more := true; more; _, table, more = strings.Cut(table, ".") {
		if entry := s.entries[table]; entry != nil {
			return entry
		}
	}
	return nil
}
