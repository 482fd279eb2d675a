package advice

import (
	"slices"

	"seikan/engine/foundation/conceal"
)

// AboutRows marks an error as one that arose while rows were handled, so that its untyped parts may quote them. It returns nil for nil.
func AboutRows(err error) error {
	if err == nil {
		return nil
	}
	return &Message{Text: "%s", Args: []*Message{Of(err)}, Rows: true, wrapped: err}
}

// IsAboutRows reports whether the message has a Value, or the mark of AboutRows.
func (m *Message) IsAboutRows() bool {
	return m.Find(func(part *Message) bool { return part.Rows || part.Kind == KindValue }) != nil
}

// WithoutRows returns the message for a reader who may not see rows. A message about rows loses its values and the texts of
// servers. If it has untyped parts, only its place remains. Other messages stay whole.
func (m *Message) WithoutRows() *Message {
	if !m.IsAboutRows() {
		return m
	}
	if m.Find(func(part *Message) bool { return part.Kind == KindText || part.Kind == KindUntyped }) != nil {
		return m.placeOnly()
	}
	return m.changed(func(part *Message) {
		if isPublic := part.isSentence() || part.isName() || part.Kind == KindPlain; !isPublic {
			*part = Message{Kind: KindPlain, Text: conceal.Withheld}
		}
	})
}

var placeFormats = []struct {
	kind   Kind
	format string
}{{KindVertex, "%s"}, {KindTable, "table %s"}, {KindPlace, "%s"}, {KindColumn, "column %s"}}

func (m *Message) placeOnly() *Message {
	out := New("a row cannot be processed; the details are withheld")
	for _, place := range slices.Backward(placeFormats) {
		if found := m.Find(func(part *Message) bool { return part.Kind == place.kind }); found != nil {
			out = New("%s: %s", New(place.format, found), out)
		}
	}
	return out
}
