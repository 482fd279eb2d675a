package sqlshell

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/peterh/liner"
)

const prompt = "seikan> "

// Interact asks for statements on the terminal until the user leaves. history is the file with earlier statements.
func (s *Shell) Interact(ctx context.Context, history string) error {
	terminal := os.Stdin
	in, err := withoutPastedTabs(terminal)
	if err != nil {
		return err
	}
	os.Stdin = in // which the line editor reads
	defer func() { os.Stdin = terminal }()
	l := liner.NewLiner()
	defer func() { _ = l.Close() }() // restores the terminal as far as possible
	l.SetCtrlCAborts(true)
	l.SetMultiLineMode(true)
	l.SetTabCompletionStyle(liner.TabPrints)
	l.SetBeep(false)
	file := statements(history)
	earlier, err := file.read()
	told := err != nil
	if told {
		fmt.Fprintln(s.Err, "warning: earlier statements are not available:", err)
	}
	for _, line := range earlier {
		l.AppendHistory(line)
	}
	before := "" // the lines of an unfinished statement
	aborted := 0 // times in a row
	l.SetWordCompleter(func(line string, pos int) (string, []string, string) { return s.schema.complete(before, line, pos) })
	for {
		line, err := ask(ctx, l, promptAfter(before))
		switch {
		case errors.Is(err, liner.ErrPromptAborted):
			aborted++
			if aborted > 1 {
				fmt.Fprintln(s.Err, "Ctrl-D exits the shell.")
			}
			before = ""
			continue
		case errors.Is(err, io.EOF):
			fmt.Fprintln(s.Err)
			return nil
		case err != nil:
			return err
		}
		aborted = 0
		if c, _ := find(line); c != nil && before == "" && !isCommand(line) {
			line += ";" // such as exit
		}
		before += line + "\n"
		for before != "" {
			one, rest, complete := next(before)
			if !complete {
				break
			}
			before = rest
			if one == "" {
				continue
			}
			if line, ok := oneLine(one); ok {
				if !isCommand(line) {
					line += ";"
				}
				l.AppendHistory(line)
				if err := file.add(line); err != nil && !told {
					fmt.Fprintln(s.Err, "warning: your statements are not kept:", err)
					told = true
				}
			}
			if err := s.doUntil(ctx, one); errors.Is(err, errQuit) {
				return nil
			} else if err != nil {
				fmt.Fprintln(s.Err, "error:", err)
			}
		}
	}
}

// doUntil runs a statement or command until Stop is called.
func (s *Shell) doUntil(ctx context.Context, one string) error {
	ctx, cancel := context.WithCancelCause(ctx)
	stop := func() { cancel(errStopped) }
	s.stop.Store(&stop)
	err := s.do(ctx, one)
	s.stop.Store(nil)
	if err != nil && errors.Is(context.Cause(ctx), errStopped) {
		err = errStopped
	}
	cancel(nil)
	return err
}

// Stop ends the query that Interact runs, if there is one.
func (s *Shell) Stop() {
	if stop := s.stop.Load(); stop != nil {
		(*stop)()
	}
}

var errStopped = errors.New("the query was stopped")

// ask reads a line. The terminal cannot be told to stop reading, so the process must end soon after ctx.
func ask(ctx context.Context, l *liner.State, prompt string) (string, error) {
	type answer struct {
		line string
		err  error
	}
	read := make(chan answer, 1)
	go func() {
		line, err := l.Prompt(prompt)
		read <- answer{line, err}
	}()
	select {
	case a := <-read:
		return a.line, a.err
	case <-ctx.Done():
		return "", ctx.Err()
	}
}

// promptAfter returns the prompt for the next line of a statement. It shows a quote that is still open.
func promptAfter(before string) string {
	if strings.TrimSpace(before) == "" {
		return prompt
	}
	end := "...> "
	if q := openQuote(strings.TrimSuffix(before, "\n")); q != "" {
		end = "  " + q + "> "
	}
	return strings.Repeat(" ", len(prompt)-len(end)) + end
}
