package oss

import (
	"context"
	"errors"
	"io"

	sdk "github.com/aliyun/alibabacloud-oss-go-sdk-v2/oss"
	ossretry "github.com/aliyun/alibabacloud-oss-go-sdk-v2/oss/retry"

	"seikan/storage/transfer"
)

// operation is a method of the SDK's client.
type operation[In, Out any] func(context.Context, In, ...func(*sdk.Options)) (Out, error)

// send repeats a request without a body of bytes by the rule of all stores.
func send[In, Out any](ctx context.Context, s *Store, call operation[In, Out], in In) (Out, error) {
	return repeat(ctx, s, func() (Out, error) { return call(ctx, in) })
}

// repeat is send for a request that each attempt must build again.
func repeat[Out any](ctx context.Context, s *Store, attempt func() (Out, error)) (Out, error) {
	return transfer.Call(ctx, &s.retrier, func() (Out, error) {
		out, err := attempt()
		return out, withStatus(err)
	})
}

// withStatus makes the status of an error response known to package transfer.
func withStatus(err error) error {
	if errors.As(err, new(*sdk.DeserializationError)) && errors.Is(err, io.EOF) { // a complete body without any XML
		return errForeign
	}
	refused, ok := errors.AsType[*sdk.ServiceError](err)
	if !ok {
		return err
	}
	err = &apiError{refused}
	if refused.Code == "RequestTimeout" { // with status 400
		err = transfer.Transient(err)
	}
	return transfer.WithRetryAfter(err, refused.Headers)
}

// correcting leaves to the SDK only the attempts that correct a request, as after a wrong clock or checksum.
type correcting struct{ ossretry.Retryer }

// IsErrorRetryable implements the SDK's Retryer.
func (c correcting) IsErrorRetryable(err error) bool {
	return !transfer.IsTransient(withStatus(err)) && c.Retryer.IsErrorRetryable(err)
}
