package alert

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"mime"
	"mime/quotedprintable"
	"net"
	"net/mail"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/emersion/go-sasl"
	"github.com/emersion/go-smtp"

	"seikan/engine/submit"
)

func (s Settings) checkEmail() error {
	if host, port, err := net.SplitHostPort(s.Server); err != nil || host == "" || port == "" {
		return submit.Invalid("server: expected HOST:PORT, such as mail.example.com:587")
	}
	if _, err := mail.ParseAddress(s.From); err != nil {
		return submit.Invalid("from: expected an email address")
	}
	if _, err := mail.ParseAddressList(s.To); err != nil {
		return submit.Invalid("to: expected email addresses, separated by commas")
	}
	switch {
	case !slices.Contains([]string{"", "starttls", "tls", "none"}, s.Security):
		return submit.Invalid("security: expected starttls, tls or none")
	case s.Security == "none" && s.User != "":
		return submit.Invalid("a login requires the security starttls or tls")
	case s.URL != "":
		return submit.Invalid("a channel of kind email has no url")
	}
	return nil
}

// trustedCAs verify mail servers; nil stands for those of the system.
var trustedCAs *x509.CertPool

func sendEmail(ctx context.Context, s Settings, m Message, now time.Time) error {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", s.Server)
	if err == nil {
		defer conn.Close()
		defer context.AfterFunc(ctx, func() { conn.Close() })()
		var client *smtp.Client
		if client, err = s.logIn(conn); err == nil {
			err = s.transmit(client, m, now)
		}
	}
	if err != nil && ctx.Err() != nil {
		err = errors.New("no answer; port 465 needs the security tls, and port 587 starttls")
	}
	if err != nil {
		return fmt.Errorf("send the email through %s: %w", s.Server, err)
	}
	return nil
}

func (s Settings) logIn(conn net.Conn) (client *smtp.Client, err error) {
	host, _, _ := net.SplitHostPort(s.Server) // checked when it was saved
	config := &tls.Config{ServerName: host, RootCAs: trustedCAs}
	switch s.Security {
	case "none":
		client = smtp.NewClient(conn)
	case "tls":
		client = smtp.NewClient(tls.Client(conn, config))
	default:
		if client, err = smtp.NewClientStartTLS(conn, config); err != nil {
			return nil, err
		}
	}
	name, _ := os.Hostname() // some servers refuse localhost
	if err := client.Hello(cmp.Or(name, "localhost")); err != nil || s.User == "" {
		return client, err
	}
	if client.SupportsAuth(sasl.Plain) {
		return client, client.Auth(sasl.NewPlainClient("", s.User, s.Password))
	}
	return client, client.Auth(sasl.NewLoginClient(s.User, s.Password))
}

func (s Settings) transmit(client *smtp.Client, m Message, now time.Time) error {
	from, invalid := mail.ParseAddress(s.From)
	to, err := mail.ParseAddressList(s.To)
	if err = cmp.Or(invalid, err); err != nil {
		return err
	}
	var addresses, shown []string
	for _, a := range to {
		addresses, shown = append(addresses, a.Address), append(shown, a.String())
	}
	var text bytes.Buffer
	fmt.Fprintf(&text, "From: %s\r\nTo: %s\r\nSubject: %s\r\nDate: %s\r\nMessage-ID: <%s%s>\r\n", from, strings.Join(shown, ",\r\n "),
		mime.BEncoding.Encode("utf-8", m.Title), now.Format(time.RFC1123Z), m.ID, from.Address[strings.LastIndexByte(from.Address, '@'):])
	text.WriteString("Auto-Submitted: auto-generated\r\nMIME-Version: 1.0\r\nContent-Type: text/plain; charset=utf-8\r\nContent-Transfer-Encoding: quoted-printable\r\n\r\n")
	body := quotedprintable.NewWriter(&text)
	fmt.Fprintln(body, m.Text)
	if err := errors.Join(body.Close(), client.SendMail(from.Address, addresses, &text)); err != nil {
		return err
	}
	_ = client.Quit() // the server has accepted the message
	return nil
}
