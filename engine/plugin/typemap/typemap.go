// Package typemap decides which type a sink creates for a column, and what the column loses in the type that it has.
//
// A sink declares the facts of its system as a [Table]. Three questions are answered from it, in the same way for all
// sinks: [Table.Declare] chooses the type of a new column, [Table.Loss] reports a type that says less than its input,
// and [Table.Limits] gives the range of a type. The manual's page of types is generated from the same tables.
//
// [Holds] answers whether a column holds the values of another, and [Compare] returns the steps from the columns of a table to
// the wanted ones. Schema drift, evolve_schema, an edited job and the cutover each act on some of these steps.
//
// The package looks at types only. Package fit checks and converts values.
package typemap

import (
	"slices"
	"strings"

	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/record"
)

// Table declares the types of one system or format.
type Table struct {
	System string // such as PostgreSQL
	// Rules say which type a new column gets. The first rule that matches applies.
	Rules []Rule
	// Types are those that an existing column can have, including all that Rules create.
	Types []Type
	// Part, unless nil, completes the type of an element, key or field of a nested type. A key is NotNull, and a field has a Name.
	Part func(part record.Column, declared string) string
	// Unwrap, unless nil, removes from a declared type what says nothing about its values, such as Nullable(…).
	Unwrap func(declared string) string
	// PlainVectors indicates that the rules see a vector as the array, map or bytes that fit.Plain returns.
	PlainVectors bool
}

// Rule says which type a sink creates for some columns.
type Rule struct {
	Kinds   []record.Kind
	Content record.Content // unless "", the rule is only for columns with this content
	Native  bool           // the rule applies only with env.types = native
	If      Condition      // the zero value always holds
	// Creates is the name of the type. {p} and {s} stand for the precision and scale of a decimal, {length} for the
	// declared length, and {digits} for the digits after the second. {element}, {key} and {fields} stand for the types
	// of the parts of a nested type.
	Creates string
	// Spell, unless nil, returns the name in place of Creates, which then describes it for the manual.
	Spell func(c record.Column) string
}

// Condition restricts a Rule.
type Condition struct {
	Text  string // for the manual; it follows the name of the input type: "of up to 4,096 characters"
	Holds func(c record.Column) bool
}

// Type describes a type of the system.
type Type struct {
	// Names are its spellings, without arguments unless these make it another type. The first is for the manual.
	Names []string
	// Holds lists the values that the type keeps with their meaning, beginning with those for which it is made. A
	// type for text also lists the values for which the system has nothing better, and which it can query as text.
	Holds []Class
	// Min and Max are the range, in the form of fit.Limits. A decimal type has its range and scale in its arguments.
	Min, Max string
	// Digits is the number of digits after the second that a time keeps, unless Sized and an argument says otherwise.
	Digits int
	Sized  bool
	// Bits is the size of a binary floating-point number.
	Bits int
	// Infinite indicates that the type has the infinities, and NaN if it is a number.
	Infinite bool
	NoNaN    bool   // the type lacks NaN although it is Infinite
	Note     string // for the manual
}

// Of returns its arguments, for Rule.Kinds.
func Of(kinds ...record.Kind) []record.Kind { return kinds }

var (
	argumentList = lazyregexp.New(`(?s)\s*(\(.*\)|<.*>)`)
	firstWord    = lazyregexp.New(`^\w*`)
)

// Find returns the Type that a declaration names, in any case and with any arguments. An array that is written as
// in PostgreSQL has the name [].
func (t *Table) Find(declared string) (Type, bool) {
	full := t.unwrap(declared)
	names := []string{full, argumentList.ReplaceAllString(full, ""), firstWord.FindString(full)}
	if strings.HasSuffix(full, "[]") {
		names = []string{"[]"}
	}
	for _, name := range names {
		for _, typ := range t.Types {
			if slices.ContainsFunc(typ.Names, func(own string) bool { return strings.EqualFold(own, name) }) {
				return typ, true
			}
		}
	}
	return Type{}, false
}

func (t *Table) unwrap(declared string) string {
	if t.Unwrap != nil {
		declared = t.Unwrap(declared)
	}
	return strings.TrimSpace(declared)
}
