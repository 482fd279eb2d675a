package jobgen

import (
	"slices"
	"strings"

	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plan"
)

// TypesKey is the option of env that chooses the types of new targets.
const TypesKey = "types"

// The values of TypesKey.
const (
	NativeTypes     = "native"
	CompatibleTypes = "compatible"
)

// EnvOption returns a key of env as an option that a cluster may not know yet.
func EnvOption(key string) option.Addition {
	return option.Addition{Key: key, Owner: "env", Since: plan.EnvSpec.Find(key).Since}
}

// ChooseTypes applies a value of --types to Env. A TypesKey that the user has set takes precedence. Standard output keeps
// the compatible encoding, because nothing tells what its reader expects.
func (c *Copy) ChooseTypes(mode string) error {
	if mode != NativeTypes && mode != CompatibleTypes {
		return usage("--types %s: expected native or compatible; --type sets the type of a column", mode)
	}
	if mode == NativeTypes && !c.To.Stream && !hasKey(c.Env, TypesKey) {
		c.Env = slices.Insert(c.Env, 0, conf.Entry(TypesKey, NativeTypes))
	}
	return nil
}

// isNative reports whether the options of env choose native types.
func isNative(env []*conf.Field) bool {
	return slices.ContainsFunc(env, func(f *conf.Field) bool {
		return f.Key == TypesKey && strings.EqualFold(f.Value.Text, NativeTypes)
	})
}
