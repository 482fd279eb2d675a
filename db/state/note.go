package state

import (
	"context"
	"strings"
	"time"

	"seikan/db"
	"seikan/engine/foundation/notekey"
)

// Notes are the texts that the tasks of a job share. They are rows of save_mode, and live as long as the job.
type Notes struct {
	jobs  *Jobs
	jobID string
}

// Notes returns the notes of a job.
func (j *Jobs) Notes(jobID string) Notes { return Notes{j, jobID} }

// Get returns the text of a key, or "".
func (n Notes) Get(ctx context.Context, key notekey.Key) (string, error) {
	texts, err := list(ctx, n.jobs, (*row).text, "SELECT table_name FROM save_mode WHERE job_id = ? AND sink = ?", n.jobID, key.String())
	if len(texts) == 0 {
		return "", err
	}
	return texts[0], nil
}

// Set replaces the text of a key.
func (n Notes) Set(ctx context.Context, key notekey.Key, text string) error {
	return n.jobs.do(ctx, "write a note of job "+n.jobID, func() ([]db.Statement, error) {
		if _, err := n.jobs.mustFind(ctx, n.jobID); err != nil {
			return nil, err
		}
		return n.replace(key, text), nil
	})
}

// SetInAttempt replaces the texts of some keys in one write. It returns ErrConflict if attempt is no longer the pipeline's current one.
func (n Notes) SetInAttempt(ctx context.Context, pipeline, attempt int64, texts map[notekey.Key]string) error {
	return n.jobs.do(ctx, "write notes of job "+n.jobID, func() ([]db.Statement, error) {
		out, err := n.jobs.currentAttempt(ctx, n.jobID, pipeline, attempt)
		for key, text := range texts {
			out = append(out, n.replace(key, text)...)
		}
		return out, err
	})
}

func (n Notes) replace(key notekey.Key, text string) []db.Statement {
	return []db.Statement{db.S("DELETE FROM save_mode WHERE job_id = ? AND sink = ?", n.jobID, key.String()), n.insert(key, text)}
}

func (n Notes) insert(key notekey.Key, text string) db.Statement {
	return db.S("INSERT INTO save_mode(job_id, sink, table_name, done_ms) VALUES (?, ?, ?, ?)",
		n.jobID, key.String(), text, n.jobs.now().UnixMilli())
}

// WithPrefix returns the texts of all keys that begin with a prefix, by the rest of the key.
func (n Notes) WithPrefix(ctx context.Context, prefix notekey.Key) (map[string]string, error) {
	rows, err := n.jobs.query(ctx, "SELECT sink, table_name FROM save_mode WHERE job_id = ? AND instr(sink, ?) = 1", n.jobID, prefix.String())
	texts := map[string]string{}
	for _, r := range rows {
		key := strings.TrimPrefix(r.text(), prefix.String())
		texts[key] = r.text()
	}
	return texts, err
}

// Claim sets the text of a key that has none, and reports whether the key has this text.
func (n Notes) Claim(ctx context.Context, key notekey.Key, text string) (bool, error) {
	err := n.jobs.do(ctx, "claim a note of job "+n.jobID, func() ([]db.Statement, error) {
		if _, err := n.jobs.mustFind(ctx, n.jobID); err != nil {
			return nil, err
		}
		return []db.Statement{db.S(`INSERT INTO save_mode(job_id, sink, table_name, done_ms) SELECT ?, ?, ?, ?
			WHERE NOT EXISTS (SELECT 1 FROM save_mode WHERE job_id = ? AND sink = ?)`,
			n.jobID, key.String(), text, n.jobs.now().UnixMilli(), n.jobID, key.String())}, nil
	})
	if err != nil {
		return false, err
	}
	holder, err := n.Get(ctx, key)
	return holder == text, err
}

