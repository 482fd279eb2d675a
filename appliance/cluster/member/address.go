package member

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"
)

// Host describes the addresses of this machine.
type Host struct {
	// Addrs are the addresses at which other nodes may reach this one, the most likely first.
	Addrs []netip.Addr
	// Loopback is true if the node also listens on loopback, so that a name that resolves to a loopback address
	// can be its own.
	Loopback bool
}

// InterfaceAddrs returns the addresses of this machine that other nodes may reach, IPv4 first.
func InterfaceAddrs() ([]netip.Addr, error) {
	all, err := net.InterfaceAddrs()
	if err != nil {
		return nil, err
	}
	var out []netip.Addr
	for _, a := range all {
		p, err := netip.ParsePrefix(a.String())
		if err == nil && p.Addr().IsGlobalUnicast() {
			out = append(out, p.Addr().Unmap())
		}
	}
	slices.SortStableFunc(out, func(a, b netip.Addr) int { return a.BitLen() - b.BitLen() })
	return out, nil
}

// Toward moves the address to the front from which this machine connects to one of the others, because the
// machines may have only that network in common. It sends no packets.
func Toward(others, own []netip.Addr) []netip.Addr {
	return toward(others, own, func(to netip.Addr) netip.Addr {
		c, err := net.Dial("udp", netip.AddrPortFrom(to, 9).String())
		if err != nil {
			return netip.Addr{}
		}
		defer c.Close()
		return c.LocalAddr().(*net.UDPAddr).AddrPort().Addr().Unmap()
	})
}

func toward(others, own []netip.Addr, source func(to netip.Addr) netip.Addr) []netip.Addr {
	for _, to := range others {
		if to.IsLoopback() {
			continue
		}
		if from := source(to); slices.Contains(own, from) {
			return append([]netip.Addr{from}, slices.DeleteFunc(slices.Clone(own), func(a netip.Addr) bool { return a == from })...)
		}
	}
	return own
}

func loopbackName(host string) bool {
	a, err := netip.ParseAddr(host)
	return strings.EqualFold(host, "localhost") || (err == nil && a.Unmap().IsLoopback())
}

// split splits an entry of a member list into host and port. port is the default.
func split(entry string, port int) (host, number string) {
	entry = strings.TrimSpace(entry)
	if host, number, err := net.SplitHostPort(entry); err == nil {
		return host, number
	}
	return strings.Trim(entry, "[]"), strconv.Itoa(port)
}

// Advertised returns the host under which other nodes reach this one. It prefers the name in the member list,
// since certificates are issued for names, and names stay valid when addresses change. port is the node's.
func Advertised(ctx context.Context, list []string, port int, h Host, look func(context.Context, string) ([]netip.Addr, error)) string {
	number := strconv.Itoa(port)
	for _, samePort := range []bool{true, false} { // an auto-incremented port is not in the list
		for _, entry := range list {
			host, listed := split(entry, port)
			if (listed == number) != samePort {
				continue
			}
			if name, ok := h.isNamed(ctx, host, look); ok {
				return name
			}
		}
	}
	if len(h.Addrs) > 0 {
		return h.Addrs[0].String()
	}
	return "127.0.0.1"
}

// isNamed reports whether other nodes reach this machine as host, and what they should call it. "localhost"
// means a different machine on each node, and a name with several addresses may lead to another machine.
func (h Host) isNamed(ctx context.Context, host string, look func(context.Context, string) ([]netip.Addr, error)) (string, bool) {
	if a, err := netip.ParseAddr(host); err == nil {
		return host, slices.Contains(h.Addrs, a.Unmap())
	}
	if loopbackName(host) {
		return "", false
	}
	addrs, err := look(ctx, host)
	if err != nil {
		return "", false
	}
	i := slices.IndexFunc(h.Addrs, func(a netip.Addr) bool { return slices.Contains(addrs, a) })
	if i < 0 { // Debian resolves a host's own name to 127.0.1.1
		return host, h.Loopback && slices.ContainsFunc(addrs, netip.Addr.IsLoopback)
	}
	for _, a := range addrs {
		if a != h.Addrs[i] && !a.IsLoopback() && a.BitLen() == h.Addrs[i].BitLen() {
			return h.Addrs[i].String(), true
		}
	}
	return host, true
}

// reachable returns the address for gossip. It falls back to own if the name resolves only to a loopback
// address, as the host's own name does on Debian, or not at all.
func reachable(hostPort string, addrs []netip.AddrPort, own []netip.Addr) (netip.AddrPort, bool) {
	for _, a := range addrs {
		if !a.Addr().IsLoopback() {
			return a, true
		}
	}
	host, number := split(hostPort, 0)
	if port, err := strconv.ParseUint(number, 10, 16); err == nil && !loopbackName(host) && len(own) > 0 {
		return netip.AddrPortFrom(own[0], uint16(port)), true
	}
	if len(addrs) == 0 {
		return netip.AddrPort{}, false
	}
	return addrs[0], true
}

func lookup(ctx context.Context, host string) ([]netip.Addr, error) {
	return net.DefaultResolver.LookupNetIP(ctx, "ip", host)
}

// resolve resolves host:port to addresses.
func resolve(ctx context.Context, look func(context.Context, string) ([]netip.Addr, error), hostPort string) ([]netip.AddrPort, error) {
	host, text, err := net.SplitHostPort(hostPort)
	if err != nil {
		return nil, fmt.Errorf("address %q: %w; it must be host:port", hostPort, err)
	}
	number, err := strconv.ParseUint(text, 10, 16)
	if err != nil {
		return nil, fmt.Errorf("address %q: the port must be a number from 1 to 65535", hostPort)
	}
	var addrs []netip.Addr
	if a, err := netip.ParseAddr(host); err == nil {
		addrs = []netip.Addr{a}
	} else if addrs, err = look(ctx, host); err != nil {
		return nil, fmt.Errorf("address %q: %w", hostPort, err)
	}
	if len(addrs) == 0 {
		return nil, fmt.Errorf("address %q: the name has no address", hostPort)
	}
	out := make([]netip.AddrPort, len(addrs))
	for i, a := range addrs {
		out[i] = netip.AddrPortFrom(a.Unmap(), uint16(number))
	}
	return out, nil
}
