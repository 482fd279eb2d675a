package kafka

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"syscall"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"golang.org/x/oauth2"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/cause"
	"seikan/engine/foundation/cloud/amazon"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin/fit"
)

// action is what has failed, and the right that brokers ask for it.
type action struct {
	text      string // "read topic"
	operation string // as in kafka-acls: Read, Write, Create, Describe
	resource  string // as in kafka-acls: topic, group, transactional-id, cluster
	name      string
	fromRow   bool // name is a value of a row
}

var connecting = action{text: "connect to Kafka", operation: "Describe", resource: "cluster"}

func readTopic(name string) action { return action{"read topic", "Read", "topic", name, false} }

func writeTopic(name string, fromRow bool) action {
	return action{"write to topic", "Write", "topic", name, fromRow}
}

func createTopic(name string, fromRow bool) action {
	return action{"create topic", "Create", "topic", name, fromRow}
}

func useGroup(name string) action { return action{"use consumer group", "Read", "group", name, false} }

func useTransaction(id string) action {
	return action{"write with transactional ID", "Write", "transactional-id", id, false}
}

// naming returns words followed by a spelling of the resource's name, if it has one.
func (a action) naming(words, name string) *advice.Message {
	switch {
	case a.name == "":
		return advice.New("%s", advice.Plain(words))
	case a.fromRow:
		return advice.New("%s %s", advice.Plain(words), advice.Value(name))
	}
	return advice.New("%s %s", advice.Plain(words), advice.Plain(name))
}

// plainError is an error in plain words.
type plainError struct {
	message *advice.Message
	cause   error
}

func (f *plainError) Error() string { return f.message.Error() }

// Parts implements advice.Structured.
func (f *plainError) Parts() *advice.Message { return f.message }

// IsAboutSetup implements advice.SetupError. Brokers answer with codes, and quote no messages.
func (f *plainError) IsAboutSetup() bool { return true }

func (f *plainError) Unwrap() error { return f.cause }

// CauseFacts implements cause.Carrier.
func (f *plainError) CauseFacts() cause.Facts { return cause.Facts{Code: causeOf(f.cause)} }

// causeOf returns the code of an error of the client, or "".
func causeOf(err error) cause.Code {
	code, _ := errors.AsType[*kerr.Error](err)
	switch code {
	case kerr.SaslAuthenticationFailed:
		return cause.LoginRejected
	case kerr.TopicAuthorizationFailed, kerr.GroupAuthorizationFailed, kerr.ClusterAuthorizationFailed, kerr.TransactionalIDAuthorizationFailed:
		return cause.PermissionDenied
	case kerr.UnknownTopicOrPartition:
		return cause.TableMissing
	}
	if refused, ok := errors.AsType[*oauth2.RetrieveError](err); ok && refused.Response.StatusCode/100 == 4 {
		return cause.LoginRejected
	}
	if u, ok := errors.AsType[*unreachable](err); ok && code == nil && len(u.addresses) > 0 {
		return cause.Unreachable
	}
	return ""
}

// failed returns an error of the client in plain words. It is marked as permanent if another attempt cannot help.
func (c *connection) failed(a action, err error) error {
	if err == nil || errors.Is(err, context.Canceled) || errors.As(err, new(*plainError)) {
		return err
	}
	reason, lasting := c.explain(a, err)
	if reason == nil {
		reason = advice.Of(err)
	}
	out := error(&plainError{advice.New("%s: %s", a.naming(a.text, a.name), reason), err})
	if lasting {
		return retry.Permanent(out)
	}
	return out
}

// failedInTransaction is failed for a request of a transaction. Brokers check the right to its ID in each of them.
func (c *connection) failedInTransaction(id string, a action, err error) error {
	if errors.Is(err, kerr.TransactionalIDAuthorizationFailed) {
		return c.failed(useTransaction(id), err)
	}
	return c.failed(a, err)
}

