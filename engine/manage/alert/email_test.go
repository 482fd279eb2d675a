package alert

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"mime"
	"mime/quotedprintable"
	"net"
	"net/http/httptest"
	"net/mail"
	"strings"
	"testing"
	"time"

	"github.com/emersion/go-sasl"
	"github.com/emersion/go-smtp"
)

// mailbox is a session of an SMTP server that passes on what it receives.
type mailbox struct {
	recipients string
	received   chan<- string
}

func (*mailbox) AuthMechanisms() []string             { return []string{sasl.Plain} }
func (*mailbox) Mail(string, *smtp.MailOptions) error { return nil }
func (*mailbox) Reset()                               {}
func (*mailbox) Logout() error                        { return nil }

func (*mailbox) Auth(string) (sasl.Server, error) {
	return sasl.NewPlainServer(func(_, user, password string) error {
		if user != "etl" || password != "right" {
			return smtp.ErrAuthFailed
		}
		return nil
	}), nil
}

func (m *mailbox) Rcpt(to string, _ *smtp.RcptOptions) error {
	m.recipients += " " + to
	return nil
}

func (m *mailbox) Data(r io.Reader) error {
	text, err := io.ReadAll(r)
	m.received <- "Delivered-To:" + m.recipients + "\r\n" + string(text)
	return err
}

func TestEmail(t *testing.T) {
	certified := httptest.NewTLSServer(nil)
	defer certified.Close()
	trustedCAs = x509.NewCertPool()
	trustedCAs.AddCert(certified.Certificate())
	for _, c := range []struct{ server, client, user, password, problem string }{
		{"starttls", "", "etl", "right", ""}, {"tls", "tls", "etl", "right", ""}, {"none", "none", "", "", ""},
		{"starttls", "", "etl", "wrong", "535"}, {"none", "", "etl", "right", "STARTTLS"},
	} {
		received := make(chan string, 1)
		server := smtp.NewServer(smtp.BackendFunc(func(*smtp.Conn) (smtp.Session, error) { return &mailbox{received: received}, nil }))
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		switch c.server {
		case "tls":
			l = tls.NewListener(l, certified.TLS)
		case "starttls":
			server.TLSConfig = certified.TLS
		}
		go server.Serve(l)
		t.Cleanup(func() { _ = server.Close() })
		sent := Message{ID: "7", Title: "订单\r\nBcc: c@example.com", Text: "订单\r\n.\r\nfailed"}
		err = sendEmail(t.Context(), Settings{Server: l.Addr().String(), Security: c.client, User: c.user, Password: c.password, From: "etl@example.com", To: "a@example.com, B <b@example.com>"}, sent, time.Now())
		if (err == nil) != (c.problem == "") || !strings.Contains(fmt.Sprint(err), c.problem) {
			t.Fatalf("%+v: %v", c, err)
		}
		if err != nil {
			continue
		}
		m, err := mail.ReadMessage(strings.NewReader(<-received))
		if err != nil {
			t.Fatal(err)
		}
		subject, _ := new(mime.WordDecoder).DecodeHeader(m.Header.Get("Subject"))
		text, _ := io.ReadAll(quotedprintable.NewReader(m.Body))
		if subject != sent.Title || string(text) != sent.Text+"\r\n" || m.Header.Get("Delivered-To") != "a@example.com b@example.com" {
			t.Errorf("%+v: %v %q", c, m.Header, text)
		}
	}
}
