package alert

import (
	"context"
	"maps"
	"net/url"
	"slices"
	"strings"
	"time"

	"seikan/engine/foundation/secret"
	"seikan/engine/manage/submit"
)

// Settings say where a channel sends to. The API returns the path of URL, Secret and Password masked.
type Settings struct {
	URL      string `json:"url,omitempty"`      // of the webhook, for all kinds but email
	Secret   string `json:"secret,omitempty"`   // signs messages: dingtalk, feishu and webhook
	Server   string `json:"server,omitempty"`   // email: host:port of the SMTP server
	Security string `json:"security,omitempty"` // email: starttls (default), tls or none
	User     string `json:"user,omitempty"`
	Password string `json:"password,omitempty"`
	From     string `json:"from,omitempty"`
	To       string `json:"to,omitempty"`       // addresses, separated by commas
	Language string `json:"language,omitempty"` // of the messages: zh, or empty for English
}

// transport is a kind of channel.
type transport struct {
	minInterval time.Duration // least time between two messages, from the vendor's rate limit
	signs       bool          // it can sign messages with Settings.Secret
	send        func(ctx context.Context, s Settings, m Message, now time.Time) error
}

const email = "email"

// chinese is the only Settings.Language besides English.
const chinese = "zh"

var transports = map[string]transport{
	email:      {minInterval: time.Second, send: sendEmail},
	"slack":    {minInterval: time.Second, send: sendSlack},
	"dingtalk": {minInterval: 3100 * time.Millisecond, signs: true, send: sendDingTalk},
	"feishu":   {minInterval: 650 * time.Millisecond, signs: true, send: sendFeishu},
	"wecom":    {minInterval: 3100 * time.Millisecond, send: sendWeCom},
	"webhook":  {minInterval: 100 * time.Millisecond, signs: true, send: sendWebhook},
}

func (s Settings) check(kind string) error {
	t, known := transports[kind]
	u, err := url.Parse(s.URL)
	switch {
	case !known:
		return submit.Invalid("unknown channel kind %.70q: expected one of %s",
			kind, strings.Join(slices.Sorted(maps.Keys(transports)), ", "))
	case s.Secret != "" && !t.signs:
		return submit.Invalid("a channel of kind %s has no signing secret", kind)
	case s.Language != "" && s.Language != chinese:
		return submit.Invalid("language: expected zh, or none for English, not %.70q", s.Language)
	case kind == email:
		return s.checkEmail()
	case err != nil || !IsURL(s.URL) || u.Host == "" || strings.Contains(s.URL, secret.Masked):
		return submit.Invalid("url: expected the whole http or https address of the webhook")
	case s != (Settings{URL: s.URL, Secret: s.Secret, Language: s.Language}):
		return submit.Invalid("a channel of kind %s has no settings for email", kind)
	}
	return nil
}

func (s Settings) masked() Settings {
	if u, err := url.Parse(s.URL); err == nil && s.URL != "" {
		s.URL = u.Scheme + "://" + u.Host + "/" + secret.Masked
	}
	for _, value := range []*string{&s.Secret, &s.Password} {
		if *value != "" {
			*value = secret.Masked
		}
	}
	return s
}

// unmask replaces masked values by those of old. A password goes only to the server that it was entered for.
func (s Settings) unmask(old Settings) (Settings, error) {
	if s.URL == old.masked().URL {
		s.URL = old.URL
	}
	if s.Secret == secret.Masked {
		s.Secret = old.Secret
	}
	if s.Password == secret.Masked {
		if s.Server != old.Server || s.Security != old.Security {
			return s, submit.Invalid("enter the password again, because the server was changed")
		}
		s.Password = old.Password
	}
	return s, nil
}

// explain returns the text of a failed delivery without secrets, which a server may repeat in its answer.
func (s Settings) explain(err error) string {
	secrets := []string{s.Secret, s.Password}
	if u, err := url.Parse(s.URL); err == nil {
		isSeparator := func(r rune) bool { return strings.ContainsRune("/?&=", r) }
		secrets = append(secrets, strings.FieldsFunc(u.RequestURI(), isSeparator)...) // any part may be a token
	}
	text := err.Error()
	for _, value := range secrets {
		if len(value) >= 8 {
			text = strings.ReplaceAll(text, value, secret.Masked)
		}
	}
	return clip(oneLine(secret.Mask(text)), 400)
}
