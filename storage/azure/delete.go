package azure

import (
	"context"
	"slices"
	"strings"

	"github.com/Azure/azure-sdk-for-go/sdk/storage/azblob/blob"
	"github.com/Azure/azure-sdk-for-go/sdk/storage/azblob/bloberror"

	"seikan/storage/transfer"
)

// Delete implements storage.Store.
func (s *Store) Delete(ctx context.Context, names ...string) error {
	if err := s.bucket.CheckNames(ctx, "delete", names); err != nil {
		return err
	}
	return s.DeleteKeys(ctx, names)
}

// DeleteKeys implements transfer.Scanner. It deletes each folder after its contents.
func (s *Store) DeleteKeys(ctx context.Context, names []string) error {
	var files, folders []string
	for _, name := range slices.Backward(slices.Sorted(slices.Values(names))) {
		if strings.HasSuffix(name, "/") {
			folders = append(folders, name)
		} else {
			files = append(files, name)
		}
	}
	err := transfer.Each(ctx, files, func(ctx context.Context, name string) error {
		return s.Fail(ctx, "delete", name, s.deleteBlob(ctx, s.bucket.Root+name, nil))
	})
	if err != nil {
		return err
	}
	for _, name := range folders {
		if err := s.deleteFolder(ctx, s.bucket.Root+name); err != nil {
			return s.Fail(ctx, "delete", name, err)
		}
	}
	return nil
}

// deleteBlob leaves a directory that has files, and a blob that does not meet the condition.
func (s *Store) deleteBlob(ctx context.Context, key string, condition *blob.AccessConditions) error {
	_, err := s.container.NewBlobClient(key).Delete(ctx, &blob.DeleteOptions{AccessConditions: condition})
	if isMissing(err) || slices.Contains([]bloberror.Code{"DirectoryIsNotEmpty", "DirectoryNotEmpty", bloberror.ConditionNotMet}, codeOf(err)) {
		return nil
	}
	return err
}

// deleteFolder deletes what stands for a key with a final slash, but never a file that has the folder's name.
func (s *Store) deleteFolder(ctx context.Context, key string) error {
	name := strings.TrimSuffix(key, "/")
	found, err := s.properties(ctx, name)
	if err != nil {
		return err
	}
	if isFolder(found.Metadata) {
		return s.deleteBlob(ctx, name, ifUnchanged(found.ETag))
	}
	page, _, err := s.listPage(ctx, transfer.Scan{Prefix: s.bucket.Name(key), Probe: true}, "")
	if err != nil || len(page) == 0 || page[0].Name != s.bucket.Name(key) {
		return err
	}
	return s.deleteBlob(ctx, key, nil) // some programs write markers as in S3
}

// Sweep deletes the empty directories that a hierarchical namespace keeps. Azure itself deletes uncommitted blocks after a week.
func (s *Store) Sweep(ctx context.Context) error {
	used := map[string]bool{}
	return s.Scan(ctx, transfer.Scan{Prefix: sweptFolder}, func(page []transfer.Entry) (bool, error) {
		var empty []string
		for _, e := range page {
			if !strings.HasSuffix(e.Name, "/") {
				markParents(used, e.Name)
			} else if !used[e.Name] && e.Size == 0 {
				empty = append(empty, e.Name)
			}
		}
		return true, s.DeleteKeys(ctx, empty)
	})
}

// sweptFolder has the checkpoints. Directories beside it may belong to others.
const sweptFolder = "seikan/"

func markParents(folders map[string]bool, name string) {
	for i, c := range name {
		if c == '/' {
			folders[name[:i+1]] = true
		}
	}
}
