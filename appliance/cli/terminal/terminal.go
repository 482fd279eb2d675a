// Package terminal is the input and output of a command: its streams, messages, log handlers, questions, and the text of a report.
// Start at Terminal. Commands print only through it, so that errors have no passwords and progress bars stay intact.
package terminal

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/mattn/go-isatty"
	"golang.org/x/term"

	"seikan/appliance/unit"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/secret"
	"seikan/engine/jobfile/conf"
	"seikan/engine/manage/wording"
)

// Build describes the running program.
type Build struct {
	Version, Commit string
	// SQLWorker is the command that starts a worker for users' queries. If it is nil, they run in this process.
	SQLWorker []string
}

// Terminal has the streams of a command. While progress bars are shown, output to a screen appears above
// them; output to a file or a pipe is not affected.
type Terminal struct {
	In       io.Reader
	Program  string // the name or path by which the program was called
	Build    Build
	Out, Err *Stream
	mu       sync.Mutex
	above    io.Writer     // the writer of the progress bars, nil without bars
	status   string        // the last line of the screen, which other output goes above; see SetStatus
	held     *bytes.Buffer // gets the output to the screen, unless it is nil; see Hold
	Log      *slog.Logger  // also logs the errors that are shown; may be nil
	Signal   atomic.Int32  // the signal that ended the command; 0: none
	// Front, Paths and Tables are those of wording.Reader, and are set before any job runs.
	Front  advice.Front
	Paths  *strings.Replacer
	Tables map[string]string
	// OwnWords replaces SeaTunnel's texts in the problems of a job file. It is set before any job runs.
	OwnWords bool
	// Concise makes each error a sentence and a remedy. Redirected errors keep their context, because scripts and logs get them.
	Concise bool
	// warned has the differences that PlainHandler has printed.
	warned sync.Map
	// Remarks are the warnings and notes so far.
	Remarks Remarks
	// Names replaces the names of vertices in the error output. It is nil unless the command is copy or run.
	Names atomic.Pointer[wording.Names]
	// Job is the one that errors are about, or nil.
	Job atomic.Pointer[ShownJob]
	// Dialed has the flags that choose the cluster to which the command has connected, or is nil.
	Dialed atomic.Pointer[[]string]
	// OnInterrupt is what Ctrl-C does; nil: it ends the command.
	OnInterrupt atomic.Pointer[func()]
}

// Stream is one of a terminal's two outputs. Each Write is atomic. Passwords are masked in the error output; the standard
// output also carries data.
type Stream struct {
	t       *Terminal
	Raw     io.Writer // bypasses the lock and the masks
	Screen  bool      // the output is a terminal, not a file or pipe
	journal bool      // it is the systemd journal
}

// New returns a terminal with these streams, and finds out which outputs are screens.
func New(in io.Reader, out, errw io.Writer) *Terminal {
	t := &Terminal{In: in}
	t.Out = &Stream{t, out, isScreen(out), toJournal(out)}
	t.Err = &Stream{t, errw, isScreen(errw), toJournal(errw)}
	t.Concise = t.Err.Screen
	return t
}

func isScreen(w io.Writer) bool {
	f, ok := w.(*os.File)
	return ok && isatty.IsTerminal(f.Fd())
}

// Write implements io.Writer.
func (s *Stream) Write(p []byte) (int, error) {
	if s != s.t.Err {
		return s.write(p)
	}
	text := secret.Conceal(string(p))
	if _, err := s.write([]byte(text)); err != nil {
		return 0, err
	}
	return len(p), nil
}

func (s *Stream) write(p []byte) (int, error) {
	s.t.mu.Lock()
	defer s.t.mu.Unlock()
	if s.Screen && s.t.held != nil {
		return s.t.held.Write(p)
	}
	if s.Screen && s.t.above != nil {
		return s.t.above.Write(p)
	}
	if s.Screen && s.t.status != "" {
		s.t.drawStatus("") // until its next update
	}
	if s.journal {
		_, err := s.Raw.Write(journaled(p))
		return len(p), err
	}
	return s.Raw.Write(p)
}

// Hold keeps the output to the screen back until Release.
func (t *Terminal) Hold() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.held = new(bytes.Buffer)
}

