package joblog

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"io"
	"log/slog"
	"slices"
	"strconv"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/conceal"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/foundation/secret"
)

// redactedKey is the last attribute of an entry that may have row data. Its value is what viewers get in place of the entry's text.
const redactedKey = "redacted"

// publicKeys are the text attributes of tasks that have names or constants. All others may have row data.
var publicKeys = strings.Fields(`added address broker change column columns connector database difference directory earlier exists file
	first_table gone group help job known label ledger manifest measurement new node oldest other parameters partition path property
	publication queue role server sink slot source split split_column stack status step table tables tables_seen target task topic type url`)

// redacted returns the text of a job's record for viewers, or "" if the record has no row data.
func (h *Handler) redacted(ctx context.Context, r slog.Record) string {
	message := r.Message
	if m := advice.Logged(ctx); m != nil {
		message = secret.Conceal(m.WithoutRows().Error())
	}
	changed := message != r.Message
	attrs := slices.Clone(h.attrs)
	for a := range r.Attrs {
		if public, isRedacted := h.redactAttr(a); isRedacted {
			a.Value = slog.StringValue(public)
			changed = true
		}
		if a.Key != "job" {
			attrs = appendAttr(attrs, a)
		}
	}
	if !changed {
		return ""
	}
	return message + attrsText(attrs)
}

// redactAttr returns the value that takes the place of an attribute's own, if that may have row data.
func (h *Handler) redactAttr(a slog.Attr) (public string, isRedacted bool) {
	inTask := len(h.thread) > 0 || h.action != ""
	switch v := a.Value.Any().(type) {
	case nil:
		return "", false
	case conceal.Value:
		return conceal.Withheld, true
	case error:
		if m := advice.Of(v); m.IsAboutRows() {
			public = m.WithoutRows().Error()
			return public, public != v.Error()
		}
		return conceal.Withheld, inTask && advice.Of(advice.WhileHandlingRows(v)).WithoutRows().Error() != v.Error()
	}
	kind := a.Value.Resolve().Kind()
	isText := kind == slog.KindString || kind == slog.KindAny || kind == slog.KindGroup
	isUnknown := inTask && isText && !slices.Contains(publicKeys, a.Key)
	return conceal.Withheld, isUnknown || a.Key == "example" // of a difference, which planning logs too
}

// printedRow matches what precedes the values in a row of the Console sink. SeaTunnel defines this format, so it cannot get an attribute.
var printedRow = lazyregexp.New(`(?s)subtaskIndex=\d+  rowIndex=\d+:  SeaTunnelRow#tableId=.*? SeaTunnelRow#kind=\w+ : `)

// versions returns the text of an entry as it was logged, and as viewers get it.
func versions(text string) (full, public string) {
	if strings.Contains(text, "subtaskIndex=") {
		if found := printedRow.FindStringSubmatch(text); found != nil {
			return text, found[0] + conceal.Withheld
		}
	}
	const mark = " " + redactedKey + "="
	at := strings.LastIndex(text, mark+`"`)
	if at < 0 {
		return text, text
	}
	public, err := strconv.Unquote(text[at+len(mark):])
	if err != nil {
		return text, conceal.Withheld
	}
	return text[:at], public
}

// withoutRedacted returns a line of a text log for those who see row data, and so need no second version.
func withoutRedacted(line string) string {
	text := strings.TrimSuffix(line, "\n")
	full, _ := versions(text)
	return full + line[len(text):]
}

// WithoutRows returns a log file as viewers get it. Closing the result closes the file.
func WithoutRows(file io.ReadCloser) io.ReadCloser {
	return &redactedLog{Closer: file, in: bufio.NewReader(file)}
}

type redactedLog struct {
	io.Closer
	in    *bufio.Reader
	entry []byte // the lines of the entry that is being read
	out   bytes.Buffer
	err   error
}

func (r *redactedLog) Read(b []byte) (int, error) {
	for r.out.Len() == 0 {
		if r.err != nil {
			return 0, r.err
		}
		var line []byte
		line, r.err = r.in.ReadBytes('\n')
		_, _, begins := head(asText(line, false))
		// An entry that is cut off may lack its redacted version, and is left out.
		if endsWhole := r.err == io.EOF && len(line) == 0; begins || endsWhole {
			r.out.WriteString(redactEntry(r.entry))
			r.entry = nil
		}
		r.entry = append(r.entry, line...)
	}
	return r.out.Read(b)
}

// redactEntry returns the lines of one entry without row data, in their own format.
func redactEntry(lines []byte) string {
	text := asText(lines, false)
	_, rest, ok := head(text)
	if !ok {
		return ""
	}
	message := entryOf(rest, 0, 0).Message
	_, public := versions(message)
	if public == message {
		return string(lines)
	}
	var e jsonEntry
	if json.Unmarshal(lines, &e) == nil {
		e.Message = public
		e.Attrs = nil
		return compact(e) + "\n"
	}
	return string(text[:len(text)-len(message)-1]) + public + "\n"
}
