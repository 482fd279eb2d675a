// Package email is the sink that mails rows as a CSV attachment.
package email

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/csv"
	"fmt"
	"net"
	"net/mail"
	"strings"
	"time"

	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/bulk"
	"seikan/engine/plugin/endpoint"
	"seikan/engine/plugin/notify"
	"seikan/engine/record"
)

func init() {
	plugin.RegisterSink(&plugin.SinkFactory{Promises: bulk.SendOnlyPromises, Prototype: (*bulk.Sink)(nil),
		New: newSink, MultiTable: true, Spec: &option.Spec{Name: "EmailSink", Category: "services",
			Summary: "Sends rows by email, as a CSV attachment.",
			Example: `EmailSink {
  email_host = "mail.example.com"
  email_from_address = "etl@example.com"
  email_to_address = "sales@example.com"
  email_message_headline = "Orders"
}`,
			Rules: []option.Rule{option.Required("email_host", "email_from_address", "email_to_address", "email_message_headline")},
			Options: append([]option.Option{
				{Key: "email_host", Group: option.Connection, Main: true, Doc: "Host of the SMTP server."},
				{Key: "email_smtp_port", Group: option.Connection, Type: option.Int, Default: int64(465), Min: 1, Max: 65535, Doc: "Port of the SMTP server."},
				{Key: "email_transport_protocol", Group: option.Connection, Type: option.Enum, Default: "smtp",
					Choices: []string{"smtp", "smtps"}, Doc: "smtps uses TLS even without a login."},
				{Key: "email_smtp_auth", Group: option.Connection, Main: true, Type: option.Bool, Default: false,
					Doc: "Log in as the sender, over TLS; on ports 25 and 587, with STARTTLS."},
				{Key: "email_from_address", Group: option.Connection, Main: true, Doc: "Address of the sender."},
				{Key: "email_authorization_code", Group: option.Connection, Main: true, Sensitive: true, Doc: "Password of the sender."},
				{Key: "email_to_address", Group: option.Writing, Main: true, Doc: "Recipients, separated by commas."},
				{Key: "email_message_headline", Group: option.Writing, Main: true, Doc: "Subject of the email."},
				{Key: "email_message_content", Group: option.Writing, Main: true, Doc: "Text of the email."},
				bulk.ReplicaOption}, endpoint.TLSOptions()...)}})
}

func newSink(_ context.Context, job plugin.Job, table *record.Schema, opts *option.Values) (plugin.Sink, error) {
	for _, key := range []string{"email_from_address", "email_to_address"} {
		if _, err := mail.ParseAddressList(opts.String(key)); err != nil {
			return nil, opts.Problem(key, "", "%v", err)
		}
	}
	config, err := endpoint.TLS(job, opts)
	port := opts.Int("email_smtp_port")
	mailer := notify.Mailer{Server: net.JoinHostPort(opts.String("email_host"), fmt.Sprint(port)), Security: "tls", TLS: config,
		From: opts.String("email_from_address"), To: opts.String("email_to_address"), Password: opts.String("email_authorization_code")}
	if opts.Bool("email_smtp_auth") {
		mailer.User = mailer.From
	}
	if opts.String("email_transport_protocol") == "smtp" && mailer.User == "" && port != 465 {
		mailer.Security = "none"
	} else if port == 25 || port == 587 {
		mailer.Security = "starttls"
	}
	subject := opts.String("email_message_headline")
	text := opts.String("email_message_content")
	send := bulk.SendFunc(func(ctx context.Context, rows []bulk.Change) error {
		m := notify.Mail{ID: rand.Text(), Subject: subject, Text: text, CSVName: "emailsink.csv"}
		for _, row := range rows {
			m.CSV = append(m.CSV, row.Data...)
		}
		ctx, cancel := context.WithTimeout(ctx, endpoint.RequestTimeout)
		defer cancel()
		return endpoint.Classify(mailer.Send(ctx, m, time.Now()))
	})
	return &bulk.Sink{Server: mailer.Server, Name: mailer.To, SenderKey: table.Table(), AppendOnly: true, Lazy: true, MaxRows: 100_000, Encode: encode, Open: send.Open}, err
}

func encode(b *record.Batch) (bulk.Encoder, error) {
	var line bytes.Buffer
	w, values := csv.NewWriter(&line), bulk.Texts(b, "")
	return func(dst []byte, row int, _ bool) (bulk.Change, error) {
		fields := values(row)
		for i, field := range fields {
			if b.Schema.Columns[i].Type.Kind == record.String && strings.IndexAny(field, "=+-@\t\r") == 0 { // a spreadsheet would run it as a formula
				fields[i] = "'" + field
			}
		}
		line.Reset()
		err := w.WriteAll([][]string{fields})
		return bulk.Change{Data: append(dst, line.Bytes()...)}, err
	}, nil
}
