package metastore

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	krb "github.com/jcmturner/gokrb5/v8/client"
	"github.com/jcmturner/gokrb5/v8/crypto"
	"github.com/jcmturner/gokrb5/v8/crypto/etype"
	"github.com/jcmturner/gokrb5/v8/gssapi"
	"github.com/jcmturner/gokrb5/v8/iana/keyusage"
	"github.com/jcmturner/gokrb5/v8/krberror"
	"github.com/jcmturner/gokrb5/v8/spnego"

	"seikan/engine/foundation/retry"
	"seikan/storage/kerberos"
)

// shortName returns the first component of a principal.
func shortName(principal string) string { return principal[:strings.IndexAny(principal+"@", "/@")] }

// securityContext is the initiator's side of a Kerberos GSS-API context (RFC 4121).
type securityContext struct {
	initial        []byte // the token that establishes the context
	cipher         etype.EType
	key            []byte
	sent, expected uint64 // sequence numbers; expected is 0 before the first token
}

// initiate logs in and gets a ticket for the metastore on a host. Each connection does so, so that no ticket needs renewal.
// The session key is therefore new, and the server proves its identity by signing a token with it.
func initiate(c Config, host string) (*securityContext, error) {
	conf, err := kerberos.LoadConfig(cmp.Or(c.Krb5, os.Getenv("KRB5_CONFIG"), "/etc/krb5.conf"))
	if err != nil {
		return nil, retry.Permanent(err)
	}
	keys, err := kerberos.LoadKeytab(c.Keytab)
	if err != nil {
		return nil, retry.Permanent(err)
	}
	name, realm, _ := strings.Cut(c.Principal, "@")
	client := krb.NewWithKeytab(name, cmp.Or(realm, conf.LibDefaults.DefaultRealm), keys, conf, krb.DisablePAFXFAST(true))
	defer client.Destroy()
	if err := client.Login(); err != nil {
		return nil, classify(fmt.Errorf("log in to Kerberos as %s: %w", c.Principal, err))
	}
	service, _, _ := strings.Cut(cmp.Or(c.setting("kerberos.principal"), "hive/_HOST"), "@")
	service = strings.Replace(service, "_HOST", strings.ToLower(host), 1)
	ticket, key, err := client.GetServiceTicket(service)
	if err != nil {
		return nil, classify(fmt.Errorf("get a Kerberos ticket for %s (hive.metastore.kerberos.principal): %w", service, err))
	}
	token, err := spnego.NewKRB5TokenAPREQ(client, ticket, key, []int{gssapi.ContextFlagInteg, gssapi.ContextFlagConf, gssapi.ContextFlagSequence}, nil)
	if err != nil {
		return nil, err
	}
	s := &securityContext{key: key.KeyValue}
	if s.initial, err = token.Marshal(); err != nil {
		return nil, err
	}
	if err := token.APReq.DecryptAuthenticator(key); err != nil {
		return nil, err
	}
	s.sent = uint64(token.APReq.Authenticator.SeqNumber)
	s.cipher, err = crypto.GetEtype(key.KeyType)
	return s, err
}

// classify marks an error as permanent unless the KDC was unreachable. The library does not wrap causes.
func classify(err error) error {
	if strings.Contains(err.Error(), krberror.NetworkingError) {
		return err
	}
	return retry.Permanent(err)
}

// Flags of a wrap token.
const (
	sentByAcceptor = 1
	sealed         = 2
)

// wrap signs a message, and encrypts it if seal is set.
func (s *securityContext) wrap(message []byte, seal bool) ([]byte, error) {
	header := binary.BigEndian.AppendUint64([]byte{5, 4, 0, gssapi.FillerByte, 0, 0, 0, 0}, s.sent)
	s.sent++
	if seal {
		header[2] = sealed
		_, encrypted, err := s.cipher.EncryptMessage(s.key, slices.Concat(message, header), keyusage.GSSAPI_INITIATOR_SEAL)
		return append(header, encrypted...), err
	}
	sum, err := s.cipher.GetChecksumHash(s.key, slices.Concat(message, header), keyusage.GSSAPI_INITIATOR_SEAL)
	binary.BigEndian.PutUint16(header[4:], uint16(len(sum)))
	return slices.Concat(header, message, sum), err
}

var errToken = errors.New("the server has sent an invalid Kerberos token; only AES keys are supported")

// unwrap verifies a token of the server and returns its message.
func (s *securityContext) unwrap(token []byte) ([]byte, error) {
	if len(token) <= gssapi.HdrLen || token[0] != 5 || token[1] != 4 || token[2]&sentByAcceptor == 0 {
		return nil, errToken
	}
	header, body := token[:gssapi.HdrLen], token[gssapi.HdrLen:]
	extra := int(binary.BigEndian.Uint16(header[4:]))
	rotation := int(binary.BigEndian.Uint16(header[6:])) % len(body)
	sequence := binary.BigEndian.Uint64(header[8:])
	if s.expected != 0 && sequence != s.expected {
		return nil, errToken
	}
	s.expected = sequence + 1
	body = slices.Concat(body[rotation:], body[:rotation])
	clear(header[6:8])
	if header[2]&sealed == 0 {
		clear(header[4:6])
		end := len(body) - extra
		if end < 0 || !s.cipher.VerifyChecksum(s.key, slices.Concat(body[:end], header), body[end:], keyusage.GSSAPI_ACCEPTOR_SEAL) {
			return nil, errToken
		}
		return body[:end], nil
	}
	if len(body) < s.cipher.GetConfounderByteSize()+extra+len(header)+s.cipher.GetHMACBitLength()/8 {
		return nil, errToken
	}
	plain, err := s.cipher.DecryptMessage(s.key, body, keyusage.GSSAPI_ACCEPTOR_SEAL)
	if err != nil || !bytes.HasSuffix(plain, header) {
		return nil, errToken
	}
	return plain[:len(plain)-len(header)-extra], nil
}
