package open

import (
	"errors"
	"slices"
	"strings"

	hadoop "github.com/colinmarc/hdfs/v2"

	"seikan/storage/transfer"
)

// transientTexts are parts of errors that the client of HDFS passes on only as text.
var transientTexts = []string{"connection refused", "i/o timeout", "no available namenodes", "no route to host", "StandbyException",
	"SafeModeException", "could only be written to 0 of", "invalid response from namenode"}

// IsTransient reports whether an error of a store may go away by itself: the server is offline,
// unreachable, busy or full. Other errors, such as wrong credentials, a missing bucket, an unknown
// host or a missing permission, need a change of a key or of the server. A wrong address may look
// like a server that is offline and counts as transient.
func IsTransient(err error) bool {
	if transfer.IsTransient(err) {
		return true
	}
	if transfer.IsPermanent(err) {
		return false
	}
	text := err.Error()
	var refused hadoop.Error
	if errors.As(err, &refused) {
		text = refused.Exception() + ": " + refused.Message()
	}
	return slices.ContainsFunc(transientTexts, func(known string) bool { return strings.Contains(text, known) })
}
