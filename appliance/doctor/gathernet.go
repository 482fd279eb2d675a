package doctor

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"seikan/appliance/api"
	"seikan/appliance/certs"
	"seikan/appliance/config"
)

// ask creates a client for one node. With an empty name, the node may be in any cluster.
func ask(c *config.Config, name, addr string) (*api.Client, error) {
	m, err := config.ParseMember(addr)
	if err != nil {
		return nil, err
	}
	one := *c
	one.Client = config.ClientSettings{ClusterName: name, Members: []config.Member{m}}
	return api.NewClient(&one, slog.New(slog.DiscardHandler))
}

func aboutAt(ctx context.Context, c *config.Config, name, addr string) (api.About, error) {
	client, err := ask(c, name, addr)
	if err != nil {
		return api.About{}, err
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	return client.Connect(ctx)
}

// withoutFormer drops the silent nodes that no other one knows. Nobody edits the member list of a joined host when a node is removed.
func withoutFormer(nodes []Node) []Node {
	var members []string
	for _, n := range nodes {
		members = append(members, n.About.Members...)
	}
	return slices.DeleteFunc(nodes, func(n Node) bool { return n.Err != "" && len(members) > 0 && !slices.Contains(members, n.Addr) })
}

// clusterFacts asks every listed member, and every other node that they know.
func clusterFacts(ctx context.Context, c *config.Config) ([]Node, *api.ClusterStatus, string) {
	listed := c.Network.Members
	if c.Role == config.Client {
		listed = c.Client.Members
	}
	var addrs []string
	for _, m := range listed {
		if m.Port == 0 {
			m.Port = c.Network.Port
		}
		addrs = append(addrs, m.String())
	}
	out := askAll(ctx, c, addrs, true)
	if certs.FolderOf(c.StateDir).Active() {
		out = withoutFormer(out)
	}
	known := map[string]bool{} // addresses of the listed members: nodes name each other by these
	for _, p := range resolved(ctx, listed) {
		for _, a := range p.Candidates(c.Network.Port, 1) {
			known[a.String()] = true
		}
	}
	var more []string
	for _, n := range out {
		for _, addr := range n.About.Members {
			if !known[addr] && !slices.Contains(more, addr) && !slices.ContainsFunc(out, func(n Node) bool { return n.Addr == addr || n.About.Addr == addr }) {
				more = append(more, addr)
			}
		}
	}
	out = append(out, askAll(ctx, c, more, false)...)
	down := "the member list is empty"
	for _, n := range out {
		if n.Err != "" {
			down = n.Err
			if !strings.Contains(down, n.Addr) { // some errors do not name the address
				down = n.Addr + ": " + down
			}
			continue
		}
		if client, err := ask(c, c.ClusterName, n.Addr); err == nil {
			var s api.ClusterStatus
			asking, cancel := context.WithTimeout(ctx, timeout)
			err := api.MethodClusterStatus.Call(asking, client, api.Empty{}, &s)
			cancel()
			if err == nil {
				return out, &s, ""
			}
			down = err.Error()
		}
	}
	return out, nil, down
}

func askAll(ctx context.Context, c *config.Config, addrs []string, listed bool) []Node {
	out := make([]Node, len(addrs))
	var wg sync.WaitGroup
	for i, addr := range addrs {
		wg.Go(func() {
			n := &out[i]
			n.Addr, n.Listed = addr, listed
			var err error
			if n.About, err = aboutAt(ctx, c, c.ClusterName, addr); err != nil {
				n.Err = api.Reason(err, addr)
				n.Other = errors.Is(err, api.ErrOtherCluster)
				n.Distrusted = distrusted(err) != ""
				return
			}
			n.Clock, n.Margin = clockAt(ctx, c, addr)
		})
	}
	wg.Wait()
	var unique []Node // the list may have several names for a node
	for _, n := range out {
		if n.Err != "" || !slices.ContainsFunc(unique, func(o Node) bool { return o.About.Node == n.About.Node }) {
			unique = append(unique, n)
		}
	}
	return unique
}

// clockAt reads a node's clock from the Date header of a response, which has whole seconds. It returns
// how far the clock is ahead and the error of the measurement, 0 if there is none.
func clockAt(ctx context.Context, c *config.Config, addr string) (ahead, margin time.Duration) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	scheme := "http"
	transport := &http.Transport{DisableKeepAlives: true}
	if c.TLS.On() {
		scheme = "https"
		transport.TLSClientConfig = &tls.Config{MinVersion: tls.VersionTLS12, InsecureSkipVerify: true} // only the time is read
		if pair, err := tls.LoadX509KeyPair(c.TLS.Cert, c.TLS.Key); err == nil {
			transport.TLSClientConfig.Certificates = []tls.Certificate{pair}
		}
	}
	r, err := http.NewRequestWithContext(ctx, http.MethodGet, scheme+"://"+addr+"/-/live", nil)
	if err != nil {
		return 0, 0
	}
	began := time.Now()
	got, err := (&http.Client{Transport: transport}).Do(r)
	if err != nil {
		return 0, 0
	}
	took := time.Since(began)
	_ = got.Body.Close()
	at, err := http.ParseTime(got.Header.Get("Date"))
	if err != nil {
		return 0, 0
	}
	const half = 500 * time.Millisecond
	return at.Add(half).Sub(began.Add(took / 2)), half + took/2
}

