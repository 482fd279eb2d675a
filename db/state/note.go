package state

import (
	"context"
	"strings"

	"seikan/db"
)

// Notes are the texts in which a job records how it has prepared its targets. They are rows of save_mode whose sink
// begins with notePrefix, so they live as long as the record of the save modes.
type Notes struct {
	jobs  *Jobs
	jobID string
}

const notePrefix = "note:"

// Notes returns the notes of a job.
func (j *Jobs) Notes(jobID string) Notes { return Notes{j, jobID} }

// Get returns the text of a key, or "".
func (n Notes) Get(ctx context.Context, key string) (string, error) {
	texts, err := n.jobs.SaveModesDone(ctx, n.jobID, notePrefix+key)
	for text := range texts {
		return text, err
	}
	return "", err
}

// Set replaces the text of a key.
func (n Notes) Set(ctx context.Context, key, text string) error {
	return n.jobs.do(ctx, "write a note of job "+n.jobID, func() ([]db.Statement, error) {
		if _, err := n.jobs.mustFind(ctx, n.jobID); err != nil {
			return nil, err
		}
		return []db.Statement{
			db.S("DELETE FROM save_mode WHERE job_id = ? AND sink = ?", n.jobID, notePrefix+key),
			n.insert(key, text),
		}, nil
	})
}

func (n Notes) insert(key, text string) db.Statement {
	return db.S("INSERT INTO save_mode(job_id, sink, table_name, done_ms) VALUES (?, ?, ?, ?)",
		n.jobID, notePrefix+key, text, n.jobs.now().UnixMilli())
}

// WithPrefix returns the texts of all keys that begin with a prefix, by the rest of the key.
func (n Notes) WithPrefix(ctx context.Context, prefix string) (map[string]string, error) {
	prefix = notePrefix + prefix
	rows, err := n.jobs.query(ctx, "SELECT sink, table_name FROM save_mode WHERE job_id = ? AND instr(sink, ?) = 1", n.jobID, prefix)
	texts := map[string]string{}
	for _, r := range rows {
		key := strings.TrimPrefix(r.text(), prefix)
		texts[key] = r.text()
	}
	return texts, err
}

// Claim sets the text of a key that has none, and reports whether the key has this text.
func (n Notes) Claim(ctx context.Context, key, text string) (bool, error) {
	err := n.jobs.do(ctx, "claim a note of job "+n.jobID, func() ([]db.Statement, error) {
		if _, err := n.jobs.mustFind(ctx, n.jobID); err != nil {
			return nil, err
		}
		return []db.Statement{db.S(`INSERT INTO save_mode(job_id, sink, table_name, done_ms) SELECT ?, ?, ?, ?
			WHERE NOT EXISTS (SELECT 1 FROM save_mode WHERE job_id = ? AND sink = ?)`,
			n.jobID, notePrefix+key, text, n.jobs.now().UnixMilli(), n.jobID, notePrefix+key)}, nil
	})
	if err != nil {
		return false, err
	}
	holder, err := n.Get(ctx, key)
	return holder == text, err
}

// InheritedNotes are the Notes of a run, together with those of the other runs of the same job.
type InheritedNotes struct {
	Notes
	Name, File string // see Jobs.Identity
}

// Get returns the text that was last set for a key, or "".
func (n InheritedNotes) Get(ctx context.Context, key string) (string, error) {
	same, arg := sameJobCondition(n.Name, n.File)
	texts, err := list(ctx, n.jobs, (*row).text, `SELECT table_name FROM save_mode WHERE sink = ?
		AND job_id IN (SELECT id FROM job WHERE id = ? OR `+same+") ORDER BY done_ms DESC LIMIT 1", notePrefix+key, n.jobID, arg)
	if err != nil || len(texts) == 0 {
		return "", err
	}
	return texts[0], nil
}

// ForgetSaveMode undoes MarkSaveMode, so that a restore prepares the table again.
func (j *Jobs) ForgetSaveMode(ctx context.Context, jobID, sink, table string) error {
	return j.do(ctx, "forget save mode of job "+jobID, func() ([]db.Statement, error) {
		const forget = "DELETE FROM save_mode WHERE job_id = ? AND sink = ? AND table_name = ?"
		return []db.Statement{db.S(forget, jobID, sink, table)}, nil
	})
}

// StartsOverNote is the key of the note that Submit.StartsOver sets.
const StartsOverNote = "starts over"

// HandoverNote is the key of the note that Submit.Handover sets.
const HandoverNote = "handover"

// FromSeaTunnel is the RestoredFrom of a run with a Submit.Handover.
const FromSeaTunnel = "SeaTunnel's savepoint"
