package oss

import (
	"bytes"
	"context"
	"maps"
	"net/http"
	"time"

	sdk "github.com/aliyun/alibabacloud-oss-go-sdk-v2/oss"

	"seikan/storage"
	"seikan/storage/transfer"
)

// uploader implements transfer.Client.
type uploader struct{ s *Store }

// forbidOverwrite makes a write fail if the key is taken.
func forbidOverwrite(t transfer.Target) *string {
	if t.Create {
		return new("true")
	}
	return nil
}

func writerMetadata(t transfer.Target) map[string]string {
	return map[string]string{transfer.WriterKey: t.Writer}
}

// headersOf returns the headers of a request that creates a target.
func headersOf(t transfer.Target) map[string]string {
	headers := map[string]string{"Content-Type": t.Headers.Type, "Content-Encoding": t.Headers.Encoding, "Content-Language": t.Headers.Language,
		"Content-Disposition": t.Headers.Disposition, "Cache-Control": t.Headers.CacheControl}
	maps.DeleteFunc(headers, func(_, value string) bool { return value == "" })
	return headers
}

// PutObject implements transfer.Client.
func (u uploader) PutObject(ctx context.Context, t transfer.Target, body []byte) error {
	in := &sdk.PutObjectRequest{Bucket: &u.s.c.Bucket, Key: &t.Key, ContentLength: new(int64(len(body))), ForbidOverwrite: forbidOverwrite(t)}
	if t.Create {
		in.Metadata = writerMetadata(t)
	}
	in.Headers = headersOf(t)
	out, err := repeat(ctx, u.s, func() (*sdk.PutObjectResult, error) {
		in.Body = bytes.NewReader(body)
		return u.s.client.PutObject(ctx, in)
	})
	if err == nil && out.ETag == nil {
		err = errForeign
	}
	return err
}

// CreateUpload implements transfer.Client.
func (u uploader) CreateUpload(ctx context.Context, t transfer.Target) (string, error) {
	out, err := send(ctx, u.s, u.s.client.InitiateMultipartUpload, &sdk.InitiateMultipartUploadRequest{Bucket: &u.s.c.Bucket, Key: &t.Key,
		ForbidOverwrite: forbidOverwrite(t), Metadata: writerMetadata(t), RequestCommon: sdk.RequestCommon{Headers: headersOf(t)}})
	if err != nil {
		return "", err
	}
	return sdk.ToString(out.UploadId), nil
}

// UploadPart implements transfer.Client.
func (u uploader) UploadPart(ctx context.Context, key, id string, n int, body []byte) (string, error) {
	out, err := repeat(ctx, u.s, func() (*sdk.UploadPartResult, error) {
		return u.s.client.UploadPart(ctx, &sdk.UploadPartRequest{Bucket: &u.s.c.Bucket, Key: &key, UploadId: &id, PartNumber: int32(n),
			Body: bytes.NewReader(body), ContentLength: new(int64(len(body)))})
	})
	if err != nil {
		return "", err
	}
	return sdk.ToString(out.ETag), nil
}

// CompleteUpload implements transfer.Client.
func (u uploader) CompleteUpload(ctx context.Context, t transfer.Target, id string, etags []string) error {
	parts := make([]sdk.UploadPart, len(etags))
	for i := range etags {
		parts[i] = sdk.UploadPart{PartNumber: int32(i + 1), ETag: &etags[i]}
	}
	_, err := send(ctx, u.s, u.s.client.CompleteMultipartUpload, &sdk.CompleteMultipartUploadRequest{Bucket: &u.s.c.Bucket, Key: &t.Key, UploadId: &id,
		CompleteMultipartUpload: &sdk.CompleteMultipartUpload{Parts: parts}, ForbidOverwrite: forbidOverwrite(t)})
	return err
}

// AbortUpload implements transfer.Client.
func (u uploader) AbortUpload(ctx context.Context, key, id string) error {
	_, err := send(ctx, u.s, u.s.client.AbortMultipartUpload, &sdk.AbortMultipartUploadRequest{Bucket: &u.s.c.Bucket, Key: &key, UploadId: &id})
	return err
}

// Uploads implements transfer.Client.
func (u uploader) Uploads(ctx context.Context, prefix string, do func(key, id string, created time.Time) error) error {
	p := u.s.client.NewListMultipartUploadsPaginator(&sdk.ListMultipartUploadsRequest{Bucket: &u.s.c.Bucket, Prefix: &prefix})
	for p.HasNext() {
		out, err := repeat(ctx, u.s, func() (*sdk.ListMultipartUploadsResult, error) { return p.NextPage(ctx) })
		if err != nil {
			return err
		}
		for _, o := range out.Uploads {
			if o.Initiated == nil {
				continue
			}
			if err := do(sdk.ToString(o.Key), sdk.ToString(o.UploadId), *o.Initiated); err != nil {
				return err
			}
		}
	}
	return nil
}

// Metadata implements transfer.Client.
func (u uploader) Metadata(ctx context.Context, key string) (transfer.Metadata, error) {
	out, err := send(ctx, u.s, u.s.client.HeadObject, &sdk.HeadObjectRequest{Bucket: &u.s.c.Bucket, Key: &key})
	switch {
	case statusOf(err) == http.StatusNotFound:
		return transfer.Metadata{}, storage.ErrNotExist
	case err != nil:
		return transfer.Metadata{}, err
	}
	headers := transfer.Headers{Type: out.Headers.Get("Content-Type"), Encoding: out.Headers.Get("Content-Encoding"),
		Language: out.Headers.Get("Content-Language"), Disposition: out.Headers.Get("Content-Disposition"), CacheControl: out.Headers.Get("Cache-Control")}
	return transfer.Metadata{Headers: headers}.WithUserDefined(out.Metadata), nil
}

// IsTaken implements transfer.Client.
func (uploader) IsTaken(err error) bool { return codeOf(err) == "FileAlreadyExists" }

// IsNoUpload implements transfer.Client.
func (uploader) IsNoUpload(err error) bool { return codeOf(err) == "NoSuchUpload" }
