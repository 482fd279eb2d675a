package job

import (
	"encoding/json"
	"strings"

	"seikan/engine/foundation/lazyregexp"
)

// Resealed is the result of Reseal.
type Resealed struct {
	Text       string
	Unreadable bool // no key opens some value, which is unchanged in Text
}

// Reseal returns a stored text in which the values that other keys have sealed are sealed with the sealer's own. text is a result
// of SealText for name, or JSON with sealed members, also inside strings that are JSON themselves.
//
// A value keeps its nonce, which is safe because the key differs. Equal texts therefore stay equal, their previews stay valid, and
// keyring.Identity does not change.
func (s *Sealer) Reseal(name, text string) Resealed {
	out := Resealed{Text: text}
	eachSealed(name, text, func(name, value string) {
		opened, err := s.open(name, value)
		switch {
		case err != nil:
			out.Unreadable = true
		case !opened.byOwnKey:
			out.Text = strings.ReplaceAll(out.Text, value, s.seal(name, opened.text, opened.nonce))
		}
	})
	return out
}

var jsonString = lazyregexp.New(`"(?:[^"\\]|\\.)*"`)

// eachSealed calls visit for each sealed value in a text, with the name for which it was sealed.
func eachSealed(name, text string, visit func(name, value string)) {
	if name == olderReleases {
		return
	}
	if strings.HasPrefix(text, sealed) {
		visit(name, text)
		return
	}
	if !strings.Contains(text, Sealed) {
		return
	}
	done, previous := 0, ""
	for _, at := range jsonString.FindAllStringIndex(text, -1) {
		literal := text[at[0]:at[1]]
		isMember := strings.TrimSpace(text[done:at[0]]) == ":"
		if isMember && strings.Contains(literal, sealed) {
			eachSealed(unquoted(previous), unquoted(literal), visit)
		}
		done, previous = at[1], literal
	}
}

// unquoted returns the value of a JSON string, or what is between its quotation marks if it is invalid.
func unquoted(literal string) (text string) {
	if json.Unmarshal([]byte(literal), &text) != nil {
		return strings.Trim(literal, `"`)
	}
	return text
}
