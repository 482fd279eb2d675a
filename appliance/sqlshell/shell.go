package sqlshell

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"time"
	"unicode/utf8"

	"seikan/db/query"
	"seikan/db/query/format"
)

// Shell runs statements, and the commands that .help lists.
type Shell struct {
	From     Source
	Out, Err io.Writer // results; everything else
	Screen   func() int
	Format   string // of results
	Exact    bool   // see format.Options
	// MaxRows is how many rows of a result are shown; 0: as many as the source allows.
	MaxRows int

	schema  *Schema
	once    string                 // file for the next result
	results int                    // in a format that has room for only one
	stop    atomic.Pointer[func()] // ends the query of Interact
}

// Open connects to the source and learns what it has.
func (s *Shell) Open(ctx context.Context) (err error) {
	s.schema, err = s.From.Schema(ctx)
	return err
}

// width is how many columns the terminal of Out has; 0: it is none.
func (s *Shell) width() int {
	if s.Screen == nil {
		return 0
	}
	return s.Screen()
}

// Run runs all statements and commands in a text, up to the first error.
func (s *Shell) Run(ctx context.Context, text string) error {
	for {
		one, rest, _ := next(text)
		if one == "" {
			return nil
		}
		if err := s.do(ctx, one); errors.Is(err, errQuit) {
			return nil
		} else if err != nil {
			return err
		}
		text = rest
	}
}

func (s *Shell) do(ctx context.Context, one string) error {
	if c, arg := find(one); c != nil {
		return c.do(s, ctx, arg)
	}
	if isCommand(one) {
		return fmt.Errorf("unknown command %s: .help lists all", strings.Fields(one)[0])
	}
	return s.query(ctx, one)
}

// query runs a statement and writes its result.
func (s *Shell) query(ctx context.Context, sql string) (err error) {
	sql = strings.TrimSpace(sql)
	began := time.Now()
	limit := s.MaxRows
	file := s.once
	if file != "" {
		limit = 0
	}
	rows, err := s.From.Query(ctx, sql, limit)
	if err != nil {
		return located(sql, err)
	}
	defer func() { _ = rows.Close() }() // Err has its errors
	n, err := s.write(rows)
	if err != nil {
		return located(sql, err)
	}
	if file != "" {
		file = " written to " + file
	}
	if s.width() > 0 && (s.Format == "table" || s.MaxRows > 0) {
		fmt.Fprintf(s.Err, "%s%s in %s, data %s old\n", counted(n, "row"), file, short(time.Since(began)), short(max(0, time.Since(rows.AsOf()))))
	}
	if rows.Truncated() {
		more := "select less"
		if limit > 0 {
			more = ".limit shows more of them, .once FILE saves all"
		}
		fmt.Fprintf(s.Err, "warning: these are only the first %s: %s\n", counted(n, "row"), more)
	}
	return nil
}

// write writes a result to the output, or to the file of .once.
func (s *Shell) write(rows Rows) (n int, err error) {
	to := s.Out
	name := s.Format
	width := s.width()
	if file := s.once; file != "" {
		s.once = ""
		for _, f := range format.All {
			if strings.TrimPrefix(filepath.Ext(file), ".") == f.Extension {
				name = f.Name
			}
		}
		f, err := os.Create(file)
		if err != nil {
			return 0, fmt.Errorf("write the result: %w", err)
		}
		defer func() {
			if err = errors.Join(err, f.Close()); err != nil {
				_ = os.Remove(file) // it is not complete
			}
		}()
		to, width = f, 0
	}
	f, err := format.Find(name)
	if err != nil {
		return 0, err
	}
	if to == s.Out && !IsText(f) {
		s.results++
		if s.results > 1 {
			return 0, fmt.Errorf("%s can hold only one result: run each statement on its own", f.Name)
		}
	}
	w := f.New(to, rows.Columns(), format.Options{Width: width, Exact: s.Exact})
	n, err = format.Copy(w, rows)
	return n, errors.Join(err, w.Close())
}

// located adds the place of an error in a statement.
func located(sql string, err error) error {
	var q *query.Error
	if !errors.As(err, &q) || q.Offset < 0 || q.Offset > len(sql) {
		return err
	}
	begin := strings.LastIndexByte(sql[:q.Offset], '\n') + 1
	line, _, _ := strings.Cut(sql[begin:], "\n")
	column := strings.Map(func(r rune) rune {
		if r == '\t' {
			return r
		}
		return ' '
	}, sql[begin:q.Offset])
	return fmt.Errorf("%w\n  %s\n  %s^", err, line, column)
}

// offset returns the position of a line and column, from 1 and in characters; -1: there is none.
func offset(sql string, line, column int) int {
	at := 0
	for ; line > 1; line-- {
		i := strings.IndexByte(sql[at:], '\n')
		if i < 0 {
			return -1
		}
		at += i + 1
	}
	for ; column > 1 && at < len(sql); column-- {
		_, size := utf8.DecodeRuneInString(sql[at:])
		at += size
	}
	if line < 1 || column > 1 {
		return -1
	}
	return at
}

// short writes a duration as 35 ms, 2.1 s, 5 min or 3 h.
func short(d time.Duration) string {
	switch {
	case d < time.Second:
		return fmt.Sprintf("%d ms", d.Milliseconds())
	case d < 10*time.Second:
		return fmt.Sprintf("%.1f s", d.Seconds())
	case d < 2*time.Minute:
		return fmt.Sprintf("%.0f s", d.Seconds())
	case d < 2*time.Hour:
		return fmt.Sprintf("%.0f min", d.Minutes())
	case d < 48*time.Hour:
		return fmt.Sprintf("%.0f h", d.Hours())
	}
	return fmt.Sprintf("%.0f days", d.Hours()/24)
}

func counted(n int, noun string) string {
	if n != 1 {
		noun += "s"
	}
	return fmt.Sprintf("%d %s", n, noun)
}
