// Package copycmd has the commands that take places instead of a job file: copy, look and init. Start at Request.
package copycmd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/runcmd"
	"seikan/appliance/cli/terminal"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/secret"
	"seikan/engine/jobfile/conf"
	"seikan/engine/manage/jobgen"
	"seikan/engine/manage/wording"
	"seikan/engine/plugin"
	"seikan/engine/runtime/hazard"
)

// Request is a copy from one place to another.
type Request struct {
	run                    runcmd.Request
	Source, Target         string
	keys, masks, cursors   []string
	format, typesMode      string
	replace, print, evolve bool
	noTriggers             bool
	corrections
	extras  copyExtras
	attempt copyAttempt

	// For a whole database:
	tables, exclude []string
	noConstraints   bool
	restart         bool
	cutover         bool
	verify          verifyChoice
	allObjects      bool
	privileges      bool
	yes             bool
}

// Command returns seikan copy.
func Command(t *terminal.Terminal) *cobra.Command {
	var r Request
	var output *string
	c := &cobra.Command{
		Use:     "copy SOURCE TARGET",
		Short:   "Copy a file, a folder, a table or a whole database, without a job file",
		Long:    copyHelp,
		Example: copyExamples,
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) != 2 || args[1] == "" {
				return exit.Error{Code: exit.Usage, Err: errors.New("copy expects two arguments, a source and a target; quote paths that contain wildcards")}
			}
			return nil
		},
		RunE: func(c *cobra.Command, args []string) error {
			r.Source, r.Target = args[0], args[1]
			r.verify.given = c.Flags().Changed("verify")
			r.run.Intent = hazard.Intent{Copy: true, StartsOver: r.restart, Confirmed: r.yes}
			r.run.ChooseOutput(t, *output)
			code, err := r.copy(c.Context(), t)
			r.run.Scan.End()
			r.run.Digest.Flush(true)
			r.recordUnstarted(c.Context(), t, code, err)
			if err != nil {
				t.Show(err, nil)
			}
			r.run.People.End(t, code)
			return exit.With(code)
		},
	}
	f := c.Flags()
	f.StringSliceVarP(&r.keys, "key", "k", nil, "update the rows that match on `COLUMN`, and insert the others (upsert; repeatable)")
	r.addJobFlags(f)
	f.BoolVar(&r.restart, "restart", false, "start a copy from a database over, even if it was interrupted or cut over")
	f.BoolVar(&r.cutover, "cutover", false, "with --follow, catch up, verify, add constraints, advance sequences and stop")
	f.BoolVar(&r.verify.on, "verify", false, "compare all rows after a database copy; --verify=false skips that in a cutover")
	f.BoolVarP(&r.yes, "yes", "y", false, "agree to changes of a database's existing tables and rows, to adding a failed\n"+
		"copy's rows again, and to --replace deleting a folder's other files of that format")
	f.BoolVar(&r.print, "print", false, "print the job file and copy nothing")
	f.BoolVarP(&r.run.Quiet, "quiet", "q", false, "print neither progress nor statistics")
	runcmd.StrictFlag(c, &r.run)
	runcmd.SameSourceFlag(c, &r.run)
	output = runcmd.OutputFlag(c, &r.run)
	return c
}

// addJobFlags adds the flags that decide the job file, apart from --key.
func (r *Request) addJobFlags(f *pflag.FlagSet) {
	f.StringArrayVar(&r.masks, "mask", nil, "mask `[TABLE.]COLUMN[=MASK]` with hash (default), null or keep_last:N (repeatable)")
	f.StringArrayVar(&r.cursors, "incremental", nil, "copy only the rows whose `[TABLE.]COLUMN` grew since the last run (repeatable)")
	f.BoolVar(&r.replace, "replace", false, "replace the target's rows or files")
	f.BoolVar(&r.evolve, "evolve", false, "add the columns that the target table lacks, and widen those that are too narrow")
	r.addFlags(f, "the source or sink; sink.KEY picks the sink", "that chooses, renames and filters columns and rows")
	r.extras.addFlags(f)
	f.StringVar(&r.format, "format", "", "write format `NAME`: csv, json, parquet, orc, avro, excel, xml, text or binary")
	f.StringVar(&r.typesMode, "types", jobgen.NativeTypes, "`MODE` of new columns: native, or compatible for SeaTunnel's types")
	f.StringSliceVar(&r.tables, "tables", nil, "copy only the tables that match `PATTERN`, such as 'order_*' (repeatable)")
	f.StringSliceVar(&r.exclude, "exclude", nil, "skip the tables that match `PATTERN` (repeatable)")
	f.BoolVar(&r.noConstraints, "no-constraints", false, "create tables without defaults, checks, foreign keys and sequences")
	f.BoolVar(&r.allObjects, "all-objects", false, "add views, routines, triggers and policies even to a non-empty or partial copy")
	f.BoolVar(&r.privileges, "privileges", false, "copy the owners and grants of a database; its roles must exist in the target")
	f.BoolVar(&r.noTriggers, "no-triggers", false, "do not fire the triggers of the target's tables, or fail before writing")
	f.BoolVar(&r.follows, "follow", false, "keep the target in sync after the initial copy (change data capture)")
}

