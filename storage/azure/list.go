package azure

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/Azure/azure-sdk-for-go/sdk/storage/azblob/container"

	"seikan/storage"
	"seikan/storage/transfer"
)

// listSegment requests one page of blobs and, for in.Folders, of prefixes.
func (s *Store) listSegment(ctx context.Context, in transfer.Scan, marker string) (*container.BlobHierarchyListSegment, *string, error) {
	options := container.ListBlobsFlatOptions{Include: container.ListBlobsInclude{Metadata: true}}
	if prefix := s.bucket.Root + in.Prefix; prefix != "" {
		options.Prefix = &prefix
	}
	if marker != "" {
		options.Marker = &marker
	}
	if in.Probe {
		options.MaxResults = new(int32(2))
	}
	if in.Folders {
		out, err := s.container.NewListBlobsHierarchyPager("/", new(container.ListBlobsHierarchyOptions(options))).NextPage(ctx)
		return out.Segment, out.NextMarker, err
	}
	out, err := s.container.NewListBlobsFlatPager(&options).NextPage(ctx)
	if out.Segment == nil {
		return nil, nil, err
	}
	return &container.BlobHierarchyListSegment{BlobItems: out.Segment.BlobItems}, out.NextMarker, err
}

// listPage returns the entries from a marker on, and the next marker, which is "" at the end. Any page may be empty.
func (s *Store) listPage(ctx context.Context, in transfer.Scan, marker string) (page []transfer.Entry, next string, err error) {
	segment, nextMarker, err := s.listSegment(ctx, in, marker)
	if err != nil || segment == nil {
		return nil, "", cmp.Or(err, errForeign)
	}
	add := func(info storage.Info) {
		isSubfolder := strings.HasSuffix(info.Name, "/") && info.Name != in.Prefix
		page = append(page, transfer.Entry{Info: info, Folder: in.Folders && isSubfolder})
	}
	for _, item := range segment.BlobItems {
		key := valueOf(item.Name)
		if isFolder(item.Metadata) {
			key = strings.TrimSuffix(key, "/") + "/"
		}
		listed := valueOf(item.Properties)
		info, err := describe(s.bucket.Name(key), listed.ContentLength, listed.LastModified, listed.ETag)
		if err != nil {
			return nil, "", err
		}
		add(info)
	}
	for _, prefix := range segment.BlobPrefixes {
		add(storage.Info{Name: s.bucket.Name(valueOf(prefix.Name))})
	}
	return page, valueOf(nextMarker), nil
}

// Scan implements transfer.Scanner. Except in a probe, folders come in the last page, because only empty ones can be deleted.
func (s *Store) Scan(ctx context.Context, in transfer.Scan, do func([]transfer.Entry) (more bool, err error)) error {
	var folders []transfer.Entry
	for marker, more := "", true; more; more = marker != "" {
		page, next, err := s.listPage(ctx, in, marker)
		if err != nil {
			return s.Fail(ctx, "list", in.Prefix, err)
		}
		marker = next
		var files []transfer.Entry
		for _, e := range page {
			if strings.HasSuffix(e.Name, "/") && !in.Probe {
				folders = append(folders, e)
			} else {
				files = append(files, e)
			}
		}
		if wanted, err := do(files); !wanted || err != nil {
			return err
		}
	}
	if name, ok := strings.CutSuffix(in.Prefix, "/"); ok { // the blob of the folder itself lacks the prefix
		blob, err := s.properties(ctx, s.bucket.Root+name)
		if err != nil {
			return s.Fail(ctx, "stat", name, err)
		}
		if isFolder(blob.Metadata) {
			folders = append(folders, transfer.Entry{Info: storage.Info{Name: in.Prefix}})
		}
	}
	slices.SortStableFunc(folders, func(a, b transfer.Entry) int { return strings.Compare(a.Name, b.Name) })
	_, err := do(slices.CompactFunc(folders, func(a, b transfer.Entry) bool { return a.Name == b.Name }))
	return err
}

// List implements storage.Store. It reads all names with the prefix, because a hierarchical namespace does not list in byte order.
func (s *Store) List(ctx context.Context, prefix, after string, limit int) (storage.Page, error) {
	if limit <= 0 {
		limit = 1000
	}
	if transfer.ImpossiblePrefix(prefix) {
		return storage.Page{}, s.Fail(ctx, "list", prefix, ctx.Err())
	}
	var first []storage.Info
	err := s.Scan(ctx, transfer.Scan{Prefix: transfer.FolderOfDots(prefix)}, func(page []transfer.Entry) (bool, error) {
		for _, e := range page {
			if e.Name > after && strings.HasPrefix(e.Name, prefix) && storage.CheckName(e.Name) == nil {
				first = append(first, e.Info)
			}
		}
		slices.SortFunc(first, func(a, b storage.Info) int { return strings.Compare(a.Name, b.Name) })
		if len(first) > limit {
			first = first[:limit+1]
		}
		return true, nil
	})
	if err != nil {
		return storage.Page{}, err
	}
	if len(first) > limit {
		return storage.Page{Objects: first[:limit], Next: first[limit-1].Name}, nil
	}
	return storage.Page{Objects: first}, nil
}
