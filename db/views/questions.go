package views

import (
	"embed"
	"strings"
)

//go:embed questions/*.sql
var questionFiles embed.FS

// Question is a sample query.
type Question struct {
	ID    string // such as slowest_jobs
	Title string // the question in English
	SQL   string
}

// Questions returns the sample queries: the files of the folder questions, whose first line is the title.
func Questions() (out []Question) {
	files, err := questionFiles.ReadDir("questions")
	if err != nil {
		panic("views: " + err.Error()) // the folder is part of the program
	}
	for _, f := range files {
		text, err := questionFiles.ReadFile("questions/" + f.Name())
		if err != nil {
			panic("views: " + err.Error())
		}
		title, query, _ := strings.Cut(string(text), "\n")
		_, id, _ := strings.Cut(strings.TrimSuffix(f.Name(), ".sql"), "_")
		out = append(out, Question{ID: id, Title: strings.TrimPrefix(title, "-- "), SQL: strings.TrimSpace(query)})
	}
	return out
}

// toPostgres replaces the functions of SQLite that the samples use. Filters stay on the columns in milliseconds, which have indexes.
var toPostgres = strings.NewReplacer(
	"(unixepoch('now') - 86400)", "extract(epoch FROM now() - interval '1 day')",
	"(unixepoch('now') - 7 * 86400)", "extract(epoch FROM now() - interval '7 days')",
	"(unixepoch('now') - 30 * 86400)", "extract(epoch FROM now() - interval '30 days')",
	"unixepoch(date('now', '-7 days'))", "extract(epoch FROM current_date - 7)",
	"date_utc >= date('now', '-7 days')", "date_utc::date >= current_date - 7",
	"date_utc >= date('now', '-30 days')", "date_utc::date >= current_date - 30",
	"strftime('%Y-%m-%d %H:00', bucket_at)", "to_char(bucket_at, 'YYYY-MM-DD HH24:00')",
)

// PostgresSQL returns the query in the dialect of the PostgreSQL port.
func (q Question) PostgresSQL() string { return toPostgres.Replace(q.SQL) }
