package avro

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"seikan/engine/format/formattest"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
)

func TestRegistryThatDoesNotAnswer(t *testing.T) {
	t.Parallel()
	broken := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }))
	defer broken.Close()
	options := formattest.Options(t, Messages{}.ReadOptions(), fmt.Sprintf("schema_registry_url = %q", broken.URL))
	_, err := Messages{}.Reading(t.Context(), plugin.Job{}, options, formattest.Schema(t, "id int"), "t")
	if err == nil || retry.IsPermanent(err) || !strings.Contains(err.Error(), "the schema registry at "+broken.URL+" does not answer") {
		t.Errorf("error %v", err)
	}
}
