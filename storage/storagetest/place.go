package storagetest

import (
	"crypto/rand"
	"encoding/hex"
)

// Folder returns a unique name.
func Folder() string {
	var b [6]byte
	_, _ = rand.Read(b[:])
	return "test-" + hex.EncodeToString(b[:])
}
