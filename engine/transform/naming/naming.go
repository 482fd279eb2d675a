// Package naming has the options that change names, of tables and of columns.
package naming

import (
	"strings"

	"seikan/engine/jobfile/option"
	"seikan/engine/record/javacompat/regex"
)

// Options are the options of transforms that change names.
var Options = []option.Option{
	{Key: "replacements_with_regex", Main: true, Type: option.Objects, Doc: "Replacements in the name, in this order, before all other changes.",
		Fields: []option.Option{
			{Key: "replace_from", Main: true, Type: option.String, Doc: "A regular expression.", Example: "^t_"},
			{Key: "replace_to", Main: true, Type: option.String, Default: "", Doc: "The new text; `$1` is the first group."},
		}, Rules: []option.Rule{option.Required("replace_from")}},
	{Key: "convert_case", Main: true, Type: option.Enum, Choices: []string{"UPPER", "LOWER"}, Doc: "Changes the name to upper or lower case, after the replacements."},
	{Key: "prefix", Main: true, Type: option.String, Doc: "Text before the name, as written here."},
	{Key: "suffix", Main: true, Type: option.String, Doc: "Text after the name, as written here."},
}

// Names changes names as the options say.
type Names struct {
	replacements []replacement
	letters      string
	prefix       string
	suffix       string
}

type replacement struct {
	from *regex.Regexp
	to   *regex.Replacement
}

// New checks the options.
func New(opts *option.Values) (*Names, error) {
	n := &Names{letters: opts.String("convert_case"), prefix: opts.String("prefix"), suffix: opts.String("suffix")}
	for _, o := range opts.Objects("replacements_with_regex") {
		from, err := regex.Compile(o.String("replace_from"), 0)
		if err != nil {
			return nil, o.Problem("replace_from", "", "%s", err)
		}
		to, err := from.Replacement(o.String("replace_to"))
		if err != nil {
			return nil, o.Problem("replace_to", "", "%s", err)
		}
		n.replacements = append(n.replacements, replacement{from, to})
	}
	return n, nil
}

// Change returns the new name.
func (n *Names) Change(name string) (string, error) {
	for _, r := range n.replacements {
		out, err := r.from.Replace(nil, name, r.to, -1, maxName)
		if err != nil {
			return "", err
		}
		name = string(out)
	}
	switch n.letters {
	case "UPPER":
		name = strings.ToUpper(name)
	case "LOWER":
		name = strings.ToLower(name)
	}
	return n.prefix + name + n.suffix, nil
}

const maxName = 64 << 10 // bytes
