package mongodb

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/event"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"
	"go.mongodb.org/mongo-driver/v2/mongo/readpref"
	"go.mongodb.org/mongo-driver/v2/mongo/writeconcern"
	"go.mongodb.org/mongo-driver/v2/x/mongo/driver"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/cause"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/connpool"
	"seikan/engine/plugin/endpoint"
	"seikan/engine/plugin/sshclient"
)

// address is a connection string in parts, which are still percent-encoded. net/url does not take several hosts.
type address struct{ scheme, login, hosts, path, parameters string }

func parseAddress(uri string) (a address, _ error) {
	a.scheme, uri, _ = strings.Cut(strings.TrimSpace(uri), "://")
	uri, a.parameters, _ = strings.Cut(uri, "?")
	a.hosts, a.path, _ = strings.Cut(uri, "/")
	if i := strings.LastIndexByte(a.hosts, '@'); i >= 0 {
		a.login, a.hosts = a.hosts[:i], a.hosts[i+1:]
	}
	switch _, err := url.PathUnescape(a.login + "/" + a.path); {
	case (a.scheme != "mongodb" && a.scheme != "mongodb+srv") || a.hosts == "":
		return a, errors.New("the URI must begin with mongodb:// or mongodb+srv:// and a host")
	case err != nil || strings.Contains(a.path+a.parameters, "@"): // the driver's error would quote a part of the password
		return a, errors.New("the characters % / ? and @ in a URI's password, names and parameters must be percent-encoded")
	}
	return a, nil
}

func (a address) String() string {
	return a.scheme + "://" + strings.TrimPrefix(a.login+"@", "@") + a.hosts + "/" + a.path + strings.TrimSuffix("?"+a.parameters, "?")
}

// credentials returns the decoded user and password.
func (a address) credentials() (user, password string) {
	user, password, _ = strings.Cut(a.login, ":")
	return unescape(user), unescape(password)
}

func unescape(part string) string {
	text, _ := url.PathUnescape(part) // parseAddress has checked it
	return text
}

// checkParameters refuses those with which the driver would use the node's own files or identity, or lose writes.
func (a address) checkParameters(job plugin.Job) error {
	all, err := url.ParseQuery(strings.ReplaceAll(a.parameters, ";", "&"))
	if err != nil {
		return errors.New("special characters in the parameters must be percent-encoded")
	}
	for key, values := range all {
		for _, value := range values {
			key = strings.ToLower(key)
			switch {
			case strings.HasSuffix(key, "file"):
				err = cmp.Or(err, job.Guard.Path("open", value))
			case key == "authmechanism" && !slices.Contains([]string{"SCRAM-SHA-1", "SCRAM-SHA-256", "MONGODB-X509", "PLAIN"}, strings.ToUpper(value)):
				return errors.New("authMechanism must be SCRAM-SHA-1, SCRAM-SHA-256, MONGODB-X509 or PLAIN")
			case key == "w" && strings.Trim(value, "+-0") == "":
				return errors.New("with w=0, the server does not report failed writes; remove it")
			}
		}
	}
	return err
}

// Server is a standalone server, a replica set or a sharded cluster.
type Server struct {
	Hosts    string // for messages
	Database string // of the URI, or ""
	uri      string
	tunnel   *sshclient.Tunnel
	pool     *connpool.Pool
}

// NewServer checks a URI, which comes from the option key, and adds the login of ConnectionOptions. It does not connect.
func NewServer(job plugin.Job, opts *option.Values, key, uri string) (*Server, error) {
	a, err := parseAddress(uri)
	if err = cmp.Or(err, a.checkParameters(job)); err != nil {
		return nil, opts.Problem(key, "", "%v", err)
	}
	escape := func(text string) string { return strings.ReplaceAll(url.QueryEscape(text), "+", "%20") }
	user, password := a.credentials()
	user = cmp.Or(opts.String("username"), user)
	password = cmp.Or(opts.String("password"), password)
	if user != "" {
		a.login = strings.TrimSuffix(escape(user)+":"+escape(password), ":")
	}
	tunnel, err := sshclient.ParseTunnel(opts, job.Guard)
	if err != nil {
		return nil, err
	}
	return &Server{Hosts: tunnel.Qualify(a.hosts), tunnel: tunnel, Database: unescape(a.path), uri: a.String(), pool: job.Connections}, nil
}

// Do calls f with a client, which the node's tasks share. Errors that a retry cannot fix are permanent.
func (s *Server) Do(ctx context.Context, f func(Client) error) error {
	lease, err := connpool.Open(ctx, s.pool, connpool.KeyOf(pluginName, append(s.tunnel.Identity(), s.uri)...), s.open)
	if err != nil {
		return classify(advice.AboutSetup(fmt.Errorf("connect to MongoDB at %s: %w", s.Hosts, err)))
	}
	defer lease.Close()
	return classify(f(lease.Resource))
}

