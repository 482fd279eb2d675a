//go:build !amd64

package parquet

// hasVectors reports whether packVectors and unpackVectors may be called.
const hasVectors = false

func packVectors([]byte, []uint32, int, uint) { panic("no vector instructions") }

func unpackVectors([]uint32, []byte, int, uint, uint) { panic("no vector instructions") }
