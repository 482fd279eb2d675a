package wording

import (
	"fmt"
	"regexp"
	"strings"
)

// replacement words one piece of advice without its command or flag.
type replacement struct {
	advice *regexp.Regexp
	plain  string // has a %s for each group of advice
}

func replace(advice, plain string) replacement { return replacement{regexp.MustCompile(advice), plain} }

const columnType = `(\w+(?:\([^)]*\))?)`

// replacements are applied in order. Commands for which the console has no button, such as seikan job forget, stay.
var replacements = []replacement{
	// Advice that has a form for job files next to the one for seikan copy.
	replace(`(?:, or use copy --type COLUMN=\w+| \(copy(?::)? --\w+\)| or (?:seikan )?copy --(?:replace|key))`, ""),
	replace(` or add --restart to seikan copy|, or add --restart to seikan copy|, and with --follow also --restart`, ""),
	replace(`, as seikan copy does between two databases|, without --keep-rows| and copy --replace`, ""),
	replace(`, and the cutover of seikan copy --follow removes it`, ""),
	replace(`use (?:seikan copy )?--replace,? or (?:with )?data_save_mode`, "set data_save_mode"),
	replace(`(?:seikan copy )?--replace,? or (?:with )?data_save_mode`, "data_save_mode"),

	// Types of columns.
	replace(`copy all rows again with --replace and --type COLUMN=TYPE`, "change the column's type, and copy all rows again"),
	replace(`use --type COLUMN=string with --evolve`, "change the column's type to string, also in the target"),
	replace(`use --evolve to widen them, or --type COLUMN=TYPE to convert anyway`, "widen them, or change the column's type to convert anyway"),
	replace(`give --type a decimal`, "choose a decimal"),
	replace(`use (?:copy )?--type COLUMN=TYPE`, "change the column's type"),
	replace(`(?:use )?(?:copy )?--type COLUMN=`+columnType, "change the column's type to %s"),
	replace(`use --type '?([^=]+)=`+columnType+`'?`, "change the type of column %s to %s"),

	// Choices of New job.
	replace(`use --key COLUMN to update them, or --replace to replace them`, "choose a key to update them, or replace the existing rows"),
	replace(`; add --replace to replace it`, "; choose another target, or replace the existing rows"),
	replace(`use --replace`, "replace the existing rows"),
	replace(`use --set ([\w.-]+)=`, "set %s = "),
	replace(`skip (it|the table) with --exclude`, "deselect %s"),
	replace(`name a column with --incremental`, "choose a cursor column"),
	replace(`name another with --key`, "choose another key"),
	replace(`omit --follow or --incremental`, "choose another trigger, or copy all rows"),
	replace(`omit --replace`, "keep the existing rows"),
	replace(`so --replace[^;]* (?:does|do) not apply`, "so its existing rows cannot be replaced"),
	replace(`--replace cannot be used`, "existing files cannot be replaced"),
	replace(`--evolve is not supported for this target`, "this target cannot follow schema changes"),
	replace(`--follow (cannot|keeps|needs|reads)`, "a continuous job %s"),
	replace(`--(?:type|mask) (\S+): `, "%s: "),
	replace(`--type names column`, "a type is set for column"),
	replace(`--format parquet can`, "Parquet files can"),

	// Actions on a job.
	replace(`seikan job rejected lists the rows with their errors`, "the Problems tab lists the rows with their errors"),
	replace(`retry or discard them with seikan job rejected`, "retry or discard them on the Problems tab"),
	replace(`run seikan job resync`, "copy the table again"),
	replace(`seikan job resync copies it again`, "copy the table again"),
	replace(` with seikan job (?:resync|schema)`, ""),
	replace(`check (?:the result|it) with seikan verify`, "compare the target with the source"),
	replace(`seikan verify finds`, "a comparison finds"),
	replace(`save with --apply start_over`, "start the job over"),
	replace(`save the job with --apply resume`, "save the job again"),
	replace(`; --keep-slot removes the job without them|; --purge deletes that`, ""),

	// Connections, whose form has labels instead of option keys.
	replace(`an admin can create it in the console, or with seikan connection set -m cluster`, "an admin can add it under Connections"),
	replace(`check the options user and password`, "check the user and the password"),
	replace(`check the option user, and pg_hba.conf on the server`, "check the user, and pg_hba.conf on the server"),
	replace(`the url option names the database|check the url option`, "check the name of the database"),
	replace(`remove sslMode from the url option to connect without TLS`, "turn TLS off to connect anyway"),
	replace(`in the url option`, "in the URL"),
}

// withoutCommands applies the replacements.
func withoutCommands(message string) string {
	mayHaveAdvice := strings.Contains(message, "--") || strings.Contains(message, "seikan ") || strings.Contains(message, " option")
	if !mayHaveAdvice {
		return message
	}
	for _, r := range replacements {
		message = r.advice.ReplaceAllStringFunc(message, r.apply)
	}
	return message
}

// apply returns the plain form of advice that matches.
func (r replacement) apply(advice string) string {
	var groups []any
	for _, group := range r.advice.FindStringSubmatch(advice)[1:] {
		groups = append(groups, group)
	}
	return fmt.Sprintf(r.plain, groups...)
}