// Define returns the copy that the arguments describe, or what is wrong with them.
func (r *Request) Define(t *terminal.Terminal) (jobgen.Copy, error) {
	c, err := r.parse(t, r.Source, r.Target)
	if err != nil {
		return c, err
	}
	r.nameArguments(t, c)
	if r.run.JSON && (r.print || c.To.Stream) {
		return c, errors.New("-o json prints the report to standard output: omit it with --print and with the target -")
	}
	if betweenDatabases := c.From.IsDatabase() && c.To.StoresTables(); r.verify.on && !r.follows && (!betweenDatabases || r.cursors != nil) {
		return c, errors.New("--verify is for a copy between databases, without --incremental; seikan verify compares other copies")
	}
	if err := c.ChooseTypes(r.typesMode); err != nil {
		return c, err
	}
	if err := c.To.ChooseTriggers(r.noTriggers, r.follows && !c.From.HasChangeTopics()); err != nil {
		return c, err
	}
	if err := r.applyExtras(&c); err != nil {
		return c, err
	}
	c.Choices.Cursors = r.cursors
	if c.Choices.Masks, err = jobgen.ParseMasks(r.masks); err != nil {
		return c, err
	}
	if r.cursors != nil { // a cursor belongs to the places as the job file writes them, whatever the working directory is
		c.From.MakeAbsolute()
		c.To.MakeAbsolute()
		r.run.Restore = runcmd.RestoreLast
	}
	if r.run.Strict {
		c.Env = append(c.Env, conf.Entry(jobgen.StrictKey, true))
	}
	if to := &c.To; to.IsLocal() {
		if info, err := os.Stat(to.Path); err == nil && info.IsDir() {
			to.Path = strings.TrimSuffix(to.Path, "/") + "/"
		}
		if strings.Trim(filepath.Dir(to.Path), "./") == "" { // a sink takes no "." for its directory
			to.Path = to.Absolute()
		}
	}
	if r.replace && r.format != jobgen.BinaryFormat {
		c.To.LimitReplacing(r.yes, r.print)
	}
	if !r.print && strings.Contains(c.From.Password.Text+" "+c.To.Password.Text, "${") { // the job file would take it for a variable
		return c, errors.New("copy cannot use a password that contains ${ from the environment or a password file; put it into the URL, with %24 for $")
	}
	c.Format = r.format
	return c, c.CheckFlags()
}

// defineTable completes the copy of a single table, or says which flags do not apply to it.
func (r *Request) defineTable(c *jobgen.Copy) error {
	if r.allObjects || r.privileges {
		return errors.New("--all-objects and --privileges are for a copy between databases, without a table in their URLs")
	}
	if r.tables != nil || r.exclude != nil || r.noConstraints || r.follows || r.cutover {
		return errors.New("--tables, --exclude, --no-constraints, --follow and --cutover are for a copy from a database, " +
			"without a table in its URL, to a database or a folder")
	}
	readsNewFiles := slices.ContainsFunc(r.settings, func(s string) bool { return strings.HasSuffix(s, "discovery_mode=new") })
	if readsTable := c.From.URL != "" || c.From.Table != ""; r.restart && !readsTable && !readsNewFiles {
		return errors.New("--restart is for a copy from a database; any other copy always starts over")
	}
	c.Name = r.name(c.From, c.To)
	c.WriteRequest = plugin.WriteRequest{Keys: r.keys, Replace: r.replace, Evolve: r.evolve, Format: r.format}
	c.Snapshot = true
	c.KeepsForm = true
	return nil
}

