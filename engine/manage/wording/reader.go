package wording

import (
	"cmp"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/secret"
)

// Reader is what a front end knows of the person who reads a message. The zero Reader gets the text of the logs.
type Reader struct {
	Front        advice.Front
	Job, JobName string            // for commands; empty if unknown
	Names        *Names            // nil: vertices keep their names
	Tables       map[string]string // the user's names of tables
	Paths        *strings.Replacer // puts the origins of temporary files into places; may be nil
	Subject      advice.Subject
	// Translate and TranslateText are those of advice.Audience.
	Translate, TranslateText func(string) string
	// Fallback rewrites the sentences that have no typed parts. It cannot change typed arguments and actions, and may be nil.
	Fallback func(string) string
}

// Render returns the text of an error or a message, without secrets.
func (r Reader) Render(err error) string {
	if text := secret.Conceal(err.Error()); text != err.Error() {
		err = advice.Pack(err).In(text)
	}
	audience := advice.Audience{
		Front: r.Front, Subject: r.Subject, Phrase: r.phrase, Name: r.name, Translate: r.Translate, TranslateText: r.TranslateText,
	}
	if r.Fallback != nil {
		return withFallback(audience, err, r.Fallback)
	}
	return audience.Render(err)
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
	case kind == advice.KindPlace && r.Paths != nil:
		return advice.New("%s", r.Paths.Replace(name))
	case kind == advice.KindVertex && r.Names != nil:
		if v, ok := parseVertex(name); ok {
			return advice.Text(cmp.Or(r.Names.argument(v.kind), v.describe(r.Names.Flows)))
		}
	}
	return nil
}
