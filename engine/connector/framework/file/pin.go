package file

import (
	"context"
	"hash/fnv"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
)

// Version identifies the content of an object. It is a hash, because a listing may have millions of them.
type Version uint64

// VersionOf returns the Version for an ETag, or 0 for none. Listings, headers and proxies spell the same ETag differently.
func VersionOf(etag string) Version {
	etag = strings.Trim(strings.TrimPrefix(etag, "W/"), `"`)
	if etag == "" {
		return 0
	}
	h := fnv.New64a()
	h.Write([]byte(strings.ToLower(etag)))
	return Version(max(h.Sum64(), 1))
}

// Differs reports whether both versions are known and are not the same.
func (v Version) Differs(other Version) bool { return v != 0 && other != 0 && v != other }

type pinKey struct{ path string }

// pin returns a context under which a file is read in no other version than that of info.
func pin(ctx context.Context, info Info) context.Context {
	if info.Version == 0 {
		return ctx
	}
	return context.WithValue(ctx, pinKey{info.Path}, info)
}

// Pinned returns the object that a caller of System.Open or OpenAt expects at a path, or the zero Info if any will do.
func Pinned(ctx context.Context, path string) Info {
	info, _ := ctx.Value(pinKey{path}).(Info)
	return info
}

// Replaced returns the error for an object that no longer has the version that the job has listed.
func Replaced(path string) error {
	return retry.Permanent(advice.Errorf("%s was replaced since the job listed it, and the job does not mix rows of two versions; "+
		startOver, advice.Place(path)))
}

// listsObjects reports whether the files of the table have versions.
func (t *table) listsObjects() bool {
	return t.found.files.len() > 0 && t.found.files.at(0).Version != 0
}
