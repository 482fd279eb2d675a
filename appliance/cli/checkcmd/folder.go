package checkcmd

import (
	"context"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/runcmd"
	"seikan/appliance/cli/terminal"
	"seikan/appliance/local"
	"seikan/engine/foundation/secret"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/manage/jobs"
	"seikan/engine/manage/seatunneldiff"
	"seikan/engine/manage/submit"
)

// Most of a check's time is spent waiting for servers, some of which may never answer.
const (
	checksAtOnce = 16
	checkWithin  = 30 * time.Second
)

// codeUnusedVariable is that of the warning about a variable that only other files of a folder may use.
const codeUnusedVariable = "CFG-051"

// The values of checkedFile.Verdict.
const (
	verdictRuns    = "runs"
	verdictDiffers = "differs"
	verdictFails   = "fails"
	verdictUnknown = "unknown" // a source has not answered; or nothing was found, but a target or the value of a variable is missing
)

// checkedFile is the result for one file, as -o json prints it.
type checkedFile struct {
	File       string          `json:"file"`
	Verdict    string          `json:"verdict"`
	Errors     []string        `json:"errors"`
	Deviations []deviationView `json:"deviations"`
	Warnings   []string        `json:"warnings"`
	NotChecked []string        `json:"not_checked"`
	Hosted     []string        `json:"hosted,omitempty"`

	major []seatunneldiff.Finding
}

type deviationView struct {
	ID        string   `json:"id"`
	Minor     bool     `json:"minor"`
	Table     string   `json:"table,omitempty"`
	Columns   []string `json:"columns,omitempty"`
	Case      string   `json:"case"`
	SeaTunnel string   `json:"seatunnel"`
	Seikan    string   `json:"seikan"`
	Remedy    string   `json:"remedy"`
}

// checkFolder checks all job files below a folder.
func checkFolder(ctx context.Context, t *terminal.Terminal, dir string, variables []string, output string) error {
	names, others, err := JobFilesIn(dir)
	var skipped []string
	for _, name := range others {
		if filepath.Ext(name) == ".template" { // as SeaTunnel names its examples
			names = append(names, name)
		} else {
			skipped = append(skipped, name)
		}
	}
	slices.Sort(names)
	if len(skipped) > 0 {
		fmt.Fprintf(t.Err, "Not named like a job file, and so not checked: %s\n", terminal.WithoutControls(firstOfMany(skipped)))
	}
	if err == nil && len(names) == 0 {
		err = fmt.Errorf("%s has no job files; their names end in .conf, .config, .hocon, .json, .sql or .template", dir)
	}
	if err != nil {
		return exit.Error{Code: exit.Config, Err: err}
	}
	return checkFiles(ctx, t, dir, names, variables, output)
}

// checkFiles prints a line for each of some files in dir, or JSON.
func checkFiles(ctx context.Context, t *terminal.Terminal, dir string, names, variables []string, output string) error {
	values, problems := job.ParseVariables(variables)
	if err := problems.Err(); err != nil {
		return exit.Error{Code: exit.Config, Err: err}
	}
	results := make([]checkedFile, len(names))
	err := local.WithService(ctx, slog.New(terminal.NewLogHandler(t, slog.LevelWarn)), func(service *jobs.Service) error {
		var checks errgroup.Group
		checks.SetLimit(checksAtOnce)
		for i, name := range names {
			checks.Go(func() error {
				results[i] = assessFile(ctx, service, filepath.Join(dir, name), values)
				results[i].File = name
				return ctx.Err()
			})
		}
		return checks.Wait()
	})
	if err != nil {
		return err
	}
	if output == "json" {
		err = terminal.PrintJSON(t, results)
	} else {
		printVerdicts(t, results)
	}
	if err == nil && slices.ContainsFunc(results, func(f checkedFile) bool { return f.Verdict == verdictFails }) {
		return exit.Error{Code: exit.Config}
	}
	return err
}

func assessFile(ctx context.Context, service *jobs.Service, path string, variables map[string]string) checkedFile {
	ctx, cancel := context.WithTimeout(ctx, checkWithin)
	defer cancel()
	if info, err := os.Stat(path); err == nil && !info.Mode().IsRegular() { // opening a pipe would block
		return checkedFileOf(jobs.Assessment{Errors: conf.Diagnostics{{Message: "not a regular file"}}}, nil)
	}
	file, err := loadWithUnset(path, variables)
	if err != nil {
		var problems conf.Diagnostics
		problems.AddErr(conf.Pos{}, err)
		return checkedFileOf(jobs.Assessment{Errors: slices.DeleteFunc(problems, func(p conf.Diagnostic) bool { return p.Warning })}, nil)
	}
	file.Warnings = slices.DeleteFunc(file.Warnings, func(p conf.Diagnostic) bool { return p.Code == codeUnusedVariable })
	return checkedFileOf(service.Assess(ctx, jobs.Draft{File: file, Path: runcmd.AbsolutePath(path)}), seatunneldiff.NotCompared(file))
}

