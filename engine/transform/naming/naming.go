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
			{Key: "is_regex", Type: option.Bool, Default: true, Since: "0.5.0", OnceIgnored: true,
				Doc: "With `false`, `replace_from` is a whole name and `replace_to` is the new one, both as plain text."},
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

type replacement func(name string) (string, error)

func newReplacement(o *option.Values) (replacement, error) {
	old, text := o.String("replace_from"), o.String("replace_to")
	if !o.Bool("is_regex") {
		return func(name string) (string, error) {
			if name == old {
				return text, nil
			}
			return name, nil
		}, nil
	}
	from, err := regex.Compile(old, 0)
	if err != nil {
		return nil, o.Problem("replace_from", "", "%s", err)
	}
	to, err := from.Replacement(text)
	if err != nil {
		return nil, o.Problem("replace_to", "", "%s", err)
	}
	return func(name string) (string, error) {
		out, err := from.Replace(nil, name, to, -1, maxName)
		return string(out), err
	}, nil
}

// New checks the options.
func New(opts *option.Values) (*Names, error) {
	n := &Names{letters: opts.String("convert_case"), prefix: opts.String("prefix"), suffix: opts.String("suffix")}
	for _, o := range opts.Objects("replacements_with_regex") {
		r, err := newReplacement(o)
		if err != nil {
			return nil, err
		}
		n.replacements = append(n.replacements, r)
	}
	return n, nil
}

// Change returns the new name.
func (n *Names) Change(name string) (string, error) {
	for _, replace := range n.replacements {
		out, err := replace(name)
		if err != nil {
			return "", err
		}
		name = out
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
