package s3

import (
	"context"
	"errors"
	"net/http"

	awsretry "github.com/aws/aws-sdk-go-v2/aws/retry"
	"github.com/aws/smithy-go/middleware"
	smithyhttp "github.com/aws/smithy-go/transport/http"

	"seikan/engine/foundation/cloud/amazon"
	"seikan/engine/foundation/retry"
	"seikan/storage/transfer"
)

// addRetries puts the rule of all stores around the SDK's own attempts, which only correct a request; see correcting.
func (s *Store) addRetries(stack *middleware.Stack) error {
	return stack.Finalize.Add(middleware.FinalizeMiddlewareFunc("StoreRetry", s.send), middleware.Before)
}

func (s *Store) send(
	ctx context.Context, in middleware.FinalizeInput, next middleware.FinalizeHandler,
) (out middleware.FinalizeOutput, metadata middleware.Metadata, err error) {
	request := in.Request.(*smithyhttp.Request)
	attempt := func() (err error) {
		if err := request.RewindStream(); err != nil {
			return err
		}
		out, metadata, err = next.HandleFinalize(ctx, middleware.FinalizeInput{Request: request.Clone()})
		return markTransient(err)
	}
	tried := s.bucketRegion()
	err = s.retrier.Do(ctx, attempt)
	if s.followRegion(ctx, tried, err) {
		err = s.retrier.Do(ctx, attempt)
	}
	return out, metadata, err
}

// markTransient adds what the status of an error does not tell.
func markTransient(err error) error {
	if err == nil {
		return nil
	}
	code := codeOf(err)
	_, timedOut := awsretry.DefaultRetryableErrorCodes[code]
	_, throttled := awsretry.DefaultThrottleErrorCodes[code]
	loginIsBusy := errors.As(err, new(*amazon.Error)) && !retry.IsPermanent(err)
	if timedOut || throttled || loginIsBusy || code == "OperationAborted" {
		err = transfer.Transient(err)
	}
	return transfer.WithRetryAfter(err, headerOf(err))
}

// headerOf returns the header of an error response, or nil.
func headerOf(err error) http.Header {
	if failed, ok := errors.AsType[*smithyhttp.ResponseError](err); ok {
		return failed.Response.Header
	}
	return nil
}