// Release prints a text, and then what Hold has kept back.
func (t *Terminal) Release(first string) {
	t.mu.Lock()
	held := t.held
	t.held = nil
	t.mu.Unlock()
	if held != nil {
		fmt.Fprint(t.Out, first, held.String())
	}
}

// PrintJobFile prints a job file that a command has drafted. It is masked on a screen; in a file or a pipe it must be able to run.
func (t *Terminal) PrintJobFile(text string) error {
	switch masked := secret.Mask(text); {
	case masked == text:
	case t.Out.Screen:
		text = masked
		fmt.Fprintln(t.Err, "note: passwords are masked on a terminal; redirect the output to get a job file that runs")
	default:
		fmt.Fprintln(t.Err, "note: the job file contains a password; keep it private, or replace the password with a variable")
	}
	_, err := io.WriteString(t.Out, text)
	return err
}

// Bars reports whether progress bars can be drawn, which needs a terminal with a movable cursor.
func (s *Stream) Bars() bool { return s.Screen && os.Getenv("TERM") != "dumb" }

// Color reports whether to use colors (https://no-color.org).
func (s *Stream) Color() bool { return s.Bars() && os.Getenv("NO_COLOR") == "" }

// SetAbove redirects output to the screen to w, which draws it above the bars; nil ends that.
func (t *Terminal) SetAbove(w io.Writer) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.above = w
}

// Home returns the cursor to where the bars expect it, after the terminal has echoed ^C.
func (t *Terminal) Home() {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.above != nil {
		_, _ = io.WriteString(t.Err.Raw, "\r") // only the looks depend on it
	}
}

// Show prints an error. Problems of a file are shown with the line marked; text returns the content of a
// file, or nil.
func (t *Terminal) Show(err error, text func(file string) []byte) {
	var ps conf.Diagnostics
	is := errors.As(err, &ps)
	if t.Log != nil {
		level := slog.LevelError
		if is && ps.Err() == nil {
			level = slog.LevelWarn
		}
		t.Log.Log(context.Background(), level, err.Error())
	}
	t.ShowUnlogged(err, text)
}

// ShowNotes prints a line for each harmless problem of a job file.
func (t *Terminal) ShowNotes(notes conf.Diagnostics) {
	for _, p := range notes {
		var message error = p
		if t.Front == advice.Copy {
			message = t.WithoutJobFile(p)
		}
		t.Remarks.appeared(p.Message)
		t.Remark(NoteLabel, WithoutControls(t.Render(message)))
	}
}

// ShowUnlogged is Show without an entry in the log file.
func (t *Terminal) ShowUnlogged(err error, text func(file string) []byte) {
	ps, is := errors.AsType[conf.Diagnostics](err)
	if is && t.Front == advice.Copy { // the user has never seen the job file
		for _, p := range ps {
			severity := "error:"
			if p.Warning {
				severity = "warning:"
			}
			t.Remarks.appeared(p.Message)
			t.Say(severity, t.WithoutJobFile(p))
		}
		return
	}
	if is {
		t.Remarks.keepProblems(ps)
		if conf.Render(t.Err, t.worded(ps), text, t.Err.Color()) == nil {
			return
		}
	}
	if p, ok := errors.AsType[conf.Diagnostic](err); ok && t.Front == advice.Copy && t.argumentOf(p) != "" {
		err = t.WithoutJobFile(p)
	}
	t.Say("error:", unit.Explain(err))
}

// WithoutJobFile returns a problem of the job file that a command has generated.
func (t *Terminal) WithoutJobFile(p conf.Diagnostic) error {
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
func (t *Terminal) argumentOf(p conf.Diagnostic) string {
	names := t.Names.Load()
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

// Executable returns the path that the program was called by, since SEATUNNEL_HOME may be above it.
func (t *Terminal) Executable() string {
	if path, err := exec.LookPath(t.Program); err == nil {
		if path, err = filepath.Abs(path); err == nil && filepath.Base(filepath.Dir(path)) == "bin" {
			return path
		}
	}
	path, err := os.Executable()
	if err != nil {
		return t.Program
	}
	return path
}

// Width returns how many columns the terminal has; 0: it is none.
func (s *Stream) Width() int {
	if f, ok := s.Raw.(*os.File); ok && s.Screen {
		if width, _, err := term.GetSize(int(f.Fd())); err == nil {
			return width
		}
	}
	return 0
}
