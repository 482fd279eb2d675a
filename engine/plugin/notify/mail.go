package notify

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"encoding/base64"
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

	"seikan/engine/foundation/retry"
	"seikan/engine/foundation/tcp"
)

// Mailer sends email through an SMTP server.
type Mailer struct {
	Server         string // HOST:PORT
	Security       string // none, tls, or else STARTTLS
	User, Password string // "" for no login
	From, To       string // addresses, separated by commas
	TLS            *tls.Config
}

// Mail is a plain-text message.
type Mail struct {
	ID, Subject, Text string
	CSVName           string // of the attachment, or ""
	CSV               []byte
}

// Send returns when the server has accepted the message for all recipients.
func (s Mailer) Send(ctx context.Context, m Mail, now time.Time) error {
	err := s.send(ctx, m, now)
	if err == nil {
		return nil
	}
	if ctx.Err() != nil {
		err = errors.New("no answer; port 465 needs the security tls, and port 587 starttls")
	}
	if refusal, ok := errors.AsType[*smtp.SMTPError](err); ok && !refusal.Temporary() {
		err = retry.Permanent(err)
	}
	return fmt.Errorf("send the email through %s: %w", s.Server, err)
}

func (s Mailer) send(ctx context.Context, m Mail, now time.Time) error {
	conn, err := new(tcp.Dialer).DialContext(ctx, "tcp", s.Server)
	if err != nil {
		return err
	}
	defer conn.Close()
	stop := context.AfterFunc(ctx, func() { conn.Close() })
	defer stop()
	client, err := s.logIn(conn)
	if err != nil {
		return err
	}
	return s.transmit(client, m, now)
}

func (s Mailer) logIn(conn net.Conn) (client *smtp.Client, err error) {
	host, _, _ := net.SplitHostPort(s.Server) // it has been dialed
	config := s.TLS.Clone()
	config.ServerName = host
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

func (s Mailer) transmit(client *smtp.Client, m Mail, now time.Time) error {
	from, err := mail.ParseAddress(s.From)
	if err != nil {
		return err
	}
	to, err := mail.ParseAddressList(s.To)
	if err != nil {
		return err
	}
	var addresses, shown []string
	for _, a := range to {
		addresses = append(addresses, a.Address)
		shown = append(shown, a.String())
	}
	var text bytes.Buffer
	atDomain := from.Address[strings.LastIndexByte(from.Address, '@'):]
	fmt.Fprintf(&text, "From: %s\r\n", from)
	fmt.Fprintf(&text, "To: %s\r\n", strings.Join(shown, ",\r\n "))
	fmt.Fprintf(&text, "Subject: %s\r\n", mime.BEncoding.Encode("utf-8", m.Subject))
	fmt.Fprintf(&text, "Date: %s\r\n", now.Format(time.RFC1123Z))
	fmt.Fprintf(&text, "Message-ID: <%s%s>\r\n", m.ID, atDomain)
	text.WriteString("Auto-Submitted: auto-generated\r\nMIME-Version: 1.0\r\n")
	m.writeContent(&text)
	if err := client.SendMail(from.Address, addresses, &text); err != nil {
		return err
	}
	_ = client.Quit() // the server has accepted the message
	return nil
}

func (m Mail) writeContent(text *bytes.Buffer) {
	const boundary = "=_part" // neither encoding can produce it
	if m.CSVName != "" {
		fmt.Fprintf(text, "Content-Type: multipart/mixed; boundary=%q\r\n\r\n--%[1]s\r\n", boundary)
	}
	text.WriteString("Content-Type: text/plain; charset=utf-8\r\nContent-Transfer-Encoding: quoted-printable\r\n\r\n")
	body := quotedprintable.NewWriter(text)
	fmt.Fprintln(body, m.Text)
	_ = body.Close() // a buffer cannot fail
	if m.CSVName == "" {
		return
	}
	fmt.Fprintf(text, "\r\n--%s\r\nContent-Type: text/csv; charset=utf-8\r\nContent-Transfer-Encoding: base64\r\nContent-Disposition: %s\r\n\r\n",
		boundary, mime.FormatMediaType("attachment", map[string]string{"filename": m.CSVName}))
	for line := range slices.Chunk(m.CSV, 57) { // 76 characters in base64
		text.WriteString(base64.StdEncoding.EncodeToString(line) + "\r\n")
	}
	text.WriteString("--" + boundary + "--\r\n")
}