// portFacts checks the two ports of this host's node.
func portFacts(ctx context.Context, c *config.Config) []Port {
	hosts := ownHosts(resolved(ctx, c.Network.Members), c.Network.BindAddress, local)
	p := Port{Setting: "hazelcast.network.port", Addr: net.JoinHostPort(c.Network.BindAddress, strconv.Itoa(c.Network.Port))}
	for _, h := range hosts {
		a, err := aboutAt(ctx, c, "", net.JoinHostPort(h, strconv.Itoa(c.Network.Port)))
		if err == nil {
			p.Node, p.Distrusted = &a, ""
			break
		}
		p.Distrusted = cmp.Or(p.Distrusted, distrusted(err))
	}
	out := []Port{p}
	if c.HTTP.Enabled {
		h := Port{Setting: "seatunnel.engine.http.port", Addr: net.JoinHostPort(c.HTTP.BindAddress, strconv.Itoa(c.HTTP.Port)), Next: c.HTTP.DynamicPort}
		if p.Node != nil && p.Node.HTTP != "" && (h.Next || strings.HasSuffix(p.Node.HTTP, ":"+strconv.Itoa(c.HTTP.Port))) {
			h.Node = p.Node
		}
		out = append(out, h)
	}
	for i := range out {
		if p := &out[i]; p.Node == nil {
			l, err := new(net.ListenConfig).Listen(ctx, "tcp", p.Addr)
			switch {
			case err == nil:
				_ = l.Close()
			case strings.Contains(err.Error(), "address already in use"):
				p.Other = true
			default:
				p.Err = err.Error()
			}
		}
	}
	return out
}

// distrusted returns why a certificate was not accepted, or "" if err has another cause.
func distrusted(err error) string {
	if e, ok := errors.AsType[*tls.CertificateVerificationError](err); ok {
		return e.Err.Error()
	}
	return ""
}

// ownHosts returns the names and addresses at which this host's node may answer. Those of the member list come first:
// with TLS, the node's certificate is valid for these, and often for no other.
func ownHosts(peers []config.Peer, bound string, local func(netip.Addr) bool) (out []string) {
	for _, p := range peers {
		if i := slices.IndexFunc(p.Addrs, local); i >= 0 {
			out = append(out, p.Member.Host, p.Addrs[i].String())
		}
	}
	if bound == "" {
		bound = "127.0.0.1"
	}
	return append(out, bound)
}

// local reports whether an address belongs to this host. All loopback addresses do, although no interface lists the 127.0.1.1
// that Debian gives to the host's name.
func local(a netip.Addr) bool {
	if a.IsLoopback() {
		return true
	}
	addrs, err := net.InterfaceAddrs()
	return err == nil && slices.ContainsFunc(addrs, func(i net.Addr) bool {
		p, err := netip.ParsePrefix(i.String())
		return err == nil && p.Addr().Unmap() == a
	})
}

// certificateFacts reads the certificates of the node port and of the HTTP port. peers are the members with their addresses.
func certificateFacts(c *config.Config, peers []config.Peer) (out []Certificate) {
	if c.TLS.Cert != "" {
		own, chain := certificateAt("seatunnel.seikan.tls", c.TLS.Cert, c.TLS.Key)
		if c.TLS.CA != "" && own.Err == "" {
			own.Untrusted = untrusted(c.TLS.CA, chain)
		}
		for _, p := range peers {
			if own.Err == "" && slices.ContainsFunc(p.Addrs, local) && chain[0].VerifyHostname(p.Member.Host) != nil {
				own.Misses = append(own.Misses, p.Member.Host)
			}
		}
		out = append(out, own)
	}
	if c.HTTP.Cert != "" {
		own, _ := certificateAt("seatunnel.seikan.http", c.HTTP.Cert, c.HTTP.Key)
		out = append(out, own)
	}
	return out
}

// certificateAt reads a certificate and its chain. setting is the section of seatunnel.yaml that has its files.
func certificateAt(setting, cert, key string) (Certificate, []*x509.Certificate) {
	out := Certificate{Setting: setting, Path: cert, File: file(cert), KeyFile: file(key)}
	text, err := os.ReadFile(cert)
	if err != nil {
		out.Err = err.Error()
		return out, nil
	}
	chain, err := certificatesIn(text)
	if err != nil || len(chain) == 0 {
		out.Err = "no valid certificate in the file"
		return out, nil
	}
	if _, err := tls.LoadX509KeyPair(cert, key); err != nil && out.KeyFile.Readable {
		out.Err = err.Error()
	}
	leaf := chain[0]
	out.NotBefore = leaf.NotBefore
	out.NotAfter = leaf.NotAfter
	out.Names = certs.Names(leaf)
	out.SelfMade = certs.IsSelfSigned(leaf)
	return out, chain
}

func certificatesIn(text []byte) (out []*x509.Certificate, err error) {
	for {
		var block *pem.Block
		block, text = pem.Decode(text)
		if block == nil {
			return out, nil
		}
		if block.Type != "CERTIFICATE" {
			continue
		}
		c, err := x509.ParseCertificate(block.Bytes)
		if err != nil {
			return nil, err
		}
		out = append(out, c)
	}
}

// untrusted returns why the CA does not verify a chain, or "". It ignores expiry.
func untrusted(ca string, chain []*x509.Certificate) string {
	text, err := os.ReadFile(ca)
	if err != nil {
		return err.Error()
	}
	roots, between := x509.NewCertPool(), x509.NewCertPool()
	if !roots.AppendCertsFromPEM(text) {
		return "no certificate in " + ca
	}
	for _, c := range chain[1:] {
		between.AddCert(c)
	}
	_, err = chain[0].Verify(x509.VerifyOptions{Roots: roots, Intermediates: between, CurrentTime: chain[0].NotBefore.Add(time.Second),
		KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageAny}})
	if err != nil {
		return err.Error()
	}
	return ""
}
