// Package scrub removes the passwords that earlier releases stored in clear from the state of a cluster or of local mode.
package scrub

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"seikan/appliance/schedules"
	"seikan/db/state"
	"seikan/engine/foundation/secret"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/manage/submit"
	"seikan/engine/plugin/incremental"
	"seikan/storage"
)

// State is a state to scrub. Scrubbing can be repeated or interrupted, and is safe while jobs run.
type State struct {
	Jobs  *state.Jobs
	Blobs storage.Store // the checkpoint storage
	// Protect seals or masks the secrets of a job, as on submission.
	Protect func(*conf.Node) (*conf.Node, error)
}

// History scrubs the texts, names, errors and events of jobs. done is false if a job keeps its name until its run has ended.
func (s State) History(ctx context.Context) (done bool, err error) {
	// Commands and sources come first, because the texts tell the passwords in them.
	if err := s.Jobs.RewriteCommands(ctx, withoutPasswords); err != nil {
		return false, err
	}
	if err := s.Jobs.RewriteSources(ctx, maskedSource); err != nil {
		return false, err
	}
	var unprotected error
	clean := map[[sha256.Size]byte]bool{} // the runs of a job have the same text
	if err := s.Jobs.RewriteTexts(ctx, func(text string) string {
		sum := sha256.Sum256([]byte(text))
		if clean[sum] {
			return text
		}
		protected, err := s.protect(text)
		if err != nil {
			unprotected = err // the other jobs are scrubbed nonetheless
		}
		clean[sum] = protected == text
		return protected
	}); err != nil {
		return false, err
	}
	if err := s.Jobs.MaskMessages(ctx); err != nil {
		return false, err
	}
	names, err := s.Jobs.Names(ctx)
	if err != nil {
		return false, err
	}
	done = true
	for _, name := range names {
		renamed, err := incremental.MaskName(ctx, s.Jobs, s.Blobs, name)
		if err != nil {
			return false, err
		}
		done = done && renamed
	}
	return done, unprotected
}

// protect returns the stored text of a job with its secrets protected, or unchanged with an error.
func (s State) protect(text string) (string, error) {
	root, err := conf.ParseJSON("job.json", []byte(text))
	if err != nil {
		return text, nil // every release stores JSON; planning the job reports the damage
	}
	protected, err := s.Protect(root)
	if err != nil {
		return text, fmt.Errorf("seal the passwords of a stored job: %w", err)
	}
	if out := conf.JSON(protected); !bytes.Equal(out, conf.JSON(root)) {
		return string(out), nil
	}
	return text, nil
}

// maskedSource masks the file that is kept for display. It returns "" if a password of the job's text is still in it, which
// earlier releases left outside its quotes. The stored text is then shown instead.
func maskedSource(source, text string) string {
	source = secret.Mask(source)
	if root, err := conf.ParseJSON("job.json", []byte(text)); err == nil && hasPasswordOf(source, root) {
		return ""
	}
	return source
}

func hasPasswordOf(source string, v *conf.Node) bool {
	return slices.ContainsFunc(secret.Find(v.Text), func(s secret.Span) bool { return strings.Contains(source, v.Text[s.Start:s.End]) }) ||
		slices.ContainsFunc(v.Fields, func(f *conf.Field) bool { return hasPasswordOf(source, f.Value) }) ||
		slices.ContainsFunc(v.Items, func(item *conf.Node) bool { return hasPasswordOf(source, item) })
}

// withoutPasswords removes the variables that hold a password from the record of a command. A restore must be given them again,
// like other secret variables.
func withoutPasswords(command, variables, text string) (string, string) {
	var given map[string]string
	if json.Unmarshal([]byte(variables), &given) != nil || len(given) == 0 {
		return command, variables
	}
	file := &job.File{}
	if root, err := conf.ParseJSON("job.json", []byte(text)); err == nil {
		file.Root = root
	}
	open := map[string]string{}
	for name, value := range given {
		if !submit.HasPassword(file, value) {
			open[name] = value
			continue
		}
		quoted := strings.ReplaceAll(value, "'", `'\''`)
		command = strings.NewReplacer(name+"="+quoted, name+"=…", name+`="`+quoted+`"`, name+"=…").Replace(command)
	}
	if out, err := json.Marshal(open); err == nil && len(open) < len(given) {
		variables = string(out)
	}
	return command, variables
}

// SavedVersions scrubs the texts of all versions of a cluster's saved jobs.
func (s State) SavedVersions(ctx context.Context) error {
	var unprotected error
	err := s.Jobs.RewriteVersions(ctx, func(stored string) string {
		var version state.Submit
		if json.Unmarshal([]byte(stored), &version) != nil {
			return stored // a start reports the damage
		}
		text, err := s.protect(version.Text)
		if err != nil && !errors.Is(err, job.ErrOtherKey) { // old versions outlast a lost key
			unprotected = err // the other jobs are scrubbed nonetheless
		}
		if text == version.Text {
			return stored
		}
		version.Text = text
		out, _ := json.Marshal(version) // it was read from JSON
		return string(out)
	})
	return errors.Join(err, unprotected)
}

// ClusterSchedules scrubs the names and the jobs of a cluster's schedules.
func (s State) ClusterSchedules(ctx context.Context) error {
	all, err := s.Jobs.SavedJobs(ctx)
	for _, old := range all {
		err = errors.Join(err, s.clusterSchedule(ctx, old))
	}
	return err
}

func (s State) clusterSchedule(ctx context.Context, old state.SavedJob) error {
	var before state.Submit
	if err := json.Unmarshal([]byte(old.Job), &before); err != nil {
		return fmt.Errorf("read the schedule of %s: %w", old.Name, err)
	}
	after := before
	after.Name = secret.Mask(before.Name)
	after.Source.Text = maskedSource(before.Source.Text, before.Text)
	var err error
	if after.Text, err = s.protect(before.Text); err != nil || after == before {
		return err
	}
	name, err := schedules.MaskedName(ctx, s.Jobs, old.Name)
	if err != nil {
		return err
	}
	text, err := json.Marshal(after)
	if err != nil {
		return err
	}
	if after.Name != before.Name { // a start may come at any time, and must find the list under either name
		if _, err := incremental.Copy(ctx, s.Blobs, before.Name, after.Name); err != nil {
			return err
		}
	}
	if err := s.Jobs.ReplaceSchedule(ctx, old, name, string(text)); err != nil {
		return err
	}
	_, err = incremental.MaskName(ctx, s.Jobs, s.Blobs, before.Name) // History does it again if a run is in progress
	return err
}
