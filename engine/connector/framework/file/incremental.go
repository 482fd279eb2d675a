package file

import (
	"context"
	"fmt"
	"log/slog"
	"path"
	"strings"

	"seikan/engine/foundation/report"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/feed"
)

// Values of discovery_mode and on_changed_file.
const (
	discoverAll  = "all"
	discoverNew  = "new"
	discoverOnce = "once" // SeaTunnel's name for all

	failIfChanged = "fail"
	readChanged   = "read"
	skipChanged   = "skip"
)

// newOptions are the options of a source that leave out what earlier runs delivered.
func newOptions() []option.Option {
	return []option.Option{
		{Key: "discovery_mode", Group: option.Reading, Main: true, Type: option.Enum, Choices: []string{discoverAll, discoverNew, discoverOnce}, Default: discoverAll, Doc: "`new` reads only files that no earlier run of the same job delivered. Runs belong to the same job if `job.name` is the same or, without one, the job file. `seikan jobs forget NAME` starts over. `once` is the same as `all`."},
		{Key: "on_changed_file", Group: option.Reading, Type: option.Enum, Choices: []string{failIfChanged, readChanged, skipChanged}, Default: failIfChanged, Doc: "With `discovery_mode = new`: what to do with a delivered file that has changed. `fail` ends the job before it writes anything, `read` reads the whole file again, `skip` leaves it out. A file with the same bytes has not changed. Of a csv, text or json file that has only grown, the new rows are read, except with `skip`."},
	}
}

// Absolute is a System whose paths may depend on the current directory.
type Absolute interface{ Absolute(path string) string }

// Bucketed is an Absolute whose paths begin with an address.
type Bucketed interface {
	// Bucket returns the endpoint, a slash, and the name of the bucket.
	Bucket() string
}

// bucket returns Bucketed.Bucket, or "".
func (t *table) bucket() string {
	if b, ok := t.sys.(Bucketed); ok {
		return b.Bucket()
	}
	return ""
}

var _ plugin.WitnessSource = (*source)(nil)

// Witness implements plugin.WitnessSource. It names no bucket if the tables are in several.
func (s *source) Witness(context.Context) (feed.Witness, error) {
	bucket := ""
	for i, t := range s.tables {
		if i > 0 && t.bucket() != bucket {
			return feed.Witness{}, nil
		}
		bucket = t.bucket()
	}
	_, name := path.Split(bucket)
	w := feed.Witness{Place: bucket, Database: name, Folders: map[string]string{}}
	if bucket == "" {
		w.FindMove = s.findMove
	}
	for _, t := range s.tables {
		if a, ok := t.sys.(Absolute); ok && bucket == "" {
			w.Folders[t.schema.Table()] = a.Absolute(t.root)
		}
	}
	return w, nil
}

// Recognize implements plugin.WitnessSource. An object with the same path, size and time proves that the bucket is the same.
func (s *source) Recognize(table, place string, delivered func(key string) (string, bool)) feed.Likeness {
	likeness := feed.Other
	for _, t := range s.tables {
		if t.schema.Table() != table {
			continue
		}
		key := t.keyIn("", place)
		for f := range t.found.files.all() {
			switch before, known := delivered(key(f)); {
			case known && parseDelivery(before).hasSizeAndTime(f):
				return feed.Same
			case known:
				likeness = feed.Unsure
			}
		}
	}
	return likeness
}

// key returns a function that identifies a file among those that a job has delivered. Two tables may have the same files.
func (t *table) key(history plugin.DeliveryHistory) func(Info) string {
	name := t.schema.Table()
	return t.keyIn(history.Scope(name), history.Place(name, t.bucket()))
}

func (t *table) keyIn(scope, place string) func(Info) string {
	prefix, root := scope+t.schema.Table()+"|", t.root
	if a, ok := t.sys.(Absolute); ok {
		root = place + strings.TrimPrefix(a.Absolute(root), t.bucket())
	}
	return func(f Info) string {
		if escaped := t.found.escaped[f.Path]; escaped != "" && strings.HasPrefix(escaped, t.root) { // the key must not depend on dosNames
			f.Path = escaped
		}
		if below, ok := strings.CutPrefix(f.Path, t.root); ok {
			return prefix + root + "/" + printable(strings.TrimPrefix(below, "/"))
		}
		return prefix + printable(f.Path)
	}
}

// selectFiles returns the files that the job reads, and what the run has claimed of each table's files, by their paths. resumed says
// that it has begun to read them before.
func (s *source) selectFiles(ctx context.Context, task plugin.Task, resumed bool) (out []listResult, claims map[int]map[string]string, err error) {
	out = make([]listResult, len(s.tables))
	claims = map[int]map[string]string{}
	for i, t := range s.tables {
		out[i] = t.found
	}
	if task.History == nil || !s.Traits().OnlyNew { // without earlier runs, such as in a check
		return out, claims, nil
	}
	var mine map[string]string
	if resumed {
		mine, err = task.History.Claimed(ctx)
	} else {
		mine, err = s.claim(ctx, task)
	}
	if err != nil {
		return nil, nil, fmt.Errorf("find the new files: %w", err)
	}
	for i, t := range s.tables {
		if !t.onlyNew {
			continue
		}
		if out[i].files, claims[i], err = t.claimedFiles(ctx, task, mine); err != nil {
			return nil, nil, fmt.Errorf("find the new files: %w", err)
		}
		if !resumed {
			report.LogStep(task.Log, "only new files are read", slog.String("path", t.root), slog.Int("new", out[i].files.len()),
				slog.Int("skipped", t.found.files.len()-out[i].files.len()))
		}
	}
	return out, claims, nil
}
