package s3

import (
	"context"
	"net/url"

	"github.com/aws/aws-sdk-go-v2/aws"
	awss3 "github.com/aws/aws-sdk-go-v2/service/s3"

	"github.com/aws/aws-sdk-go-v2/service/s3/types"

	"seikan/storage"
	"seikan/storage/transfer"
)

// Client returns the client of the store's uploads.
func (s *Store) Client() transfer.Client { return uploader{s} }

// Fail wraps an error of the Client. nil stays nil.
func (s *Store) Fail(ctx context.Context, op, name string, err error) error {
	return s.fail(ctx, op, name, err)
}

// Scan implements transfer.Scanner.
func (s *Store) Scan(ctx context.Context, in transfer.Scan, do func([]transfer.Entry) (more bool, err error)) error {
	request := &awss3.ListObjectsV2Input{Bucket: &s.c.Bucket, Prefix: aws.String(s.bucket.Root + in.Prefix)}
	if in.Folders {
		request.Delimiter = aws.String("/")
	}
	if in.Probe {
		request.MaxKeys = aws.Int32(2) // with one key, MinIO does not look for more
	}
	for {
		rctx, cancel := context.WithTimeout(ctx, transfer.RequestTimeout)
		out, err := s.listPage(rctx, *request)
		cancel()
		if err != nil {
			return s.fail(ctx, "list", in.Prefix, err)
		}
		page := make([]transfer.Entry, 0, len(out.Contents)+len(out.CommonPrefixes))
		for _, o := range out.Contents {
			page = append(page, transfer.Entry{Info: storage.Info{Name: s.bucket.Name(aws.ToString(o.Key)), Size: aws.ToInt64(o.Size),
				ModTime: aws.ToTime(o.LastModified), ETag: aws.ToString(o.ETag)}})
		}
		for _, p := range out.CommonPrefixes {
			page = append(page, transfer.Entry{Info: storage.Info{Name: s.bucket.Name(aws.ToString(p.Prefix))}, Folder: true})
		}
		if more, err := do(page); !more || err != nil {
			return err
		}
		request.ContinuationToken = out.NextContinuationToken
		if !aws.ToBool(out.IsTruncated) {
			return nil
		}
		if aws.ToString(request.ContinuationToken) == "" {
			return s.fail(ctx, "list", in.Prefix, transfer.ErrTruncated)
		}
	}
}

// listPage returns the next page that has entries or is the last one. Keys travel URL-encoded, because XML cannot hold all of them.
func (s *Store) listPage(ctx context.Context, request awss3.ListObjectsV2Input) (*awss3.ListObjectsV2Output, error) {
	request.EncodingType = types.EncodingTypeUrl
	out, err := s.client.ListObjectsV2(ctx, &request)
	for err == nil && len(out.Contents)+len(out.CommonPrefixes) == 0 && aws.ToBool(out.IsTruncated) {
		request.ContinuationToken = out.NextContinuationToken
		if aws.ToString(request.ContinuationToken) == "" {
			return nil, transfer.ErrTruncated
		}
		out, err = s.client.ListObjectsV2(ctx, &request)
	}
	if err == nil && out.Name == nil && out.IsTruncated == nil && len(out.Contents)+len(out.CommonPrefixes) == 0 {
		return nil, errForeign // the SDK reads a web page as an empty listing
	}
	if err != nil || out.EncodingType != types.EncodingTypeUrl {
		return out, err
	}
	decode := func(key *string) {
		if key != nil && err == nil {
			*key, err = url.QueryUnescape(*key)
		}
	}
	for _, o := range out.Contents {
		decode(o.Key)
	}
	for _, p := range out.CommonPrefixes {
		decode(p.Prefix)
	}
	return out, err
}

// DeleteKeys implements transfer.Scanner.
func (s *Store) DeleteKeys(ctx context.Context, names []string) error {
	for len(names) > 0 {
		batch := names[:min(1000, len(names))]
		names = names[len(batch):]
		if err := s.deleteBatch(ctx, batch); err != nil {
			return err
		}
	}
	return nil
}