// loadWithUnset loads a job file, and accepts variables without a value unless the file has other errors.
func loadWithUnset(path string, variables map[string]string) (*job.File, error) {
	opts := job.Local(variables)
	opts.Specs = submit.Specs
	file, err := job.Load(path, opts)
	var problems conf.Diagnostics
	problems.AddErr(conf.Pos{}, err)
	problems = slices.DeleteFunc(problems, func(p conf.Diagnostic) bool { return p.Warning })
	if err == nil || len(problems) > len(file.Unset) { // each of these has one error
		return file, err
	}
	opts.Restore = true
	return job.Load(path, opts)
}

func checkedFileOf(a jobs.Assessment, notCompared []string) checkedFile {
	f := checkedFile{Verdict: verdictRuns, Errors: sentencesOf(a.Errors), Warnings: sentencesOf(a.Warnings),
		Deviations: []deviationView{}, NotChecked: []string{}, Hosted: a.Hosted}
	for _, d := range a.Deviations {
		f.Deviations = append(f.Deviations, deviationView{d.ID, d.Minor, d.Table, d.Columns, d.Case, d.SeaTunnel, d.Seikan, d.Remedy})
		if !d.Minor {
			f.major = append(f.major, d)
		}
	}
	missing := "tables, columns and transforms"
	if a.Planned {
		missing = "the target"
	}
	if len(a.Outages) > 0 {
		f.NotChecked = append(f.NotChecked, missing+" ("+strings.Join(sentencesOf(a.Outages), "; ")+")")
	}
	if len(a.Unset) > 0 {
		f.NotChecked = append(f.NotChecked, missing+" (no value for "+strings.Join(a.Unset, ", ")+"; pass -i NAME=VALUE, or fill in an example)")
	}
	if len(notCompared) > 0 && len(a.Errors) == 0 {
		f.NotChecked = append(f.NotChecked, "the output of "+strings.Join(notCompared, ", ")+" (see seikan help deviations)")
	}
	switch {
	case len(a.Errors) > 0:
		f.Verdict = verdictFails
	case len(a.Outages) > 0 && !a.Planned: // the deviations that the options show are not all
		f.Verdict = verdictUnknown
	case len(f.major) > 0:
		f.Verdict = verdictDiffers
	case len(a.Outages) > 0, len(a.Unset) > 0:
		f.Verdict = verdictUnknown
	}
	return f
}

// sentencesOf returns each problem in one line, with its remedy.
func sentencesOf(problems conf.Diagnostics) []string {
	texts := []string{}
	for _, p := range problems {
		text := p.Message
		if p.Pos.Line > 0 {
			text = fmt.Sprintf("%s:%d: %s", filepath.Base(p.Pos.File), p.Pos.Line, text)
		}
		if p.Label != "" {
			text += " (" + p.Label + ")"
		}
		if p.Help != "" {
			text += "; " + p.Help
		}
		texts = append(texts, secret.Conceal(strings.Join(strings.Fields(text), " ")))
	}
	return texts
}

func printVerdicts(t *terminal.Terminal, results []checkedFile) {
	counts := map[string]int{}
	for _, f := range results {
		if f.Verdict == verdictRuns && len(f.NotChecked) > 0 {
			counts[verdictUnknown]++
		} else {
			counts[f.Verdict]++
		}
		fmt.Fprintln(t.Out, terminal.WithoutControls(f.File+": "+f.line()))
	}
	fmt.Fprintf(t.Err, "%s: %d as in SeaTunnel, %d with other output, %d cannot run, %d not fully checked. For all details, add -o json.\n",
		terminal.Counted(len(results), "file"), counts[verdictRuns], counts[verdictDiffers], counts[verdictFails], counts[verdictUnknown])
}

// line returns the verdict with its reasons.
func (f checkedFile) line() string {
	text := "runs as it is"
	switch {
	case f.Verdict == verdictFails:
		return "cannot run: " + firstOfMany(f.Errors)
	case len(f.major) > 0:
		text = "gives other output: " + seatunneldiff.Summary(f.major)
	case f.Verdict == verdictUnknown:
		text = "the options are valid"
	}
	if len(f.Hosted) > 0 {
		text += ". Hosted: " + strings.Join(f.Hosted, ", ")
	}
	if len(f.Warnings) > 0 {
		text += ". Warning: " + firstOfMany(f.Warnings)
	}
	if len(f.NotChecked) > 0 {
		text += ". Not checked: " + strings.Join(f.NotChecked, "; ")
	}
	return text
}

func firstOfMany(texts []string) string {
	if len(texts) > 1 {
		return fmt.Sprintf("%s (and %d more)", texts[0], len(texts)-1)
	}
	return texts[0]
}

// JobFilesIn lists the job files in a folder and below it, except those whose path has a part that begins with a dot or an underscore.
// others are the files with other names, and links to folders.
func JobFilesIn(dir string) (files, others []string, err error) {
	if _, err := os.ReadDir(dir); err != nil {
		return nil, nil, err
	}
	err = fs.WalkDir(os.DirFS(dir), ".", func(path string, d fs.DirEntry, err error) error {
		switch {
		case err != nil || path == ".":
		case strings.ContainsAny(d.Name()[:1], "._"):
			if d.IsDir() {
				return fs.SkipDir
			}
		case !d.IsDir() && slices.Contains([]string{".conf", ".config", ".hocon", ".json", ".sql"}, strings.ToLower(filepath.Ext(path))):
			files = append(files, path)
		case !d.IsDir():
			others = append(others, path)
		}
		return err
	})
	return files, others, err
}
