// Package azure stores objects as block blobs in a container of Azure Blob Storage, with or without a hierarchical namespace.
//
// Start with Store, which uses Microsoft's azblob and azidentity. The URL of a request must never reach an error, because it may contain a SAS.
package azure

import (
	"context"
	"errors"
	"io"
	"net/http"
	"strings"

	"github.com/Azure/azure-sdk-for-go/sdk/azcore"
	"github.com/Azure/azure-sdk-for-go/sdk/storage/azblob/blob"
	"github.com/Azure/azure-sdk-for-go/sdk/storage/azblob/container"

	"seikan/storage"
	"seikan/storage/transfer"
)

// Store implements storage.Store and transfer.Scanner.
type Store struct {
	c         Config
	login     login
	transport *http.Transport
	container *container.Client
	retrier   transfer.Retrier
	bucket    transfer.Bucket
}

// Open prepares a store without sending a request.
func Open(_ context.Context, c Config) (*Store, error) {
	s := &Store{c: c, transport: transfer.HTTPTransport()}
	s.bucket = transfer.Bucket{Root: transfer.RootOf(c.Prefix), PartSize: transfer.PartSize, MaxParts: maxBlocks,
		Stat: s.Stat, Fail: s.Fail, Object: transfer.Multipart(uploader{s})}
	var err error
	if s.login, err = loginOf(c); err == nil {
		s.container, err = s.newClient()
	}
	if err != nil {
		return nil, &storage.Error{Op: "open", Path: s.String(), Err: err}
	}
	return s, nil
}

// Put implements storage.Store.
func (s *Store) Put(ctx context.Context, name string, r io.Reader) (storage.Info, error) {
	return s.bucket.Put(ctx, name, r)
}

// Create implements storage.Store.
func (s *Store) Create(ctx context.Context, name string, r io.Reader) (storage.Info, error) {
	return s.bucket.Create(ctx, name, r)
}

// Get implements storage.Store.
func (s *Store) Get(ctx context.Context, name string, offset, length int64) (io.ReadCloser, error) {
	return s.bucket.Read(ctx, name, offset, length, func(ctx context.Context, offset, length int64, etag string) (transfer.Body, error) {
		return s.download(ctx, s.bucket.Root+name, offset, length, etag)
	})
}

func (s *Store) download(ctx context.Context, key string, offset, length int64, etag string) (transfer.Body, error) {
	options := blob.DownloadStreamOptions{Range: blob.HTTPRange{Offset: offset}}
	if offset+length > offset {
		options.Range.Count = length
	}
	if etag != "" {
		options.AccessConditions = ifUnchanged(new(azcore.ETag(etag)))
	}
	response, err := s.container.NewBlobClient(key).DownloadStream(ctx, &options)
	switch status := transfer.StatusOf(err); {
	case status == http.StatusRequestedRangeNotSatisfiable:
		_, err := s.object(ctx, key) // folders and unfinished copies are empty, too
		return transfer.Empty(), err
	case status == http.StatusNotFound || status == http.StatusPreconditionFailed:
		return transfer.Body{}, transfer.Final{Err: err}
	case err != nil:
		return transfer.Body{}, err
	case !isObject(response.Metadata, response.CopyStatus):
		err = transfer.Final{Err: storage.ErrNotExist}
	case response.ContentLength == nil:
		err = transfer.ErrNoLength
	default:
		err = transfer.CheckRange(transfer.Range(offset, length), valueOf(response.ContentRange), *response.ContentLength)
	}
	if err != nil {
		return transfer.Body{}, errors.Join(err, response.Body.Close())
	}
	return transfer.Body{ReadCloser: response.Body, Size: *response.ContentLength, ETag: string(valueOf(response.ETag))}, nil
}

// Stat implements storage.Store.
func (s *Store) Stat(ctx context.Context, name string) (storage.Info, error) {
	if err := storage.CheckName(name); err != nil {
		return storage.Info{}, s.Fail(ctx, "stat", name, err)
	}
	found, err := s.object(ctx, s.bucket.Root+name)
	if err != nil {
		return storage.Info{}, s.Fail(ctx, "stat", name, err)
	}
	info, err := describe(name, found.ContentLength, found.LastModified, found.ETag)
	return info, s.Fail(ctx, "stat", name, err)
}

// Client implements transfer.Scanner.
func (s *Store) Client() transfer.Client { return uploader{s} }

// String is the location as a URL.
func (s *Store) String() string { return strings.TrimSuffix(s.c.URL()+"/"+s.bucket.Root, "/") }

// Close closes idle connections.
func (s *Store) Close() error {
	s.transport.CloseIdleConnections()
	return nil
}
