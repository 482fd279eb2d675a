package oss

import (
	"context"
	"errors"
	"io"
	"net/http"
	"strings"

	sdk "github.com/aliyun/alibabacloud-oss-go-sdk-v2/oss"
	ossretry "github.com/aliyun/alibabacloud-oss-go-sdk-v2/oss/retry"

	"seikan/storage"
	"seikan/storage/transfer"
)

// Store implements storage.Store. Create uses OSS's x-oss-forbid-overwrite, which has no effect in
// buckets with versioning.
type Store struct {
	c         Config
	client    *sdk.Client
	transport *http.Transport
	bucket    transfer.Bucket
	retrier   transfer.Retrier
}

// Open prepares a store without sending a request.
func Open(_ context.Context, c Config) (*Store, error) {
	s := &Store{c: c, transport: transfer.HTTPTransport()}
	s.bucket = transfer.Bucket{Root: transfer.RootOf(c.Prefix), PartSize: s.c.PartSize, MaxParts: transfer.MaxParts, Stat: s.Stat, Fail: s.fail,
		Object: transfer.Multipart(uploader{s})}
	cfg := sdk.NewConfig().WithEndpoint(c.Endpoint).WithRegion(c.Region).WithUsePathStyle(c.PathStyle).WithUseCName(c.CName).WithUserAgent("seikan").
		WithHttpClient(&http.Client{Transport: s.transport}).WithCredentialsProvider(credentialsOf(c)).WithSignatureVersion(sdk.SignatureVersionV4)
	if c.V1 {
		cfg = cfg.WithSignatureVersion(sdk.SignatureVersionV1)
	}
	s.client = sdk.NewClient(cfg.WithRetryer(correcting{ossretry.NewStandard()}))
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
		in := &sdk.GetObjectRequest{Bucket: &s.c.Bucket, Key: new(s.bucket.Root + name)}
		if rng := transfer.Range(offset, length); rng != "" {
			in.Range, in.RangeBehavior = &rng, new("standard")
		}
		if etag != "" {
			in.IfMatch = &etag
		}
		out, err := send(ctx, s, s.client.GetObject, in)
		switch status := statusOf(err); {
		case status == http.StatusRequestedRangeNotSatisfiable:
			return transfer.Empty(), nil
		case err != nil && (status == http.StatusNotFound || status == http.StatusPreconditionFailed):
			return transfer.Body{}, transfer.Final{Err: err}
		case err != nil:
			return transfer.Body{}, err
		}
		err = transfer.ErrNoLength
		if out.Headers.Get("Content-Length") != "" {
			err = transfer.CheckRange(sdk.ToString(in.Range), sdk.ToString(out.ContentRange), out.ContentLength)
		}
		if err != nil {
			return transfer.Body{}, errors.Join(err, out.Body.Close())
		}
		return transfer.Body{ReadCloser: out.Body, Size: out.ContentLength, ETag: sdk.ToString(out.ETag)}, nil
	})
}

// Stat implements storage.Store.
func (s *Store) Stat(ctx context.Context, name string) (storage.Info, error) {
	if err := storage.CheckName(name); err != nil {
		return storage.Info{}, s.fail(ctx, "stat", name, err)
	}
	rctx, cancel := context.WithTimeout(ctx, transfer.RequestTimeout)
	defer cancel()
	out, err := send(rctx, s, s.client.HeadObject, &sdk.HeadObjectRequest{Bucket: &s.c.Bucket, Key: new(s.bucket.Root + name)})
	if err != nil {
		return storage.Info{}, s.fail(ctx, "stat", name, err)
	}
	return storage.Info{Name: name, Size: out.ContentLength, ModTime: sdk.ToTime(out.LastModified), ETag: sdk.ToString(out.ETag)}, nil
}

// List implements storage.Store.
func (s *Store) List(ctx context.Context, prefix, after string, limit int) (storage.Page, error) {
	if limit <= 0 {
		limit = 1000
	}
	if transfer.ImpossiblePrefix(prefix) || (after > prefix && !strings.HasPrefix(after, prefix)) {
		return storage.Page{}, s.fail(ctx, "list", prefix, ctx.Err())
	}
	rctx, cancel := context.WithTimeout(ctx, transfer.RequestTimeout)
	defer cancel()
	var page storage.Page
	for start, more := after, true; more; {
		in := &sdk.ListObjectsV2Request{Bucket: &s.c.Bucket, Prefix: new(s.bucket.Root + prefix), MaxKeys: int32(min(1000, limit-len(page.Objects)+1))}
		if start != "" {
			in.StartAfter = new(s.bucket.Root + start)
		}
		out, err := s.listPage(rctx, in)
		if err != nil {
			return storage.Page{}, s.fail(ctx, "list", prefix, err)
		}
		more = out.IsTruncated && len(out.Contents) > 0
		for _, o := range out.Contents {
			start = s.bucket.Name(sdk.ToString(o.Key))
			switch {
			case storage.CheckName(start) != nil: // a folder that another program created
			case len(page.Objects) == limit:
				page.Next = page.Objects[limit-1].Name
				return page, nil
			default:
				page.Objects = append(page.Objects, storage.Info{Name: start, Size: o.Size, ModTime: sdk.ToTime(o.LastModified)})
			}
		}
	}
	return page, nil
}

// Delete implements storage.Store, with a thousand names per request.
func (s *Store) Delete(ctx context.Context, names ...string) error {
	if err := s.bucket.CheckNames(ctx, "delete", names); err != nil {
		return err
	}
	return s.DeleteKeys(ctx, names)
}

// DeleteKeys implements transfer.Scanner.
func (s *Store) DeleteKeys(ctx context.Context, names []string) error {
	rctx, cancel := context.WithTimeout(ctx, transfer.RequestTimeout)
	defer cancel()
	if len(names) == 1 {
		_, err := send(rctx, s, s.client.DeleteObject, &sdk.DeleteObjectRequest{Bucket: &s.c.Bucket, Key: new(s.bucket.Root + names[0])})
		if codeOf(err) == "NoSuchKey" {
			err = nil
		}
		return s.fail(ctx, "delete", names[0], err)
	}
	for len(names) > 0 {
		batch := names[:min(1000, len(names))]
		names = names[len(batch):]
		in := &sdk.DeleteMultipleObjectsRequest{Bucket: &s.c.Bucket, Quiet: true}
		seen := map[string]bool{}
		for _, name := range batch {
			if !seen[name] {
				seen[name] = true
				in.Objects = append(in.Objects, sdk.DeleteObject{Key: new(s.bucket.Root + name)})
			}
		}
		if _, err := send(rctx, s, s.client.DeleteMultipleObjects, in); err != nil {
			return s.fail(ctx, "delete", batch[0], err)
		}
	}
	return nil
}

// Sweep deletes the parts of abandoned uploads.
func (s *Store) Sweep(ctx context.Context) error { return s.bucket.Sweep(ctx, uploader{s}) }

// String is the location as a URL.
func (s *Store) String() string {
	return strings.TrimSuffix("oss://"+s.c.Bucket+"/"+s.bucket.Root, "/")
}

// Close closes idle connections.
func (s *Store) Close() error {
	s.transport.CloseIdleConnections()
	return nil
}
