package terminal

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/mattn/go-isatty"
	"golang.org/x/sys/unix"
	"golang.org/x/term"

	"seikan/engine/foundation/platform"
)

// Questioner asks questions on the terminal.
type Questioner struct {
	Context  context.Context // Ctrl-C ends the questions
	Terminal *Terminal
	lines    *bufio.Reader
	Ended    bool // the input has ended
}

// Possible reports whether input and output are a terminal.
func (q *Questioner) Possible() bool { return q.IsTyped() && q.Terminal.Err.Screen }

// IsTyped reports whether the input is a terminal.
func (q *Questioner) IsTyped() bool {
	f, ok := q.Terminal.In.(*os.File)
	return ok && isatty.IsTerminal(f.Fd())
}

// One asks until the answer is valid. An empty answer stands for the default.
func (q *Questioner) One(what, fallback string, check func(string) error) string {
	for {
		fmt.Fprintf(q.Terminal.Err, "%s [%s]: ", what, fallback)
		text := q.line()
		if text == "" {
			text = fallback
		}
		err := check(text)
		if err == nil || q.Ended {
			return text
		}
		fmt.Fprintf(q.Terminal.Err, "  %v\n", err)
	}
}

func (q *Questioner) line() string {
	if q.lines == nil {
		q.lines = bufio.NewReader(q.Terminal.In)
	}
	type answer struct {
		text string
		err  error
	}
	given := make(chan answer, 1)
	go func() {
		text, err := q.lines.ReadString('\n')
		given <- answer{text, err}
	}()
	select {
	case <-q.Context.Done():
		q.Ended = true
		return ""
	case a := <-given:
		if a.err != nil {
			q.Ended = true
			fmt.Fprintln(q.Terminal.Err)
		}
		return strings.TrimSpace(a.text)
	}
}

// Secret asks without showing the answer. An empty answer keeps the current value.
func (q *Questioner) Secret(what string) string {
	return q.Hidden(what + " [keep; input is hidden; ${env:NAME} or ${file:/path} refers to a secret]: ")
}

// Hidden prints a prompt, and reads a line without showing it.
func (q *Questioner) Hidden(prompt string) string {
	fmt.Fprint(q.Terminal.Err, prompt)
	f, ok := q.Terminal.In.(*os.File)
	if !ok {
		return q.line()
	}
	fd := int(f.Fd())
	saved, err := unix.IoctlGetTermios(fd, platform.GetTermios)
	if err != nil {
		return q.line()
	}
	silent := *saved
	silent.Lflag &^= unix.ECHO
	_ = unix.IoctlSetTermios(fd, platform.SetTermios, &silent) // if this fails, the input is visible, which the user notices
	text := q.line()
	_ = unix.IoctlSetTermios(fd, platform.SetTermios, saved)
	fmt.Fprintln(q.Terminal.Err)
	return text
}

// Yes asks a question whose default answer is no.
func (q *Questioner) Yes(what string) bool {
	fmt.Fprintf(q.Terminal.Err, "%s [y/N]: ", what)
	return slices.Contains([]string{"y", "yes"}, strings.ToLower(q.line()))
}

// Number asks for a number from low to high. It returns fallback for an empty answer, or if the input has ended.
func (q *Questioner) Number(what string, fallback, low, high int) int {
	text := q.One(what, strconv.Itoa(fallback), func(s string) error {
		if n, err := strconv.Atoi(s); err != nil || n < low || n > high {
			return fmt.Errorf("expected a number from %d to %d", low, high)
		}
		return nil
	})
	n, err := strconv.Atoi(text)
	if err != nil { // the input has ended
		return fallback
	}
	return n
}

// ReadHidden reads a line from a terminal without showing it. Ctrl-C ends it and shows input again.
func ReadHidden(ctx context.Context, fd int) (string, error) {
	before, err := term.GetState(fd)
	if err != nil {
		return "", err
	}
	type line struct {
		text []byte
		err  error
	}
	read := make(chan line, 1)
	go func() {
		text, err := term.ReadPassword(fd)
		read <- line{text, err}
	}()
	select {
	case l := <-read:
		return string(l.text), l.err
	case <-ctx.Done():
		return "", errors.Join(ctx.Err(), term.Restore(fd, before))
	}
}
