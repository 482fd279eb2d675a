package cli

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

	"seikan/appliance/config"
	"seikan/appliance/setup"
	"seikan/engine/foundation/platform"
	"seikan/storage/open"
)

// questioner asks questions on the terminal.
type questioner struct {
	ctx   context.Context // Ctrl-C ends the questions
	t     *terminal
	lines *bufio.Reader
	ended bool // the input has ended
}

// possible reports whether input and output are a terminal.
func (q *questioner) possible() bool { return q.isTyped() && q.t.err.screen }

// isTyped reports whether the input is a terminal.
func (q *questioner) isTyped() bool {
	f, ok := q.t.in.(*os.File)
	return ok && isatty.IsTerminal(f.Fd())
}

// one asks until the answer is valid. An empty answer stands for the default.
func (q *questioner) one(what, fallback string, check func(string) error) string {
	for {
		fmt.Fprintf(q.t.err, "%s [%s]: ", what, fallback)
		text := q.line()
		if text == "" {
			text = fallback
		}
		err := check(text)
		if err == nil || q.ended {
			return text
		}
		fmt.Fprintf(q.t.err, "  %v\n", err)
	}
}

func (q *questioner) line() string {
	if q.lines == nil {
		q.lines = bufio.NewReader(q.t.in)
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
	case <-q.ctx.Done():
		q.ended = true
		return ""
	case a := <-given:
		if a.err != nil {
			q.ended = true
			fmt.Fprintln(q.t.err)
		}
		return strings.TrimSpace(a.text)
	}
}

// secret asks without showing the answer. An empty answer keeps the current value.
func (q *questioner) secret(what string) string {
	return q.hidden(what + " [keep; input is hidden; ${env:NAME} or ${file:/path} refers to a secret]: ")
}

// hidden prints a prompt, and reads a line without showing it.
func (q *questioner) hidden(prompt string) string {
	fmt.Fprint(q.t.err, prompt)
	f, ok := q.t.in.(*os.File)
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
	fmt.Fprintln(q.t.err)
	return text
}

func (q *questioner) yes(what string) bool {
	fmt.Fprintf(q.t.err, "%s [y/N]: ", what)
	return slices.Contains([]string{"y", "yes"}, strings.ToLower(q.line()))
}

// askForAnswers asks for everything, with the current values as defaults.
func askForAnswers(q *questioner, a setup.Answers) (setup.Answers, error) {
	a.ClusterName = q.one("cluster name, the same on every node and client", a.ClusterName, func(s string) error {
		if s == "" {
			return errors.New("expected a name")
		}
		return nil
	})
	members := q.one("members: host or host:port of all nodes, including this one, separated by commas", strings.Join(a.Members, ","), func(s string) error {
		for m := range strings.SplitSeq(s, ",") {
			if _, err := config.ParseMember(m); err != nil {
				return err
			}
		}
		return nil
	})
	a.Members = nil
	for m := range strings.SplitSeq(members, ",") {
		a.Members = append(a.Members, strings.TrimSpace(m))
	}
	a.Port = q.number("port of the node", a.Port, 1, 65535)
	a.HTTPPort = q.number("port of the console and REST V2, 0 to turn both off", a.HTTPPort, 0, 65535)
	if len(a.Members) > 1 {
		a.BackupCount = q.number("how many nodes may fail at once", a.BackupCount, 0, 6)
	}
	a.Remote = setup.Remote(q.one(setup.RemoteDoc+": "+remotes, string(a.Remote), func(s string) error {
		if !slices.Contains(setup.Remotes, setup.Remote(s)) {
			return errors.New("expected " + remotes)
		}
		return nil
	}))
	kind := q.one("where to store checkpoints: "+strings.Join(open.Kinds, ", "), a.Storage.Kind, func(s string) error {
		if !slices.Contains(open.Kinds, s) {
			return errors.New("expected one of " + strings.Join(open.Kinds, ", "))
		}
		return nil
	})
	if kind != a.Storage.Kind {
		a.Storage = setup.Storage{Kind: kind, Keys: map[string]string{}}
	}
	for _, k := range setup.StorageKeys(kind) {
		now := a.Storage.Keys[k.Name]
		if !setup.Asked(k) && now == "" {
			continue
		}
		what, _, _ := strings.Cut(k.Doc, ". ")
		what = "  " + k.Name + ": " + strings.ReplaceAll(what, "`", "")
		v := ""
		if k.Sensitive {
			v = q.secret(what)
		} else {
			if k.Example != "" && now == "" {
				what += ", such as " + k.Example
			}
			v = q.one(what, now, func(s string) error {
				if s == "" && k.Required {
					return errors.New("a value is required")
				}
				return nil
			})
		}
		if v != "" {
			a.Storage.Keys[k.Name] = v
		}
	}
	if q.ended {
		return a, errors.New("no files were written: not all questions were answered")
	}
	return a, nil
}

func (q *questioner) number(what string, fallback, low, high int) int {
	text := q.one(what, strconv.Itoa(fallback), func(s string) error {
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
