//go:build connectors

package httpapi

import (
	"cmp"
	"strings"
	"testing"

	"seikan/appliance/testbed/contract"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/report/reporttest"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/conf"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
)

func TestHttpAndChatSinks(t *testing.T) {
	for _, c := range []struct{ block, request, response, failure string }{
		{`Http { url = "URL", method = PUT, params { a = b } }`, `PUT /\?a=b {"id":1,"name":"<@all>"}`, "204||", ""},
		{`Http { url = "URL" }`, `POST`, "302|Location: /login|", "302"},
		{contract.Example(t, "http.md", 1, "https://api.example.com", "URL"), `POST /orders \[{"id":1`, "", ""},
		{`Feishu { url = "URL" }`, `{"id":1,`, `{"code":19002,"msg":"params error"}`, "params error"},
		{`DingTalk { url = "URL?access_token=t", secret = s, request_interval_ms = 0 }`, `access_token=t&sign=.*&timestamp=.*kind=\+I, fields=\[1, `, `{"errcode":0}`, ""},
		{`WeChat { url = "URL", mentioned_list = [a], mentioned_mobile_list = ["1"] }`, `id: 1\\nname: ‹@all›","mentioned_list":\["a"\],"mentioned_mobile_list":\["1"`, `{"errcode":0}`, ""},
		{contract.Example(t, "notifications.md", 0, "https://hooks.slack.com", "URL"), `"text":"1,\\u0026lt;@all`, "ok", ""},
	} {
		sh := contract.NewShell(t)
		block := strings.ReplaceAll(c.block, "URL", scripted(t, c.request, c.response))
		if err := sh.Run("run", sh.Job("", contract.Changes(`+I 1 "<@all>"`), block)); c.failure == "" {
			sh.Must(err)
		} else {
			sh.Fails(c.failure, err)
		}
	}
}

func TestSlackWithAToken(t *testing.T) {
	slackAPI = scripted(t, `"channel":"etl".*Bearer k`, `{"ok":false,"error":"channel_not_found"}`)
	factory, _ := plugin.FindSink("Slack")
	opts, _ := factory.Spec.Parse(conf.ObjectOf("oauth_token", "k", "slack_channel", "etl"))
	sink, err := factory.New(t.Context(), plugin.Job{}, plugintest.Schema(), opts)
	if err != nil {
		t.Fatal(err)
	}
	w, _ := sink.Join([]plugin.Sink{sink}).Writer(t.Context(), plugintest.Task(t, 1), nil)
	defer w.Close()
	err = cmp.Or(w.Write(t.Context(), 0, plugintest.Batch(plugintest.Schema(), "s", 0, 1)), w.(plugin.Flusher).Flush(t.Context()))
	if !retry.IsPermanent(err) || !strings.Contains(err.Error(), "channel_not_found") {
		t.Error(err)
	}
}

func TestRefusalsInsideASuccess(t *testing.T) {
	send := func(response string) []report.Difference {
		factory, _ := plugin.FindSink("Http")
		opts, _ := factory.Spec.Parse(conf.ObjectOf("url", scripted(t, "POST", response), "array_mode", true, "batch_size", 9))
		sink, err := factory.New(t.Context(), plugin.Job{}, plugintest.Schema(), opts)
		if err != nil {
			t.Fatal(err)
		}
		task := plugintest.Task(t, 1)
		w, _ := sink.Join([]plugin.Sink{sink}).Writer(t.Context(), task, nil)
		defer w.Close()
		rows := plugintest.Batch(plugintest.Schema(), "s", 0, 2)
		if err := cmp.Or(w.Write(t.Context(), 0, rows), w.(plugin.Flusher).Flush(t.Context())); err != nil {
			t.Fatal(err)
		}
		return task.Differences.List()
	}
	for refusal, success := range map[string]string{
		`{"errors":[{"id":2}]}`:                  `{"errors":[]}`,
		`{"success":false}`:                      `{"success":true,"error":null}`,
		`207||[{"status":201},{"status":"422"}]`: `207||[{"status":201},{"status":200}]`,
	} {
		reporttest.Remedy(t, report.TargetDiscards, send(refusal), func(d report.Difference) []report.Difference {
			if d.Count != 2 || !strings.Contains(d.Example, strings.TrimPrefix(refusal, "207||")) {
				t.Errorf("%+v", d)
			}
			return send(success)
		})
	}
}
