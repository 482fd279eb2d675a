package swift

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"time"

	sdk "github.com/ncw/swift/v2"
	"golang.org/x/sync/errgroup"

	"seikan/engine/foundation/retry"
	"seikan/storage"
	"seikan/storage/transfer"
)

// Store implements storage.Store, except Create: Swift cannot tell which of two concurrent writers
// was first. Temporary URLs are never used.
//
// An object larger than a segment consists of a manifest, which makes it visible, and segments in
// another container. The segments of a replaced object stay until Sweep deletes them, so that
// current readers can finish.
type Store struct {
	c         Config
	conn      *sdk.Connection
	transport *http.Transport
	bucket    transfer.Bucket
	retrier   transfer.Retrier
}

// Open prepares a store without sending a request.
func Open(_ context.Context, c Config) (*Store, error) {
	s := &Store{c: c, transport: transfer.HTTPTransport()}
	s.bucket = transfer.Bucket{Root: transfer.RootOf(c.Prefix), PartSize: s.c.SegmentSize, MaxParts: maxSegments, Stat: s.Stat, Fail: s.fail,
		Object: func(key, _ string, _ bool) transfer.Object { return &upload{s: s, key: key} }}
	s.conn = &sdk.Connection{
		AuthUrl: c.AuthURL, AuthVersion: c.Version, UserName: c.User, ApiKey: c.Key, ApplicationCredentialId: c.Credential, ApplicationCredentialSecret: c.Secret,
		Tenant: c.Tenant, Region: c.Region, EndpointType: sdk.EndpointType(c.EndpointType),
		ConnectTimeout: 30 * time.Second, Timeout: time.Minute, UserAgent: "seikan", Transport: s.transport,
	}
	if c.Version == 3 {
		s.conn.Domain, s.conn.TenantDomain = c.Domain, c.TenantHome
		if c.Credential != "" {
			s.conn.Domain = ""
		}
	}
	return s, nil
}

// Put implements storage.Store.
func (s *Store) Put(ctx context.Context, name string, r io.Reader) (storage.Info, error) {
	return s.bucket.Put(ctx, name, r)
}

// Create is not supported.
func (s *Store) Create(ctx context.Context, name string, _ io.Reader) (storage.Info, error) {
	return storage.Info{}, s.fail(ctx, "create", name, fmt.Errorf("%w: Swift cannot tell which of two writers was first", storage.ErrNotSupported))
}

// call sends a request and retries it after transient errors.
func (s *Store) call(ctx context.Context, o sdk.RequestOpts) (resp *http.Response, headers sdk.Headers, err error) {
	o.OnReAuth = func() (string, error) { return s.conn.StorageUrl, nil }
	repeated := false
	err = s.retrier.Do(ctx, func() error {
		resp, headers = nil, nil
		if body, ok := o.Body.(io.Seeker); ok && repeated {
			if _, err := body.Seek(0, io.SeekStart); err != nil {
				return err
			}
		}
		url, err := s.conn.GetStorageUrl(ctx)
		if err != nil {
			return &authError{withStatus(err)}
		}
		if resp, headers, err = s.conn.Call(ctx, url, o); err == nil {
			return nil
		}
		if repeated {
			err = &repeatedError{err}
		}
		repeated = true
		return withStatus(err)
	})
	return resp, headers, err
}

// object sends a request for an object. It trusts a 404 only after three of them: while an object
// is replaced, a server may find neither the old nor the new one.
func (s *Store) object(ctx context.Context, name string, o sdk.RequestOpts) (resp *http.Response, h sdk.Headers, err error) {
	o.Container, o.ObjectName = s.c.Container, s.bucket.Root+name
	policy := retry.Policy{Attempts: 3, Interrupted: retry.ContextError}
	err = policy.While(ctx, func() (again bool, err error) {
		resp, h, err = s.call(ctx, o)
		return statusOf(err) == http.StatusNotFound, err
	})
	return resp, h, err
}

// Get implements storage.Store.
func (s *Store) Get(ctx context.Context, name string, offset, length int64) (io.ReadCloser, error) {
	return s.bucket.Read(ctx, name, offset, length, func(ctx context.Context, offset, length int64, etag string) (transfer.Body, error) {
		h := sdk.Headers{}
		if rng := transfer.Range(offset, length); rng != "" {
			h["Range"] = rng
		}
		if etag != "" {
			h["If-Match"] = etag
		}
		resp, headers, err := s.object(ctx, name, sdk.RequestOpts{Operation: "GET", Headers: h})
		switch status := statusOf(err); {
		case status == http.StatusRequestedRangeNotSatisfiable:
			return transfer.Empty(), nil
		case err != nil && (status == http.StatusNotFound || status == http.StatusPreconditionFailed):
			return transfer.Body{}, transfer.Final{Err: s.missing(ctx, err)}
		case err != nil:
			return transfer.Body{}, err
		}
		err = transfer.ErrNoLength
		if resp.ContentLength >= 0 {
			err = transfer.CheckRange(h["Range"], resp.Header.Get("Content-Range"), resp.ContentLength)
		}
		if err != nil {
			return transfer.Body{}, errors.Join(err, resp.Body.Close())
		}
		return transfer.Body{ReadCloser: resp.Body, Size: resp.ContentLength, ETag: headers["Etag"]}, nil
	})
}

