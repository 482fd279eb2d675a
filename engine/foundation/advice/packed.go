package advice

import (
	"encoding/json"
	"slices"
	"strings"
	"sync"

	"seikan/engine/foundation/secret"
)

// Packed is a message as JSON, or empty. It is stored and sent beside the text, which is all that earlier releases read: the field
// XParts belongs to the field X. It has the same values of rows as the text.
type Packed string

// longestPacked limits the bytes of a Packed, which is stored in the replicated state.
const longestPacked = 8000

// onlyAboutRows makes any text an untyped one about rows.
const onlyAboutRows Packed = `{"rows":true}`

// Pack returns the parts of secret.Conceal(err.Error()). The result is empty if err is nil or has no typed parts.
func Pack(err error) Packed {
	m := Of(err)
	if m.Find((*Message).isTyped) == nil {
		return ""
	}
	clean := func(text string) string { return strings.ToValidUTF8(secret.Conceal(text), "\uFFFD") }
	concealed := m.changed(func(part *Message) {
		if part.Name != clean(part.Name) || part.Text != clean(part.Text) {
			part.Name = ""
		}
		part.Text = clean(part.Text)
	})
	text, failure := json.Marshal(concealed)
	secretSpansParts := concealed.Error() != clean(m.Error())
	switch {
	case failure == nil && !secretSpansParts && len(text) <= longestPacked:
		return Packed(text)
	case m.IsAboutRows():
		return onlyAboutRows
	}
	return ""
}

// isTyped reports whether a part says more than its text does.
func (m *Message) isTyped() bool {
	if m.Rows || m.Action != nil || m.Words != nil {
		return true
	}
	if m.isSentence() {
		return len(m.Args) > 0 && strings.Trim(m.Text, "%s:;,. \n") != ""
	}
	return m.Kind != KindText && m.Kind != KindUntyped
}

// In returns the message that has the given text. The text decides: what was put around the packed message is untyped, and a text
// that was concealed or replaced is untyped as a whole.
func (p Packed) In(text string) *Message {
	if p == "" || text == "" {
		return Text(text)
	}
	var m Message
	if json.Unmarshal([]byte(p), &m) != nil || m.Find(func(part *Message) bool { return slices.Contains(part.Args, nil) }) != nil {
		m = Message{Rows: true}
	}
	return m.Excerpt(text)
}

// constants has the messages of Define by their texts.
var constants sync.Map

// Define declares a constant sentence that has actions, and returns its text, which is the key by which Text finds it. Such a
// sentence travels in any string field, and needs no Packed. Call Define only to initialize a package's variables.
func Define(format string, args ...any) string {
	m := New(format, args...)
	constants.Store(m.Error(), m)
	return m.Error()
}

// Defined returns the texts of all calls of Define, in any order.
func Defined() (texts []string) {
	for text := range constants.Range {
		texts = append(texts, text.(string))
	}
	return texts
}

// Text returns the message for a finished sentence: the one of Define, or else an untyped one, which is translated as a whole.
func Text(text string) *Message {
	if m, ok := constants.Load(text); ok {
		return m.(*Message)
	}
	return &Message{Kind: KindText, Text: text}
}
