package builtin

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"seikan/appliance/testbed/seeds"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plan"
	"seikan/engine/plugin"
	"seikan/engine/plugin/sshclient"
	"seikan/engine/record/textvalue"
)

// TestEveryOptionCounts sets each option of each spec to a value other than its default and expects that a user notices:
// the rows, the files, an error or a warning must differ from those of the same job without the option. The rules:
//
//   - Every plugin has small jobs in trials_test.go, in which its options matter. An option counts if it changes one of
//     them, or if all of them warn that it has no effect. There is no list of options that need not.
//   - Values come from the spec: its choices, range and Example, or else are made up. If a made-up value is refused, that
//     proves nothing: the option needs an Example.
//   - What counts is what a user could see: see outcome. Time is seen too, since the jobs run on a simulated clock, so
//     pauses, time limits and retries need no exceptions.
//   - A warning that an option has no effect must be true: nothing else may change.
//   - Options of file formats are tried with CSV, and in a release check with every format, whether it has them or not.
//   - Options that plugins share with their code are tried with one of them: see trial.like.
//
// If new options or jobs have made the test slow, run it with -update: see shortcuts.
func TestEveryOptionCounts(t *testing.T) {
	t.Parallel()
	keepClock(t)
	known := loadShortcuts(t)
	for _, spec := range append(plugin.Specs(""), plan.EnvSpec) {
		name := spec.Kind + " " + spec.Name
		if spec == plan.EnvSpec {
			name = "env"
		}
		all := trials[name]
		if len(all) == 0 {
			checkTriedInFolder(t, spec)
		}
		if !seeds.ReleaseCheck() && len(all) > 1 {
			all = all[1:2] // of the file formats, csv
		}
		for _, trial := range all {
			title := strings.TrimSpace(name + " " + trial.variant)
			t.Run(title, func(t *testing.T) {
				if slices.Contains(slowTrials, name) {
					seeds.Variation(t)
				}
				t.Parallel()
				dir := memoryDir(t)
				synctest.Test(t, func(t *testing.T) {
					l := newLaboratory(t, dir)
					defer l.close()
					e := experiment{t: t, laboratory: l, title: title, shortcuts: known, spec: spec,
						files: filepath.Join(dir, "files"), tried: map[string]bool{}}
					for _, like := range trial.like {
						kind, name, _ := strings.Cut(like, " ")
						e.skip(plugin.FindSpec(kind, name).Options)
					}
					e.skip(optionsOfTheEngine(spec))
					e.skip(sshclient.TunnelOptions) // appliance/cli tries them with OpenSSH
					e.prepare(trial)
					e.options(spec.Options, nil)
				})
			})
		}
	}
}

// slowTrials take longer than all others together.
var slowTrials = []string{"source Kafka", "source LocalFile", "env"}

// optionsOfTheEngine returns the options of a sink that the engine applies and tests.
func optionsOfTheEngine(spec *option.Spec) []option.Option {
	options := []option.Option{plugin.RoundingOption, plugin.OutOfRangeOption, plugin.RemoveNULOption}
	if targets := spec.Find(plugin.TableTargets); targets != nil {
		options = append(options, *targets)
	}
	return options
}

// experiment tries the options of one spec.
type experiment struct {
	*laboratory
	t         *testing.T
	title     string // of the trial
	shortcuts *shortcuts
	spec      *option.Spec
	files     string // what the jobs find in ${dir}
	jobs      []control
	tried     map[string]bool // by key and text
}

// control is a job and its outcome without the option that is tried.
type control struct {
	root    *conf.Node
	lock    bool // a database during the job
	outcome outcome
}

func (e *experiment) prepare(t trial) {
	e.t.Helper()
	e.setUp(e.files, t.before)
	if t.zipped {
		e.addZip(e.files)
	}
	for i, text := range append(slices.Clone(t.jobs), t.locked...) {
		c := control{root: parseJob(e.t, text), lock: i >= len(t.jobs)}
		c.outcome = e.run(e.files, conf.JSON(c.root), c.lock)
		if again := e.run(e.files, conf.JSON(c.root), c.lock); !slices.Equal(c.outcome, again) {
			e.t.Fatalf("two runs of one job differ, so the effect of an option cannot be seen:\n%s\nThe job:\n%s", c.outcome.changes(again), text)
		}
		e.jobs = append(e.jobs, c)
	}
}

// options tries options; path leads to the block that holds them.
func (e *experiment) options(options []option.Option, path []string) {
	for i := range options {
		o := &options[i]
		if o.PerTable { // the plugin's options again
			continue
		}
		if len(o.Fields) > 0 && o.Key != textvalue.ColumnFormatsOption.Key { // which has options of the plugin again
			e.options(o.Fields, append(slices.Clone(path), o.Key))
			continue
		}
		if !e.tried[o.Key+": "+o.Doc] && !slices.Contains(needRealServer[e.spec.Name], o.Key) {
			e.option(o, path)
		}
	}
}

// needRealServer has the options that matter only with servers that the laboratory lacks. The connectors' servers_test.go try them.
var needRealServer = map[string][]string{
	"Jdbc":     {"prefer_snapshot"}, // needs an application that writes meanwhile: see preferred_snapshot_test.go
	"SftpFile": {"legacy_algorithms"},
	"FtpFile":  {"control_encoding", "remote_verification_enabled", "tls_truststore_path", "tls_keystore_path"},
}

// skip leaves out options that are tried with another plugin.
func (e *experiment) skip(options []option.Option) {
	for _, o := range options {
		e.tried[o.Key+": "+o.Doc] = true
		e.skip(o.Fields)
	}
}

// option looks for a job in which another value of o changes the rows, the files or how the job ends. If there is none,
// every job must warn that the option has no effect.
func (e *experiment) option(o *option.Option, path []string) {
	name := strings.Join(append(slices.Clone(path), o.Key), ".")
	var silent []string
	warned := false
	first := e.shortcuts.job(e.title, name)
	for i := range e.jobs {
		index := (first + i) % len(e.jobs)
		c := e.jobs[index]
		if blockOf(c.root, e.spec, path) == nil {
			continue
		}
		effect, tried := e.try(c, o, name, path)
		switch effect {
		case changed:
			e.shortcuts.record(e.title, name, index)
			return
		case warning:
			warned = true
		case none:
			if c.outcome.has("job ") { // it is not refused for another reason
				silent = append(silent, tried...)
			}
		}
	}
	switch {
	case len(silent) > 0:
		e.t.Errorf("no effect: %s. Expected other rows or files, an error, or a warning that names the option", strings.Join(silent, "; "))
	case !warned:
		e.t.Errorf("%s: no job in trials_test.go shows its effect: expected one with the block %q", name, strings.Join(path, "."))
	}
}

// try gives an option other values in one job, until one has an effect.
func (e *experiment) try(c control, o *option.Option, name string, path []string) (effect, []string) {
	var tried []string
	for _, value := range otherValues(o, blockOf(c.root, e.spec, path)) {
		root := c.root.Clone()
		setOption(blockOf(root, e.spec, path), o.Key, value.Node)
		text := fmt.Sprintf("%s = %s", name, conf.JSON(value.Node))
		got := e.run(e.files, conf.JSON(root), c.lock)
		if value.made && got.refuses(o.Key) {
			tried = append(tried, text+" (refused)")
			continue
		}
		found, err := c.outcome.compare(got, o.Key)
		if err != nil {
			e.t.Errorf("%s: %v", text, err)
		}
		if found != none {
			e.t.Logf("%s:\n%s", text, c.outcome.changes(got))
			return found, nil
		}
		tried = append(tried, text)
	}
	return none, tried
}
