package advice

import "strings"

// Excerpt returns the message for a piece of m's text, such as its first line, its root cause or the result of Without. If text is no
// such piece, what it has beyond m is untyped.
func (m *Message) Excerpt(text string) *Message {
	whole := m.Error()
	from := strings.Index(whole, text)
	if from < 0 || from != strings.LastIndex(whole, text) {
		return around(KindSentence, text, m)
	}
	out := *m.cut(from, from+len(text))
	out.Rows = m.IsAboutRows()
	return &out
}

// cut returns the parts between two offsets in the text, which may lie outside the text.
func (m *Message) cut(from, to int) *Message {
	if from <= 0 && to >= len(m.Error()) {
		return m
	}
	take := func(text string) string {
		piece := text[min(max(from, 0), len(text)):min(max(to, 0), len(text))]
		from -= len(text)
		to -= len(text)
		return piece
	}
	if !m.isSentence() {
		return &Message{Kind: m.Kind, Text: take(m.Text)}
	}
	out := &Message{Kind: m.Kind}
	for format, args := m.Text, m.Args; format != ""; {
		words, rest, found := strings.Cut(format, "%")
		out.Text += take(words)
		if !found || rest == "" {
			break
		}
		format = rest[1:]
		if rest[0] == '%' || len(args) == 0 {
			out.Text += strings.Repeat(take("%"), 2)
			continue
		}
		if arg := args[0].cut(from, to); take(args[0].Error()) != "" {
			out.Text += "%s"
			out.Args = append(out.Args, arg)
		}
		args = args[1:]
	}
	return out
}
