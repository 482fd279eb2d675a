package redis

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"strconv"
	"strings"

	"github.com/gomodule/redigo/redis"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/cause"
	"seikan/engine/foundation/lazyregexp"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/endpoint"
)

// server is a single node or a cluster.
type server struct {
	seeds          []string
	user, password string
	db             int64
	cluster        bool // required, not only detected
	tls            *tls.Config
	warnings       plugin.WarnOnce
}

func newServer(job plugin.Job, opts *option.Values) (s *server, err error) {
	s = &server{seeds: slices.Clone(opts.List("nodes")), user: opts.String("user"), password: opts.String("auth"), db: opts.Int("db_num"), cluster: opts.String("mode") == "cluster"}
	if opts.Given("host") || s.seeds == nil {
		s.seeds = slices.Insert(s.seeds, 0, net.JoinHostPort(opts.String("host"), fmt.Sprint(opts.Int("port"))))
	}
	if opts.Bool("tls") {
		s.tls, err = endpoint.TLS(job, opts)
	}
	return s, err
}

func (s *server) String() string { return fmt.Sprintf("redis://%s/%d", s.seeds[0], s.db) }

// conn also exposes the socket, to which the sink writes encoded commands.
type conn struct {
	redis.Conn
	socket net.Conn
}

func (s *server) dial(ctx context.Context, addr string) (conn, error) {
	socket, err := endpoint.Dial(ctx, addr, s.tls)
	if err != nil {
		return conn{}, err
	}
	c := conn{redis.NewConn(socket, endpoint.RequestTimeout, endpoint.RequestTimeout), socket}
	if s.user != "" {
		_, err = c.Do("AUTH", s.user, s.password)
	} else if s.password != "" {
		_, err = c.Do("AUTH", s.password)
	}
	if err == nil && s.db != 0 && !s.cluster {
		_, err = c.Do("SELECT", s.db)
	}
	if err != nil {
		_ = c.Close()
	}
	return c, classify(addr, err)
}

// classify marks the error replies that a retry cannot fix.
func classify(addr string, err error) error {
	if err == nil {
		return nil
	}
	reply, isReply := errors.AsType[redis.Error](err)
	if isReply {
		err = advice.Server(err)
	}
	if match := deniedKey.FindStringSubmatch(string(reply)); match != nil {
		err = advice.Errorf("%s%s", advice.Plain(match[1]), advice.Value(match[2]))
	} else if aboutSetup.MatchString(string(reply)) {
		err = advice.AboutSetup(err)
	}
	if refusedLogin.MatchString(string(reply)) {
		err = cause.LoginRejected.Mark(err)
	}
	if strings.HasPrefix(string(reply), "NOPERM") {
		err = cause.PermissionDenied.Mark(err)
	}
	if strings.HasPrefix(string(reply), "ERR max number of clients") {
		err = retry.Full(err)
	}
	if strings.HasPrefix(string(reply), "DENIED") { // protected mode admits only the server's own host
		err = retry.HostRefused(addr, err)
	}
	if isReply && !transient.MatchString(string(reply)) {
		err = retry.Permanent(err)
	}
	return advice.Errorf("%s: %w", advice.Plain(addr), err)
}

var (
	// aboutSetup matches the replies about logins, privileges and the server's state. Only those that deniedKey matches quote a row.
	aboutSetup   = lazyregexp.New(`^(NOAUTH|WRONGPASS|NOPERM|READONLY|CLUSTERDOWN|MASTERDOWN|NOREPLICAS|LOADING|MISCONF|OOM|ERR max number)\b`)
	refusedLogin = lazyregexp.New(`^(NOAUTH|WRONGPASS|ERR invalid password|ERR (Client sent )?AUTH)\b`)
	deniedKey    = lazyregexp.New(`(?s)^(NOPERM .*? to access the )('.*)`)
)

var transient = lazyregexp.New(`^(MOVED|ASK|TRYAGAIN|CLUSTERDOWN|LOADING|BUSY|READONLY|MASTERDOWN|NOREPLICAS|OOM|ERR max number of clients)\b`)

const slotCount = 16384

// masters returns the address of the master of each hash slot.
func (s *server) masters(ctx context.Context) (bySlot []string, err error) {
	for _, addr := range s.seeds {
		if bySlot, err = s.askSlots(ctx, addr); err == nil || retry.IsPermanent(err) {
			break
		}
	}
	return bySlot, err
}

