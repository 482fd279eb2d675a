package state

import (
	"context"
	"fmt"
	"strings"

	"seikan/db"
	"seikan/engine/foundation/secret"
)

// column is a text column that a scrub rewrites.
type column struct {
	table, key, name string // key lists the columns of the primary key
	where            string // which rows; empty: all
	with             string // SQL expressions that the new value depends on, each after a comma
	optional         bool   // an empty value deletes the row
}

const (
	runKey        = "job_id, run_no"
	checkpointKey = "job_id, pipeline_id, id"
	// commandWith are the variables of a command and the text of its job.
	commandWith = ", detail, (SELECT text FROM job WHERE job.id = event.job_id)"
)

// messages are the columns that are only there to be read by people.
var messages = []column{
	{table: "job", key: "id", name: "error"},
	{table: "job", key: "id", name: "shape"},
	{table: "job_run", key: runKey, name: "error"},
	{table: "job_run", key: runKey, name: "name"},
	{table: "pipeline", key: "job_id, id", name: "error"},
	{table: "checkpoint", key: checkpointKey, name: "error"},
	{table: "event", key: "id", name: "message", where: "kind <> '" + FileKind + "'"},
	{table: "event", key: "id", name: "detail"},
	{table: "schedule", key: "name", name: "problem"},
}

// MaskMessages masks the passwords that earlier releases recorded in errors, events and the names of ended runs.
func (j *Jobs) MaskMessages(ctx context.Context) error {
	for _, c := range messages {
		if err := j.rewrite(ctx, c, func(text string, _ *row) string { return secret.Mask(text) }); err != nil {
			return err
		}
	}
	return nil
}

// RewriteTexts replaces the stored text of each job and run by what f returns for it.
func (j *Jobs) RewriteTexts(ctx context.Context, f func(text string) string) error {
	for _, c := range []column{{table: "job", key: "id", name: "text"}, {table: "job_run", key: runKey, name: "text"}} {
		if err := j.rewrite(ctx, c, func(text string, _ *row) string { return f(text) }); err != nil {
			return err
		}
	}
	return nil
}

// RewriteVersions replaces each version of each saved job, a Submit as JSON, by what f returns for it. Their numbers stay.
func (j *Jobs) RewriteVersions(ctx context.Context, f func(job string) string) error {
	for _, c := range []column{{table: "schedule", key: "name", name: "job_json"}, {table: "job_version", key: "name, version", name: "job_json"}} {
		if err := j.rewrite(ctx, c, func(job string, _ *row) string { return f(job) }); err != nil {
			return err
		}
	}
	return nil
}

// RewriteSources replaces the Source of each job by what f returns for it and for the stored text. "" deletes it.
func (j *Jobs) RewriteSources(ctx context.Context, f func(source, text string) string) error {
	c := column{table: "job_source", key: "job_id", name: "text", with: ", (SELECT text FROM job WHERE job.id = job_source.job_id)", optional: true}
	return j.rewrite(ctx, c, func(source string, r *row) string { return f(source, r.text()) })
}

// RewriteCommands replaces the command and the variables of each event of CommandKind by what f returns for them and for
// the stored text of the job, which is empty if the job has expired.
func (j *Jobs) RewriteCommands(ctx context.Context, f func(command, variables, text string) (newCommand, newVariables string)) error {
	c := column{table: "event", key: "id", name: "message", where: "kind = '" + CommandKind + "'", with: commandWith}
	if err := j.rewrite(ctx, c, func(command string, r *row) string {
		command, _ = f(command, r.text(), r.text())
		return command
	}); err != nil {
		return err
	}
	c.name = "detail"
	return j.rewrite(ctx, c, func(_ string, r *row) string {
		_, variables := f("", r.text(), r.text())
		return variables
	})
}

// scrubPage is how many rows a scrub reads, and at most writes, at once.
const scrubPage = 200

// rewrite replaces each value of a column by what f returns for it and for c.with. A value that changes meanwhile is left alone.
func (j *Jobs) rewrite(ctx context.Context, c column, f func(text string, with *row) string) error {
	keys := strings.Count(c.key, ",") + 1
	marks := "(?" + strings.Repeat(", ?", keys-1) + ")"
	same := fmt.Sprintf(" WHERE %s = ? AND (%s) = %s", c.name, c.key, marks)
	update := "UPDATE " + c.table + " SET " + c.name + " = ?" + same
	remove := "DELETE FROM " + c.table + same
	for after := []any(nil); ; {
		where := c.name + " <> ''"
		if c.where != "" {
			where += " AND " + c.where
		}
		if after != nil {
			where += " AND (" + c.key + ") > " + marks
		}
		rows, err := j.query(ctx, fmt.Sprintf("SELECT %s, %s%s FROM %s WHERE %s ORDER BY %[1]s LIMIT %[6]d", c.key, c.name, c.with, c.table, where, scrubPage), after...)
		if err != nil {
			return fmt.Errorf("read %s.%s: %w", c.table, c.name, err)
		}
		var changes []db.Statement
		for _, r := range rows {
			after, r.at = r.values[:keys], keys
			old := r.text()
			switch text := f(old, r); {
			case text == "" && c.optional:
				changes = append(changes, db.S(remove, append([]any{old}, after...)...))
			case text != old:
				changes = append(changes, db.S(update, append([]any{text, old}, after...)...))
			}
		}
		if err := j.do(ctx, "rewrite "+c.table+"."+c.name, func() ([]db.Statement, error) { return changes, nil }); err != nil || len(rows) < scrubPage {
			return err
		}
	}
}

// Names returns the distinct names of the jobs.
func (j *Jobs) Names(ctx context.Context) ([]string, error) {
	rows, err := j.query(ctx, "SELECT DISTINCT name FROM job ORDER BY name")
	names := make([]string, len(rows))
	for i, r := range rows {
		names[i] = r.text()
	}
	return names, err
}

// Unfinished returns the modes of the jobs with a name that have not ended.
func (j *Jobs) Unfinished(ctx context.Context, name string) (modes []string, err error) {
	live, args := Live().where()
	rows, err := j.query(ctx, "SELECT DISTINCT mode FROM job WHERE "+live+" AND name = ?", append(args, name)...)
	for _, r := range rows {
		modes = append(modes, r.text())
	}
	return modes, err
}

// Rename gives all jobs with a name another one.
func (j *Jobs) Rename(ctx context.Context, from, to string) error {
	return j.do(ctx, "rename the job "+to, func() ([]db.Statement, error) {
		rows, err := j.query(ctx, "SELECT 1 FROM job WHERE name = ? LIMIT 1", from)
		if len(rows) == 0 {
			return nil, err
		}
		return []db.Statement{db.S("UPDATE job SET name = ?, version = version + 1 WHERE name = ?", to, from),
			db.S("UPDATE job_run SET name = ? WHERE name = ?", to, from)}, nil
	})
}

// ReplaceSchedule gives a schedule another name and job, and keeps its times and its newest start. It returns ErrConflict if the
// job is no longer that of old.
func (j *Jobs) ReplaceSchedule(ctx context.Context, old SavedJob, name, job string) error {
	return j.do(ctx, "rewrite the schedule of "+name, func() ([]db.Statement, error) {
		now, err := j.SavedJob(ctx, old.Name)
		if err != nil {
			return nil, err
		}
		if now.Job != old.Job {
			return nil, ErrConflict
		}
		return append(unchanged(now), db.S("UPDATE schedule SET name = ?, job_json = ?, version = version + 1 WHERE name = ?", name, job, old.Name)), nil
	})
}
