package config

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"seikan/engine/jobfile/conf"
)

// Member is an entry of a member list.
type Member struct {
	Host string // name or address, without brackets
	Port int    // 0 if none is given
	Pos  conf.Pos
}

// String is the member as it appears in a list.
func (m Member) String() string {
	if m.Port == 0 {
		return m.Host
	}
	return net.JoinHostPort(m.Host, strconv.Itoa(m.Port))
}

// ParseMember reads host, host:port, [ip6]:port or a bare IPv6 address.
func ParseMember(s string) (Member, error) {
	s = strings.TrimSpace(s)
	host, port := s, ""
	if _, err := netip.ParseAddr(s); err != nil && strings.ContainsAny(s, ":[]") {
		switch {
		case strings.HasPrefix(s, "[") && strings.HasSuffix(s, "]"):
			host = s[1 : len(s)-1]
		default:
			if host, port, err = net.SplitHostPort(s); err != nil {
				return Member{}, fmt.Errorf("%q: expected host, host:port or [ipv6]:port", s)
			}
		}
		if strings.ContainsAny(s, "[]") || strings.Contains(host, ":") {
			if _, err := netip.ParseAddr(host); err != nil {
				return Member{}, fmt.Errorf("%q is not an IPv6 address", host)
			}
		}
	}
	if host == "" || len(host) > 253 || strings.ContainsAny(host, " \t\r\n/@,\\\x00") {
		return Member{}, fmt.Errorf("%q has no valid host", s)
	}
	m := Member{Host: host}
	if port != "" || (strings.HasSuffix(s, ":") && host != s) {
		n, err := strconv.Atoi(port)
		if err != nil || n < 1 || n > 65535 {
			return Member{}, fmt.Errorf("%q is not a port between 1 and 65535", port)
		}
		m.Port = n
	}
	return m, nil
}

const maxMembers = 1000

// parseMembers reads entries, which may contain several members separated by commas, and IPv4 ranges such
// as 10.0.0.1-5.
func parseMembers(entries []string, at func(i int) conf.Pos, ps *conf.Diagnostics) []Member {
	var out []Member
	for i, entry := range entries {
		for part := range strings.SplitSeq(entry, ",") {
			if strings.TrimSpace(part) == "" {
				continue
			}
			for _, host := range expandRange(strings.TrimSpace(part)) {
				if len(out) >= maxMembers {
					ps.Add(conf.Diagnostic{Code: codeMember, Pos: at(i), Message: "the member list is too long", Label: fmt.Sprintf("at most %d members", maxMembers)})
					return out
				}
				m, err := ParseMember(host)
				if err != nil {
					ps.Add(conf.Diagnostic{Code: codeMember, Pos: at(i), Message: "member list: " + err.Error()})
					continue
				}
				m.Pos = at(i)
				if !slices.ContainsFunc(out, func(o Member) bool { return o.Host == m.Host && o.Port == m.Port }) {
					out = append(out, m)
				}
			}
		}
	}
	return out
}

// expandRange returns the addresses of a range such as 10.0.0.1-5:5801.
func expandRange(s string) []string {
	host, port, hasPort := strings.Cut(s, ":")
	i := strings.LastIndex(host, ".")
	dash := strings.LastIndex(host, "-")
	if i < 0 || dash < i || strings.Trim(host, "0123456789.-") != "" {
		return []string{s}
	}
	low, err1 := strconv.ParseUint(host[i+1:dash], 10, 8)
	high, err2 := strconv.ParseUint(host[dash+1:], 10, 8)
	if err1 != nil || err2 != nil || low > high {
		return []string{s}
	}
	var out []string
	for n := low; n <= high; n++ {
		a := host[:i+1] + strconv.FormatUint(n, 10)
		if hasPort {
			a += ":" + port
		}
		out = append(out, a)
	}
	return out
}

// Resolver looks up the addresses of a name; *net.Resolver is one.
type Resolver interface {
	LookupHost(ctx context.Context, host string) ([]string, error)
}

// Peer is a member with the current addresses of its host.
type Peer struct {
	Member Member
	Addrs  []netip.Addr // sorted
	Err    error        // if there are none
}

// Resolve looks up the addresses of all members. A peer whose name cannot be resolved has an Err.
func Resolve(ctx context.Context, r Resolver, members []Member) []Peer {
	out := make([]Peer, len(members))
	for i, m := range members {
		out[i].Member = m
		if a, err := netip.ParseAddr(m.Host); err == nil {
			out[i].Addrs = []netip.Addr{a.Unmap()}
			continue
		}
		names, err := r.LookupHost(ctx, m.Host)
		for _, n := range names {
			if a, err := netip.ParseAddr(n); err == nil {
				out[i].Addrs = append(out[i].Addrs, a.Unmap())
			}
		}
		slices.SortFunc(out[i].Addrs, netip.Addr.Compare)
		out[i].Addrs = slices.Compact(out[i].Addrs)
		if len(out[i].Addrs) == 0 {
			if err == nil {
				err = errors.New("the name has no address")
			}
			out[i].Err = fmt.Errorf("resolve member %s: %w", m, err)
		}
	}
	return out
}

