package s3

import (
	"cmp"
	"context"
	"slices"

	"github.com/aws/aws-sdk-go-v2/aws"
	awss3 "github.com/aws/aws-sdk-go-v2/service/s3"

	"seikan/engine/foundation/cloud/amazon"
	"seikan/storage/transfer"
)

// Login returns where the credentials come from, unless Identity is set.
func (c Config) Login() amazon.Login {
	return amazon.Login{Access: c.Access, Secret: c.Secret, Token: c.Token, Sources: c.Providers, Profile: c.Profile,
		Role: c.Role, ExternalID: c.ExternalID, Region: region(c), OfAdmin: c.OfAdmin, OfStore: true}
}

// identityOf returns nil for anonymous requests.
func identityOf(c Config) (*amazon.Identity, error) {
	switch {
	case slices.Contains(c.Providers, sourceAnonymous):
		return nil, nil
	case c.Identity != nil:
		return c.Identity, nil
	}
	return amazon.New(c.Login())
}

// sign lets the client ask the identity at each attempt of a request.
func (s *Store) sign(o *awss3.Options) {
	if s.identity == nil {
		o.Credentials = aws.AnonymousCredentials{}
		return
	}
	endpoint := cmp.Or(s.c.Endpoint, "https://s3."+o.Region+".amazonaws.com")
	o.Credentials = aws.CredentialsProviderFunc(func(ctx context.Context) (aws.Credentials, error) {
		return s.identity.Credentials(ctx, endpoint)
	})
}

// staleCodes are the answers to expired credentials.
var staleCodes = []string{"ExpiredToken", "InvalidToken", "InvalidTokenId", "TokenRefreshRequired", "InvalidAccessKeyId"}

// correcting leaves to the SDK only the attempts that correct a request: after a wrong clock, or with new credentials if the old ones
// have expired earlier than announced.
type correcting struct {
	aws.Retryer
	identity *amazon.Identity // nil for anonymous requests
}

// IsErrorRetryable implements aws.Retryer.
func (c correcting) IsErrorRetryable(err error) bool {
	code := codeOf(err)
	mayBeStale := slices.Contains(staleCodes, code) || code == "BadRequest" // the response to a HEAD has only a status
	if mayBeStale && c.identity != nil && c.identity.Expire() {
		return true
	}
	return transfer.Unreachable(err) == "" && !transfer.IsTransient(markTransient(err)) && c.Retryer.IsErrorRetryable(err)
}
