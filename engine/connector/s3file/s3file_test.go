//go:build files

package s3file

import (
	"fmt"
	"testing"

	"seikan/appliance/testbed/parts"
	"seikan/engine/connector/framework/file/filetest"
)

// options returns those of the connection to the real server.
func options(t testing.TB) string {
	e := parts.Env(t, "s3", "S3_ENDPOINT", "S3_ACCESS_KEY", "S3_SECRET_KEY", "S3_BUCKET")
	return fmt.Sprintf("bucket = \"s3a://%s\"\nfs.s3a.endpoint = %q\naccess_key = %q\nsecret_key = %q", e["S3_BUCKET"], e["S3_ENDPOINT"], e["S3_ACCESS_KEY"], e["S3_SECRET_KEY"])
}

func TestConformance(t *testing.T) {
	t.Parallel()
	filetest.Connector(t, filetest.Case{Connector: connector, Options: options(t), Dir: filetest.Folder, StandsFor: []string{"CosFile", "ObsFile"}})
}