func (s *server) askSlots(ctx context.Context, addr string) ([]string, error) {
	c, err := s.dial(ctx, addr)
	if err != nil {
		return nil, err
	}
	defer c.Close()
	ranges, err := redis.Values(c.Do("CLUSTER", "SLOTS"))
	if retry.IsPermanent(classify(addr, err)) && !s.cluster && !strings.HasPrefix(err.Error(), "NOAUTH") {
		return slices.Repeat([]string{addr}, slotCount), nil
	}
	bySlot := make([]string, slotCount)
	asked, _, _ := net.SplitHostPort(addr)
	for _, r := range ranges {
		var first, last, port int
		var master []any
		var host string
		if err = cmp.Or(err, unpack(r, &first, &last, &master)); err == nil {
			err = unpack(master, &host, &port)
		}
		for slot, owner := max(first, 0), net.JoinHostPort(cmp.Or(host, asked), strconv.Itoa(port)); slot <= min(last, slotCount-1); slot++ {
			bySlot[slot] = owner
		}
	}
	if err == nil && slices.Contains(bySlot, "") {
		err = advice.Errorf("some slots of the cluster have no master")
	}
	return bySlot, classify(addr, err)
}

// unpack copies the first elements of an array reply.
func unpack(reply any, into ...any) error {
	values, err := redis.Values(reply, nil)
	if err == nil {
		_, err = redis.Scan(values, into...)
	}
	return err
}

// slot is the CRC-16/XMODEM of a key, or of its hash tag.
func slot(key []byte) int {
	if _, rest, _ := bytes.Cut(key, []byte("{")); bytes.IndexByte(rest, '}') > 0 {
		key = rest[:bytes.IndexByte(rest, '}')]
	}
	var crc uint16
	for _, b := range key {
		x := crc>>8 ^ uint16(b)
		x ^= x >> 4
		crc = crc<<8 ^ x<<12 ^ x<<5 ^ x
	}
	return int(crc % slotCount)
}

// cursor runs SCAN, or SSCAN or ZSCAN of a key, to its end.
func (c conn) cursor(command string, key, args []any, each func(found []string) error) error {
	for at := "0"; ; {
		var found []string
		var elements any
		reply, err := c.Do(command, slices.Concat(key, []any{at}, args)...)
		if err == nil {
			err = unpack(reply, &at, &elements)
		}
		if found, err = redis.Strings(elements, err); err == nil {
			err = each(found)
		}
		if err != nil || at == "0" {
			return err
		}
	}
}

// pipeline runs a command for each key.
func (c conn) pipeline(command string, keys []string, args ...any) ([]any, error) {
	if len(keys) == 0 {
		return nil, nil
	}
	for _, key := range keys {
		if err := c.Send(command, append([]any{key}, args...)...); err != nil {
			return nil, err
		}
	}
	return redis.Values(c.Do(""))
}

// eachMaster calls visit with a connection to each master.
func (s *server) eachMaster(ctx context.Context, visit func(conn) error) error {
	before, err := s.masters(ctx)
	if err != nil {
		return err
	}
	for _, addr := range slices.Compact(slices.Sorted(slices.Values(before))) {
		c, err := s.dial(ctx, addr)
		if err != nil {
			return err
		}
		err = classify(addr, visit(c))
		_ = c.Close()
		if err != nil {
			return err
		}
	}
	after, err := s.masters(ctx)
	if err == nil && !slices.Equal(before, after) {
		return advice.Errorf("slots have moved during the scan, so keys may have been missed")
	}
	return err
}

var errEnough = errors.New("the sample is complete")

// connect lists the prefixes of the first keys as patterns.
func connect(ctx context.Context, job plugin.Job, opts *option.Values, search string) (plugin.Connection, error) {
	found := plugin.Connection{System: "Redis"}
	patterns := map[string]bool{}
	scanned := 0
	s, err := newServer(job, opts)
	if err != nil {
		return found, err
	}
	err = s.eachMaster(ctx, func(c conn) error {
		return c.cursor("SCAN", nil, []any{"COUNT", 1000}, func(keys []string) error {
			for _, key := range keys {
				if prefix, _, cut := strings.Cut(key, ":"); cut {
					key = prefix + ":*"
				}
				if plugin.MatchesSearch(key, search) {
					patterns[key] = true
				}
			}
			scanned += len(keys)
			if scanned > 100_000 {
				return errEnough
			}
			return nil
		})
	})
	found.List(slices.Collect(maps.Keys(patterns)))
	if errors.Is(err, errEnough) {
		found.More, err = true, nil
	}
	return found, err
}
