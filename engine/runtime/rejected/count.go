package rejected

import (
	"context"
	"path"

	"seikan/storage"
)

// CountByJob returns the number of kept rows by the ID of their job. It reads no row.
func CountByJob(ctx context.Context, blobs storage.Store) (map[string]int64, error) {
	objects, err := storage.All(ctx, blobs, root)
	counts := map[string]int64{}
	for _, o := range objects {
		_, rows := parseName(o)
		counts[path.Base(path.Dir(o.Name))] += rows
	}
	return counts, err
}
