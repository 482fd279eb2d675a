package alert

import (
	"context"
	"crypto/x509"
	"net"
	"net/mail"
	"slices"
	"time"

	"seikan/engine/manage/submit"
	"seikan/engine/plugin/endpoint"
	"seikan/engine/plugin/notify"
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
	mailer := notify.Mailer{
		Server:   s.Server,
		Security: s.Security,
		User:     s.User,
		Password: s.Password,
		From:     s.From,
		To:       s.To,
		TLS:      endpoint.ClientTLS{Roots: trustedCAs}.Config(),
	}
	return mailer.Send(ctx, notify.Mail{ID: m.ID, Subject: m.Title, Text: m.Text}, now)
}
