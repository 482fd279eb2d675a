package cli

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/mattn/go-isatty"

	"seikan/appliance/unit"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/secret"
	"seikan/engine/jobfile/conf"
	"seikan/engine/manage/wording"
)

// build describes the running program.
type build struct {
	version, commit string
	// sqlWorker is the command that starts a worker for users' queries. If it is nil, they run in this process.
	sqlWorker []string
}

// terminal has the streams of a command. While progress bars are shown, output to a screen appears above
// them; output to a file or a pipe is not affected.
type terminal struct {
	in       io.Reader
	program  string // the name or path by which the program was called
	build    build
	out, err *stream
	mu       sync.Mutex
	above    io.Writer     // the writer of the progress bars, nil without bars
	status   string        // the last line of the screen, which other output goes above; see setStatus
	held     *bytes.Buffer // gets the output to the screen, unless it is nil; see hold
	log      *slog.Logger  // also logs the errors that are shown; may be nil
	signal   atomic.Int32  // the signal that ended the command; 0: none
	// front, paths and tables are those of wording.Reader, and are set before any job runs.
	front  advice.Front
	paths  *strings.Replacer
	tables map[string]string
	// ownWords replaces SeaTunnel's texts in the problems of a job file. It is set before any job runs.
	ownWords bool
	// concise makes each error a sentence and a remedy. Redirected errors keep their context, because scripts and logs get them.
	concise bool
	// warned has the differences that plainHandler has printed.
	warned sync.Map
	// remarks are the warnings and notes so far.
	remarks remarks
	// names replaces the names of vertices in the error output. It is nil unless the command is copy or run.
	names atomic.Pointer[wording.Names]
	// job is the one that errors are about, or nil.
	job atomic.Pointer[shownJob]
	// dialed has the flags that choose the cluster to which the command has connected, or is nil.
	dialed atomic.Pointer[[]string]
	// onInterrupt is what Ctrl-C does; nil: it ends the command.
	onInterrupt atomic.Pointer[func()]
}

// stream is one of a terminal's two outputs. Each Write is atomic. Passwords are masked in the error output; the standard
// output also carries data.
type stream struct {
	t       *terminal
	w       io.Writer
	screen  bool // the output is a terminal, not a file or pipe
	journal bool // it is the systemd journal
}

func newTerminal(in io.Reader, out, errw io.Writer) *terminal {
	t := &terminal{in: in}
	t.out = &stream{t, out, isScreen(out), toJournal(out)}
	t.err = &stream{t, errw, isScreen(errw), toJournal(errw)}
	t.concise = t.err.screen
	return t
}

func isScreen(w io.Writer) bool {
	f, ok := w.(*os.File)
	return ok && isatty.IsTerminal(f.Fd())
}

func (s *stream) Write(p []byte) (int, error) {
	if s != s.t.err {
		return s.write(p)
	}
	text := secret.Conceal(string(p))
	if _, err := s.write([]byte(text)); err != nil {
		return 0, err
	}
	return len(p), nil
}

func (s *stream) write(p []byte) (int, error) {
	s.t.mu.Lock()
	defer s.t.mu.Unlock()
	if s.screen && s.t.held != nil {
		return s.t.held.Write(p)
	}
	if s.screen && s.t.above != nil {
		return s.t.above.Write(p)
	}
	if s.screen && s.t.status != "" {
		s.t.drawStatus("") // until its next update
	}
	if s.journal {
		_, err := s.w.Write(journaled(p))
		return len(p), err
	}
	return s.w.Write(p)
}

// hold keeps the output to the screen back until release.
func (t *terminal) hold() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.held = new(bytes.Buffer)
}

// release prints a text, and then what hold has kept back.
func (t *terminal) release(first string) {
	t.mu.Lock()
	held := t.held
	t.held = nil
	t.mu.Unlock()
	if held != nil {
		fmt.Fprint(t.out, first, held.String())
	}
}

// printJobFile prints a job file that a command has drafted. It is masked on a screen; in a file or a pipe it must be able to run.
func (t *terminal) printJobFile(text string) error {
	switch masked := secret.Mask(text); {
	case masked == text:
	case t.out.screen:
		text = masked
		fmt.Fprintln(t.err, "note: passwords are masked on a terminal; redirect the output to get a job file that runs")
	default:
		fmt.Fprintln(t.err, "note: the job file contains a password; keep it private, or replace the password with a variable")
	}
	_, err := io.WriteString(t.out, text)
	return err
}

