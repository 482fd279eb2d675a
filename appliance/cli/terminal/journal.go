package terminal

import (
	"io"
	"log/slog"
	"os"
	"strings"

	"seikan/appliance/config"
	"seikan/appliance/joblog"
	"seikan/appliance/unit"
)

// AlsoLog returns where a node's log goes besides its files: to the journal with priorities, or to the output. A node in
// the background has neither.
func (t *Terminal) AlsoLog(cfg config.Logs) joblog.ExtraOutput {
	if os.Getenv(DaemonMark) != "" {
		return nil
	}
	return func(level slog.Level, job, line string) {
		_, _ = io.WriteString(t.Out, shownLine(cfg.JSON, t.Out.journal, level, job, line)) // the file has it, too
	}
}

// shownLine returns a line of a node's log for the output or the journal.
func shownLine(isJSON, journal bool, level slog.Level, job, line string) string {
	switch {
	case isJSON && journal:
		return joblog.Priority(level) + line
	case isJSON:
		return line
	case journal:
		return prioritized(joblog.Priority(level), joblog.JournalText(job, line))
	}
	return "[" + job + "] " + line
}

// Announce prints a message of a node that its log files do not get, in the format of the log.
func (t *Terminal) Announce(cfg config.Logs, message string) {
	text := message + "\n"
	if cfg.JSON {
		text = shownLine(true, t.Out.journal, slog.LevelInfo, "", joblog.JSONLine(slog.LevelInfo, message))
	}
	_, _ = io.WriteString(t.Out, text) // an error of the output is found when the program ends
}

// prioritized writes the priority before each line, since each is an entry of the journal.
func prioritized(priority, text string) string {
	var b strings.Builder
	for line := range strings.Lines(text) {
		b.WriteString(priority + line)
	}
	return b.String()
}

// journaled adds the priority to messages of the program for the journal.
func journaled(p []byte) []byte {
	text := string(p)
	switch {
	case strings.HasPrefix(text, "error"):
		return []byte(prioritized(joblog.Priority(slog.LevelError), text))
	case strings.HasPrefix(text, "warning"):
		return []byte(prioritized(joblog.Priority(slog.LevelWarn), text))
	}
	return p
}

func toJournal(w io.Writer) bool {
	f, ok := w.(*os.File)
	return ok && unit.Journal(f)
}

// DaemonMark is set in the environment of a process that was started by -d.
const DaemonMark = "SEIKAN_DAEMON"
