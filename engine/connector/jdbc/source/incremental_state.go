package source

import (
	"cmp"
	"path/filepath"
	"strings"
)

// The list of what earlier runs delivered has these items for an incremental column, where NAME is the table's scope and
// "table|column":
//
//	column|NAME          the greatest value in the first database that the job has read; earlier versions know only this one
//	database|NAME        the address of that database
//	column|NAME|@ADDRESS the greatest value in another database
//	nulls|KEY            present if a run has delivered rows that had only nulls in the column; KEY is that of the greatest value

const otherDatabase = "|@"

// valueKey returns the key of the greatest value in the job's first database.
func (w *window) valueKey() string { return "column|" + w.name }

// databaseKey returns the key of the address of the job's first database.
func (w *window) databaseKey() string { return "database|" + w.name }

func nullsKey(valueKey string) string { return "nulls|" + valueKey }

// claimedKeys returns the keys of the greatest values that a run has claimed, by valueKey.
func claimedKeys(claimed map[string]string) map[string]string {
	out := map[string]string{}
	for key := range claimed {
		key = strings.TrimPrefix(key, nullsKey(""))
		first, _, _ := strings.Cut(key, otherDatabase)
		out[first] = key
	}
	return out
}

// address identifies the database and the schema in which the source finds its tables. It has no user and no other parameters.
func (s *Source) address() string {
	if !s.config.OnServer() {
		file := s.dialect.File(s.config.Endpoint)
		abs, _ := filepath.Abs(file) // without a working directory, the name must do
		return cmp.Or(abs, file)
	}
	place := s.dialect.Location(s.config.Endpoint)
	return place[len(place)-1] + "/" + s.dialect.DefaultSchema(s.config.Endpoint)
}
