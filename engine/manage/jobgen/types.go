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

// TypesOption returns TypesKey as an option that a cluster may not know yet.
func TypesOption() option.Addition {
	return option.Addition{Key: TypesKey, Owner: "env", Since: plan.EnvSpec.Find(TypesKey).Since}
}

// WithTypes returns the options of env for a value of --types. A TypesKey that the user has set takes precedence.
func WithTypes(env []*conf.Field, mode string) ([]*conf.Field, error) {
	if mode != NativeTypes && mode != CompatibleTypes {
		return nil, usage("--types %s: expected native or compatible; --type sets the type of a column", mode)
	}
	if mode == CompatibleTypes || hasKey(env, TypesKey) {
		return env, nil
	}
	return slices.Insert(env, 0, conf.Entry(TypesKey, NativeTypes)), nil
}

// isNative reports whether the options of env choose native types.
func isNative(env []*conf.Field) bool {
	return slices.ContainsFunc(env, func(f *conf.Field) bool {
		return f.Key == TypesKey && strings.EqualFold(f.Value.Text, NativeTypes)
	})
}
