package infer

import (
	"slices"
	"strings"
	"unicode"

	"seikan/engine/foundation/advice"
	"seikan/engine/record"
)

// share notes something about a column that may apply to several. note gets their list.
func (d *declarer) share(column string, note func(columns *advice.Message) *advice.Message) {
	id := note(advice.Text("")).Error()
	at := slices.IndexFunc(d.shared, func(s sharedNote) bool { return s.id == id })
	if at < 0 {
		at = len(d.shared)
		d.shared = append(d.shared, sharedNote{id: id, note: note})
	}
	d.shared[at].columns = append(d.shared[at].columns, column)
}

// sharedNote is a note about one or more columns.
type sharedNote struct {
	id      string
	note    func(columns *advice.Message) *advice.Message
	columns []string
}

func (s sharedNote) message() *advice.Message {
	if len(s.columns) == 1 {
		return s.note(advice.New("column %s", advice.Column(s.columns[0])))
	}
	return s.note(advice.New("columns %s", advice.Plain(List(s.columns))))
}

// useType advises a type for a column. Only commands and the console infer types, so the default words are a flag.
func useType(column, typeName string) *advice.Message {
	return advice.ChangeType(typeName).Worded("use --type %s", advice.Plain(ShellWord(column+"="+typeName))).
		For(advice.Console, "choose the column's type")
}

var keepText = useType("COLUMN", "string")

// noteDoubt says why a column is text, if it does not look like text.
func (d *declarer) noteDoubt(path string, t Type) {
	const most = 10
	if t.Doubt == nil {
		return
	}
	note := advice.New("Column %s is read as text, because %s.", advice.Column(path), t.Doubt)
	switch {
	case len(d.Notes) >= most:
		d.share(path, func(columns *advice.Message) *advice.Message {
			return advice.New("For similar reasons, text is also used for %s. To convert one, %s.", columns, useType("COLUMN", "TYPE"))
		})
		return
	case t.Remedy != nil:
		note = advice.New("%s %s", note, advice.New("To convert it, %s.", t.Remedy))
	case t.Likely != record.Null:
		note = advice.New("%s %s", note, advice.New("To convert it anyway, %s.", useType(path, record.Of(t.Likely).Text())))
	}
	d.Notes = append(d.Notes, note)
}

// ShellWord quotes the argument of a flag for a POSIX shell, if it needs that or could be confused with the sentence around it.
func ShellWord(word string) string {
	special := func(r rune) bool {
		return !unicode.IsLetter(r) && !unicode.IsDigit(r) && !strings.ContainsRune("_-=./", r)
	}
	if !strings.ContainsFunc(word, special) && strings.TrimRight(word, ".=") == word {
		return word
	}
	return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
}
