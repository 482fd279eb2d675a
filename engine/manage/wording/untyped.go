package wording

import (
	"strings"

	"seikan/engine/foundation/advice"
)

// untyped words a text that was stored without its parts, as by an earlier release. It recognizes only what identifies itself: the
// name of a vertex, and a remedy of advice.Define at the end.
func (r Reader) untyped(text string) string {
	if at := strings.LastIndex(text, "; "); at >= 0 {
		at += len("; ")
		text = text[:at] + advice.Audience{Front: r.Front, Subject: r.Subject, Phrase: r.phrase}.Render(advice.Text(text[at:]))
	}
	if r.Names == nil || !strings.Contains(text, "-") {
		return text
	}
	return vertexName.ReplaceAllStringFunc(text, func(name string) string { return r.name(advice.KindVertex, name).Error() })
}

// NamesVertex reports whether rendering a message needs Names.Flows.
func NamesVertex(m *advice.Message) bool { return vertexName.MatchString(m.Error()) }
