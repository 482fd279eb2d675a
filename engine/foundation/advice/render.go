package advice

import (
	"cmp"
	"fmt"
	"strconv"
)

// Front is a front end with its own terms. The values are stored.
type Front string

// The front ends.
const (
	JobFile Front = ""        // logs, the REST API and seatunnel.sh
	Copy    Front = "copy"    // commands that have flags in place of a job file
	Local   Front = "local"   // commands for a job on this machine
	Cluster Front = "cluster" // commands for a job on a cluster
	Console Front = "console" // the console and alerts
)

// Subject is what an action concerns. Its fields are empty if they are unknown.
type Subject struct{ Table, Column string }

// Audience says how to word messages. The zero Audience gets the text of Error, and each function may be nil.
// Package wording makes the audiences of the front ends.
type Audience struct {
	Front   Front
	Subject Subject // until the message names another
	// Phrase returns the front end's words for an action, which have no action themselves, or nil for those of the message.
	Phrase func(Action, Subject) *Message
	// Name returns what the user calls a table, a vertex, an option or a place, or nil.
	Name func(kind Kind, name string) *Message
	// Translate returns a format in the reader's language, where %[n]s is an argument, or the format itself.
	Translate func(format string) string
	// TranslateText does the same for an untyped sentence.
	TranslateText func(text string) string
	// Quote is applied to each name, value and server's text, and to each phrase in the front end's own words.
	Quote func(text string) string
}

// Render returns the text of an error or a message.
func (a Audience) Render(err error) string { return a.render(Of(err)) }

// render notes in a.Subject what the text has named so far.
func (a *Audience) render(m *Message) string {
	if words := a.wordsFor(m); words != nil {
		return apply(a.Quote, a.render(words))
	}
	switch {
	case m.Kind == KindText:
		return apply(a.TranslateText, m.Text)
	case m.Kind == KindUntyped, m.Kind == KindPlain:
		return m.Text
	case !m.isSentence():
		return apply(a.Quote, a.argument(m))
	}
	args := make([]any, len(m.Args))
	outer := a.Subject
	for i, arg := range m.Args {
		if m.Kind == KindLines {
			a.Subject = outer
		}
		args[i] = a.render(arg)
	}
	return fmt.Sprintf(apply(a.Translate, m.Text), args...)
}

// wordsFor returns the front end's own words for m, or nil.
func (a *Audience) wordsFor(m *Message) *Message {
	if words := m.Words[a.Front]; words != nil {
		return words
	}
	if m.Action == nil || a.Phrase == nil {
		return nil
	}
	return a.Phrase(*m.Action, a.Subject)
}

func (a *Audience) argument(m *Message) string {
	name := cmp.Or(m.Name, m.Text)
	switch {
	case m.Kind == KindTable:
		a.Subject.Table = name
	case m.Kind == KindField && a.Subject.Column != "":
		a.Subject.Column += "." + name
	case m.Kind == KindColumn, m.Kind == KindField:
		a.Subject.Column = name
	}
	if a.Name == nil || !m.isName() {
		return m.Text
	}
	known := a.Name(m.Kind, name)
	if known == nil {
		return m.Text
	}
	text := Audience{Translate: a.Translate, TranslateText: a.TranslateText}.Render(known)
	if m.Text == strconv.Quote(name) {
		return strconv.Quote(text)
	}
	return text
}

func apply(change func(string) string, text string) string {
	if change == nil {
		return text
	}
	return change(text)
}
