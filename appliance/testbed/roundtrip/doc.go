// Package roundtrip tests that seikan copy takes generated tables with awkward values from each text format to each target and back.
// The files at both ends are written and read by Go's standard library.
package roundtrip
