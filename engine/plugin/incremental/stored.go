package incremental

import (
	"context"
	"slices"
	"strings"

	"seikan/storage"
)

// Stored returns the objects that Forget deletes.
func Stored(ctx context.Context, blobs storage.Store, name, file string) ([]storage.Info, error) {
	folder := folderOf(name, file)
	all, err := storage.All(ctx, blobs, folder)
	return slices.DeleteFunc(all, func(o storage.Info) bool { return strings.HasPrefix(o.Name, folder+tombstonesFolder) }), err
}
