package alert

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"
)

// The requests and answers are as the vendors document them. The signatures were computed with Python's hmac.
func TestChatChannels(t *testing.T) {
	t.Parallel()
	const robotOK = `{"errcode":0,"errmsg":"ok"}`
	for kind, c := range map[string]struct {
		query, signature, body, accepted, refused string
		refusedStatus                             int
	}{
		"slack": {"", "", `{"mrkdwn":false,"text":"\u0026lt;@all\u0026gt;"}`, "ok", "channel_is_archived", 410},
		"dingtalk": {"&sign=ukR4%2BWoOOBTGaOauYqugxVrMSFyr92q4hPxJxuOkiio%3D&timestamp=1700000000000", "", `{"msgtype":"text","text":{"content":"\u003c@all\u003e"}}`,
			robotOK, `{"errcode":310000,"errmsg":"sign not match"}`, 200},
		"feishu": {"", "", `{"content":{"text":"‹@all›"},"msg_type":"text","sign":"s3Va4ru9IQUY6HTJcYx7OEVyXl0V0S/y32v4ZbfOHCI=","timestamp":"1700000000"}`,
			`{"code":0,"msg":"success"}`, `{"code":19021,"msg":"sign match fail"}`, 200},
		"wecom":   {"", "", `{"msgtype":"text","text":{"content":"‹@all›"}}`, robotOK, `{"errcode":45009,"errmsg":"api freq out of limit"}`, 200},
		"webhook": {"", "sha256=01bcbbedd591c1ca08cc9398db77fae1ed13f29b8c760b1d13001597f785a590", `{"id":"7","status":"firing","cluster":"","title":"","text":"\u003c@all\u003e"}`, "", "moved", 302},
	} {
		for _, refuse := range []bool{false, true} {
			server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				body, _ := io.ReadAll(r.Body)
				if string(body) != c.body || r.URL.RawQuery != "key=hidden-token"+c.query || r.Header.Get("Seikan-Signature") != c.signature {
					t.Errorf("%s: %s %v %s", kind, r.URL, r.Header, body)
				}
				if !refuse {
					fmt.Fprint(w, c.accepted)
					return
				}
				w.Header().Set("Location", "/login")
				w.WriteHeader(c.refusedStatus)
				fmt.Fprint(w, c.refused)
			}))
			s := Settings{URL: server.URL + "/send?key=hidden-token", Secret: "SEC1"}
			err := transports[kind].send(t.Context(), s, Message{ID: "7", Status: "firing", Text: "<@all>"}, time.Unix(1700000000, 0))
			if (err != nil) != refuse || (refuse && (!strings.Contains(s.explain(err), c.refused) || strings.Contains(err.Error(), "hidden"))) {
				t.Errorf("%s: %v", kind, err)
			}
			server.Close()
		}
	}
}
