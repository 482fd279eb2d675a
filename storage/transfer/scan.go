package transfer

import (
	"context"
	"errors"

	"seikan/engine/foundation/retry"
	"seikan/storage"
)

// Scanner is what object stores can do beyond storage.Store, for programs that share a bucket with others. It takes any
// key, also those that are not valid names, such as the empty objects that stand for folders.
type Scanner interface {
	storage.Store
	// Client sends the requests of uploads. Fail wraps its errors.
	Client() Client
	Fail(ctx context.Context, op, name string, err error) error
	// Scan calls do for each page of a listing, as long as do wants more.
	Scan(ctx context.Context, in Scan, do func([]Entry) (more bool, err error)) error
	// DeleteKeys is Delete for any keys.
	DeleteKeys(ctx context.Context, names []string) error
}

// DenialExplainer is a Scanner whose hint for a denied request names the identity and the permission that it lacks.
type DenialExplainer interface{ ExplainsDenials() }

// ErrTruncated reports a listing that cannot be continued.
var ErrTruncated = retry.Permanent(
	errors.New("the listing is incomplete: the store truncated it without a continuation token, so it does not support ListObjectsV2"))

// Scan says what to list.
type Scan struct {
	Prefix  string
	Folders bool // list only to the next slash; a key with more is a folder
	Probe   bool // only a few entries are needed
}

// Entry is an object, or a folder whose name ends with a slash.
type Entry struct {
	storage.Info
	Folder bool
}
