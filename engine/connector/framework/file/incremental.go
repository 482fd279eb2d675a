package file

import (
	"context"
	"fmt"
	"log/slog"
	"strconv"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
)

// Values of discovery_mode and on_changed_file.
const (
	discoverAll = "all"
	discoverNew = "new"

	failIfChanged = "fail"
	readChanged   = "read"
	skipChanged   = "skip"
)

// newOptions are the options of a source that leave out what earlier runs delivered.
func newOptions() []option.Option {
	return []option.Option{
		{Key: "discovery_mode", Group: option.Reading, Main: true, Type: option.Enum, Choices: []string{discoverAll, discoverNew}, Default: discoverAll, Doc: "`new` reads only files that no earlier run of the same job delivered. Runs belong to the same job if `job.name` is the same or, without one, the job file. `seikan jobs forget NAME` starts over."},
		{Key: "on_changed_file", Group: option.Reading, Type: option.Enum, Choices: []string{failIfChanged, readChanged, skipChanged}, Default: failIfChanged, Doc: "With `discovery_mode = new`: what to do with a delivered file whose size or time has changed since. `fail` ends the job before it reads anything, `read` reads the whole file again, `skip` leaves it out."},
	}
}

// Absolute is a System whose paths may depend on the current directory.
type Absolute interface{ Absolute(path string) string }

// key returns a function that identifies a file among those that a job has delivered. Two tables may have the same files.
func (t *table) key(history plugin.DeliveryHistory) func(Info) string {
	prefix, root := history.Scope(t.schema.Table())+t.schema.Table()+"|", t.root
	if a, ok := t.sys.(Absolute); ok {
		root = a.Absolute(root)
	}
	return func(f Info) string {
		if below, ok := strings.CutPrefix(f.Path, t.root); ok {
			return prefix + root + "/" + printable(strings.TrimPrefix(below, "/"))
		}
		return prefix + printable(f.Path)
	}
}

func version(f Info) string {
	return strconv.FormatInt(f.Size, 10) + " " + strconv.FormatInt(f.ModTime.UnixNano(), 10)
}

// selectFiles returns the files that the job reads. resumed says that it has begun to read them before.
func (s *source) selectFiles(ctx context.Context, task plugin.Task, resumed bool) ([]listResult, error) {
	out := make([]listResult, len(s.tables))
	for i, t := range s.tables {
		out[i] = t.found
	}
	if task.History == nil || !s.Traits().OnlyNew { // without earlier runs, such as in a check
		return out, nil
	}
	var mine map[string]string
	var err error
	if resumed {
		mine, err = task.History.Claimed(ctx)
	} else {
		mine, err = s.claim(ctx, task)
	}
	if err != nil {
		return nil, fmt.Errorf("find the new files: %w", err)
	}
	for i, t := range s.tables {
		if !t.onlyNew {
			continue
		}
		out[i].files = (files{})
		if len(mine) > 0 {
			key := t.key(task.History)
			for f := range t.found.files.all() {
				if _, is := mine[key(f)]; is {
					out[i].files.add(f)
				}
			}
		}
		if !resumed {
			task.Log.Info("only new files are read", slog.String("path", t.root), slog.Int("new", out[i].files.len()), slog.Int("skipped", t.found.files.len()-out[i].files.len()))
		}
	}
	return out, nil
}

// claim reserves the new files for this run.
func (s *source) claim(ctx context.Context, task plugin.Task) (map[string]string, error) {
	known, err := task.History.Known(ctx)
	if err != nil {
		return nil, err
	}
	fresh := map[string]string{}
	var changed []string
	for _, t := range s.tables {
		if !t.onlyNew {
			continue
		}
		keyOf := t.key(task.History)
		for f := range t.found.files.all() {
			key, now := keyOf(f), version(f)
			before, is := known(key)
			if in, isEntry := t.found.archives.containing(f.Path); isEntry && !is { // a run with archive_compress_codec delivers whole archives
				if whole, delivered := known(keyOf(in.Info)); delivered {
					before, is = whole, true
					if whole == version(in.Info) {
						continue
					}
				}
			}
			switch {
			case !is:
				fresh[key] = now
			case before == now, t.onChange == skipChanged:
			case t.onChange == readChanged:
				fresh[key] = now
			default:
				changed = append(changed, f.Path)
			}
		}
	}
	if len(changed) > 0 {
		more := ""
		if n := len(changed) - 1; n > 0 {
			more = fmt.Sprintf(", and so have %d more", n)
		}
		return nil, retry.Permanent(advice.Errorf(
			`%s has changed since an earlier run delivered it%s. %s to read changed files again, with all of their rows, `+
				`or "skip" to leave them out`, advice.Place(changed[0]), advice.Plain(more),
			advice.Set("on_changed_file", "read").Worded(`Set on_changed_file = "read"`).
				For(advice.Copy, "Use --set on_changed_file=read")))
	}
	if len(fresh) == 0 {
		return nil, nil
	}
	return task.History.Claim(ctx, fresh)
}