// copy returns an exit code. Its error has not been printed.
func (r *Request) copy(ctx context.Context, t *terminal.Terminal) (int, error) {
	c, err := r.Define(t)
	if err != nil {
		return exit.Usage, err
	}
	if !c.To.Stream && !r.print {
		r.run.Scan = r.run.NewScanStatus(t, t.Names.Load().Source)
	}
	if !c.From.Stream { // the user may be typing the rows
		r.run.Scan.Begin(ctx, "Opening")
	}
	if c.IsDatabase() {
		r.attempt.name = r.databaseName(c.From, c.To)
		return r.copyDatabase(ctx, t, c)
	}
	if err := r.defineTable(&c); err != nil {
		return exit.Usage, err
	}
	r.attempt.name = c.Name
	err = r.copyTable(ctx, t, c)
	switch failed, reported := errors.AsType[jobError](err); {
	case err == nil:
		return exit.OK, nil
	case reported:
		return failed.code, nil
	case ctx.Err() != nil:
		return exit.Canceled, nil
	case errors.As(err, new(jobgen.UsageError)):
		return exit.Usage, err
	}
	return exit.Failed, err
}

// name returns the name of the job, so that the same copy is the same job wherever it is started.
func (r *Request) name(from, to jobgen.Endpoint) string {
	where := func(p jobgen.Endpoint, text string) string {
		if p.Download != "" {
			return p.Origin()
		}
		if absolute, err := filepath.Abs(p.Path); err == nil && p.IsLocal() {
			return absolute
		}
		if r.cursors != nil && p.URL != "" {
			return secret.Mask(p.Absolute()) + "/" + p.Table + p.Via()
		}
		return secret.Mask(text) + p.Via()
	}
	name := "copy " + where(from, r.Source) + " to " + where(to, r.Target)
	if r.cursors != nil {
		name += " --incremental"
	}
	return name
}

// jobError is the end of a job that runcmd.Run has reported.
type jobError struct {
	code  int
	cause error // may be nil
}

func (e jobError) Error() string { return fmt.Sprintf("the job ended with exit code %d", e.code) }
func (e jobError) Unwrap() error { return e.cause }

// copyTable runs or prints the copy of a single table.
func (r *Request) copyTable(ctx context.Context, t *terminal.Terminal, c jobgen.Copy) error {
	remove, err := Fetch(ctx, t, &c.From)
	defer remove()
	if err != nil {
		return err
	}
	if r.print {
		j, err := c.Print(ctx)
		if err != nil {
			return err
		}
		terminal.PrintNotes(t, t.RenderAll(j.Notes)...)
		return printCopy(t, j.Text, c.From, c.To)
	}
	if c.To.Stream {
		r.run.Quiet = true
		r.run.People = nil
		r.run.Digest = nil
		r.run.PlainLog = r.run.PlainLog || t.Err.Screen
	}
	return c.Run(ctx, jobgen.Runner{Out: t.Out,
		Note: func(m *advice.Message) { r.run.Note(t, m) },
		Scan: r.run.Scan.Begin,
		Run: func(ctx context.Context, j *jobgen.Job) error {
			r.run.Digest.Flush(false)
			run, err := r.RunOf(j.Text, c)
			if err != nil {
				return err
			}
			run.chosen = j.Chosen
			kind := &tableCopy{copyRun: run, provisional: j.Provisional}
			r.run.Intent.Load = j.Load
			r.run.Intent.OneFile = c.To.Stream || c.To.IsFile()
			r.run.Intent.ReplacesFile = j.ReplacesFile
			if code := runcmd.Run(ctx, t, r.run, kind); code != exit.OK {
				return jobError{code, kind.cause}
			}
			return nil
		}})
}

// printCopy prints the job file of a copy, with the names of its connections.
func printCopy(t *terminal.Terminal, text []byte, from, to jobgen.Endpoint) error {
	file, err := jobgen.WithConnections(text, from, to)
	if err != nil {
		return err
	}
	return t.PrintJobFile(jobgen.Abbreviate(file))
}

// nameArguments makes messages call the source and the target of a copy as the user has.
func (r *Request) nameArguments(t *terminal.Terminal, c jobgen.Copy) {
	names := wording.Names{Source: runcmd.ShownPlace(r.Source), Target: runcmd.ShownPlace(r.Target)}
	if c.From.IsTemporary() {
		names.Source = c.From.Origin()
	}
	if c.To.Stream {
		names.Target = "standard output"
	}
	t.Names.Store(&names)
	if c.From.Table == "" && c.To.Table != "" && !c.IsDatabase() { // the rows of a file or a query have a made-up name
		t.Tables = map[string]string{c.From.Name(): c.To.Table}
	}
	if o := r.run.People; o != nil {
		o.OneFile = c.To.IsFile()
		o.Target = names.Target
		isDatabase := c.To.StoresTables() || c.To.Table != ""
		if isDatabase && !o.Redirected {
			o.Target = runcmd.WithoutLogin(o.Target)
		}
	}
}
