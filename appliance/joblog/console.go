package joblog

import (
	"fmt"
	"log/slog"
	"regexp"
	"strings"
	"time"

	consoleapi "seikan/web/api"
)

// ForConsole reads entries as the web console asks for them, starting at a position of these logs. Errors are the caller's.
func (l *Logs) ForConsole(q consoleapi.LogSearch, from int64) (consoleapi.LogPart, error) {
	out := consoleapi.LogPart{Begin: from, End: from, First: true}
	if l == nil || strings.Trim(q.Job, "0123456789") != "" { // the ID becomes a part of a file name
		return out, nil
	}
	s := Search{Job: q.Job, From: Position(from), Back: q.Back, Limit: q.Limit, Level: slog.LevelDebug, WithoutRows: q.WithoutRows}
	if q.AtMS > 0 {
		s.At = time.UnixMilli(q.AtMS)
	}
	if q.Level != "" {
		if err := s.Level.UnmarshalText([]byte(q.Level)); err != nil {
			return out, fmt.Errorf("the level: %w", err)
		}
	}
	if q.Pattern != "" {
		pattern, err := regexp.Compile(q.Pattern)
		if err != nil {
			return out, fmt.Errorf("the pattern: %w", err)
		}
		s.Match = pattern.MatchString
	}
	part, err := l.Entries(s)
	if err != nil {
		return out, err
	}
	out.Begin = int64(part.Begin)
	out.End = int64(part.End)
	out.More = part.More
	out.First = part.First
	for _, e := range part.Entries {
		line := consoleapi.LogLine{AtMS: e.At.UnixMilli(), Level: e.Level, Source: e.Source, Message: e.Message}
		out.Entries = append(out.Entries, consoleapi.LogEntry{LogLine: line, Begin: int64(e.Begin), End: int64(e.End)})
	}
	return out, nil
}
