package file

import (
	"context"
	"errors"
	"io"
	"path"
	"slices"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/notekey"
	"seikan/engine/jobfile/conf"
	"seikan/engine/plugin"
)

// SeaTunnel honors partition_by and file_name_expression without have_partition and custom_filename. Release 0.4.0 ignored them, so
// a directory with such files keeps its form. Only the save modes see the directory on the right node; they tell the writers and
// the committer in a note.

// switchedOptions are the options that each switch turns on. The first one implies the switch.
var switchedOptions = map[string][]string{
	"have_partition":  {"partition_by", "partition_dir_expression", "is_partition_field_write_in_file"},
	"custom_filename": {"file_name_expression", "filename_time_format", "is_enable_transaction"},
}

// isOn reports whether a switch is set or implied.
func (s *sink) isOn(key string) bool { return s.opts.Bool(key) || slices.Contains(s.implied, key) }

// wants reports whether the options ask for what a switch turns on.
func (s *sink) wants(key string) bool {
	if s.binary() {
		return false
	}
	if key == "have_partition" {
		return len(s.opts.List("partition_by")) > 0
	}
	return !named(s.opts) && s.opts.String("file_name_expression") != transactionVar
}

// implySwitches turns on the switches whose options are set. Invalid options stay without effect, because such jobs have always run.
func (s *sink) implySwitches(job plugin.Job) *sink {
	for _, key := range []string{"have_partition", "custom_filename"} {
		if s.opts.Bool(key) {
			continue
		}
		reason := "it needs " + switchedOptions[key][0]
		if s.wants(key) {
			implying, err := s.withImplied(append(slices.Clone(s.implied), key))
			if err == nil && !job.KeepsOldForms() {
				s = implying
				continue
			}
			reason = "it needs " + key + " = true"
			if invalid, ok := errors.AsType[conf.Diagnostic](err); ok {
				reason = invalid.Message
			}
		}
		for _, option := range switchedOptions[key] {
			s.opts.Ignore(option, reason)
		}
	}
	return s
}

// withImplied returns a copy of the sink with other implied switches.
func (s *sink) withImplied(switches []string) (*sink, error) {
	changed := *s
	changed.implied = switches
	changed.columns, changed.layout = nil, nil
	out, err := changed.arranged()
	if err != nil {
		return nil, err
	}
	if s.replaces == s.replacedByOptions() { // otherwise, another sink of the job replaces more
		out.replaces = out.replacedByOptions()
	}
	if out.overwrites {
		err = out.checkOverwriting()
	}
	return out, err
}

// asStored returns the sink without its implied switches if the directory has been filled that way, and otherwise s.
func (s *sink) asStored(ctx context.Context) (*sink, error) {
	if len(s.implied) == 0 {
		return s, nil
	}
	former, err := s.withImplied(nil)
	if err != nil {
		return nil, err
	}
	filled, err := s.isFilledBy(ctx, former)
	switch {
	case err != nil && (!permanent(err) || s.replaces != replacesNothing):
		return nil, writeError("look at", s.dir, err)
	case err != nil, filled: // a job may be allowed to write, but not to look
		return former, nil
	}
	return s, nil
}

// isFilledBy reports whether the directory has files that former would write, and s would not.
func (s *sink) isFilledBy(ctx context.Context, former *sink) (bool, error) {
	files, _, err := former.recentFiles(ctx)
	if err != nil || len(files) == 0 {
		return false, err
	}
	addsPartitions := slices.Contains(s.implied, "have_partition")
	formerNames, names := former.naming.ownNames(), s.naming.ownNames()
	isFormer := func(f Info) bool {
		name := path.Base(f.Path)
		if addsPartitions {
			return relative(s.finalDir(), f.Path) == name && (named(s.opts) || formerNames.MatchString(name))
		}
		return formerNames.MatchString(name) && !names.MatchString(name)
	}
	if slices.ContainsFunc(files, isFormer) {
		return true, nil
	}
	if !addsPartitions || s.replaces != replacesNothing || s.opts.Given("partition_dir_expression") {
		return false, nil
	}
	found, err := Examine(ctx, s.sys, s.dir, false) // rows are added to a flat table of another program
	return len(found.Partitions) == 0, err
}

func (s *sink) switchesNote() notekey.Key {
	return notekey.IgnoredFileOptions(uuidOf(s.connector.Name, s.dir, s.format.Name(), s.schema.Table()))
}

// decideSwitches is asStored for the whole job.
func (s *sink) decideSwitches(ctx context.Context, task plugin.Task) (*sink, error) {
	stored, err := s.asStored(ctx)
	if err != nil || stored == s {
		return stored, err
	}
	if stored.replaces > s.replaces {
		if err := s.refuseMixedDirectory(ctx); err != nil {
			return nil, err
		}
	}
	for _, key := range s.implied {
		warn(task, advice.Errorf("%s has no effect, because %s has files that were written without it; to apply it, choose an empty directory or %s",
			advice.Plain(switchedOptions[key][0]), advice.Place(s.dir), advice.Set(key, "true")))
	}
	if task.Notes == nil {
		return stored, nil
	}
	return stored, task.Notes.Set(ctx, s.switchesNote(), "all")
}

// refuseMixedDirectory fails if a directory with flat files also has partitions, which replacing all of it would delete.
func (s *sink) refuseMixedDirectory(ctx context.Context) error {
	entries, err := s.sys.ReadDir(ctx, s.dir)
	if err != nil {
		return writeError("look at", s.dir, err)
	}
	isPartition := func(e Info) bool {
		name := path.Base(e.Path)
		return e.Dir && !hidden(name) && (strings.Contains(name, "=") || s.opts.Given("partition_dir_expression"))
	}
	if !slices.ContainsFunc(entries, isPartition) {
		return nil
	}
	return s.opts.Problem("partition_by", "move the files outside the partitions away", "%s has both partitions and files without them", s.dir)
}

// withDecidedSwitches returns what decideSwitches has returned.
func (s *sink) withDecidedSwitches(ctx context.Context, task plugin.Task) (*sink, error) {
	if len(s.implied) == 0 || task.Notes == nil {
		return s.asStored(ctx)
	}
	ignored, err := task.Notes.Get(ctx, s.switchesNote())
	if err != nil || ignored == "" {
		return s, err
	}
	return s.withImplied(nil)
}

// sampleText returns the beginning of the newest file, for plugin.RecordSource.
func (s *sink) sampleText(ctx context.Context) ([]byte, error) {
	files, _, err := s.recentFiles(ctx)
	if err != nil || len(files) == 0 {
		return nil, err
	}
	t := &table{sys: s.sys, root: s.dir, format: s.format, codec: s.codec}
	in, err := t.content(t.file(files[0])).Open(ctx)
	if err != nil {
		return nil, err
	}
	text, err := io.ReadAll(io.LimitReader(in, 1<<20))
	return text, errors.Join(err, in.Close())
}
