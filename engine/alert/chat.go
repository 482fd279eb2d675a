package alert

import (
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"
)

// Job names and errors must not become mentions or links.
var (
	slackText = strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;")
	untagged  = strings.NewReplacer("<", "‹", ">", "›")
)

type object = map[string]any

func sign(key, text string) []byte {
	mac := hmac.New(sha256.New, []byte(key))
	mac.Write([]byte(text))
	return mac.Sum(nil)
}

func encode(v any) []byte {
	body, _ := json.Marshal(v) // strings and numbers cannot fail
	return body
}

func sendSlack(ctx context.Context, s Settings, m Message, _ time.Time) error {
	_, err := post(ctx, direct, s.URL, encode(object{"text": slackText.Replace(m.Text), "mrkdwn": false}), nil)
	return err
}

func sendDingTalk(ctx context.Context, s Settings, m Message, now time.Time) error {
	u, err := url.Parse(s.URL)
	if err != nil {
		return errInvalidURL
	}
	if s.Secret != "" {
		query, at := u.Query(), strconv.FormatInt(now.UnixMilli(), 10)
		query.Set("timestamp", at)
		query.Set("sign", base64.StdEncoding.EncodeToString(sign(s.Secret, at+"\n"+s.Secret)))
		u.RawQuery = query.Encode()
	}
	return postToRobot(ctx, u.String(), object{"msgtype": "text", "text": object{"content": m.Text}})
}

func sendFeishu(ctx context.Context, s Settings, m Message, now time.Time) error {
	body := object{"msg_type": "text", "content": object{"text": untagged.Replace(m.Text)}}
	if at := strconv.FormatInt(now.Unix(), 10); s.Secret != "" {
		body["timestamp"], body["sign"] = at, base64.StdEncoding.EncodeToString(sign(at+"\n"+s.Secret, ""))
	}
	return postToRobot(ctx, s.URL, body)
}

func sendWeCom(ctx context.Context, s Settings, m Message, _ time.Time) error {
	return postToRobot(ctx, s.URL, object{"msgtype": "text", "text": object{"content": clip(untagged.Replace(m.Text), 2040)}})
}

func sendWebhook(ctx context.Context, s Settings, m Message, now time.Time) error {
	body, header := encode(m), http.Header{}
	if at := strconv.FormatInt(now.Unix(), 10); s.Secret != "" {
		header.Set("Seikan-Timestamp", at)
		header.Set("Seikan-Signature", "sha256="+hex.EncodeToString(sign(s.Secret, at+"."+string(body))))
	}
	_, err := post(ctx, direct, s.URL, body, header)
	return err
}

// postToRobot posts to a service that reports errors with the status 200 and a code in the body.
func postToRobot(ctx context.Context, to string, body object) error {
	text, err := post(ctx, direct, to, encode(body), nil)
	if err != nil {
		return err
	}
	var answer struct{ Errcode, Code *int }
	if err := json.Unmarshal(text, &answer); err != nil || *cmp.Or(answer.Errcode, answer.Code, new(-1)) != 0 {
		return fmt.Errorf("the message was not accepted: %s", text)
	}
	return nil
}
