package api

import (
	"errors"
	"strings"

	"seikan/engine/foundation/report"
)

// inConsole replaces the commands and flags in the remedies of stored reports with the console's steps.
var inConsole = strings.NewReplacer(
	"seikan job rejected lists the rows with their errors; correct the cause, and retry them or run the job again",
	"correct the cause and retry the rows, or run the job again; discarded rows stay in this report",
	"copy the table again with seikan job resync, without --keep-rows",
	"copy the table again, and let the copy delete the rows that the source no longer has",
	" with seikan job resync", "",
	" with seikan job schema", "",
	", with primary_keys or seikan copy --key", "",
	"replace the rows with seikan copy --replace or data_save_mode = DROP_DATA", "run the job again, replacing the existing rows",
	" with --replace, or with data_save_mode = DROP_DATA", ", replacing the existing rows",
	"submit the job again or add --restart to seikan copy", "start the job over",
	// Start over keeps the cursors, and the console has no button that resets them.
	"start over with seikan job forget", "run seikan job forget NAME",
	"run seikan jobs forget NAME (seikan job forget NAME on a cluster)", "run seikan job forget NAME",
	"use copy --type COLUMN=", "change its type to ",
	"--type COLUMN=", "to ",
	"seikan verify finds the difference, and the cutover of seikan copy --follow removes it",
	"Compare rows finds the difference, and Repair removes it",
	"widen it to keep them", "give the column a type with more digits to keep the values",
	"with seikan verify", "with Compare rows",
	"if seikan verify finds", "if Compare rows finds",
	", as seikan copy does between two databases", "",
)

// consoleSentence returns a cause or a remedy as a sentence for the console, translated if say knows it.
func consoleSentence(text string, say func(string) string) string {
	if translated := say(text); translated != text {
		return inConsole.Replace(translated) + "。"
	}
	text = inConsole.Replace(text)
	if first, _, _ := strings.Cut(text, " "); strings.ContainsAny(first, "_.") { // an option keeps its case
		return text + "."
	}
	return sentenceOf(errors.New(text))
}

// actionFor returns ReportFinding.Action, or "" if the remedy lies outside the console.
func actionFor(d report.Difference) string {
	advises := func(step string) bool { return strings.Contains(d.Remedy, step) }
	aboutType := d.Code == report.TypePoorer || d.Code == report.ValuesRounded || advises("a wider type")
	switch {
	case d.Code == report.RowsRejected:
		return "view_rows"
	case d.Table == "":
		return ""
	case advises("seikan job schema"):
		return "review_schema"
	case advises("seikan job resync"), advises("resync the table"):
		return "copy_again"
	case aboutType && d.Column != "":
		return "change_type"
	case d.Code == report.KeyNotUsed, advises("primary_keys") && d.Code != report.ObjectOmitted, advises("a column to the key"):
		return "change_key"
	}
	return ""
}
