package builtin

import (
	"slices"
	"testing"

	"seikan/engine/jobfile/option"
	"seikan/engine/plan"
	"seikan/engine/plugin"
)

// Forms show the main options first, under the headings of their groups.
func TestOptionsForForms(t *testing.T) {
	t.Parallel()
	groups := []string{"", option.Connection, option.Table, option.Data, option.Format, option.Reading, option.Writing, option.Job, option.Checkpoints, option.Errors}
	for _, s := range append(plugin.Specs(""), plan.EnvSpec) {
		main := 0
		for _, o := range s.Options {
			if o.Main {
				main++
			}
			if o.Main && o.NoEffect != "" {
				t.Errorf("%s %s: %s has no effect, but is a main option", s.Kind, s.Name, o.Key)
			}
		}
		if main > 13 || (main < min(len(s.Options), 4) && len(s.Options) > 10) || main == 0 {
			t.Errorf("%s %s: %d of %d options are main options; expected 4 to 13", s.Kind, s.Name, main, len(s.Options))
		}
		var check func(options []option.Option, rules []option.Rule)
		check = func(options []option.Option, rules []option.Rule) {
			for _, o := range options {
				required := slices.ContainsFunc(rules, func(r option.Rule) bool { return r.MustBeGiven() && slices.Contains(r.Keys(), o.Key) })
				switch {
				case required && !o.Main:
					t.Errorf("%s %s: %s is required, but not a main option", s.Kind, s.Name, o.Key)
				case o.Sensitive && o.Group != option.Connection:
					t.Errorf("%s %s: %s is a secret, but not in the group %s", s.Kind, s.Name, o.Key, option.Connection)
				case !slices.Contains(groups, o.Group):
					t.Errorf("%s %s: %s is in the unknown group %q", s.Kind, s.Name, o.Key, o.Group)
				}
				check(o.Fields, o.Rules)
			}
		}
		check(s.Options, s.Rules)
	}
}
