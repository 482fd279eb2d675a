package state

import (
	"context"

	"seikan/db"
)

// Source is a job file as its author wrote it, with comments, secrets masked.
type Source struct {
	Text   string
	Format string // hocon, json or sql
}

// maxSource is how many bytes a file may have to be kept as it was written.
const maxSource = 256 << 10

// SourceOf returns the file of a job's newest run as its author wrote it, or ErrNotFound.
func (j *Jobs) SourceOf(ctx context.Context, jobID string) (Source, error) {
	rows, err := j.query(ctx, "SELECT text, format FROM job_source WHERE job_id = ?", jobID)
	if err == nil && len(rows) == 0 {
		return Source{}, ErrNotFound
	}
	if err != nil {
		return Source{}, err
	}
	return Source{Text: rows[0].text(), Format: rows[0].text()}, nil
}

// keepSource returns the statements that store the file of a job that is submitted. It must come before those that change the
// job's text: a job that is restored with its stored text keeps its file.
func keepSource(s Submit) []db.Statement {
	out := []db.Statement{db.S("DELETE FROM job_source WHERE job_id = ? AND (SELECT text FROM job WHERE id = ?) IS NOT ?", s.ID, s.ID, s.Text)}
	if s.Source.Text != "" && len(s.Source.Text) <= maxSource {
		out = append(out, db.S("INSERT INTO job_source(job_id, format, text) VALUES (?, ?, ?) ON CONFLICT (job_id) DO UPDATE SET format = excluded.format, text = excluded.text",
			s.ID, s.Source.Format, s.Source.Text))
	}
	return out
}

// Mentions reports whether the file of a job or a saved job contains a text.
func (j *Jobs) Mentions(ctx context.Context, text string) (bool, error) {
	rows, err := j.query(ctx, "SELECT 1 FROM job WHERE instr(text, ?) UNION ALL SELECT 1 FROM schedule WHERE instr(job_json, ?) LIMIT 1", text, text)
	return len(rows) > 0, err
}