func (s *Server) open(ctx context.Context) (Client, error) {
	o := options.Client().SetAppName("seikan").SetConnectTimeout(endpoint.ConnectTimeout).SetServerSelectionTimeout(endpoint.ConnectTimeout).
		SetWriteConcern(writeconcern.Majority()).SetReadPreference(readpref.Primary()).ApplyURI(s.uri)
	o.SetDialer(s.tunnel) // a nil tunnel dials directly
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	var down sync.Map
	o.SetServerMonitor(&event.ServerMonitor{ServerHeartbeatFailed: func(e *event.ServerHeartbeatFailedEvent) { // the driver would wait for its timeout
		host, _, _ := strings.Cut(e.ConnectionID, "[-")
		down.Store(strings.TrimSuffix(host, defaultPort), true)
		if !slices.ContainsFunc(o.Hosts, func(h string) bool {
			_, is := down.Load(strings.TrimSuffix(h, defaultPort))
			return !is
		}) {
			fail(e.Failure)
		}
	}})
	cancels := &canceler{reads: o.ReadPreference}
	c, err := mongo.Connect(o.SetMonitor(cancels.monitor()))
	if err != nil && !errors.As(err, new(*net.DNSError)) {
		err = retry.Permanent(err)
	}
	if err != nil {
		return Client{}, err
	}
	cancels.client.Store(c)
	if err := c.Ping(ctx, nil); err != nil {
		return Client{}, errors.Join(cmp.Or(context.Cause(ctx), err), Client{c, o}.Close())
	}
	return Client{c, o}, nil
}

const defaultPort = ":27017"

// Client is a connpool.Resource. The driver restores its connections by itself.
type Client struct {
	*mongo.Client
	options *options.ClientOptions
}

// Wake does nothing.
func (Client) Wake(context.Context) error { return nil }

// Rest does nothing.
func (Client) Rest(context.Context) error { return nil }

// Close disconnects.
func (c Client) Close() error {
	Release(c.Disconnect)
	return nil
}

// Release closes a cursor or a client without waiting long for a server that hangs.
func Release(closer func(context.Context) error) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	_ = closer(ctx) // the server ends idle sessions and their cursors
}

// Error codes of the server.
const (
	unauthorized         = 13
	authenticationFailed = 18
	namespaceNotFound    = 26
	namespaceExists      = 48
	duplicateKey         = 11000
)

// transientCodes are those of elections, shutdowns, network errors within a cluster, timeouts of locks and replication, and lost cursors.
var transientCodes = []int{6, 7, 24, 43, 63, 64, 89, 91, 94, 112, 133, 134, 136, 150, 175, 189, 202, 211, 234, 237, 262, 462, 9001, 10107, 11600, 11601, 11602, 13388, 13435, 13436}

// HasCode reports whether the server has answered with one of these error codes.
func HasCode(err error, codes ...int) bool {
	refusal, ok := errors.AsType[mongo.ServerError](err)
	return ok && slices.ContainsFunc(codes, refusal.HasErrorCode)
}

func classify(err error) error {
	if login, _ := errors.AsType[driver.Error](err); login.Code == authenticationFailed {
		return retry.Permanent(cause.LoginRejected.Mark(advice.AboutSetup(errors.New("authentication with MongoDB failed; " +
			"check the user and the password, and add authSource=admin to the URI if the user is defined there"))))
	}
	if HasCode(err, unauthorized) {
		return retry.Permanent(cause.PermissionDenied.Mark(denied(err)))
	}
	if mongo.IsNetworkError(err) {
		err = advice.AboutSetup(err)
	}
	refusal, refused := errors.AsType[mongo.ServerError](err)
	if refused && slices.ContainsFunc(refusal.ErrorCodes(), func(code int) bool { return code != 0 }) && !HasCode(err, transientCodes...) && !mongo.IsNetworkError(err) {
		return retry.Permanent(err)
	}
	return endpoint.Classify(err)
}

// Probe is the plugin.ConnectFunc of a server.
func (s *Server) Probe(ctx context.Context, search string) (found plugin.Connection, err error) {
	err = s.Do(ctx, func(c Client) error {
		var build struct{ Version string }
		if err := c.Database("admin").RunCommand(ctx, bson.M{"buildInfo": 1}).Decode(&build); err != nil {
			return err
		}
		selection := Selection{Database: s.Database}
		all, err := selection.List(ctx, c)
		var names []string
		for _, one := range all {
			if name := selection.nameOf(one.Path); plugin.MatchesSearch(name, search) {
				names = append(names, name)
			}
		}
		found.System = "MongoDB " + build.Version
		found.Option = "collection"
		found.List(names)
		return err
	})
	return found, err
}

// deniedError is a refusal for lack of a privilege.
type deniedError struct {
	*advice.Message
	cause error
}

func (e deniedError) Unwrap() error { return e.cause }

// denied types such a refusal. The server quotes the command, which may have keys or documents.
func denied(err error) error {
	const introduction = " to execute command "
	reason, command, found := strings.Cut(err.Error(), introduction)
	if !found {
		return advice.AboutSetup(err)
	}
	return deniedError{advice.New("%s%s", advice.Plain(reason+introduction), advice.Server(command)), err}
}
