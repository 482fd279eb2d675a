package storage

import "seikan/engine/foundation/lazyregexp"

var unfinishedName = lazyregexp.New(`^([0-9a-f]{24}|claim-[0-9a-f]{32})$`)

// IsUnfinished reports whether a store on a file system has named an entry of its temporary directory. A file sink that writes
// beside the store keeps its uncommitted files in the same directory.
func IsUnfinished(name string) bool { return unfinishedName.MatchString(name) }
