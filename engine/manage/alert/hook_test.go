package alert

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestAlertsAreSentToURLsAndCommands(t *testing.T) {
	t.Parallel()
	var got []HookMessage
	chat := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var m HookMessage
		if err := json.NewDecoder(r.Body).Decode(&m); err != nil {
			t.Error(err)
		}
		got = append(got, m)
		if r.URL.Path != "/secret" {
			http.Error(w, "no such channel", http.StatusNotFound)
		}
	}))
	defer chat.Close()
	m := HookMessage{Job: "sales", ID: "7", Status: "FAILED", Error: `it's "broken" $(date)`, Text: "sales failed"}
	if err := SendHook(t.Context(), chat.URL+"/secret", m); err != nil || len(got) != 1 || got[0] != m {
		t.Errorf("%+v, %v", got, err)
	}
	err := SendHook(t.Context(), chat.URL+"/other", m)
	if err == nil || !strings.Contains(err.Error(), "no such channel") || strings.Contains(err.Error(), "/other") || len(got) != 2 {
		t.Errorf("after %d requests: %v", len(got), err) // who gets a 404 is not asked again, and the path is a secret
	}

	out := filepath.Join(t.TempDir(), "out")
	if err := SendHook(t.Context(), `(cat; echo "$SEIKAN_JOB $SEIKAN_JOB_ID $SEIKAN_STATUS $SEIKAN_ERROR") >`+out, m); err != nil {
		t.Error(err)
	}
	if text, err := os.ReadFile(out); err != nil || string(text) != "sales failed\nsales 7 FAILED "+m.Error+"\n" {
		t.Errorf("%q, %v", text, err)
	}
	if err := SendHook(t.Context(), "echo no mail >&2; false", m); err == nil || !strings.Contains(err.Error(), "no mail") {
		t.Errorf("a command that fails: %v", err)
	}
}
