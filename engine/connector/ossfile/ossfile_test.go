//go:build files

package ossfile

import (
	"fmt"
	"testing"

	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/seeds"
	"seikan/engine/connector/framework/file/filetest"
)

func TestConformance(t *testing.T) {
	t.Parallel()
	e := parts.Env(t, "oss", "OSS_ENDPOINT", "OSS_REGION", "OSS_ACCESS_KEY_ID", "OSS_ACCESS_KEY_SECRET", "OSS_BUCKET")
	options := fmt.Sprintf("bucket = \"oss://%s\"\nendpoint = %q\nregion = %q\naccess_key = %q\naccess_secret = %q",
		e["OSS_BUCKET"], e["OSS_ENDPOINT"], e["OSS_REGION"], e["OSS_ACCESS_KEY_ID"], e["OSS_ACCESS_KEY_SECRET"])
	filetest.Connector(t, filetest.Case{Connector: connector("OssFile", "", true), Options: options, Dir: filetest.Folder})
	filetest.Formats(t, filetest.Case{Connector: connector("OssJindoFile", "", false), Options: options, Dir: filetest.Folder}, seeds.Plus([]string{"csv"}, "text", "json", "parquet", "orc", "excel", "xml")...)
}
