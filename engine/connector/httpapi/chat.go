package httpapi

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"golang.org/x/time/rate"

	"seikan/engine/format/json"
	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/bulk"
	"seikan/engine/plugin/endpoint"
	"seikan/engine/plugin/notify"
	"seikan/engine/record"
)

// robot is a chat service.
type robot struct {
	name     string
	interval time.Duration // between messages, within the service's rate limit
	options  []option.Option
	// format returns the function that makes the message for the values of a row. With nil, the row itself is the message.
	format func(opts *option.Values) formatter
}

type formatter func(b *record.Batch, row int, values []string) (object, error)

var slackOptions = []option.Option{
	{Key: "oauth_token", Group: option.Connection, Main: true, Sensitive: true, Doc: "Bot token with the scope chat:write. It is used instead of the webhook."},
	{Key: "slack_channel", Group: option.Writing, Main: true, Doc: "Channel to post to with the token."},
}

var robots = []robot{
	{"Feishu", 600 * time.Millisecond, nil, nil},
	{"DingTalk", 3 * time.Second, []option.Option{{Key: "secret", Group: option.Connection, Main: true, Sensitive: true, Doc: "Secret that signs the requests."}}, dingTalk},
	{"WeChat", 3 * time.Second, []option.Option{
		{Key: "mentioned_list", Group: option.Writing, Type: option.List, Doc: "User IDs to mention, or `@all`."},
		{Key: "mentioned_mobile_list", Group: option.Writing, Type: option.List, Doc: "Phone numbers of users to mention."}}, weChat},
	{"Slack", time.Second, slackOptions, slack},
	{"SlackSink", time.Second, slackOptions, slack}, // the name in SeaTunnel's manual
}

func dingTalk(*option.Values) formatter {
	return func(b *record.Batch, row int, values []string) (object, error) {
		text := fmt.Sprintf("SeaTunnelRow{tableId=%s, kind=%s, fields=[%s]}", b.Schema.Table(), b.Kind(row).Short(), strings.Join(values, ", "))
		return object{"msgtype": "text", "text": object{"content": text}}, nil
	}
}

func weChat(opts *option.Values) formatter {
	users := append([]string{}, opts.List("mentioned_list")...)
	phones := append([]string{}, opts.List("mentioned_mobile_list")...)
	return func(b *record.Batch, _ int, values []string) (object, error) {
		for i, c := range b.Schema.Columns {
			values[i] = c.Name + ": " + values[i]
		}
		text := notify.PlainText.Replace(strings.Join(values, "\n"))
		if len(text) > 2048 {
			return nil, advice.Errorf("the message exceeds 2048 bytes")
		}
		return object{"msgtype": "text", "text": object{"content": text, "mentioned_list": users, "mentioned_mobile_list": phones}}, nil
	}
}

func slack(opts *option.Values) formatter {
	channel := opts.String("slack_channel")
	return func(_ *record.Batch, _ int, values []string) (object, error) {
		return object{"channel": channel, "text": notify.SlackText.Replace(strings.Join(values, ",")), "mrkdwn": false}, nil
	}
}

func init() {
	webhook := option.Option{Key: "url", Aliases: []string{"webhooks_url"}, AnyName: true, Group: option.Connection, Main: true, Sensitive: true, Doc: "URL of the webhook."}
	for _, r := range robots {
		spec := &option.Spec{Name: r.name, Category: "services",
			Summary: advice.Define("Posts each row as a message to %s.", strings.TrimSuffix(r.name, "Sink")),
			Example: r.name + ` { url = "https://example.com/webhook" }`, Rules: []option.Rule{option.Required("url")},
			Options: slices.Concat([]option.Option{webhook}, r.options, transportOptions, []option.Option{bulk.ReplicaOption})}
		if spec.Find("oauth_token") != nil {
			spec.Rules = []option.Rule{option.AtLeastOne("url", "oauth_token")}
		}
		plugin.RegisterSink(&plugin.SinkFactory{Promises: bulk.SendOnlyPromises, Prototype: (*bulk.Sink)(nil),
			Spec: spec, New: r.newSink, MultiTable: true})
	}
}

// slackAPI is a variable for tests.
var slackAPI = "https://slack.com/api/chat.postMessage"

func (r robot) newSink(_ context.Context, job plugin.Job, _ *record.Schema, opts *option.Values) (plugin.Sink, error) {
	address, secret := opts.String("url"), ""
	if opts.Given("oauth_token") {
		address = slackAPI
	}
	c, err := newClient(job, opts, address)
	if err != nil {
		return nil, err
	}
	if opts.Given("oauth_token") {
		c.header.Set("Authorization", "Bearer "+opts.String("oauth_token"))
	}
	if opts.Given("secret") {
		secret = opts.String("secret")
	}
	if !opts.Given("request_interval_ms") {
		c.limiter.SetLimit(rate.Every(r.interval))
	}
	sink := c.sink(json.BulkEncoder)
	sink.Name = r.name
	if r.format != nil {
		sink.Encode = r.format(opts).encode
	}
	sink.Open = bulk.SendFunc(func(ctx context.Context, rows []bulk.Change) error {
		response, err := c.send(ctx, endpoint.Request{Method: http.MethodPost, URL: notify.SignDingTalk(withParams(c.url, c.params), secret, time.Now()),
			Header: c.header, Body: rows[0].Data, Secrets: []string{c.origin.Path}})
		if err != nil || string(response.Body) == "ok" { // a Slack webhook
			return err
		}
		return notify.RobotError(response.Body)
	}).Open
	return sink, nil
}

func (f formatter) encode(b *record.Batch) (bulk.Encoder, error) {
	values := bulk.Texts(b, "null")
	return func(dst []byte, row int, _ bool) (bulk.Change, error) {
		message, err := f(b, row, values(row))
		return bulk.Change{Data: append(dst, marshal(message)...)}, err
	}, nil
}