// explain returns what an error means and what to do, or nil, and whether it lasts.
func (c *connection) explain(a action, err error) (text *advice.Message, lasting bool) {
	text, lasting = c.explainLogin(err)
	if text != nil {
		return text, lasting
	}
	text = c.explainTLS(err)
	if text != nil {
		return text, true
	}
	if errors.As(err, new(*kgo.ErrFirstReadEOF)) {
		switch {
		case c.patient(): // the job has been connected, so its options are right
			return advice.New("the connection is closed at once; the broker, or the one behind a proxy, may be restarting"), false
		case c.encrypted:
			return advice.New("the broker closes the connection at once; " +
				"it may not use TLS on this port, or may require authentication (security.protocol in kafka.config)"), true
		}
		return advice.New("the broker closes the connection at once; " +
			"it may require authentication or TLS on this port (security.protocol = SASL_PLAINTEXT, SASL_SSL or SSL in kafka.config)"), true
	}
	if code, ok := errors.AsType[*kerr.Error](err); ok {
		return c.explainCode(a, code)
	}
	var u *unreachable
	if errors.As(err, &u) && len(u.addresses) > 0 {
		reasons := make([]string, len(u.addresses))
		for i, address := range u.addresses {
			reasons[i] = address + " " + plainReason(u.reasons[i])
		}
		return public(cmp.Or(u.why, "no broker answers; check bootstrap.servers") + " (" + strings.Join(reasons, ", ") + ")"), false
	}
	if u != nil && errors.Is(err, context.DeadlineExceeded) { // the client gives up before it reports the address
		return public(cmp.Or(u.why, "no broker answers; check bootstrap.servers") + " (timed out)"), false
	}
	if strings.Contains(err.Error(), "broker is too old") {
		return advice.New("the broker is too old for this; Kafka 0.11 is the oldest that can be written to"), true
	}
	return nil, false
}

// explainCode explains what a broker has answered.
func (c *connection) explainCode(a action, code *kerr.Error) (text *advice.Message, lasting bool) {
	switch code {
	case kerr.TopicAuthorizationFailed, kerr.GroupAuthorizationFailed, kerr.ClusterAuthorizationFailed, kerr.TransactionalIDAuthorizationFailed:
		if c.aws != nil {
			return advice.New("%s must be valid, and needs %s", advice.Plain(c.aws.Name()), advice.Plain(a.iamPermissions())), true
		}
		user := cmp.Or(c.user, "ANONYMOUS")
		return advice.New("user %s lacks the permission %s on %s: "+
			"kafka-acls --bootstrap-server %s --add --allow-principal %s --operation %s %s",
			advice.Plain(user), advice.Plain(a.operation), a.naming(a.resource, a.name), advice.Plain(c.servers[0]),
			advice.Plain(shellWord("User:"+user)), advice.Plain(a.operation), a.naming("--"+a.resource, shellWord(a.name))), true
	case kerr.UnknownTopicOrPartition:
		return advice.New("it does not exist, or the user may not see it"), !c.started // a broker that has just started may not know it yet
	case kerr.MessageTooLarge, kerr.RecordListTooLarge:
		return advice.New("a message is larger than the topic allows; raise its max.message.bytes"), true
	case kerr.InvalidRecord:
		return advice.Text(invalidRecord), true
	case kerr.InvalidTopicException:
		return advice.New("the name is not valid for a topic"), true
	case kerr.UnsupportedVersion, kerr.UnsupportedForMessageFormat:
		return public("the broker is too old for this (" + code.Message + ")"), true
	case kerr.InvalidTransactionTimeout:
		return advice.New("transaction.timeout.ms in kafka.config is above the brokers' transaction.max.timeout.ms"), true
	case kerr.NotEnoughReplicas, kerr.NotEnoughReplicasAfterAppend:
		return advice.New("fewer replicas are in sync than min.insync.replicas requires; other brokers are down"), false
	}
	return public(code.Description + " (" + code.Message + ")"), false
}

// explainLogin explains errors of SASL.
func (c *connection) explainLogin(err error) (text *advice.Message, lasting bool) {
	var ticket kerberosError
	var token tokenError
	var refused *oauth2.RetrieveError
	var missing *amazon.Error
	switch {
	case errors.As(err, &missing):
		return missing.Parts(), retry.IsPermanent(err)
	case c.aws != nil && errors.Is(err, kerr.SaslAuthenticationFailed):
		mayRecover := c.aws.Expire() && c.patient()
		return advice.New("%s must be valid, and needs %s", advice.Plain(c.aws.Name()), advice.Plain("kafka-cluster:Connect")), !mayRecover
	case errors.As(err, &ticket):
		reason, lasting := ticket.explain()
		return public(reason), lasting
	case errors.As(err, &token):
		if errors.As(err, &refused) && refused.Response.StatusCode/100 == 4 {
			return public(fmt.Sprintf("%s refuses the client %s (%s); check clientId, clientSecret and scope in kafka.config",
				token.endpoint, c.user, cmp.Or(refused.ErrorDescription, refused.ErrorCode, refused.Response.Status))), true
		}
		return public(token.Error()), false
	case errors.Is(err, kerr.SaslAuthenticationFailed):
		return public(fmt.Sprintf("the broker refuses the login of user %s; check the credentials in kafka.config", c.user)), true
	case errors.Is(err, kerr.UnsupportedSaslMechanism):
		return public(fmt.Sprintf("the broker does not accept the sasl.mechanism in kafka.config (%v)", err)), true
	case errors.Is(err, kerr.IllegalSaslState):
		protocol := securityProtocol(false, c.encrypted)
		return advice.New("this listener does not use SASL; %s, or use the port of another listener",
			setProperty("security.protocol", protocol).Worded("set security.protocol in kafka.config to %s", advice.Plain(protocol))), true
	}
	return nil, false
}

