package objects

import (
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"seikan/engine/foundation/cloud/amazon/amazontest"
	"seikan/engine/plugin"
)

func TestTheEndpointOfAProfileOnlyWarns(t *testing.T) {
	const ofAmazon, other = "https://s3.us-east-1.amazonaws.com", "https://store.test" // never contacted
	const keys = "[default]\ncredential_process=false\n"                               // it fails, so no request is sent
	file := filepath.Join(t.TempDir(), "config")
	amazontest.NewAccount(t, time.Hour).Enter(t, "AWS_CONFIG_FILE="+file, "AWS_SECRET_ACCESS_KEY=s")
	for _, c := range []struct {
		profile, endpoint, keyOfEnvironment string
		warns                               bool
	}{
		{keys + "endpoint_url=" + other, ofAmazon, "", true},
		{keys + "services=own\n[services own]\ns3 =\n  endpoint_url = " + other, ofAmazon, "", true},
		{keys + "endpoint_url=" + other, other, "", false},
		{keys + "endpoint_url=" + other, ofAmazon, "a", false},
		{keys, ofAmazon, "", false},
	} {
		if err := os.WriteFile(file, []byte(c.profile), 0o600); err != nil {
			t.Fatal(err)
		}
		t.Setenv("AWS_ACCESS_KEY_ID", c.keyOfEnvironment)
		var log strings.Builder
		var job plugin.Job
		job.Log = slog.New(slog.NewTextHandler(&log, nil))
		sys, err := S3(t.Context(), job, nil, nil, map[string]string{bucketKey: "b", "fs.s3a.endpoint": c.endpoint}, "")
		if err != nil {
			t.Fatal(err)
		}
		if at := sys.(*System).identity; at != c.endpoint+"/b" || strings.Contains(log.String(), "endpoint_url") != c.warns {
			t.Errorf("%+v: at %s: %s", c, at, &log)
		}
		if !c.warns {
			continue
		}
		if _, err := sys.Stat(t.Context(), "a"); err == nil || !strings.Contains(err.Error(), ignoredEndpoint) {
			t.Errorf("%+v: %v", c, err)
		}
	}
}