// Candidates returns the addresses at which the peer may listen: with its port or, if the list has none,
// with tries ports from base on.
func (p Peer) Candidates(base, tries int) []netip.AddrPort {
	if p.Member.Port != 0 {
		base, tries = p.Member.Port, 1
	}
	var out []netip.AddrPort
	for port := base; port < base+max(1, tries) && port <= 65535; port++ {
		for _, a := range p.Addrs {
			out = append(out, netip.AddrPortFrom(a, uint16(port)))
		}
	}
	return out
}

// OnlyThisHost reports whether all peers are on this host; local are the addresses of its interfaces.
func OnlyThisHost(peers []Peer, local []netip.Addr) bool {
	for _, p := range peers {
		if len(p.Addrs) == 0 {
			return false
		}
		for _, a := range p.Addrs {
			if !a.IsLoopback() && !slices.Contains(local, a) {
				return false
			}
		}
	}
	return true
}

// OnlyLoopback reports whether the member list has only loopback addresses and localhost, as installed.
func (n Network) OnlyLoopback() bool {
	for _, m := range n.Members {
		a, err := netip.ParseAddr(m.Host)
		name, _, _ := strings.Cut(m.Host, ".") // localhost.localdomain
		if !strings.EqualFold(name, "localhost") && (err != nil || !a.IsLoopback()) {
			return false
		}
	}
	return true
}

// Listen returns the address to listen on: BindAddress, the first address of local that matches Interfaces,
// loopback if OnlyLoopback and there is no PublicAddress, or "" for all addresses. A name in the member list is one that
// other hosts know this one by, even if it is the only entry: nodes there may have the cluster key, and the name may later
// stand for more hosts.
func (n Network) Listen(local []netip.Addr) (string, error) {
	if n.BindAddress != "" {
		return n.BindAddress, nil
	}
	for _, pattern := range n.Interfaces {
		for _, a := range local {
			if matchInterface(pattern, a.String()) {
				return a.String(), nil
			}
		}
	}
	switch {
	case len(n.Interfaces) > 0:
		return "", fmt.Errorf("no address of this host matches hazelcast.network.interfaces: %s", strings.Join(n.Interfaces, ", "))
	case n.OnlyLoopback() && n.PublicAddress == "":
		return "127.0.0.1", nil
	}
	return "", nil
}

// Single returns a note if the member list has no other host, which onlyThisHost says: it tells how others can join.
func (n Network) Single(onlyThisHost bool) (conf.Diagnostic, bool) {
	p := conf.Diagnostic{Code: codeMember, Warning: true}
	bound, err := netip.ParseAddr(n.BindAddress)
	switch {
	case !onlyThisHost || (err == nil && bound.IsLoopback()):
		return p, false
	case !n.OnlyLoopback():
		p.Message = "the member list has only this node: others need the cluster key to join"
		p.Help = "to form a cluster, copy seikan-cluster.key to the configuration directories of the other nodes, or list every node here and restart this one"
	case n.BindAddress != "" || len(n.Interfaces) > 0 || n.PublicAddress != "":
		return p, false
	default:
		p.Message = "other hosts cannot reach this node: it listens on 127.0.0.1 only, because its member list has only localhost"
		p.Help = "to form a cluster, list every node in hazelcast.network.join.tcp-ip.member-list, on each of them; or set seatunnel.seikan.bind-address to 0.0.0.0 for all addresses"
	}
	if len(n.Members) > 0 {
		p.Pos = n.Members[0].Pos
	}
	return p, true
}

// Pair returns a warning if the member list has two nodes: they have one vote between them.
func (n Network) Pair() (conf.Diagnostic, bool) {
	if len(n.Members) != 2 {
		return conf.Diagnostic{}, false
	}
	return conf.Diagnostic{Code: codeMember, Pos: n.Members[0].Pos, Warning: true, Message: "a cluster of two nodes has only one voter: if that node is lost, all jobs stop",
		Help: "add a third, small voter: run `seikan setup --witness` on another host, and list all three on every node"}, true
}

func matchInterface(pattern, addr string) bool {
	pp, aa := strings.Split(pattern, "."), strings.Split(addr, ".")
	if len(pp) != 4 || len(aa) != 4 {
		return pattern == addr
	}
	for i := range pp {
		low, high, isRange := strings.Cut(pp[i], "-")
		l, err1 := strconv.Atoi(low)
		h, err2 := strconv.Atoi(high)
		n, err3 := strconv.Atoi(aa[i])
		if pp[i] != "*" && pp[i] != aa[i] && (!isRange || err1 != nil || err2 != nil || err3 != nil || n < l || n > h) {
			return false
		}
	}
	return true
}
