package azure

import (
	"context"
	"strings"
	"time"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
	"github.com/Azure/azure-sdk-for-go/sdk/storage/azblob/blob"

	"seikan/storage"
)

// The names of metadata.
const (
	// folderKey marks the empty blob that stands for a folder. A hierarchical namespace shows all of its directories in this way, and
	// Azure's tools write such blobs in other accounts. Callers see the folder a as the key a/, as in S3.
	folderKey = "Hdi_isfolder"
	// writerKey is transfer.WriterKey as a valid name.
	writerKey = "Seikanwriter"
)

// properties describe a blob. They have no ETag if the blob does not exist.
type properties = blob.GetPropertiesResponse

func valueOf[T any](p *T) (value T) {
	if p == nil {
		return value
	}
	return *p
}

// metadataValue ignores case, as Azure does.
func metadataValue(metadata map[string]*string, key string) string {
	for name, value := range metadata {
		if strings.EqualFold(name, key) {
			return valueOf(value)
		}
	}
	return ""
}

func isFolder(metadata map[string]*string) bool {
	return strings.EqualFold(metadataValue(metadata, folderKey), "true")
}

// isObject reports whether a blob is neither a folder nor the empty target of an unfinished copy.
func isObject(metadata map[string]*string, copyStatus *blob.CopyStatusType) bool {
	return !isFolder(metadata) && (copyStatus == nil || *copyStatus == blob.CopyStatusTypeSuccess)
}

// properties returns no error for a missing blob.
func (s *Store) properties(ctx context.Context, key string) (properties, error) {
	found, err := s.container.NewBlobClient(key).GetProperties(ctx, nil)
	switch {
	case isMissing(err):
		return properties{}, nil
	case err == nil && found.ETag == nil:
		return found, errForeign
	}
	return found, err
}

// object returns the properties of a blob that is an object, or else storage.ErrNotExist.
func (s *Store) object(ctx context.Context, key string) (properties, error) {
	found, err := s.properties(ctx, key)
	if err == nil && (found.ETag == nil || !isObject(found.Metadata, found.CopyStatus)) {
		return properties{}, storage.ErrNotExist
	}
	return found, err
}

func describe(name string, size *int64, modified *time.Time, etag *azcore.ETag) (storage.Info, error) {
	if size == nil || modified == nil {
		return storage.Info{}, errForeign
	}
	return storage.Info{Name: name, Size: *size, ModTime: modified.UTC(), ETag: string(valueOf(etag))}, nil
}

// ifMissing returns the condition that no blob has the key.
func ifMissing() *blob.AccessConditions {
	return &blob.AccessConditions{ModifiedAccessConditions: &blob.ModifiedAccessConditions{IfNoneMatch: new(azcore.ETagAny)}}
}

// ifUnchanged returns the condition that a blob still has this ETag, or is still missing for nil.
func ifUnchanged(etag *azcore.ETag) *blob.AccessConditions {
	if etag == nil {
		return ifMissing()
	}
	return &blob.AccessConditions{ModifiedAccessConditions: &blob.ModifiedAccessConditions{IfMatch: etag}}
}
