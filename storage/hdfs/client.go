package hdfs

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/user"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/colinmarc/hdfs/v2"
	krb "github.com/jcmturner/gokrb5/v8/client"

	"seikan/engine/foundation/retry"
	"seikan/storage/interrupt"
	"seikan/storage/kerberos"
)

const (
	dialTimeout = 10 * time.Second
	ioTimeout   = time.Minute      // one read or write that makes no progress
	failover    = 20 * time.Second // how long to look for an active NameNode
	// spares is how often a single NameNode may cut the connection within five seconds. The library avoids an address for that time
	// after it was cut, so it gets the same one several times.
	spares = 5
)

func connect(c Config) (*hdfs.Client, error) {
	o := hdfs.ClientOptionsFromConf(c.Hadoop)
	o.Addresses = c.Addresses
	o.User = c.User
	o.KerberosClient = nil
	if len(c.Addresses) == 1 {
		o.Addresses = slices.Repeat(c.Addresses, spares)
	}
	o.NamenodeDialFunc = once(dial(true))
	o.DatanodeDialFunc = dial(false)
	if c.Principal != "" {
		k, err := login(c)
		if err != nil {
			return nil, err
		}
		o.KerberosClient = k
	} else if o.User == "" {
		u, err := user.Current()
		if err != nil {
			return nil, fmt.Errorf("find the user: %w", err)
		}
		o.User = u.Username
	}
	client, err := hdfs.NewClient(o)
	if err != nil {
		return nil, err
	}
	if _, err := client.ServerDefaults(); err != nil { // kept by the client; also the first real answer
		_ = client.Close()
		return nil, err
	}
	return client, nil
}

// loginError is an error of the Kerberos login, before the NameNode was called.
type loginError struct{ err error }

func (e *loginError) Error() string { return "Kerberos: " + e.err.Error() }

func (e *loginError) Unwrap() error { return e.err }

func login(c Config) (*krb.Client, error) {
	conf, err := kerberos.LoadConfig(c.Krb5)
	if err != nil {
		return nil, &loginError{err}
	}
	kt, err := kerberos.LoadKeytab(c.Keytab)
	if err != nil {
		return nil, &loginError{err}
	}
	name, realm, _ := strings.Cut(c.Principal, "@")
	k := krb.NewWithKeytab(name, realm, kt, conf, krb.DisablePAFXFAST(true))
	if err := k.Login(); err != nil {
		return nil, &loginError{err}
	}
	return k, nil
}

// dial returns a dialer whose connections have timeouts. After an error, it closes a connection to
// a NameNode, so that the client reconnects instead of taking a late response for the next one.
func dial(nameNode bool) func(context.Context, string, string) (net.Conn, error) {
	return func(ctx context.Context, _, address string) (net.Conn, error) {
		ctx, cancel := context.WithTimeout(ctx, dialTimeout)
		defer cancel()
		c, err := interrupt.Dial(ctx, address, ioTimeout)
		if err != nil {
			return nil, err
		}
		c.Fragile = nameNode
		return c, nil
	}
}

// once returns a dialer that does not try an address again in the next second after it could not be reached. The library uses it
// for one connection at a time.
func once(dial func(context.Context, string, string) (net.Conn, error)) func(context.Context, string, string) (net.Conn, error) {
	type failure struct {
		err error
		at  time.Time
	}
	failed := map[string]failure{}
	return func(ctx context.Context, network, address string) (net.Conn, error) {
		if f, ok := failed[address]; ok && time.Since(f.at) < time.Second {
			return nil, f.err
		}
		c, err := dial(ctx, network, address)
		delete(failed, address)
		if err != nil {
			failed[address] = failure{err, time.Now()}
		}
		return c, err
	}
}

// withFailover is interrupt.Call for an idempotent call. It repeats the call while no NameNode is active.
func withFailover[T any](ctx context.Context, f func() (T, error), late func(T)) (result T, _ error) {
	start := time.Now()
	policy := retry.Policy{
		First:       time.Second,
		Max:         time.Second,
		Retryable:   func(err error) bool { return connectionLost(err) && time.Since(start) <= failover },
		Interrupted: retry.ContextError,
	}
	err := policy.Do(ctx, func() (err error) {
		result, err = interrupt.Call(ctx, f, late)
		return err
	})
	return result, err
}

// connectionLost reports whether no active NameNode has responded.
func connectionLost(err error) bool {
	var refused hdfs.Error
	if errors.As(err, &refused) {
		return strings.HasSuffix(refused.Exception(), ".StandbyException")
	}
	if errors.Is(err, os.ErrNotExist) || errors.Is(err, os.ErrExist) || errors.Is(err, os.ErrPermission) || errors.Is(err, os.ErrInvalid) {
		return false
	}
	if errors.Is(err, syscall.ENOTDIR) || errors.Is(err, syscall.EISDIR) { // every syscall.Errno is a net.Error
		return false
	}
	var netErr net.Error // also a broken pipe
	text := err.Error()
	unanswered := strings.Contains(text, "no available namenodes") || strings.Contains(text, "invalid response from namenode")
	return errors.As(err, &netErr) || unanswered || strings.HasSuffix(text, "EOF") || strings.Contains(text, "closed network connection")
}
