package parquet

import "golang.org/x/sys/cpu"

// hasVectors reports whether packVectors and unpackVectors may be called.
var hasVectors = cpu.X86.HasAVX2

// packVectors packs groups of eight values of up to 16 bits. It may overwrite the 16 bytes after the result.
//
//go:noescape
func packVectors(dst []byte, values []uint32, groups int, width uint)

// unpackVectors unpacks groups of eight values from a bit of the first byte on. It reads 16 bytes for each group, which must contain it.
//
//go:noescape
func unpackVectors(out []uint32, data []byte, groups int, bit, width uint)
