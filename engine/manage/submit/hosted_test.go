package submit

import (
	"errors"
	"strings"
	"testing"

	"seikan/db/state"
	"seikan/engine/plan"
)

func TestAJobTakesAGroupThatMayUseItsHostedPlugins(t *testing.T) {
	grants := HostedGrants{"Open": {"*"}, "Lake": {"a", "b"}, "Graph": {"b"}, "Queue": {"c"}}
	admin := state.Caller{Admin: true}
	for _, c := range []struct {
		caller             state.Caller
		plugins, has, want string
		requested          *string
		err                error
	}{
		{plugins: "Open"},
		{plugins: "lake", err: state.ErrForbidden},
		{caller: state.MemberOf("c"), plugins: "Open Lake", err: state.ErrForbidden},
		{caller: state.MemberOf("b"), plugins: "Lake", want: "b"},
		{caller: admin, plugins: "Open Lake", want: "a"},
		{caller: admin, plugins: "Lake Graph", want: "b"},
		{caller: admin, plugins: "Lake", has: "b", want: "b"},
		{caller: admin, plugins: "Lake", has: "c", err: state.ErrConflict},
		{caller: admin, plugins: "Lake", requested: new(""), err: state.ErrConflict},
		{caller: admin, plugins: "Lake Queue", err: state.ErrConflict},
	} {
		var plugins []plan.ForeignPlugin
		for name := range strings.FieldsSeq(c.plugins) {
			plugins = append(plugins, plan.ForeignPlugin{Kind: "sink", Name: name})
		}
		if got, err := grants.GroupOfJob(c.caller, state.Owned{Group: c.has}, c.requested, nil, plugins); got != c.want || !errors.Is(err, c.err) {
			t.Errorf("%+v: %q, %v", c, got, err)
		}
	}
}
