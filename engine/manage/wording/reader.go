package wording

import (
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/secret"
)

// Reader is what a front end knows of the person who reads a message. The zero Reader gets the text of the logs.
type Reader struct {
	Front        advice.Front
	Job, JobName string            // for commands; empty if unknown
	ClusterFlags []string          // that reach the job's cluster, quoted for a shell; nil: -m cluster does
	Names        *Names            // nil: vertices keep their names
	Tables       map[string]string // the user's names of tables
	Paths        *strings.Replacer // puts the origins of temporary files into places; may be nil
	Subject      advice.Subject
	Language     Language // nil: English
}

// Render returns the text of an error or a message, without secrets.
func (r Reader) Render(err error) string {
	if text := secret.Conceal(err.Error()); text != err.Error() {
		err = advice.Pack(err).In(text)
	}
	audience := advice.Audience{Front: r.Front, Subject: r.Subject, Phrase: r.phrase, Name: r.name}
	if r.Language != nil {
		audience.Translate = r.Language.Format
		audience.TranslateText = r.Language.Text
	}
	return audience.Render(r.prepared(advice.Of(err)))
}

// prepared returns a copy of a message for an advice.Audience, which itself treats neither untyped parts nor whole sentences.
func (r Reader) prepared(m *advice.Message) *advice.Message {
	if text, ok := r.translatedWhole(m); ok {
		return &advice.Message{Kind: advice.KindPlain, Text: text}
	}
	if words := m.Words[r.Front]; words != nil {
		return r.prepared(words)
	}
	out := *m
	if isVertex(m) {
		out.Kind = advice.KindVertex
	}
	out.Args = make([]*advice.Message, len(m.Args))
	for i, arg := range m.Args {
		out.Args[i] = r.prepared(arg)
	}
	return &out
}

// About returns the reader of a difference's cause and remedy.
func (r Reader) About(d report.Difference) Reader {
	r.Subject = advice.Subject{Table: d.Table, Column: d.Column}
	return r
}

func (r Reader) name(kind advice.Kind, name string) *advice.Message {
	switch {
	case kind == advice.KindTable && r.Tables[name] != "":
		return advice.New("%s", r.Tables[name])
	case kind == advice.KindPlace:
		return r.place(name)
	case kind == advice.KindVertex && r.Names != nil:
		return r.Names.vertex(name)
	}
	return nil
}

// place words a place, which for a row of a text file has the form "orders.csv, line 4".
func (r Reader) place(name string) *advice.Message {
	if r.Paths != nil {
		name = r.Paths.Replace(name)
	}
	if file, line, found := strings.Cut(name, ", line "); found && strings.Trim(line, "0123456789") == "" {
		return advice.New("%s, line %s", file, line)
	}
	return advice.New("%s", name)
}
