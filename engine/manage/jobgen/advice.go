package jobgen

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/record/infer"
)

// flagsFor has the advice for job files that has its own flag.
var flagsFor = strings.NewReplacer(
	"set evolve_schema = true", "use --evolve",
	"set data_save_mode = DROP_DATA", "use --replace",
	`data_save_mode = "DROP_DATA" in the sink`, "use --replace",
	`discovery_mode = "new" in the source`, "use --set discovery_mode=new",
	"set out_of_range in the sink", "use --set out_of_range=CLAMP or NULL",
	"name another in primary_keys", "name another with --key",
	"widen the column,", "widen the column with --evolve,",
	"in a Sql transform", "in --query", "with a Sql transform", "with --query", "in a transform", "in --query",
	"with read_columns", "with --set read_columns=COLUMN,…",
	"in the sink", "for the target",
)

const optionValue = `( = ("(?:[^"\\]|\\.)*"|\w+|\[[^\[\]]+\]))?`

var (
	setAdvice    = regexp.MustCompile(`((?:^|[^-\w])(?:or |and )?)([Ss]et|and|or) ([a-z]\w*(?:[.-]\w+)*)` + optionValue)
	optionAdvice = regexp.MustCompile(`in the option "([\w.]+)"`)
	typeAdvice   = regexp.MustCompile(`declare the column as (\w+)( in schema| in the schema of a ClickHouse source)?`)
	columnName   = regexp.MustCompile(`(?:column|field) "([^"\\]+)"`)
	widerAdvice  = regexp.MustCompile(`give the (?:column|field) a wider type`)
	anyLine      = regexp.MustCompile(`.+`)
	plainColumn  = regexp.MustCompile(`(?:column|field) "?([^\s":;,][^":;,]*)"?: `)
	sourceTable  = regexp.MustCompile(`table ([^\s":;,]+)[:,] `)
)

// AsFlags rewrites the advice in a message, which connectors give for job files, so that it names the flags of copy and look.
func AsFlags(message string) string {
	message = flagsFor.Replace(message)
	message = anyLine.ReplaceAllStringFunc(message, withTypeFlag)
	message = setAdvice.ReplaceAllStringFunc(message, asSetFlag)
	message = optionAdvice.ReplaceAllString(message, "with --set $1=VALUE")
	var path []string
	for _, m := range columnName.FindAllStringSubmatch(message, -1) {
		path = append(path, m[1])
	}
	column := cmp.Or(strings.Join(path, "."), "COLUMN")
	return typeAdvice.ReplaceAllStringFunc(message, func(advice string) string {
		typeName := typeAdvice.FindStringSubmatch(advice)[1]
		return "use --type " + infer.ShellWord(column+"="+typeName)
	})
}

// withTypeFlag rewrites the advice to give another type to the column that a line names.
func withTypeFlag(line string) string {
	column := plainColumn.FindStringSubmatch(line)
	if column == nil {
		return line
	}
	name := column[1]
	if table := sourceTable.FindStringSubmatch(line); table != nil {
		name = table[1] + "." + name
	}
	flag := "use --type " + infer.ShellWord(name+"=string")
	line = strings.ReplaceAll(line, "use copy --type COLUMN=string", flag)
	return widerAdvice.ReplaceAllLiteralString(line, flag+" for a new table (drop the table if this copy has created it)")
}

// asSetFlag rewrites a match of setAdvice, unless it is not about an option.
func asSetFlag(advice string) string {
	m := setAdvice.FindStringSubmatch(advice)
	before := m[1]
	verb := m[2]
	key := m[3]
	value := m[5]
	if value == "" && !strings.EqualFold(verb, "set") {
		return advice
	}
	if !slices.ContainsFunc(plugin.Specs(""), func(s *option.Spec) bool { return s.At(key) != nil }) {
		return advice
	}
	if plain, err := strconv.Unquote(value); err == nil && !strings.ContainsFunc(plain, unicode.IsControl) {
		value = plain
	} else {
		value = cmp.Or(strings.Trim(value, `"`), "VALUE")
	}
	switch verb {
	case "set":
		verb = "use"
	case "Set":
		verb = "Use"
	}
	return before + verb + " --set " + infer.ShellWord(key+"="+value)
}
