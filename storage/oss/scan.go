package oss

import (
	"context"

	sdk "github.com/aliyun/alibabacloud-oss-go-sdk-v2/oss"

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
	request := &sdk.ListObjectsV2Request{Bucket: &s.c.Bucket, Prefix: new(s.bucket.Root + in.Prefix), MaxKeys: 1000}
	if in.Folders {
		request.Delimiter = new("/")
	}
	if in.Probe {
		request.MaxKeys = 1
	}
	for {
		rctx, cancel := context.WithTimeout(ctx, transfer.RequestTimeout)
		out, err := s.listPage(rctx, request)
		cancel()
		if err != nil {
			return s.fail(ctx, "list", in.Prefix, err)
		}
		page := make([]transfer.Entry, 0, len(out.Contents)+len(out.CommonPrefixes))
		for _, o := range out.Contents {
			page = append(page, transfer.Entry{Info: storage.Info{Name: s.bucket.Name(sdk.ToString(o.Key)), Size: o.Size,
				ModTime: sdk.ToTime(o.LastModified), ETag: sdk.ToString(o.ETag)}})
		}
		for _, p := range out.CommonPrefixes {
			page = append(page, transfer.Entry{Info: storage.Info{Name: s.bucket.Name(sdk.ToString(p.Prefix))}, Folder: true})
		}
		if more, err := do(page); !more || err != nil {
			return err
		}
		request.ContinuationToken = out.NextContinuationToken
		if !out.IsTruncated {
			return nil
		}
		if sdk.ToString(request.ContinuationToken) == "" {
			return s.fail(ctx, "list", in.Prefix, transfer.ErrTruncated)
		}
	}
}

func (s *Store) listPage(ctx context.Context, request *sdk.ListObjectsV2Request) (*sdk.ListObjectsV2Result, error) {
	out, err := send(ctx, s, s.client.ListObjectsV2, request)
	if err != nil {
		return nil, err
	}
	isEmpty := !out.IsTruncated && len(out.Contents)+len(out.CommonPrefixes) == 0
	if isEmpty && out.Name == nil && out.EncodingType == nil {
		return nil, errForeign // the SDK reads a web page as an empty listing
	}
	return out, nil
}