// bars reports whether progress bars can be drawn, which needs a terminal with a movable cursor.
func (s *stream) bars() bool { return s.screen && os.Getenv("TERM") != "dumb" }

// color reports whether to use colors (https://no-color.org).
func (s *stream) color() bool { return s.bars() && os.Getenv("NO_COLOR") == "" }

// setAbove redirects output to the screen to w, which draws it above the bars; nil ends that.
func (t *terminal) setAbove(w io.Writer) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.above = w
}

// home returns the cursor to where the bars expect it, after the terminal has echoed ^C.
func (t *terminal) home() {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.above != nil {
		_, _ = io.WriteString(t.err.w, "\r") // only the looks depend on it
	}
}

// show prints an error. Problems of a file are shown with the line marked; text returns the content of a
// file, or nil.
func (t *terminal) show(err error, text func(file string) []byte) {
	var ps conf.Diagnostics
	is := errors.As(err, &ps)
	if t.log != nil {
		level := slog.LevelError
		if is && ps.Err() == nil {
			level = slog.LevelWarn
		}
		t.log.Log(context.Background(), level, err.Error())
	}
	t.showUnlogged(err, text)
}

// showNotes prints a line for each harmless problem of a job file.
func (t *terminal) showNotes(notes conf.Diagnostics) {
	for _, p := range notes {
		var message error = p
		if t.front == advice.Copy {
			message = t.withoutJobFile(p)
		}
		t.remarks.appeared(p.Message)
		t.remark(noteLabel, withoutControls(t.render(message)))
	}
}

// showUnlogged is show without an entry in the log file.
func (t *terminal) showUnlogged(err error, text func(file string) []byte) {
	ps, is := errors.AsType[conf.Diagnostics](err)
	if is && t.front == advice.Copy { // the user has never seen the job file
		for _, p := range ps {
			severity := "error:"
			if p.Warning {
				severity = "warning:"
			}
			t.remarks.appeared(p.Message)
			t.say(severity, t.withoutJobFile(p))
		}
		return
	}
	if is {
		t.remarks.keepProblems(ps)
		if conf.Render(t.err, t.worded(ps), text, t.err.color()) == nil {
			return
		}
	}
	if p, ok := errors.AsType[conf.Diagnostic](err); ok && t.front == advice.Copy && t.argumentOf(p) != "" {
		err = t.withoutJobFile(p)
	}
	t.say("error:", unit.Explain(err))
}

// withoutJobFile returns a problem of the job file that a command has generated.
func (t *terminal) withoutJobFile(p conf.Diagnostic) error {
	message := advice.Of(conf.Diagnostic{Message: p.Message, MessageParts: p.MessageParts, Cause: p.Cause})
	if subject, brief := t.argumentOf(p), wording.Brief(message); subject != "" && brief.Error() != message.Error() {
		message = advice.New("%s: %s", advice.Vertex(subject), brief)
	}
	parts := []error{message}
	for _, more := range []error{p.LabelParts.In(p.Label), p.HelpParts.In(p.Help)} {
		if !slices.Contains([]string{"", "here", "missing in this block"}, more.Error()) {
			parts = append(parts, advice.New("  %s", more))
		}
	}
	hasRemedy := advice.Of(errors.Join(parts...)).Remedy().Verb != ""
	switch {
	case p.Warning, hasRemedy, slices.Contains(derivedOptions, p.Option):
	case p.Option == "primary_keys":
		parts = append(parts, advice.New("  to change it, use --key COLUMN"))
	default:
		parts = append(parts, advice.New("  to change it, %s", advice.Set(p.Option, "")))
	}
	return errors.Join(parts...)
}

// argumentOf returns the argument of a copy from which the option of a problem comes, or "".
func (t *terminal) argumentOf(p conf.Diagnostic) string {
	names := t.names.Load()
	kind, _, _ := strings.Cut(p.Plugin, "/")
	switch {
	case names == nil:
	case kind == "transform" && p.Option == "query":
		return "--query"
	case kind == "sink" && p.Option == "primary_keys":
		return "the key of the target"
	case !slices.Contains(derivedOptions, p.Option) && p.Option != "slot.name":
	case kind == "source":
		return "the source " + names.Source
	case kind == "sink":
		return "the target " + names.Target
	}
	return ""
}

// derivedOptions follow from the arguments of a copy, so --set is no remedy for them.
var derivedOptions = []string{"", "path", "url", "base-url", "query", "table", "table_path", "table_list", "table-pattern", "table-names", "field_ide"}
