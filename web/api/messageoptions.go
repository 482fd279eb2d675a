package api

import (
	"cmp"
	"strings"

	"seikan/engine/foundation/advice"
)

// optionsOf returns the keys of the options that a message names.
func optionsOf(m *advice.Message) (keys []string) {
	if m.Kind == advice.KindOption {
		return []string{cmp.Or(m.Name, m.Text)}
	}
	for _, arg := range m.Args {
		keys = append(keys, optionsOf(arg)...)
	}
	return keys
}

// keyMark stands before and after each key while a message is rendered in pieces.
const keyMark = "\x00"

// pieces returns Problem.Pieces for a problem whose Detail was rendered as detail.
func (p Problem) pieces(w reworder, detail string) []string {
	if w.language == "" || p.message == nil {
		return nil
	}
	pieces := strings.Split(w.sentence(withMarkedKeys(p.message)), keyMark)
	if len(pieces) == 1 || strings.Join(pieces, "") != detail { // the detail may conceal more
		return nil
	}
	return pieces
}

// withMarkedKeys returns a copy of a message with keyMark around each key that is in quotes.
func withMarkedKeys(m *advice.Message) *advice.Message {
	out := *m
	if m.Kind == advice.KindOption && m.Name != "" {
		out.Text = `"` + keyMark + m.Name + keyMark + `"`
	}
	out.Args = nil
	for _, arg := range m.Args {
		out.Args = append(out.Args, withMarkedKeys(arg))
	}
	return &out
}
