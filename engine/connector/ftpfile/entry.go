package ftpfile

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"seikan/engine/connector/framework/file"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/foundation/retry"
)

// entry is a line of a listing. The Path of its Info is only the name, and "" if the line describes no file or directory.
type entry struct {
	file.Info
	target string // of a link, if the line has it
}

// unknownSize is the Size of a file whose line has none.
const unknownSize = -1

const (
	anyMonth   = `\d{0,2}[^\d\s]\S*` // in any language: May, Mär, 5月
	timeOrYear = `(?:\d{1,2}:\d\d(?::\d\d)?|\d{4}年?)`
)

var (
	unixLine = lazyregexp.New(`^([-dlbcps])\S{9,10}\s+(?:\d+\s+\S.*?|folder)\s+(\d+)\s+(` + anyMonth + `\s+\d{1,2}[日,.]?\s+` + timeOrYear +
		`|\d{1,2}\.?\s+` + anyMonth + `\s+` + timeOrYear + `|\d{4}-\d\d-\d\d \d\d:\d\d) (.+)$`)
	windowsLine = lazyregexp.New(`^(\d{2,4}[-/.]\d\d[-/.]\d{2,4}\s+\d{1,2}:\d\d(?: ?[AP]M)?)\s+(<DIR>|\d+)\s+(.+)$`)
	factsLine   = lazyregexp.New(`^((?:[\w.-]+=[^;]*;)+) (.+)$`)
	totalLine   = lazyregexp.New(`^(?i:total[et]?|totaal|insgesamt|razem|итого|总用量|总计|總計|合計|합계):? +\d+$`)
)

// parseEntry reads a line of LIST, MLSD or MLST. ModTime is zero if the date is localized.
func parseEntry(line string, now time.Time) (e entry, err error) {
	if m := factsLine.FindStringSubmatch(line); m != nil {
		e, err = parseFacts(m[1], m[2])
	} else if m := unixLine.FindStringSubmatch(line); m != nil {
		if !strings.Contains("-dl", m[1]) { // a device, pipe or socket
			return e, nil
		}
		e.Info = file.Info{Path: m[4], Dir: m[1] == "d", Link: m[1] == "l", ModTime: parseListedTime(m[3], now)}
		if e.Link {
			e.Path, e.target, _ = strings.Cut(e.Path, " -> ")
		}
		e.Size, err = strconv.ParseInt(m[2], 10, 64)
	} else if m := windowsLine.FindStringSubmatch(line); m != nil {
		e.Info = (file.Info{Path: m[3], Dir: m[2] == "<DIR>", ModTime: parseListedTime(m[1], now)})
		if !e.Dir {
			e.Size, err = strconv.ParseInt(m[2], 10, 64)
		}
	} else if strings.TrimSpace(line) != "" && !totalLine.MatchString(line) {
		err = errors.New("unknown format")
	}
	if err != nil {
		return e, retry.Permanent(advice.Errorf("cannot parse the line %q of the server's listing: %w; "+
			"have the server use MLSD or Unix-style listings, or %s to a single file",
			advice.Server(line), err, advice.Set("path", "")))
	}
	return e, nil
}

// parseFacts follows RFC 3659, section 7.
func parseFacts(text, name string) (e entry, err error) {
	facts := map[string]string{}
	for fact := range strings.SplitSeq(text, ";") {
		key, value, _ := strings.Cut(fact, "=")
		facts[strings.ToLower(key)] = value
	}
	e.Info = file.Info{Path: name, Size: unknownSize, ModTime: parseExactTime(facts["modify"])}
	kind, target, _ := strings.Cut(facts["type"], ":")
	switch strings.ToLower(kind) {
	case "file":
		if facts["size"] != "" {
			e.Size, err = strconv.ParseInt(facts["size"], 10, 64)
		}
	case "dir":
		e.Dir, e.Size = true, 0
	case "cdir", "pdir":
		e.Info = file.Info{Path: ".", Dir: true}
	case "os.unix=slink", "os.unix=symlink":
		e.Link, e.target = true, target
	default:
		err = errors.New("unknown file type")
	}
	return e, err
}

// parseExactTime returns the zero time for an invalid one.
func parseExactTime(text string) time.Time {
	t, _ := time.Parse("20060102150405", strings.TrimSpace(text))
	return t
}

func parseListedTime(text string, now time.Time) time.Time {
	text = strings.Join(strings.Fields(text), " ")
	for _, layout := range []string{"Jan 2 2006", "2006-01-02 15:04", "01-02-06 03:04PM", "01-02-2006 03:04PM", "01-02-2006 15:04"} {
		if t, err := time.Parse(layout, text); err == nil {
			return t
		}
	}
	for _, year := range []int{now.Year(), now.Year() - 1} {
		if t, err := time.Parse("2006 Jan 2 15:04", fmt.Sprint(year, " ", text)); err == nil && t.Before(now.AddDate(0, 6, 0)) {
			return t
		}
	}
	return time.Time{}
}

// listed is a time as LIST shows it: without seconds, and without the time of day after half a year. A file must have the same
// time whether it is listed or looked at.
func listed(t, now time.Time) time.Time {
	if now.Sub(t) > 182*24*time.Hour {
		return t.Truncate(24 * time.Hour)
	}
	return t.Truncate(time.Minute)
}
