package metastore

import (
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"strings"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
	"seikan/storage/interrupt"
)

// Status bytes of Thrift's SASL negotiation.
const (
	saslStart    = 1
	saslOK       = 2
	saslBad      = 3
	saslError    = 4
	saslComplete = 5
)

// Security layers of the GSSAPI mechanism (RFC 4752).
const (
	layerNone      = 1
	layerIntegrity = 2
	layerPrivacy   = 4
)

// saslStream carries messages in frames, protected as negotiated.
type saslStream struct {
	socket   io.ReadWriter
	security *securityContext
	layer    byte
	unread   []byte
}

// authenticate negotiates SASL with the GSSAPI mechanism.
func authenticate(ctx context.Context, socket io.ReadWriter, c Config, address string) (*saslStream, error) {
	host, _, _ := net.SplitHostPort(address) // made by JoinHostPort
	security, err := interrupt.Call(ctx, func() (*securityContext, error) { return initiate(c, host) }, func(*securityContext) {})
	if err != nil {
		return nil, err
	}
	s := &saslStream{socket: socket, security: security}
	offer, err := s.negotiate(append(frame([]byte("GSSAPI"), saslStart), frame(security.initial, saslOK)...), saslOK)
	if err != nil {
		return nil, err
	}
	if offer, err = security.unwrap(offer); err != nil || len(offer) != 4 {
		return nil, errToken
	}
	if s.layer, err = chooseLayer(offer[0], c.Site["hadoop.rpc.protection"]); err != nil {
		return nil, err
	}
	choice, err := security.wrap(append([]byte{s.layer}, offer[1:]...), false)
	if err != nil {
		return nil, err
	}
	_, err = s.negotiate(frame(choice, saslComplete), saslComplete)
	return s, err
}

// chooseLayer returns the strongest layer that is offered and allowed. An empty list allows all.
func chooseLayer(offered byte, allowed string) (byte, error) {
	names := map[byte]string{layerPrivacy: "privacy", layerIntegrity: "integrity", layerNone: "authentication"}
	for layer := byte(layerPrivacy); layer > 0; layer >>= 1 {
		if offered&layer != 0 && (allowed == "" || strings.Contains(strings.ToLower(allowed), names[layer])) {
			return layer, nil
		}
	}
	return 0, retry.Permanent(fmt.Errorf("the server does not offer hadoop.rpc.protection = %q; use the server's setting", allowed))
}

func (s *saslStream) negotiate(request []byte, want byte) ([]byte, error) {
	var status [1]byte
	_, err := s.socket.Write(request)
	if err == nil {
		_, err = io.ReadFull(s.socket, status[:])
	}
	if err == nil && status[0] != want && status[0] != saslBad && status[0] != saslError {
		err = fmt.Errorf("unexpected status %d", status[0])
	}
	if err != nil {
		return nil, advice.Errorf("negotiate SASL: %w; %s if the metastore does not use Kerberos", err,
			advice.Set("hive.hadoop.conf.hive.metastore.sasl.enabled", "false").Worded("set hive.metastore.sasl.enabled = false"))
	}
	payload, err := s.readFrame()
	if err == nil && status[0] != want {
		err = fmt.Errorf("the Kerberos login was refused: %.200q; check hive.metastore.kerberos.principal and the clocks", payload)
	}
	return payload, err
}

func frame(payload []byte, prefix ...byte) []byte {
	return append(binary.BigEndian.AppendUint32(prefix, uint32(len(payload))), payload...)
}

func (s *saslStream) readFrame() ([]byte, error) {
	var size uint32
	if err := binary.Read(s.socket, binary.BigEndian, &size); err != nil {
		return nil, err
	}
	if size > maxResponse {
		return nil, fmt.Errorf("a response of %d bytes exceeds the limit of %d", size, maxResponse)
	}
	payload := make([]byte, size)
	_, err := io.ReadFull(s.socket, payload)
	return payload, err
}

func (s *saslStream) Read(p []byte) (n int, err error) {
	for len(s.unread) == 0 {
		if s.unread, err = s.readFrame(); err == nil && s.layer != layerNone {
			s.unread, err = s.security.unwrap(s.unread)
		}
		if err != nil {
			s.unread = nil
			return 0, err
		}
	}
	n = copy(p, s.unread)
	s.unread = s.unread[n:]
	return n, nil
}

func (s *saslStream) Write(message []byte) (n int, err error) {
	payload := message
	if s.layer != layerNone {
		if payload, err = s.security.wrap(message, s.layer == layerPrivacy); err != nil {
			return 0, err
		}
	}
	if _, err := s.socket.Write(frame(payload)); err != nil {
		return 0, err
	}
	return len(message), nil
}
