package cli

import (
	"io"
	"log/slog"
	"os"
	"strings"

	"seikan/appliance/joblog"
	"seikan/appliance/unit"
)

// alsoLog returns where a node's log goes besides its files: to the journal with priorities, or to the output. A node in
// the background has neither.
func (t *terminal) alsoLog() joblog.ExtraOutput {
	if os.Getenv(daemonMark) != "" {
		return nil
	}
	return func(level slog.Level, job, line string) {
		text := "[" + job + "] " + line
		if t.out.journal {
			text = prioritized(joblog.Priority(level), joblog.JournalText(job, line))
		}
		_, _ = io.WriteString(t.out, text) // the file has it, too
	}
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
