package s3

import (
	"context"
	"net/http"
	"slices"

	"github.com/aws/aws-sdk-go-v2/aws"
	awss3 "github.com/aws/aws-sdk-go-v2/service/s3"
	endpoints "github.com/aws/smithy-go/endpoints"
	"github.com/aws/smithy-go/middleware"

	"seikan/engine/foundation/lazyregexp"
)

const regionHeader = "X-Amz-Bucket-Region"

var (
	regionName = lazyregexp.New(`^[a-z0-9][a-z0-9-]{0,39}$`)
	// publicEndpoint matches Amazon's global and regional endpoints, but no private one.
	publicEndpoint = lazyregexp.New(`^(https?://s3(?:\.dualstack)?)(?:[.-][a-z]{2}(?:-[a-z]+)+-[0-9]+)?(\.amazonaws\.com(?:\.cn)?)$`)
	// wrongRegionCodes are the answers to a request for another region. Those to a HEAD have only a status.
	wrongRegionCodes = []string{"PermanentRedirect", "TemporaryRedirect", "AuthorizationHeaderMalformed",
		"IllegalLocationConstraintException", "BadRequest"}
)

// bucketRegion returns the region that the server has named, or else the configured one.
func (s *Store) bucketRegion() string {
	if followed := s.followed.Load(); followed != nil {
		return *followed
	}
	return s.region
}

// followRegion reports whether a request has failed because the bucket is not in the region tried. Later requests use the right one.
func (s *Store) followRegion(ctx context.Context, tried string, err error) bool {
	mayBeElsewhere := statusOf(err) == http.StatusMovedPermanently || slices.Contains(wrongRegionCodes, codeOf(err))
	if !mayBeElsewhere || s.c.dialect != nil {
		return false
	}
	named := headerOf(err).Get(regionHeader)
	if named == "" && middleware.GetOperationName(ctx) != "HeadBucket" {
		out, err := s.client.HeadBucket(ctx, &awss3.HeadBucketInput{Bucket: &s.c.Bucket})
		named = headerOf(err).Get(regionHeader) // even a refusal has it
		if err == nil {
			named = aws.ToString(out.BucketRegion)
		}
	}
	if named != tried && regionName.MatchString(named) {
		s.followed.Store(&named)
	}
	return s.bucketRegion() != tried
}

// regionalResolver addresses and signs requests for the bucket's region. An endpoint that is not a public one of Amazon stays.
type regionalResolver struct {
	awss3.EndpointResolverV2
	s *Store
}

// ResolveEndpoint implements the SDK's EndpointResolverV2.
func (r regionalResolver) ResolveEndpoint(ctx context.Context, in awss3.EndpointParameters) (endpoints.Endpoint, error) {
	if followed := r.s.followed.Load(); followed != nil {
		in.Region = followed
		if parts := publicEndpoint.FindStringSubmatch(r.s.c.Endpoint); parts != nil {
			in.Endpoint = new(parts[1] + "." + *followed + parts[2])
		}
	}
	return r.EndpointResolverV2.ResolveEndpoint(ctx, in)
}
