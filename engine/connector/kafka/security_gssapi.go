package kafka

import (
	"context"
	"fmt"
	"net"
	"strings"

	"github.com/jcmturner/gokrb5/v8/gssapi"
	"github.com/jcmturner/gokrb5/v8/iana/keyusage"
	"github.com/jcmturner/gokrb5/v8/spnego"
	"github.com/jcmturner/gokrb5/v8/types"
	"github.com/twmb/franz-go/pkg/sasl"

	"seikan/storage/interrupt"
)

// Name implements sasl.Mechanism.
func (*kerberosLogin) Name() string { return "GSSAPI" }

// Authenticate implements sasl.Mechanism, following RFC 4752.
func (k *kerberosLogin) Authenticate(ctx context.Context, address string) (sasl.Session, []byte, error) {
	host, _, err := net.SplitHostPort(address)
	if err != nil {
		return nil, nil, err
	}
	if net.ParseIP(host) != nil { // Java clients also use the name of an address, if it has one
		if names, _ := net.DefaultResolver.LookupAddr(ctx, host); len(names) > 0 {
			host = names[0]
		}
	}
	broker := k.service + "/" + strings.ToLower(strings.TrimSuffix(host, "."))
	session, err := interrupt.Call(ctx, func() (*gssapiSession, error) { return k.session(broker) }, nil)
	if err != nil {
		return nil, nil, kerberosError{broker, err}
	}
	return session, session.request, nil
}

// gssapiSession is the login on one connection.
type gssapiSession struct {
	request []byte // the first message, which has the ticket
	key     types.EncryptionKey
}

// session gets a ticket for the principal of a broker.
func (k *kerberosLogin) session(broker string) (*gssapiSession, error) {
	client, err := k.client()
	if err != nil {
		return nil, err
	}
	defer client.Destroy()
	ticket, key, err := client.GetServiceTicket(broker)
	if err != nil {
		return nil, err
	}
	token, err := spnego.NewKRB5TokenAPREQ(client, ticket, key, []int{gssapi.ContextFlagInteg, gssapi.ContextFlagConf}, nil)
	if err != nil {
		return nil, err
	}
	request, err := token.Marshal()
	return &gssapiSession{request, key}, err
}

// Challenge implements sasl.Session. The broker's signature proves that it could decrypt the ticket.
func (s *gssapiSession) Challenge(challenge []byte) (done bool, response []byte, err error) {
	var offer gssapi.WrapToken
	if err := offer.Unmarshal(challenge, true); err != nil {
		return false, nil, fmt.Errorf("read the broker's Kerberos token, which must use an AES encryption type: %w", err)
	}
	if _, err := offer.Verify(s.key, keyusage.GSSAPI_ACCEPTOR_SEAL); err != nil {
		return false, nil, fmt.Errorf("verify the broker's Kerberos token: %w", err)
	}
	const noSecurityLayer = 1 // Kafka leaves encryption to TLS
	choice, err := gssapi.NewInitiatorWrapToken([]byte{noSecurityLayer, 0, 0, 0}, s.key)
	if err != nil {
		return false, nil, err
	}
	response, err = choice.Marshal()
	return true, response, err
}