// Masks returns the text of notekey.Masks in each job that has one, by the job's ID.
func (j *Jobs) Masks(ctx context.Context) (map[string]string, error) {
	// Only a literal lets SQLite use the partial index.
	rows, err := j.query(ctx, "SELECT job_id, table_name FROM save_mode WHERE sink = '"+notekey.Masks().String()+"'")
	texts := make(map[string]string, len(rows))
	for _, r := range rows {
		jobID := r.text()
		texts[jobID] = r.text()
	}
	return texts, err
}

// SetNotesOf replaces the text of a key in some jobs in one write, and deletes it for "". It skips the jobs that no longer exist.
func (j *Jobs) SetNotesOf(ctx context.Context, key notekey.Key, texts map[string]string) error {
	if len(texts) == 0 {
		return nil
	}
	return j.do(ctx, "write a note of several jobs", func() (out []db.Statement, _ error) {
		for jobID, text := range texts {
			out = append(out, db.S("DELETE FROM save_mode WHERE job_id = ? AND sink = ?", jobID, key.String()))
			if text != "" {
				out = append(out, db.S("INSERT INTO save_mode(job_id, sink, table_name, done_ms) SELECT id, ?, ?, ? FROM job WHERE id = ?",
					key.String(), text, j.now().UnixMilli(), jobID))
			}
		}
		return out, nil
	})
}

// InheritedNotes are the Notes of a run, together with those of the other runs of the same job.
type InheritedNotes struct {
	Notes
	Name, File string // see Jobs.Identity
}

// Get returns the text that was last set for a key, or "".
func (n InheritedNotes) Get(ctx context.Context, key notekey.Key) (string, error) {
	same, arg := sameJobCondition(n.Name, n.File)
	texts, err := list(ctx, n.jobs, (*row).text, `SELECT table_name FROM save_mode WHERE sink = ?
		AND job_id IN (SELECT id FROM job WHERE id = ? OR `+same+") ORDER BY done_ms DESC LIMIT 1", key.String(), n.jobID, arg)
	if err != nil || len(texts) == 0 {
		return "", err
	}
	return texts[0], nil
}

// MarkSaveMode adds texts to a set, such as the tables whose save modes a sink has applied.
func (j *Jobs) MarkSaveMode(ctx context.Context, jobID string, set notekey.Set, tables ...string) error {
	return j.do(ctx, "mark save mode of job "+jobID, func() ([]db.Statement, error) {
		if _, err := j.mustFind(ctx, jobID); err != nil {
			return nil, err
		}
		statements := make([]db.Statement, len(tables))
		for i, table := range tables {
			statements[i] = db.S(`INSERT INTO save_mode(job_id, sink, table_name, done_ms) VALUES (?, ?, ?, ?)
			ON CONFLICT DO NOTHING`, jobID, set.String(), table, j.now().UnixMilli())
		}
		return statements, nil
	})
}

// SaveModesDone returns the texts of a set, and when each was added.
func (j *Jobs) SaveModesDone(ctx context.Context, jobID string, set notekey.Set) (map[string]time.Time, error) {
	rows, err := j.query(ctx, "SELECT table_name, done_ms FROM save_mode WHERE job_id = ? AND sink = ?", jobID, set.String())
	done := make(map[string]time.Time, len(rows))
	for _, row := range rows {
		table := row.text()
		done[table] = row.time()
	}
	return done, err
}

// ForgetSaveMode undoes MarkSaveMode, so that a restore prepares the table again.
func (j *Jobs) ForgetSaveMode(ctx context.Context, jobID string, set notekey.Set, table string) error {
	return j.do(ctx, "forget save mode of job "+jobID, func() ([]db.Statement, error) {
		const forget = "DELETE FROM save_mode WHERE job_id = ? AND sink = ? AND table_name = ?"
		return []db.Statement{db.S(forget, jobID, set.String(), table)}, nil
	})
}

// FromSeaTunnel is the RestoredFrom of a run with a Submit.Handover.
const FromSeaTunnel = "SeaTunnel's savepoint"
