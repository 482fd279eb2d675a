// Package amazon provides the credentials for S3, Iceberg catalogs, MSK and RDS, within the policy of the node.
//
// Start with New. Ask Identity.Credentials at every request or connect, and never keep the result.
package amazon

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/aws/aws-sdk-go-v2/aws"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/cloud"
	"seikan/engine/foundation/retry"
)

// Login says where credentials come from. The zero Login is the machine's default chain.
type Login struct {
	Access, Secret, Token string
	Sources               []string // From constants, tried in order; if empty, the keys, the profile or the default chain
	Profile               string
	Role, ExternalID      string // assumed with the credentials of the sources
	Region                string // for STS, unless the machine has one
	OfAdmin               bool   // the node's configuration has the login, so no policy limits it
	// OfStore is set for an S3 store. Releases up to 0.3.0 signed for any store, so a node with the basic chain still does.
	OfStore bool
}

// isBasic reports whether a login names no profile, role or web identity.
func (l Login) isBasic() bool {
	return l.Profile == "" && l.Role == "" && !slices.Contains(l.Sources, FromProfile) && !slices.Contains(l.Sources, FromWebIdentity)
}

// Identity is one source of credentials. It is safe for concurrent use.
type Identity struct {
	cache  *cache
	policy cloud.Policy // for the endpoints
}

// New checks a login against the policy. It reads no file and sends no request.
func New(l Login) (*Identity, error) {
	policy := cloud.Current()
	l.Sources = l.sources(policy)
	limits := policy
	if l.OfAdmin || slices.Equal(l.Sources, []string{FromKeys}) {
		limits = cloud.Policy{}
	}
	if err := l.check(limits); err != nil {
		return nil, err
	}
	if l.OfStore && l.isBasic() && policy.AWSBasicChain {
		limits = cloud.Policy{}
	}
	return &Identity{cache: sharedCache(l), policy: limits}, nil
}

func (l Login) sources(policy cloud.Policy) []string {
	switch {
	case len(l.Sources) > 0:
		return l.Sources
	case l.Access != "":
		return []string{FromKeys}
	case l.Profile != "":
		return []string{FromProfile}
	case policy.AWSBasicChain:
		return []string{FromEnvironment, FromContainer, FromInstance}
	}
	return []string{fromSDK}
}

func (l Login) check(policy cloud.Policy) error {
	if policy.OnNode && policy.AWSBasicChain && slices.Contains(l.Sources, FromWebIdentity) {
		return retry.Permanent(advice.Errorf("jobs on this node may not use its web identity; an admin can set %s to sdk",
			advice.Plain(cloud.Section+"aws.chain")))
	}
	if slices.Contains(l.Sources, FromProfile) {
		return cmp.Or(policy.CheckProfile(l.profile()), policy.CheckRole(l.Role))
	}
	return policy.CheckRole(l.Role)
}

// Vended returns an identity whose credentials another service hands out. renew is called before they expire, and after Expire.
// The credentials may go only where those of the recipient may, which is nil if the job has logged in by other means.
func Vended(recipient *Identity, name string, first aws.Credentials, renew func(context.Context) (aws.Credentials, error)) *Identity {
	c := newCache(func(ctx context.Context) (grant, error) {
		next, err := renew(ctx)
		if err != nil {
			err = fmt.Errorf("%s: %w", name, err)
		}
		return grant{Credentials: next, name: name}, err
	})
	c.keep(grant{Credentials: first, name: name})
	if recipient != nil {
		return &Identity{cache: c, policy: recipient.policy}
	}
	return &Identity{cache: c}
}

// Credentials returns current credentials for a URL or host:port, and reports their use. Unless ctx has ended, an error has an
// *Error in its chain.
func (i *Identity) Credentials(ctx context.Context, endpoint string) (aws.Credentials, error) {
	g, err := i.cache.get(ctx)
	if err != nil {
		return aws.Credentials{}, err
	}
	if !g.ofJob {
		if err := i.policy.CheckEndpoint(endpoint, isService); err != nil {
			return aws.Credentials{}, retry.Permanent(&Error{message: advice.Of(err), Refused: true})
		}
	}
	cloud.Report(ctx, g.name)
	return g.Credentials, nil
}

// Name describes the credentials that were used last, such as "the AWS profile reports". It has no secret.
func (i *Identity) Name() string { return cmp.Or(i.cache.last().name, "the AWS identity") }

// HasConfiguredKeys reports whether the credentials that were used last are the keys of the Login.
func (i *Identity) HasConfiguredKeys() bool { return i.cache.last().name == nameOfKeys }

// Expire is for credentials that a server has rejected. It reports whether the next ones may be others.
func (i *Identity) Expire() bool { return i.cache.expire() }

// Error means that there are no credentials for a request. It hides the errors of the sources from errors.As, because the 404 of a
// metadata service must never be taken for a missing object.
type Error struct {
	Refused bool // by the policy
	message *advice.Message
}

// Error implements error.
func (e *Error) Error() string { return e.message.Error() }

// Parts implements advice.Structured.
func (e *Error) Parts() *advice.Message { return e.message }

// IsAboutSetup implements advice.SetupError.
func (*Error) IsAboutSetup() bool { return true }

// RetryableError keeps the SDK from repeating a request: the sources have had their own retries.
func (*Error) RetryableError() bool { return false }
