package s3

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"seikan/engine/foundation/cloud/amazon/amazontest"
)

func TestTheRegionOfAProfileIsTheLastChoice(t *testing.T) {
	file := filepath.Join(t.TempDir(), "config")
	if err := os.WriteFile(file, []byte("[default]\nregion=eu-west-1\naws_access_key_id=a\naws_secret_access_key=s"), 0o600); err != nil {
		t.Fatal(err)
	}
	amazontest.NewAccount(t, time.Hour).Enter(t, "AWS_CONFIG_FILE="+file, "AWS_DEFAULT_REGION=")
	for _, c := range []struct {
		config         Config
		variable, want string
	}{
		{Config{}, "", "eu-west-1"},
		{Config{}, "us-west-2", "us-west-2"},
		{Config{Access: "own"}, "", "us-east-1"},
		{Config{Endpoint: "https://store.test"}, "", "us-east-1"},
	} {
		t.Setenv("AWS_REGION", c.variable)
		if got := region(c.config); got != c.want {
			t.Errorf("%+v: %s", c, got)
		}
	}
}
