package sqlite

import (
	"slices"
	"strings"
)

// affinity is the storage class to which a column converts values if it can (https://sqlite.org/datatype3.html, 3.1).
type affinity uint8

const (
	noAffinity affinity = iota
	textAffinity
	numericAffinity // also INTEGER, which stores the same values
	realAffinity
)

// affinityOf returns the affinity of a declared type. ANY is taken for that of a STRICT table.
func affinityOf(declared string) affinity {
	declared = strings.ToUpper(declared)
	has := func(parts ...string) bool {
		return slices.ContainsFunc(parts, func(part string) bool { return strings.Contains(declared, part) })
	}
	switch {
	case has("INT"):
		return numericAffinity
	case has("CHAR", "CLOB", "TEXT"):
		return textAffinity
	case declared == "" || declared == "ANY" || has("BLOB"):
		return noAffinity
	case has("REAL", "FLOA", "DOUB"):
		return realAffinity
	}
	return numericAffinity
}

func (a affinity) makesNumbers() bool { return a == numericAffinity || a == realAffinity }
