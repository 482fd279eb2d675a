// Package sqlcmd is seikan sql, which queries the history of jobs, and the process in which such queries run.
package sqlcmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"seikan/appliance/cli/cmdline"
	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/terminal"
	"seikan/appliance/local"
	"seikan/appliance/sqlshell"
	"seikan/db/query/format"
)

// sqlRequest is what seikan sql is asked to do.
type sqlRequest struct {
	place      sqlPlace
	statements []string
	file       string // of statements; "" is the terminal or the standard input
	format     *cmdline.Choice
	exact      bool
}

// Command returns seikan sql.
func Command(t *terminal.Terminal) *cobra.Command {
	r := sqlRequest{format: &cmdline.Choice{Value: "table"}}
	for _, f := range format.All {
		r.format.Choices = append(r.format.Choices, f.Name)
	}
	c := &cobra.Command{
		Use:   "sql",
		Short: "Query the history of jobs with SQL",
		Long: "Sql answers questions about jobs: what ran, when, how fast and why it failed. It only reads. On a terminal it opens a shell, in\n" +
			"which .tables lists the views, .questions sample queries, and .help everything else.\n\n" +
			"Root and the node's user query the history of the node on this machine. Without a node, or as another user, you query the\n" +
			"jobs that you ran here with seikan run. With --at, a node answers for its cluster. That requires an API token with the analyst\n" +
			"role: create it in the web console and set it as SEIKAN_TOKEN.\n\n" +
			"Exit codes: 0 done, 1 a statement failed or the history cannot be read, 2 invalid flags.",
		Example: "  seikan sql\n" +
			"  seikan sql -c 'SELECT job_name, status, duration_ms FROM job_runs ORDER BY submitted_ms DESC LIMIT 10'\n" +
			"  seikan sql --format parquet <query.sql >runs.parquet\n" +
			"  SEIKAN_TOKEN=… seikan sql --at n1:8080",
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) > 0 {
				return errors.New("sql takes no arguments: put statements after -c, and the name of a file after -f")
			}
			return nil
		},
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE:              func(c *cobra.Command, _ []string) error { return runSQL(c.Context(), t, r) },
	}
	f := c.Flags()
	f.StringArrayVarP(&r.statements, "command", "c", nil, "run the `SQL`, or a command such as .tables, and exit; may be repeated")
	f.StringVarP(&r.file, "file", "f", "", "run the statements in `FILE` and exit; - is standard input")
	f.VarP(r.format, "format", "o", "format of results: "+strings.Join(r.format.Choices[:len(r.format.Choices)-1], ", ")+" or "+r.format.Choices[len(r.format.Choices)-1])
	f.BoolVar(&r.exact, "exact", false, "with csv: do not put a ' before text that a spreadsheet would run as a formula")
	r.place.flags(f)
	_ = c.RegisterFlagCompletionFunc("format", cobra.FixedCompletions(r.format.Choices, cobra.ShellCompDirectiveNoFileComp)) // the flag exists
	return c
}

func runSQL(ctx context.Context, t *terminal.Terminal, r sqlRequest) (err error) {
	if r.file != "" && len(r.statements) > 0 {
		return exit.Error{Code: exit.Usage, Err: errors.New("-c and -f are mutually exclusive")}
	}
	if f, err := format.Find(r.format.Value); err == nil && !sqlshell.IsText(f) && t.Out.Screen {
		return exit.Error{Code: exit.Usage, Err: fmt.Errorf("%s is not text: redirect it to a file, such as >runs.%s", f.Name, f.Extension)}
	}
	asks := len(r.statements) == 0 && r.file == "" && isTerminal(t.In) && t.Out.Screen
	if len(r.statements) == 0 && !asks {
		text, err := readStatements(t, r.file)
		if err != nil {
			return err
		}
		r.statements = []string{text}
	}
	from, err := r.place.open(ctx, t)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, from.Close()) }()
	s := &sqlshell.Shell{From: from, Out: t.Out, Err: t.Err, Screen: t.Out.Width, Format: r.format.Value, Exact: r.exact}
	if err := s.Open(ctx); err != nil {
		return err
	}
	if asks {
		return interactSQL(ctx, t, s)
	}
	for _, text := range r.statements {
		if err := s.Run(ctx, text); err != nil {
			return err
		}
	}
	return nil
}

// shownRows is how many rows of a result a terminal shows.
const shownRows = 1000

func interactSQL(ctx context.Context, t *terminal.Terminal, s *sqlshell.Shell) error {
	dir, err := local.StateDir()
	if err == nil {
		err = os.MkdirAll(dir, 0o700)
	}
	if err != nil {
		return err
	}
	fmt.Fprintf(t.Out, "History of %s\n.tables lists the views, .questions sample queries, .help everything else.\n", s.From)
	s.MaxRows = shownRows
	stop := s.Stop
	t.OnInterrupt.Store(&stop)
	defer t.OnInterrupt.Store(nil)
	return s.Interact(ctx, filepath.Join(dir, "sql-history"))
}

func isTerminal(in io.Reader) bool {
	f, ok := in.(*os.File)
	return ok && term.IsTerminal(int(f.Fd()))
}

func readStatements(t *terminal.Terminal, file string) (string, error) {
	in := t.In
	if file != "" && file != "-" {
		f, err := os.Open(file)
		if err != nil {
			return "", fmt.Errorf("read the statements: %w", err)
		}
		defer func() { _ = f.Close() }() // only read
		in = f
	}
	text, err := io.ReadAll(in)
	if err != nil {
		return "", fmt.Errorf("read the statements: %w", err)
	}
	return string(text), nil
}
