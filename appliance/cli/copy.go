package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"seikan/engine/draft"
	"seikan/engine/job"
	"seikan/engine/secret"
	"seikan/engine/submit"
)

// copySize is how many bytes copy reads to find out the columns. Smaller data is read to its end.
const copySize = 256 << 20

// copyRequest is a copy from one place to another.
type copyRequest struct {
	run            runRequest
	source, target string
	keys           []string
	format         string
	replace, print bool

	// For a whole database:
	tables, exclude  []string
	noConstraints    bool
	follows, cutover bool
}

func copyCommand(t *terminal) *cobra.Command {
	var r copyRequest
	c := &cobra.Command{
		Use:   "copy SOURCE TARGET",
		Short: "Copy a file, a folder, a table or a whole database, without a job file",
		Long: "Copy finds out the format and the columns of SOURCE, as look does, and runs a job that writes them to TARGET.\n" +
			"Both are a file, a folder, or a database with a table; - is standard input or output. The end of a file's name tells\n" +
			"its format. Nested fields become columns of their own in databases and csv files.\n\n" +
			"A database without a table is copied as a whole, to another database or to a folder. Created tables get their indexes,\n" +
			"defaults, checks, foreign keys and sequences, and the copy ends with a list of what it has left out. If it is killed,\n" +
			"the same command resumes it.\n\n" +
			"With --follow, the copy of a PostgreSQL, MySQL or MariaDB database stays in sync: changes of rows and columns, and new tables,\n" +
			"are copied until Ctrl-C, which offers a cutover. Rows that the source loses are deleted from the target.\n\n" +
			"With --print, it only prints the job file, to change it, check it or run it on a cluster.",
		Example: "  seikan copy customers.jsonl sqlite:shop.db/customers --key id\n" +
			"  seikan copy exports/ exports.parquet\n" +
			"  seikan copy mysql://app@old/shop postgresql://app@new/shop --exclude 'log_*'\n" +
			"  seikan copy postgresql://app@old/shop postgresql://app@new/shop --follow\n" +
			"  seikan copy sqlite:shop.db/customers - | head\n" +
			"  seikan copy customers.csv sqlite:shop.db/customers --print > job.conf",
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) != 2 {
				return coded{exitUsage, errors.New("copy expects two arguments, where the data is and where it should go")}
			}
			return nil
		},
		RunE: func(c *cobra.Command, args []string) error {
			r.source, r.target = args[0], args[1]
			code, err := r.copy(c.Context(), t)
			if err != nil {
				t.show(err, nil)
			}
			if code != exitOK {
				return coded{code: code}
			}
			return nil
		},
	}
	f := c.Flags()
	f.StringSliceVarP(&r.keys, "key", "k", nil, "`COLUMN` that identifies a row; rows with a known key are updated, not added (repeatable)")
	f.BoolVar(&r.replace, "replace", false, "replace the target's rows or files when the copy is complete")
	f.StringVar(&r.format, "format", "", "`NAME` of the format to write, if the target's name does not tell it: csv, json, parquet, orc, excel, xml or text")
	f.StringSliceVar(&r.tables, "tables", nil, "of a database, copy only the tables that match `PATTERN`, such as orders, 'order_*' or 'sales.*' (repeatable)")
	f.StringSliceVar(&r.exclude, "exclude", nil, "of a database, leave out the tables that match `PATTERN` (repeatable)")
	f.BoolVar(&r.noConstraints, "no-constraints", false, "create the tables of a database without defaults, checks, foreign keys and sequences")
	f.BoolVar(&r.run.restart, "restart", false, "start the copy of a database over, instead of resuming one that was interrupted")
	f.BoolVar(&r.follows, "follow", false, "after the copy of a database, keep the target in sync with it")
	f.BoolVar(&r.cutover, "cutover", false, "with --follow, catch up, add constraints, advance sequences and end the copy")
	f.BoolVar(&r.print, "print", false, "print the job file and copy nothing")
	f.BoolVarP(&r.run.quiet, "quiet", "q", false, "print neither progress nor statistics")
	return c
}

// copy returns an exit code. Its error has not been printed.
func (r *copyRequest) copy(ctx context.Context, t *terminal) (int, error) {
	from, err := draft.ParsePlace(r.source)
	if err != nil {
		return exitUsage, err
	}
	to, err := draft.ParsePlace(r.target)
	if err != nil {
		return exitUsage, err
	}
	if to.Bucket != "" {
		return exitUsage, fmt.Errorf("%s: copy reads from S3 but does not write to it; seikan init SOURCE S3File writes a job file that does", r.target)
	}
	if info, err := os.Stat(to.Path); to.Path != "" && err == nil && info.IsDir() {
		to.Path = strings.TrimSuffix(to.Path, "/") + "/"
	}
	if to.Path != "" && strings.Trim(filepath.Dir(to.Path), "./") == "" { // a sink takes no "." for its directory
		if to.Path, err = filepath.Abs(to.Path); err != nil {
			return exitFailed, err
		}
	}
	findPassword(t, &from)
	findPassword(t, &to)
	if !r.print && strings.Contains(from.Password.Text+" "+to.Password.Text, "${") { // the job file would take it for a variable
		return exitUsage, errors.New("copy cannot use a password that contains ${ from the environment or a password file; put it into the URL, with %24 for $")
	}
	if from.IsDatabase() && to.TakesTables() {
		return r.copyDatabase(ctx, t, from, to)
	}
	if r.tables != nil || r.exclude != nil || r.noConstraints || r.run.restart || r.follows || r.cutover {
		return exitUsage, errors.New("--tables, --exclude, --no-constraints, --restart, --follow and --cutover are for a copy from a database, without a table in its URL, to a database or a folder")
	}
	name := r.name(from, to)
	if from.Stream {
		spooled, err := spool(t.in)
		if err != nil {
			return exitFailed, err
		}
		defer os.Remove(spooled)
		from.Path = spooled
	}
	sight, err := draft.Look(ctx, from, copySize)
	if err != nil {
		return exitFailed, err
	}
	if sight.Source == nil {
		return exitFailed, fmt.Errorf("%s has several tables; copy one of them%s:\n  %s", r.source,
			map[bool]string{true: ", or all to a database or a folder"}[from.IsDatabase()], strings.Join(append(sight.Parts, sight.Tables...), "\n  "))
	}
	j := draft.Job{Name: name, From: sight, Table: from.Name(), To: to, Keys: r.keys, Replace: r.replace, Format: r.format}
	printNotes(t, sight)
	if r.print {
		return r.show(t, j, from)
	}
	return r.deliver(ctx, t, j)
}

