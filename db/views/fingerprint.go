package views

import (
	"crypto/sha256"
	"encoding/hex"

	"seikan/engine/foundation/lazyregexp"
)

// varying are the parts of an error that differ between occurrences: quoted values, numbers and IDs.
var varying = lazyregexp.New(`"[^"]*"|'[^']*'|\b[0-9a-fA-F-]*[0-9][0-9a-fA-F-]*\b`)

// Fingerprint returns a hash that is the same for errors that differ only in values. It counts as row data if the error has some,
// because a value without quotes can be guessed from it.
func Fingerprint(rootCause string) string {
	sum := sha256.Sum256([]byte(varying.ReplaceAllString(rootCause, "?")))
	return hex.EncodeToString(sum[:8])
}
