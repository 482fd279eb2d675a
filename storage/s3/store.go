package s3

import (
	"context"
	"errors"
	"io"
	"net/http"
	"strings"
	"sync/atomic"

	"github.com/aws/aws-sdk-go-v2/aws"
	awss3 "github.com/aws/aws-sdk-go-v2/service/s3"
	"github.com/aws/aws-sdk-go-v2/service/s3/types"
	"github.com/aws/smithy-go/middleware"

	"seikan/engine/foundation/cloud/amazon"
	"seikan/engine/foundation/lazyregexp"
	"seikan/storage"
	"seikan/storage/transfer"
)

// Store implements storage.Store. Create uses S3's conditional writes (If-None-Match).
type Store struct {
	c         Config
	identity  *amazon.Identity // nil for anonymous requests
	client    *awss3.Client
	transport *http.Transport
	server    *server
	bucket    transfer.Bucket
	retrier   transfer.Retrier
	region    string                 // as configured
	followed  atomic.Pointer[string] // the region that the server has named instead
}

// Open prepares a store without sending a request.
func Open(_ context.Context, c Config) (*Store, error) {
	identity, err := identityOf(c)
	if err != nil {
		return nil, err
	}
	s := &Store{c: c, identity: identity, region: region(c), transport: transfer.HTTPTransport()}
	s.server = &server{next: s.transport}
	if c.dialect != nil {
		s.server.next = c.dialect.Transport(s.transport)
	}
	s.bucket = transfer.Bucket{Root: transfer.RootOf(c.Prefix), PartSize: s.c.PartSize, MaxParts: transfer.MaxParts, Stat: s.Stat, Fail: s.fail,
		Object: transfer.Multipart(uploader{s})}
	s.client = awss3.New(awss3.Options{
		Region:             s.region,
		EndpointResolverV2: regionalResolver{awss3.NewDefaultEndpointResolverV2(), s},
		UsePathStyle:       c.PathStyle,
		HTTPClient:         &http.Client{Transport: s.server},
		// Older stores do not support checksums. Bodies are still signed with SHA-256.
		RequestChecksumCalculation:                aws.RequestChecksumCalculationWhenRequired,
		ResponseChecksumValidation:                aws.ResponseChecksumValidationWhenRequired,
		DisableLogOutputChecksumValidationSkipped: true,
		AppID:      "seikan",
		APIOptions: []func(*middleware.Stack) error{signNoEncoding, s.addRetries},
	}, s.sign, func(o *awss3.Options) {
		o.Retryer = correcting{o.Retryer, identity}
		if c.Endpoint != "" {
			o.BaseEndpoint = aws.String(c.Endpoint)
		}
	})
	return s, nil
}

var amazonHost = lazyregexp.New(`://s3[.-](?:dualstack\.)?([a-z]+(?:-[a-z]+)+-[0-9]+)\.amazonaws\.com`)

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
		in := &awss3.GetObjectInput{Bucket: &s.c.Bucket, Key: aws.String(s.bucket.Root + name)}
		if rng := transfer.Range(offset, length); rng != "" {
			in.Range = &rng
		}
		if etag != "" {
			in.IfMatch = &etag
		}
		out, err := s.client.GetObject(ctx, in)
		switch status := statusOf(err); {
		case status == http.StatusRequestedRangeNotSatisfiable:
			return transfer.Empty(), nil
		case errors.As(err, new(*amazon.Error)), err != nil && (status == http.StatusNotFound || status == http.StatusPreconditionFailed):
			return transfer.Body{}, transfer.Final{Err: err}
		case err != nil:
			return transfer.Body{}, err
		}
		err = transfer.ErrNoLength
		if out.ContentLength != nil {
			err = transfer.CheckRange(aws.ToString(in.Range), aws.ToString(out.ContentRange), *out.ContentLength)
		}
		if err != nil {
			return transfer.Body{}, errors.Join(err, out.Body.Close())
		}
		return transfer.Body{ReadCloser: out.Body, Size: *out.ContentLength, ETag: aws.ToString(out.ETag)}, nil
	})
}

// Stat implements storage.Store.
func (s *Store) Stat(ctx context.Context, name string) (storage.Info, error) {
	err := storage.CheckName(name)
	if err != nil {
		return storage.Info{}, s.fail(ctx, "stat", name, err)
	}
	rctx, cancel := context.WithTimeout(ctx, transfer.RequestTimeout)
	defer cancel()
	out, err := s.client.HeadObject(rctx, &awss3.HeadObjectInput{Bucket: &s.c.Bucket, Key: aws.String(s.bucket.Root + name)})
	if statusOf(err) == http.StatusNotFound { // the response to a HEAD has no body that says what is missing
		if _, berr := s.client.HeadBucket(rctx, &awss3.HeadBucketInput{Bucket: &s.c.Bucket}); statusOf(berr) == http.StatusNotFound {
			err = &types.NoSuchBucket{}
		}
	}
	if err != nil {
		return storage.Info{}, s.fail(ctx, "stat", name, err)
	}
	return storage.Info{Name: name, Size: aws.ToInt64(out.ContentLength), ModTime: aws.ToTime(out.LastModified),
		ETag: aws.ToString(out.ETag)}, nil
}

// Delete implements storage.Store, with a thousand names per request.
func (s *Store) Delete(ctx context.Context, names ...string) error {
	if err := s.bucket.CheckNames(ctx, "delete", names); err != nil {
		return err
	}
	return s.DeleteKeys(ctx, names)
}

func (s *Store) deleteBatch(ctx context.Context, names []string) error {
	rctx, cancel := context.WithTimeout(ctx, transfer.RequestTimeout)
	defer cancel()
	if len(names) == 1 {
		_, err := s.client.DeleteObject(rctx, &awss3.DeleteObjectInput{Bucket: &s.c.Bucket, Key: aws.String(s.bucket.Root + names[0])})
		if err != nil && codeOf(err) != "NoSuchKey" {
			return s.fail(ctx, "delete", names[0], err)
		}
		return nil
	}
	in := &awss3.DeleteObjectsInput{Bucket: &s.c.Bucket, Delete: &types.Delete{Quiet: aws.Bool(true)}}
	seen := map[string]bool{}
	for _, name := range names {
		if !seen[name] {
			seen[name] = true
			in.Delete.Objects = append(in.Delete.Objects, types.ObjectIdentifier{Key: aws.String(s.bucket.Root + name)})
		}
	}
	out, err := s.client.DeleteObjects(rctx, in, withMD5)
	if err != nil {
		return s.fail(ctx, "delete", names[0], err)
	}
	for _, e := range out.Errors {
		if aws.ToString(e.Code) != "NoSuchKey" {
			return s.fail(ctx, "delete", s.bucket.Name(aws.ToString(e.Key)), &apiError{code: aws.ToString(e.Code), message: aws.ToString(e.Message)})
		}
	}
	return nil
}

// Sweep deletes the parts of abandoned uploads.
func (s *Store) Sweep(ctx context.Context) error { return s.bucket.Sweep(ctx, uploader{s}) }

// String is the location as a URL.
func (s *Store) String() string {
	return strings.TrimSuffix(s.c.scheme()+"://"+s.c.Bucket+"/"+s.bucket.Root, "/")
}

// Close closes idle connections.
func (s *Store) Close() error {
	s.transport.CloseIdleConnections()
	return nil
}
