package submit

import (
	"fmt"

	"seikan/db/state"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/plan"
	"seikan/engine/plugin"
)

// Job is a parsed and checked request.
type Job struct {
	Request
	File *job.File
	Env  plan.Env
	// Handover is state.Submit.Handover. The job service sets it.
	Handover string
}

// Parse reads the text of a request received over the network, without access to this machine's files and
// environment. Problems are returned as ErrInvalid, with their lines and columns.
func Parse(r Request) (*Job, error) {
	opts := job.Options{Variables: map[string]string{}, Specs: Specs, Restore: r.Restore, Decoded: r.Decoded}
	if r.Filled {
		opts = job.Options{Decoded: true}
	}
	file, err := job.Parse("job."+r.Format, []byte(r.Text), opts)
	if err == nil {
		err = Review(file, NodeGrants().Allows).Err()
	}
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrInvalid, err)
	}
	return FromFile(r, file)
}

// FromFile returns the request for a job file that was already read, with its variables and secrets.
func FromFile(r Request, file *job.File) (*Job, error) {
	env, problems := plan.ParseEnv(file.Env)
	if err := problems.Err(); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrInvalid, err)
	}
	return &Job{Request: r, File: file, Env: env}, nil
}

// FromStored returns the request to restore a job with its stored text.
func FromStored(r Request, row state.Job) (*Job, error) {
	keepSealed := func(root *conf.Node) (*conf.Node, error) { return root, nil } // the text is stored again as it is
	file, err := ParseStored(row, keepSealed)
	if err != nil {
		return nil, err
	}
	r.Name = row.Name
	return FromFile(r, file)
}

// ParseStored reads the text of a recorded job. open decrypts sealed values; nil is for showing the job, see job.Stored.
func ParseStored(row state.Job, open func(*conf.Node) (*conf.Node, error)) (*job.File, error) {
	file, err := job.Stored("job."+row.TextFormat, []byte(row.Text), open)
	if err != nil {
		return nil, fmt.Errorf("read the stored text of job %s: %w", row.ID, err)
	}
	return file, nil
}

// Row returns the record of the job. seal encrypts its secrets, so that they cannot be read from the state.
func (j *Job) Row(owner string, seal func(*conf.Node) (*conf.Node, error)) (state.Submit, error) {
	root, err := seal(j.File.Plain())
	if err != nil {
		return state.Submit{}, fmt.Errorf("seal the job's secrets: %w", err)
	}
	s := state.Submit{
		ID:         j.ID,
		Name:       Name(j.Name, j.Env.JobName),
		Mode:       "BATCH",
		Owner:      owner,
		Text:       string(conf.JSON(root)),
		TextFormat: "json",
		Source:     j.source(),
		File:       j.Identity().File,
	}
	if j.Env.Streaming {
		s.Mode = "STREAMING"
	}
	if j.Restore {
		s.RestoredFrom = "latest"
		s.From = j.From
	}
	return s, nil
}

// Redact returns a configuration, or a part of one, with the values of sensitive options masked.
func Redact(root *conf.Node) *conf.Node { return job.Redact(root, plugin.Sensitive) }

// Excerpts returns the texts of a job file and its included files, with secrets masked, for the lines in error messages.
func Excerpts(file *job.File) func(name string) []byte { return file.Excerpts(plugin.Sensitive) }
