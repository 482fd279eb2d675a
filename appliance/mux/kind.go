package mux

import "slices"

import "fmt"

// Kind is a protocol that shares the port. Those below 0x10 are streams between nodes: their value is the
// first byte on the wire.
type Kind byte

// The kinds of streams.
const (
	Raft     Kind = 1 // hashicorp/raft
	Store    Kind = 2 // rqlite's cluster service
	Gossip   Kind = 3 // memberlist's streams
	RPC      Kind = 4 // gRPC between nodes
	identify Kind = 5 // asks for the identity; the handshake is the whole stream
	Forward  Kind = 6 // HTTP calls that a node without a replica has admitted
	HTTP     Kind = 0x10
)

// String returns the name of the kind for logs and errors.
func (k Kind) String() string {
	switch k {
	case Raft:
		return "raft"
	case Store:
		return "store"
	case Gossip:
		return "gossip"
	case RPC:
		return "rpc"
	case identify:
		return "identity"
	case Forward:
		return "forward"
	case HTTP:
		return "http"
	}
	return fmt.Sprintf("kind %d", byte(k))
}

func (k Kind) ours() bool { return k >= Raft && k <= Forward }

// protocol is what the first bytes of a connection identify.
type protocol byte

const (
	unclear    protocol = iota // more bytes are needed
	ours                       // the first byte is a Kind
	web                        // HTTP/1 or the preface of HTTP/2
	tlsHello                   // a TLS handshake record
	javaClient                 // SeaTunnel's client: CP2 (Hazelcast Open Binary Client Protocol)
	javaMember                 // a SeaTunnel node: HZC (Hazelcast's member protocol)
	unknown
)

// prefix is the number of bytes that identify every protocol.
const prefix = 3

// protocolOf identifies a protocol by the first bytes. HTTP begins with three capital letters: those of a
// method, or of the preface of HTTP/2, "PRI * HTTP/2.0" (RFC 9113, 3.4).
func protocolOf(first []byte) protocol {
	if len(first) == 0 {
		return unclear
	}
	switch b := first[0]; {
	case Kind(b).ours():
		return ours
	case b == 0x16: // RFC 8446, 5.1
		return tlsHello
	}
	for _, b := range first[:min(len(first), prefix)] {
		if (b < 'A' || b > 'Z') && b != '2' {
			return unknown
		}
	}
	if len(first) < prefix {
		return unclear
	}
	switch string(first[:prefix]) {
	case "CP2":
		return javaClient
	case "HZC":
		return javaMember
	}
	if slices.Contains(first[:prefix], '2') {
		return unknown
	}
	return web
}
