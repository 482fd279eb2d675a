package jobscmd

import (
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"seikan/appliance/api"
	"seikan/engine/manage/savedjob"
)

func TestATokenActsByLabelOnTheFormerRelease(t *testing.T) {
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set(api.AnsweredHeader, "1")
		if strings.HasSuffix(r.URL.Path, api.MethodSavedActLabel.Name()) {
			fmt.Fprint(w, `{"changed": ["load"]}`)
			return
		}
		w.WriteHeader(http.StatusForbidden)
		fmt.Fprint(w, `{"code": "token",
			"error": "the API token is refused: only seikan jobs and seikan apply take one; give --at the node port as HOST:PORT"}`)
	}))
	defer node.Close()
	client := api.NewTokenClient([]string{node.URL}, "token", nil, slog.New(slog.DiscardHandler))

	result, err := sendBulk(t.Context(), client, savedjob.BulkAction{Action: savedjob.Pause, Label: "nightly"})
	if err != nil || !slices.Equal(result.Changed, []string{"load"}) {
		t.Errorf("by label: %+v, %v", result, err)
	}
	_, err = sendBulk(t.Context(), client, savedjob.BulkAction{Action: savedjob.Pause, Filter: savedjob.Filter{Writes: "wh"}})
	if err == nil || !strings.Contains(err.Error(), "upgrade it first") {
		t.Errorf("by filter: %v", err)
	}
}
