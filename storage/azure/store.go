// Package azure stores objects as block blobs in a container of Azure Blob Storage, with or without a hierarchical namespace.
//
// Start with Store. The URL of a request must never reach an error, because it may contain a SAS.
package azure

import (
	"context"
	"errors"
	"io"
	"net/http"
	"strconv"
	"strings"

	"seikan/storage"
	"seikan/storage/transfer"
)

// Store implements storage.Store and transfer.Scanner.
type Store struct {
	c         Config
	login     login
	transport *http.Transport
	bucket    transfer.Bucket
}

// Open prepares a store without sending a request.
func Open(_ context.Context, c Config) (*Store, error) {
	s := &Store{c: c, transport: transfer.HTTPTransport()}
	s.bucket = transfer.Bucket{Root: transfer.RootOf(c.Prefix), PartSize: transfer.PartSize, MaxParts: maxBlocks,
		Stat: s.Stat, Fail: s.Fail, Object: transfer.Multipart(uploader{s})}
	var err error
	if s.login, err = loginOf(c); err != nil {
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
		return s.download(ctx, s.bucket.Root+name, transfer.Range(offset, length), etag)
	})
}

func (s *Store) download(ctx context.Context, key, byteRange, etag string) (transfer.Body, error) {
	header := http.Header{}
	if byteRange != "" {
		header.Set("X-Ms-Range", byteRange)
	}
	if etag != "" {
		header.Set("If-Match", etag)
	}
	response, err := s.send(ctx, request{method: http.MethodGet, key: key, header: header})
	switch status := transfer.StatusOf(err); {
	case status == http.StatusRequestedRangeNotSatisfiable:
		_, err := s.object(ctx, key) // folders and unfinished copies are empty, too
		return transfer.Empty(), err
	case status == http.StatusNotFound || status == http.StatusPreconditionFailed:
		return transfer.Body{}, transfer.Final{Err: err}
	case err != nil:
		return transfer.Body{}, err
	case !isObject(response.Header):
		err = transfer.Final{Err: storage.ErrNotExist}
	case response.ContentLength < 0:
		err = transfer.ErrNoLength
	default:
		err = transfer.CheckRange(byteRange, response.Header.Get("Content-Range"), response.ContentLength)
	}
	if err != nil {
		return transfer.Body{}, errors.Join(err, response.Body.Close())
	}
	return transfer.Body{ReadCloser: response.Body, Size: response.ContentLength, ETag: response.Header.Get("ETag")}, nil
}

// Stat implements storage.Store.
func (s *Store) Stat(ctx context.Context, name string) (storage.Info, error) {
	if err := storage.CheckName(name); err != nil {
		return storage.Info{}, s.Fail(ctx, "stat", name, err)
	}
	blob, err := s.object(ctx, s.bucket.Root+name)
	if err != nil {
		return storage.Info{}, s.Fail(ctx, "stat", name, err)
	}
	info, err := describe(name, blob.Get("Content-Length"), blob.Get("Last-Modified"), blob.Get("ETag"))
	return info, s.Fail(ctx, "stat", name, err)
}

func describe(name, length, modified, etag string) (storage.Info, error) {
	size, sizeErr := strconv.ParseInt(length, 10, 64)
	at, timeErr := http.ParseTime(modified)
	if sizeErr != nil || timeErr != nil {
		return storage.Info{}, errForeign
	}
	return storage.Info{Name: name, Size: size, ModTime: at, ETag: etag}, nil
}

// properties returns the headers of a blob, or nil if the blob does not exist.
func (s *Store) properties(ctx context.Context, key string) (http.Header, error) {
	blob, err := s.call(ctx, request{method: http.MethodHead, key: key})
	if isMissing(err) {
		return nil, nil
	}
	return blob, err
}

// object returns the headers of a blob that is an object, or else storage.ErrNotExist.
func (s *Store) object(ctx context.Context, key string) (http.Header, error) {
	blob, err := s.properties(ctx, key)
	if err == nil && !isObject(blob) {
		return nil, storage.ErrNotExist
	}
	return blob, err
}

// isObject reports whether a blob exists, and is neither a folder nor the empty target of an unfinished copy.
func isObject(blob http.Header) bool {
	status := blob.Get(copyStatusHeader)
	return blob != nil && !isFolder(blob) && (status == "" || status == copySucceeded)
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
