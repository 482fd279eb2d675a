// Package notify speaks the protocols of chat robots and mail servers, for alert channels and sinks.
//
// Start with Mailer.Send for email and RobotError for chats. The package never retries: it marks errors for the
// retry.Policy of its caller.
package notify

import (
	"cmp"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"seikan/engine/foundation/retry"
)

// SlackText and PlainText keep a text from becoming a mention or a link: in Slack, and in Feishu and WeCom.
var (
	SlackText = strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;")
	PlainText = strings.NewReplacer("<", "‹", ">", "›")
)

// Sign returns the HMAC-SHA256 of a text.
func Sign(key, text string) []byte {
	mac := hmac.New(sha256.New, []byte(key))
	mac.Write([]byte(text))
	return mac.Sum(nil)
}

// SignDingTalk returns a robot's URL with a signature that is valid for an hour. Without a secret, or if the URL is invalid, it is unchanged.
func SignDingTalk(webhook, secret string, now time.Time) string {
	u, err := url.Parse(webhook)
	if err != nil || secret == "" {
		return webhook
	}
	query := u.Query()
	at := strconv.FormatInt(now.UnixMilli(), 10)
	query.Set("timestamp", at)
	query.Set("sign", base64.StdEncoding.EncodeToString(Sign(secret, at+"\n"+secret)))
	u.RawQuery = query.Encode()
	return u.String()
}

// rateLimited are the codes with which DingTalk, Feishu and WeCom throttle a sender.
var rateLimited = []int{130101, 410100, 11232, 45009}

// RobotError returns the error that a robot reports in the body of a 200 response, or nil.
func RobotError(body []byte) error {
	var response struct {
		Errcode, Code *int
		OK            bool
	}
	isJSON := json.Unmarshal(body, &response) == nil
	code := -1
	if given := cmp.Or(response.Errcode, response.Code); given != nil {
		code = *given
	}
	if isJSON && (code == 0 || response.OK) {
		return nil
	}
	err := fmt.Errorf("the message was not accepted: %.300s", body)
	if slices.Contains(rateLimited, code) {
		return retry.After(err, 30*time.Second)
	}
	return retry.Permanent(err)
}