// printNotes prints what is in doubt about the data, apart from the output.
func printNotes(t *terminal, sight *draft.Sight) {
	for _, note := range sight.Notes {
		fmt.Fprintln(t.err, "note:", printable(note))
	}
}

// name returns the name of the job, so that the same copy is the same job wherever it is started.
func (r *copyRequest) name(from, to draft.Place) string {
	where := func(p draft.Place, text string) string {
		if absolute, err := filepath.Abs(p.Path); err == nil && p.IsLocal() {
			return absolute
		}
		return secret.Mask(text)
	}
	return "copy " + where(from, r.source) + " to " + where(to, r.target)
}

// spool writes standard input to a temporary file, because it is read twice.
func spool(in io.Reader) (string, error) {
	f, err := os.CreateTemp("", "seikan-copy-")
	if err != nil {
		return "", fmt.Errorf("keep standard input: %w", err)
	}
	_, err = io.Copy(f, in)
	if err = errors.Join(err, f.Close()); err != nil {
		return "", errors.Join(fmt.Errorf("keep standard input: %w", err), os.Remove(f.Name()))
	}
	return f.Name(), nil
}

// show prints the job file. Files that only exist during a copy are variables in it.
func (r *copyRequest) show(t *terminal, j draft.Job, from draft.Place) (int, error) {
	if from.Stream {
		j.From.Block.Get("path").Value.Text = "${file}"
	}
	if j.To.Stream {
		j.To = draft.Place{Path: "${folder}/"}
	}
	hidePassword(t, &j.From.Place, "SOURCE_PASSWORD")
	hidePassword(t, &j.To, "TARGET_PASSWORD")
	text, err := j.Text()
	if err != nil {
		return exitUsage, err
	}
	return exitOK, t.printJobFile(string(text))
}

// deliver runs the job. What goes to standard output, or replaces a file, is complete before it appears there.
func (r *copyRequest) deliver(ctx context.Context, t *terminal, j draft.Job) (int, error) {
	target := j.To.Path
	_, missing := os.Stat(target)
	switch {
	case j.To.Stream:
		r.run.quiet = true
	case !j.To.IsFile() || missing != nil:
		return r.execute(ctx, t, j)
	case !r.replace:
		return exitUsage, fmt.Errorf("%s exists; add --replace to replace it", target)
	}
	within := ""
	if target != "" {
		within = filepath.Dir(target)
	}
	dir, err := os.MkdirTemp(within, ".seikan-copy-")
	if err != nil {
		return exitFailed, fmt.Errorf("make a folder for the copy: %w", err)
	}
	defer os.RemoveAll(dir)
	name := "rows." + map[string]string{"": "csv", "json": "jsonl", "excel": "xlsx", "text": "txt"}[r.format]
	if name == "rows." {
		name += r.format
	}
	if target != "" {
		name = filepath.Base(target)
	}
	j.To = draft.Place{Path: filepath.Join(dir, name)}
	if code, err := r.execute(ctx, t, j); code != exitOK || err != nil {
		return code, err
	}
	if target != "" {
		if err := os.Rename(j.To.Path, target); err != nil {
			return exitFailed, fmt.Errorf("replace %s: %w", target, err)
		}
		return exitOK, nil
	}
	f, err := os.Open(j.To.Path)
	if err != nil {
		return exitFailed, err
	}
	defer f.Close()
	if _, err = io.Copy(t.out, f); err != nil {
		return exitFailed, fmt.Errorf("write to standard output: %w", err)
	}
	return exitOK, nil
}

// execute runs the job file of a copy.
func (r *copyRequest) execute(ctx context.Context, t *terminal, j draft.Job) (int, error) {
	text, err := j.Text()
	if err != nil {
		return exitUsage, err
	}
	r.run.text = text
	return runJob(ctx, t, r.run), nil
}

// load returns the job file of a run.
func (r runRequest) load(t *terminal) (*job.File, error) {
	switch {
	case r.text != nil:
		return job.Parse("copy.conf", r.text, job.Options{Specs: submit.Specs}) // its places may have ${, which are no variables
	case r.restore == restoreLast:
		return r.loadToFind()
	}
	return t.loadFile(r.file, r.variables, r.restore != "")
}
