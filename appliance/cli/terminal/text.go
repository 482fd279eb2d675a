package terminal

import (
	"fmt"
	"strconv"
	"strings"
	"time"
	"unicode"
)

// Printable replaces control characters, which could steer the terminal, and shortens long values.
func Printable(text string) string {
	const limit = 200 // characters
	text = WithoutControls(text)
	if runes := []rune(text); len(runes) > limit {
		text = string(runes[:limit]) + "…"
	}
	return text
}

// WithoutControls replaces control characters and invalid UTF-8 with dots, so that data cannot control the terminal.
func WithoutControls(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsControl(r) {
			return '·'
		}
		return r
	}, strings.ToValidUTF8(text, "·"))
}

// Shorten cuts a text to at most so many characters, the last of which is then an ellipsis.
func Shorten(text string, most int) string {
	if runes := []rune(text); len(runes) > most {
		return string(runes[:most-1]) + "…"
	}
	return text
}

// Counted returns a number with its noun: 1 row, 2 rows.
func Counted[N int | int64](n N, noun string) string {
	if n != 1 {
		noun += "s"
	}
	return fmt.Sprintf("%d %s", n, noun)
}

// TimeText formats milliseconds since 1970, and 0 as "".
func TimeText(ms int64) string {
	if ms == 0 {
		return ""
	}
	return time.UnixMilli(ms).Format(TimeLayout)
}

func needsQuotes(r rune) bool {
	return !unicode.IsLetter(r) && !unicode.IsNumber(r) && !strings.ContainsRune("_@%+=:,./-", r)
}

// ShellWord quotes an argument for a shell if it must be.
func ShellWord(s string) string {
	if s != "" && !strings.ContainsFunc(s, needsQuotes) {
		return s
	}
	return "'" + strings.ReplaceAll(s, "'", `'\''`) + "'"
}

// Elapsed formats the duration of a run: 0.2 s, 42 s, 3 min 5 s, 2 h 10 min.
func Elapsed(d time.Duration) string {
	seconds := int64(d.Round(time.Second).Seconds())
	switch {
	case seconds < 10:
		return fmt.Sprintf("%.1f s", max(d.Seconds(), 0.1))
	case seconds < 60:
		return fmt.Sprintf("%d s", seconds)
	case seconds < 3600:
		return fmt.Sprintf("%d min %d s", seconds/60, seconds%60)
	}
	return fmt.Sprintf("%d h %d min", seconds/3600, seconds/60%60)
}

// Quantity is counted with a grouped number: 1 row, 3,376 rows.
func Quantity(n int64, noun string) string {
	if n != 1 {
		noun += "s"
	}
	return Grouped(n) + " " + noun
}

// Grouped returns a count with commas between its thousands.
func Grouped(n int64) string {
	if n < 1000 {
		return strconv.FormatInt(n, 10)
	}
	return fmt.Sprintf("%s,%03d", Grouped(n/1000), n%1000)
}

// TimeLayout is the layout of the times that commands print, as in SeaTunnel's tables.
const TimeLayout = "2006-01-02 15:04:05"

// RoughCount formats a number, in thousands or millions if it is large: 9999, 20.0 k, 12.5 M.
func RoughCount(n int64) string {
	switch {
	case n >= 10_000_000:
		return fmt.Sprintf("%.1f M", float64(n)/1e6)
	case n >= 10_000:
		return fmt.Sprintf("%.1f k", float64(n)/1e3)
	}
	return fmt.Sprint(n)
}

// Size formats a number of bytes in KiB, MiB or GiB.
func Size(n int64) string {
	switch {
	case n >= 1<<30:
		return fmt.Sprintf("%.1f GiB", float64(n)/(1<<30))
	case n >= 1<<20:
		return fmt.Sprintf("%.1f MiB", float64(n)/(1<<20))
	}
	return fmt.Sprintf("%.1f KiB", float64(n)/(1<<10))
}
