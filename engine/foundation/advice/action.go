package advice

import (
	"cmp"
	"maps"
	"strconv"
	"strings"
	"unicode"
)

// Verb is a kind of remedy. The values are stored. A reader that does not know one shows the message's own words.
type Verb string

// The kinds of remedies.
const (
	SetOption    Verb = "set"    // see Set
	SetType      Verb = "type"   // see ChangeType
	Widen        Verb = "widen"  // give the target's column a wider type
	Evolve       Verb = "evolve" // let the job change the target's columns
	ChooseKey    Verb = "key"
	ChooseCursor Verb = "cursor"
	Exclude      Verb = "exclude" // leave the table out
	Replace      Verb = "replace" // replace the target's rows
	Resync       Verb = "resync"
	StartOver    Verb = "start_over"
	Forget       Verb = "forget" // reset the cursors
	ReviewSchema Verb = "schema"
	ViewRejected Verb = "rejected"
	Verify       Verb = "verify"
)

// Action is a remedy as data. It concerns the table and the column that the message has named before, or else those of the Audience.
type Action struct {
	Verb   Verb     `json:"v"`
	Option string   `json:"o,omitempty"`
	To     *Message `json:"to,omitempty"`   // the value or the type; nil: the user chooses
	Sink   bool     `json:"sink,omitempty"` // it concerns the target
}

// Do returns a phrase that tells the user to act, in the given words for job files. Other front ends have their own words for the verb.
func Do(verb Verb, format string, args ...any) *Message {
	m := New(format, args...)
	m.Action = &Action{Verb: verb}
	return m
}

// Set returns the phrase "set key = value". value is written as in a job file: a constant string, a Value, or "" if the user chooses.
func Set(key string, value any) *Message {
	if constant, ok := value.(string); ok {
		value = Plain(constant)
	}
	to := argument("%v", value)
	m := Do(SetOption, "set %s", Option(key))
	if to.Text != "" {
		m = Do(SetOption, "set %s = %s", Option(key), to)
		m.Action.To = to
	}
	m.Action.Option = key
	return m
}

// ChangeType returns the phrase "declare the column as typeName".
func ChangeType(typeName string) *Message {
	m := Do(SetType, "declare the column as %s", Plain(typeName))
	m.Action.To = m.Args[0]
	return m
}

// InSink returns the phrase of an action with "in the sink". For ChangeType, it means that the target has to be created again.
func (m *Message) InSink() *Message {
	out := *m
	out.Text += " in the sink"
	out.Action = new(*m.Action)
	out.Action.Sink = true
	return &out
}

// Worded returns the phrase of an action with other words for job files.
func (m *Message) Worded(format string, args ...any) *Message {
	out := New(format, args...)
	out.Action = m.Action
	out.Words = m.Words
	return out
}

// For returns the message with other words, which may be empty, for one front end.
func (m *Message) For(front Front, format string, args ...any) *Message {
	return m.withWords(front, New(format, args...))
}

func (m *Message) withWords(front Front, words *Message) *Message {
	out := *m
	out.Words = map[Front]*Message{}
	maps.Copy(out.Words, m.Words)
	out.Words[front] = words
	return &out
}

// Remedy returns the first action of the message, or the zero Action. Later ones are alternatives, which only the text offers.
func (m *Message) Remedy() Action {
	if found := m.Find(func(part *Message) bool { return part.Action != nil }); found != nil {
		return *found.Action
	}
	return Action{}
}

// Advises reports whether any action of the message has the verb.
func (m *Message) Advises(verb Verb) bool {
	return m.Find(func(part *Message) bool { return part.Action != nil && part.Action.Verb == verb }) != nil
}

// Target returns the value or the type of the action as a flag takes it, or "VALUE".
func (a Action) Target() string {
	if a.To == nil {
		return "VALUE"
	}
	value := a.To.Error()
	if plain, err := strconv.Unquote(value); err == nil && !strings.ContainsFunc(plain, unicode.IsControl) {
		return plain
	}
	return cmp.Or(strings.Trim(value, `"`), "VALUE")
}
