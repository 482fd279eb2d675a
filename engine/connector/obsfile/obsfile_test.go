//go:build files

package obsfile

import (
	"fmt"
	"testing"

	"seikan/appliance/testbed/parts"
	"seikan/engine/connector/framework/file/filetest"
)

// TestConformance uses another store with the same protocol.
func TestConformance(t *testing.T) {
	t.Parallel()
	e := parts.Env(t, "s3", "S3_ENDPOINT", "S3_ACCESS_KEY", "S3_SECRET_KEY", "S3_BUCKET")
	options := fmt.Sprintf("bucket = \"obs://%s\"\nendpoint = %q\naccess_key = %q\naccess_secret = %q", e["S3_BUCKET"], e["S3_ENDPOINT"], e["S3_ACCESS_KEY"], e["S3_SECRET_KEY"])
	filetest.Variant(t, filetest.Case{Connector: connector, Options: options, Dir: filetest.Folder})
}