// Stat implements storage.Store.
func (s *Store) Stat(ctx context.Context, name string) (storage.Info, error) {
	err := storage.CheckName(name)
	var info storage.Info
	if err == nil {
		info, _, err = s.head(ctx, name)
	}
	if err != nil {
		return storage.Info{}, s.fail(ctx, "stat", name, s.missing(ctx, err))
	}
	return info, nil
}

func (s *Store) head(ctx context.Context, name string) (storage.Info, sdk.Headers, error) {
	resp, headers, err := s.object(ctx, name, sdk.RequestOpts{Operation: "HEAD", NoResponse: true})
	if err != nil {
		return storage.Info{}, nil, err
	}
	size, err := strconv.ParseInt(resp.Header.Get("Content-Length"), 10, 64)
	if err != nil {
		return storage.Info{}, nil, fmt.Errorf("the store returned no valid Content-Length: %w", err)
	}
	modified, _ := http.ParseTime(resp.Header.Get("Last-Modified")) // missing for some large objects
	return storage.Info{Name: name, Size: size, ModTime: modified}, headers, nil
}

// missing tells a missing container from a missing object; both are a 404.
func (s *Store) missing(ctx context.Context, err error) error {
	if statusOf(err) != http.StatusNotFound {
		return err
	}
	if cerr := s.exists(ctx, s.c.Container); errors.Is(cerr, sdk.ContainerNotFound) {
		return cerr
	}
	return err
}

// exists returns ContainerNotFound if there is no such container. (Swift's response to a HEAD of a
// missing container is malformed.)
func (s *Store) exists(ctx context.Context, container string) error {
	_, err := s.objects(ctx, container, &sdk.ObjectsOpts{Limit: 1})
	return err
}

// List implements storage.Store.
func (s *Store) List(ctx context.Context, prefix, after string, limit int) (storage.Page, error) {
	if limit <= 0 {
		limit = 1000
	}
	if transfer.ImpossiblePrefix(prefix) || (after > prefix && !strings.HasPrefix(after, prefix)) {
		return storage.Page{}, s.fail(ctx, "list", prefix, ctx.Err())
	}
	var page storage.Page
	for start := after; ; {
		o := &sdk.ObjectsOpts{Prefix: s.bucket.Root + prefix, Limit: min(1000, limit-len(page.Objects)+1)}
		if start != "" {
			o.Marker = s.bucket.Root + start
		}
		found, err := s.objects(ctx, s.c.Container, o)
		if err != nil {
			return storage.Page{}, s.fail(ctx, "list", prefix, err)
		}
		for _, f := range found {
			start = s.bucket.Name(f.Name)
			info := storage.Info{Name: start, Size: f.Bytes, ModTime: f.LastModified}
			switch {
			case storage.CheckName(start) != nil: // a folder that another program created
				continue
			case len(page.Objects) == limit:
				page.Next = page.Objects[limit-1].Name
				return page, nil
			case f.Bytes == 0 && s.c.Dynamic: // listings do not contain the size of a dynamic object
				if found, _, err := s.head(ctx, start); err == nil {
					info = found
				}
			}
			page.Objects = append(page.Objects, info)
		}
		if len(found) < o.Limit {
			return page, nil
		}
	}
}

func (s *Store) objects(ctx context.Context, container string, o *sdk.ObjectsOpts) ([]sdk.Object, error) {
	return transfer.Call(ctx, &s.retrier, func() ([]sdk.Object, error) {
		if _, err := s.conn.GetStorageUrl(ctx); err != nil {
			return nil, &authError{withStatus(err)}
		}
		found, err := s.conn.Objects(ctx, container, o)
		return found, withStatus(err)
	})
}

// ListingsLag is called by storage.ListingsLag: Swift updates a busy or offline container after it has
// confirmed a write (https://docs.openstack.org/swift/latest/overview_architecture.html#updaters).
func (s *Store) ListingsLag() bool { return true }

// Delete implements storage.Store.
func (s *Store) Delete(ctx context.Context, names ...string) error {
	if err := s.bucket.CheckNames(ctx, "delete", names); err != nil {
		return err
	}
	g, gctx := errgroup.WithContext(ctx)
	g.SetLimit(8)
	for _, name := range names {
		g.Go(func() error { return s.fail(ctx, "delete", name, s.deleteOne(gctx, name)) })
	}
	return g.Wait()
}

func (s *Store) deleteOne(ctx context.Context, name string) error {
	_, headers, err := s.head(ctx, name)
	if err == nil {
		var segments func() error
		if segments, err = s.segmentsOf(ctx, name, headers); err != nil {
			return err
		}
		if err = s.deleteObject(ctx, s.c.Container, s.bucket.Root+name); err == nil { // the manifest first, so that no partial object is visible
			err = segments()
		}
	}
	if err = s.missing(ctx, err); statusOf(err) == http.StatusNotFound && !errors.Is(err, sdk.ContainerNotFound) {
		return nil
	}
	return err
}

func (s *Store) deleteObject(ctx context.Context, container, key string) error {
	_, _, err := s.call(ctx, sdk.RequestOpts{Container: container, ObjectName: key, Operation: "DELETE", NoResponse: true})
	return err
}

// String is the location as a URL.
func (s *Store) String() string {
	return strings.TrimSuffix("swift://"+s.c.Container+"/"+s.bucket.Root, "/")
}

// Close closes idle connections.
func (s *Store) Close() error {
	s.transport.CloseIdleConnections()
	return nil
}
