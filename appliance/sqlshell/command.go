package sqlshell

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"
	"strings"

	"seikan/db/query/format"
)

// command is a command of the shell itself. Its names are those that sqlite3, duckdb and psql have for it, ours first.
type command struct {
	names []string
	args  string
	doc   string
	do    func(s *Shell, ctx context.Context, arg string) error
	// values are what may follow the name.
	values func(s *Schema) []string
}

// errQuit ends the shell.
var errQuit = errors.New("quit")

var commands []command

func init() { // .help lists them
	commands = []command{
		{names: []string{".tables", ".views", `\dt`, `\dv`, "show tables"}, args: "[PART]", doc: "list the views, or those whose names contain this text", do: (*Shell).showViews},
		{names: []string{".schema", `\d`, "describe", "desc"}, args: "[VIEW]", doc: "describe the columns of a view, or list all views", do: (*Shell).showView, values: viewNames},
		{names: []string{".questions"}, args: "[NUMBER]", doc: "list the sample queries, or run one", do: (*Shell).question, values: questionNumbers},
		{names: []string{".mode", `\pset format`}, args: "FORMAT", doc: "show results as " + formatNames(", ", " or "), do: (*Shell).setMode, values: func(*Schema) []string { return textFormats() }},
		{names: []string{".once", ".output", `\o`}, args: "FILE", doc: "write the next result to a file, whose extension selects the format", do: (*Shell).setOnce},
		{names: []string{".read", `\i`}, args: "FILE", doc: "run the statements in a file", do: (*Shell).read},
		{names: []string{".limit"}, args: "ROWS", doc: "show at most this many rows", do: (*Shell).setLimit},
		{names: []string{".help", `\?`, "help"}, doc: "list the commands and keys", do: (*Shell).help},
		{names: []string{".quit", ".exit", `\q`, "quit", "exit"}, doc: "leave", do: func(*Shell, context.Context, string) error { return errQuit }},
	}
}

// find returns the command that a line calls, and its argument. Names without a dot are commands only without other words.
func find(line string) (c *command, arg string) {
	line = strings.TrimSpace(strings.TrimRight(line, "; \t\r\n"))
	for i := range commands {
		for _, name := range commands[i].names {
			if len(line) < len(name) || !strings.EqualFold(line[:len(name)], name) {
				continue
			}
			arg = line[len(name):]
			takesWord := commands[i].args != "" && !strings.Contains(strings.TrimSpace(arg), " ")
			if arg == "" || (arg[0] == ' ' && (strings.ContainsAny(name[:1], `.\`) || takesWord)) {
				return &commands[i], strings.TrimSpace(arg)
			}
		}
	}
	return nil, ""
}

func (s *Shell) showViews(_ context.Context, part string) error {
	s.schema.writeViews(s.Out, part, s.width())
	return nil
}

func (s *Shell) showView(ctx context.Context, name string) error {
	if name == "" {
		return s.showViews(ctx, "")
	}
	return s.schema.writeView(s.Out, name, s.width())
}

func (s *Shell) question(ctx context.Context, number string) error {
	if number == "" {
		for i, q := range s.schema.Questions {
			fmt.Fprintf(s.Out, "%2d  %s\n", i+1, q.Title)
		}
		return nil
	}
	n, err := strconv.Atoi(number)
	if err != nil || n < 1 || n > len(s.schema.Questions) {
		return fmt.Errorf("%s: expected a number from 1 to %d, as .questions lists them", number, len(s.schema.Questions))
	}
	q := s.schema.Questions[n-1]
	fmt.Fprintf(s.Err, "-- %s\n%s;\n\n", q.Title, q.SQL)
	return s.query(ctx, q.SQL)
}

func (s *Shell) setMode(_ context.Context, name string) error {
	if name == "" {
		fmt.Fprintln(s.Out, s.Format)
		return nil
	}
	if !slices.Contains(textFormats(), name) {
		return fmt.Errorf("%q: expected %s; for parquet and xlsx, use .once FILE", name, formatNames(", ", " or "))
	}
	s.Format = name
	return nil
}

func (s *Shell) setOnce(_ context.Context, file string) error {
	if file == "" {
		return errors.New(".once expects the name of a file, such as runs.csv, runs.parquet or runs.xlsx")
	}
	s.once = file
	return nil
}

func (s *Shell) read(ctx context.Context, file string) error {
	text, err := os.ReadFile(file)
	if err != nil {
		return fmt.Errorf("read the statements: %w", err)
	}
	return s.Run(ctx, string(text))
}

func (s *Shell) setLimit(_ context.Context, rows string) error {
	n, err := strconv.Atoi(rows)
	if err != nil || n < 1 {
		return fmt.Errorf(".limit expects a positive number of rows; the limit is %d", s.MaxRows)
	}
	s.MaxRows = n
	return nil
}

func (s *Shell) help(context.Context, string) error {
	rows := make([][2]string, 0, len(commands))
	for _, c := range commands {
		rows = append(rows, [2]string{strings.TrimSpace(c.names[0] + " " + c.args), c.doc})
	}
	writeList(s.Out, rows, s.width())
	_, err := io.WriteString(s.Out, "\nA statement ends with ; and may have several lines. Tab completes names,\n"+
		"Ctrl-R searches earlier statements, Ctrl-C ends a query, Ctrl-D exits.\n")
	return err
}

func (s *Schema) completeCommand(left string) (head string, found []string) {
	name, arg, hasArg := strings.Cut(left, " ")
	if !hasArg {
		for _, c := range commands {
			if n := c.names[0]; strings.HasPrefix(n, name) {
				if c.args != "" {
					n += " "
				}
				found = append(found, n)
			}
		}
		return "", found
	}
	if c, _ := find(name); c != nil && c.values != nil {
		for _, v := range c.values(s) {
			if strings.HasPrefix(v, arg) {
				found = append(found, v)
			}
		}
	}
	return name + " ", found
}

func viewNames(s *Schema) (out []string) {
	for _, v := range s.Views {
		out = append(out, v.Name)
	}
	return out
}

func questionNumbers(s *Schema) (out []string) {
	for i := range s.Questions {
		out = append(out, strconv.Itoa(i+1))
	}
	return out
}

// IsText reports whether a terminal can show a format.
func IsText(f format.Format) bool {
	return strings.HasPrefix(f.ContentType, "text/") || strings.Contains(f.ContentType, "json")
}

// textFormats are the formats that can be shown.
func textFormats() (out []string) {
	for _, f := range format.All {
		if IsText(f) {
			out = append(out, f.Name)
		}
	}
	return out
}

func formatNames(between, last string) string {
	names := textFormats()
	n := len(names) - 1
	return strings.Join(names[:n], between) + last + names[n]
}
