package api

import (
	"errors"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/manage/wording"
)

// consoleSentence returns a cause or a remedy as a sentence for the console, translated if say knows it. Translations
// name no commands.
func consoleSentence(m *advice.Message, say func(string) string) string {
	text := m.Error()
	if translated := say(text); translated != text {
		return translated + "。"
	}
	text = wording.Reader{Front: advice.Console, Fallback: wording.WithoutCommands}.Render(m)
	if first, _, _ := strings.Cut(text, " "); strings.ContainsAny(first, "_.") { // an option keeps its case
		return text + "."
	}
	return sentenceOf(errors.New(text))
}

// actionFor returns ReportFinding.Action, or "" if the remedy lies outside the console.
func actionFor(d report.Difference) string {
	verb := d.RemedyParts.In(d.Remedy).Remedy().Verb
	advises := func(step string) bool { return strings.Contains(d.Remedy, step) }
	aboutType := d.Code == report.TypePoorer || d.Code == report.ValuesRounded || verb == advice.SetType || verb == advice.Widen ||
		advises("a wider type")
	switch {
	case d.Code == report.RowsRejected:
		return "view_rows"
	case d.Table == "":
		return ""
	case verb == advice.ReviewSchema, advises("seikan job schema"):
		return "review_schema"
	case verb == advice.Resync, advises("seikan job resync"), advises("resync the table"):
		return "copy_again"
	case aboutType && d.Column != "":
		return "change_type"
	case d.Code == report.KeyNotUsed, verb == advice.ChooseKey,
		advises("primary_keys") && d.Code != report.ObjectOmitted, advises("a column to the key"):
		return "change_key"
	}
	return ""
}