// securityProtocol returns the value of security.protocol for a listener.
func securityProtocol(login, encrypted bool) string {
	transport := "PLAINTEXT"
	if encrypted {
		transport = "SSL"
	}
	if login {
		return "SASL_" + transport
	}
	return transport
}

// explainTLS explains errors of encryption, and its absence on one side.
func (c *connection) explainTLS(err error) *advice.Message {
	var header tls.RecordHeaderError
	var name x509.HostnameError
	var alert tls.AlertError
	switch {
	case errors.As(err, new(x509.UnknownAuthorityError)):
		return advice.New("the broker's certificate comes from an unknown authority; " +
			"name the file with the authority's certificate as ssl.truststore.location in kafka.config")
	case errors.As(err, &name):
		return advice.New("the broker's certificate is not for %s but for %s; "+
			"use that name in bootstrap.servers and advertised.listeners, or %s",
			advice.Plain(name.Host), advice.Plain(strings.Join(append(name.Certificate.DNSNames, addresses(name.Certificate)...), ", ")),
			setProperty("ssl.endpoint.identification.algorithm", `""`))
	case errors.As(err, new(*tls.CertificateVerificationError)):
		return public("the broker's certificate is not valid: " + errors.Unwrap(findVerification(err)).Error())
	case errors.As(err, &header):
		return advice.New("the broker does not use TLS on this port; %s, or use the port of its listener with TLS",
			setProperty("security.protocol", securityProtocol(c.login, false)))
	case errors.As(err, &alert), strings.Contains(err.Error(), "remote error: tls: "):
		return public("the broker refuses the encrypted connection (" + tail(err.Error(), "remote error: ") +
			"); it may require a client certificate: ssl.keystore.location in kafka.config")
	case !c.encrypted && strings.Contains(err.Error(), "tls alert record"):
		return advice.New("the broker requires TLS on this port; %s", setProperty("security.protocol", securityProtocol(c.login, true)))
	}
	return nil
}

// public returns a text that quotes no row.
func public(text string) *advice.Message { return advice.New("%s", advice.Plain(text)) }

func setProperty(key, value string) *advice.Message { return fit.SetIn("kafka.config", key, value) }

func findVerification(err error) error {
	var found *tls.CertificateVerificationError
	errors.As(err, &found)
	return found
}

func addresses(certificate *x509.Certificate) (out []string) {
	for _, ip := range certificate.IPAddresses {
		out = append(out, ip.String())
	}
	return out
}

// plainReason says in a few words why an address cannot be reached.
func plainReason(err error) string {
	var dns *net.DNSError
	var timeout interface{ Timeout() bool }
	switch {
	case errors.As(err, &dns) && dns.IsNotFound:
		return "has no address"
	case errors.Is(err, syscall.ECONNREFUSED):
		return "refuses connections"
	case errors.As(err, &timeout) && timeout.Timeout():
		return "does not answer"
	case errors.Is(err, io.EOF), errors.Is(err, syscall.ECONNRESET):
		return "closes the connection"
	}
	return err.Error()
}

// tail returns text from the last occurrence of a mark on, without the mark.
func tail(text, mark string) string { return text[strings.LastIndex(text, mark)+len(mark):] }

// shellWord quotes a name for a command line if it needs that.
func shellWord(name string) string {
	if strings.ContainsFunc(name, func(r rune) bool {
		isLetter := (r >= 'a' && r <= 'z') || (r >= 'A' && r <= 'Z')
		isDigit := r >= '0' && r <= '9'
		return !(isLetter || isDigit || strings.ContainsRune("._-:@", r))
	}) {
		return "'" + strings.ReplaceAll(name, "'", `'\''`) + "'"
	}
	return name
}

var invalidRecord = advice.Define(
	"the broker refuses a message (INVALID_RECORD); if the topic is compacted, every message needs a key: %s", advice.Set(keyFields, ""))
