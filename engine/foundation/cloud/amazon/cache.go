package amazon

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"net/http"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	awsretry "github.com/aws/aws-sdk-go-v2/aws/retry"
	"github.com/aws/smithy-go"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
)

const (
	// renewBefore is how long before their expiry credentials are renewed. Those without an expiry are read again at this interval,
	// because files are rotated.
	renewBefore = 5 * time.Minute
	// quietPeriod follows a failure, so that a series of requests waits for a dead source only once.
	quietPeriod = time.Second
	// fetchTimeout limits one round through the sources.
	fetchTimeout = time.Minute
	// maxShared limits the number of logins whose credentials are shared.
	maxShared = 256
)

// grant is a set of credentials with its origin.
type grant struct {
	aws.Credentials
	name  string
	ofJob bool // the job's keys, or a role that they have assumed
	fixed bool // the source never has others
}

// cache renews credentials early. Unlike the SDK's cache, it keeps using valid ones while their source is down.
type cache struct {
	fetch func(context.Context) (grant, error)

	mu       sync.Mutex
	held     grant
	failure  error // of the last fetch
	renewAt  time.Time
	fetching chan struct{} // closed when the running fetch ends; nil without one
}

func newCache(fetch func(context.Context) (grant, error)) *cache { return &cache{fetch: fetch} }

var shared struct {
	sync.Mutex
	caches map[[sha256.Size]byte]*cache
}

// sharedCache returns the same cache for equal logins, so that a thousand tables need one session.
func sharedCache(l Login) *cache {
	key := sha256.Sum256(fmt.Appendf(nil, "%#v %q", l, os.Environ()))
	shared.Lock()
	defer shared.Unlock()
	if c := shared.caches[key]; c != nil {
		return c
	}
	if shared.caches == nil || len(shared.caches) == maxShared {
		shared.caches = map[[sha256.Size]byte]*cache{}
	}
	c := newCache(l.fetch)
	shared.caches[key] = c
	return c
}

func (c *cache) get(ctx context.Context) (grant, error) {
	if done := c.renewIfDue(); done != nil {
		select {
		case <-done:
		case <-ctx.Done():
			return grant{}, fmt.Errorf("waiting for AWS credentials: %w", ctx.Err())
		}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.failure != nil && !c.isValid() {
		return grant{}, c.failure
	}
	return c.held, nil
}

// isValid reports whether the credentials are known to last for another request.
func (c *cache) isValid() bool {
	const margin = 30 * time.Second
	return c.held.CanExpire && time.Until(c.held.Expires) > margin
}

// renewIfDue returns the channel of a fetch that the caller must wait for, or nil.
func (c *cache) renewIfDue() <-chan struct{} {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.fetching == nil && !time.Now().Before(c.renewAt) {
		c.fetching = make(chan struct{})
		go c.renew()
	}
	if c.isValid() {
		return nil
	}
	return c.fetching
}

// renew has its own context, because the requests of several jobs may wait for it.
func (c *cache) renew() {
	ctx, cancel := context.WithTimeout(context.Background(), fetchTimeout)
	defer cancel()
	g, err := c.fetch(ctx)
	c.mu.Lock()
	defer c.mu.Unlock()
	close(c.fetching)
	c.fetching = nil
	if err == nil {
		c.keep(g)
		return
	}
	c.renewAt = time.Now().Add(quietPeriod)
	c.failure = &Error{message: advice.New("no credentials found: %s", advice.Plain(err.Error()))}
	mayRecover := c.held.HasKeys() || isOutage(err)
	if !mayRecover {
		c.failure = retry.Permanent(c.failure)
		c.renewAt = time.Now().Add(5 * quietPeriod) // the cleanup of the failed job must not wait again
	}
}

// isOutage reports whether a source is busy or out of reach. A silent metadata service means that the machine is not an instance.
func isOutage(err error) bool {
	if several, ok := err.(interface{ Unwrap() []error }); ok {
		return slices.ContainsFunc(several.Unwrap(), isOutage)
	}
	var answer interface{ HTTPStatusCode() int }
	if errors.As(err, &answer) {
		if status := answer.HTTPStatusCode(); status == http.StatusTooManyRequests || status >= http.StatusInternalServerError {
			return true
		}
	}
	if isOfMetadataService(err) {
		return false
	}
	if answer == nil && errors.As(err, new(*smithy.DeserializationError)) { // the SDK drops the status of a container's malformed answer
		return true
	}
	return errors.Is(err, context.DeadlineExceeded) || awsretry.IsErrorRetryables(awsretry.DefaultRetryables).IsErrorRetryable(err).Bool()
}

func isOfMetadataService(err error) bool {
	operation, ok := errors.AsType[*smithy.OperationError](err)
	if !ok {
		return false
	}
	return operation.ServiceID == "ec2imds" || isOfMetadataService(operation.Err)
}

func (c *cache) keep(g grant) {
	c.held, c.failure = g, nil
	c.renewAt = time.Now().Add(renewBefore)
	if g.CanExpire {
		c.renewAt = g.Expires.Add(-min(renewBefore, time.Until(g.Expires)/2))
	}
}

func (c *cache) last() grant {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.held
}

func (c *cache) expire() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.held.fixed {
		return false
	}
	c.renewAt, c.held.Expires = time.Time{}, time.Time{}
	return true
}
