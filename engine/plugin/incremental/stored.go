package incremental

import (
	"context"

	"seikan/storage"
)

// Stored returns the objects that Forget deletes.
func Stored(ctx context.Context, blobs storage.Store, name, file string) ([]storage.Info, error) {
	return storage.All(ctx, blobs, folderOf(name, file))
}
