//go:build connectors

package email_test

import (
	"cmp"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"testing"

	"github.com/emersion/go-sasl"
	"github.com/emersion/go-smtp"

	"seikan/appliance/testbed/contract"
)

func TestMain(m *testing.M) { contract.Main(m) }

// mailbox is an SMTP session that passes on each message.
type mailbox chan []byte

func (mailbox) Reset()                               {}
func (mailbox) Logout() error                        { return nil }
func (mailbox) Mail(string, *smtp.MailOptions) error { return nil }
func (mailbox) Rcpt(string, *smtp.RcptOptions) error { return nil }
func (mailbox) AuthMechanisms() []string             { return []string{sasl.Plain} }

func (mailbox) Auth(string) (sasl.Server, error) {
	return sasl.NewPlainServer(func(_, user, password string) error {
		if user != "etl@example.com" || password != "right" {
			return smtp.ErrAuthFailed
		}
		return nil
	}), nil
}

func (m mailbox) Data(r io.Reader) error {
	text, err := io.ReadAll(r)
	m <- text
	return err
}

func TestEmailSink(t *testing.T) {
	sh, box := contract.NewShell(t), make(mailbox, 9)
	cert, key, err := contract.Certificate("127.0.0.1")
	pair, invalid := tls.X509KeyPair(cert, key)
	listener, refused := tls.Listen("tcp", "127.0.0.1:0", &tls.Config{Certificates: []tls.Certificate{pair}, ClientAuth: tls.RequireAnyClientCert})
	sh.Must(cmp.Or(err, invalid, refused))
	server := smtp.NewServer(smtp.BackendFunc(func(*smtp.Conn) (smtp.Session, error) { return box, nil }))
	go func() { _ = server.Serve(listener) }()
	defer server.Close()
	send := func(password string) error {
		return sh.Run("run", sh.Job("", contract.Changes(`+I -1 "=a,ö"`, "+I 2 null"), fmt.Sprintf(`EmailSink { email_host = "127.0.0.1", email_smtp_port = %d, email_transport_protocol = smtp
			email_smtp_auth = true, email_from_address = "etl@example.com", email_authorization_code = %s, email_to_address = "a@example.com,b@example.com"
			email_message_headline = "Größe", email_message_content = hello, tls_truststore_path = %q, tls_keystore_path = %[3]q }`, listener.Addr().(*net.TCPAddr).Port, password, sh.File(".pem", string(cert)+string(key)))))
	}
	sh.Fails("535", send("wrong"))
	sh.Must(send("right"))
	got, err := contract.Client("python3", "-X", "utf8", "-c", `import email.policy, sys
m = email.message_from_string(sys.argv[1], policy=email.policy.strict)
print(m["Subject"], m["To"], *[p.get_content().strip() for p in m.iter_parts()], sep="|")`, string(<-box))
	if got != "Größe|a@example.com, b@example.com|hello|-1,\"'=a,ö\"\n2,\n" || len(box) > 0 {
		t.Error(got, err)
	}
}
