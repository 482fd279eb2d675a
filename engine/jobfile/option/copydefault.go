package option

import (
	"slices"
	"strings"

	"seikan/engine/jobfile/conf"
)

// CopyDefault is the value that seikan copy gives an option, and so its default in a job with env.defaults = copy.
// Stored jobs depend on it: after a release, never add one to an existing option, and never change one.
type CopyDefault struct {
	Value any    // as conf.Entry takes it
	Where string // Applies in words, for the reference: "for csv files"
	// Applies must be false wherever Value would be an error. Of the options that have a CopyDefault, it may only
	// look at those of env and at earlier ones of its block.
	Applies func(Scope) bool
}

// Scope is a block, with what its job file tells without connecting anywhere.
type Scope struct {
	Options    []Option
	Block, Env *conf.Node
	// Batch indicates a batch job that copies rows, and not their changes.
	Batch bool
	// Follows indicates a job like seikan copy --follow: it applies all changes of one database to targets that can mirror it.
	Follows bool
}

// Sets reports whether the block has one of some options, under any of its names.
func (s Scope) Sets(keys ...string) bool {
	has := func(name string) bool { return s.Block.Lookup(name) != nil }
	return slices.ContainsFunc(keys, func(key string) bool {
		o := find(s.Options, key)
		return has(key) || (o != nil && slices.ContainsFunc(o.Aliases, has))
	})
}

// Is reports whether an option has one of some values, in the block or as its Default. It ignores case.
func (s Scope) Is(key string, values ...string) bool {
	text := ""
	if f := s.Block.Lookup(key); f != nil {
		text = f.Value.Text
	} else if o := find(s.Options, key); o != nil {
		text = strings.Trim(o.DefaultText(), `"`)
	}
	return slices.ContainsFunc(values, func(value string) bool { return strings.EqualFold(text, value) })
}

// HasFormat reports whether the block reads or writes files or messages in one of some formats.
func (s Scope) HasFormat(formats ...string) bool {
	return s.Is("file_format_type", formats...) || s.Is("format", formats...)
}

// InBatch returns the CopyDefault of a Scope with Batch.
func InBatch(value any) *CopyDefault {
	return &CopyDefault{Value: value, Where: "in a batch job", Applies: func(s Scope) bool { return s.Batch }}
}

// WhenFollowing returns the CopyDefault of a Scope with Follows.
func WhenFollowing(value any) *CopyDefault {
	return &CopyDefault{Value: value, Where: "in a job that keeps tables in sync with one CDC source", Applies: func(s Scope) bool { return s.Follows }}
}

// Except returns the default without the scopes that meet a condition.
func (d CopyDefault) Except(excluded func(Scope) bool) *CopyDefault {
	applies := d.Applies
	d.Applies = func(s Scope) bool { return applies(s) && !excluded(s) }
	return &d
}

// ForFormats returns the CopyDefault of some formats.
func ForFormats(value any, formats ...string) *CopyDefault {
	return &CopyDefault{Value: value, Where: "for " + strings.Join(formats, " and "), Applies: func(s Scope) bool { return s.HasFormat(formats...) }}
}

// CopyNote returns the sentence on the option's CopyDefault, with a space before it, or "".
func (o *Option) CopyNote() string {
	if o.Copy == nil {
		return ""
	}
	value := Option{Default: o.Copy.Value}
	return " With `defaults = \"copy\"`, the default is `" + value.DefaultText() + "` " + o.Copy.Where + "."
}
