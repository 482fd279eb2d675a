//go:build files

package objects

import (
	"context"
	"strings"
	"testing"

	"seikan/appliance/testbed/parts"
	"seikan/engine/connector/file"
	"seikan/engine/connector/file/filetest"
	"seikan/storage/s3"
	"seikan/storage/transfer"
)

// minio opens the bucket of the real server.
func minio(t testing.TB) transfer.Scanner {
	e := parts.Env(t, "s3", "S3_ENDPOINT", "S3_REGION", "S3_ACCESS_KEY", "S3_SECRET_KEY", "S3_BUCKET")
	c, v := s3.Parse(map[string]string{"s3.bucket": e["S3_BUCKET"], "fs.s3a.endpoint": e["S3_ENDPOINT"], "fs.s3a.endpoint.region": e["S3_REGION"],
		"fs.s3a.access.key": e["S3_ACCESS_KEY"], "fs.s3a.secret.key": e["S3_SECRET_KEY"]}, "")
	for _, err := range v.Errors() {
		t.Fatal(err)
	}
	s, err := s3.Open(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// folder returns a new directory, which is removed after the test.
func folder(t testing.TB, sys *System) string {
	dir := filetest.Folder(t)
	t.Cleanup(func() {
		if err := sys.RemoveAll(context.Background(), dir); err != nil {
			t.Error(err)
		}
	})
	return dir
}

func TestSystem(t *testing.T) {
	t.Parallel()
	filetest.System(t, func(t *testing.T) (file.System, string) {
		sys := New(minio(t), "minio", strings.NewReplacer())
		return sys, folder(t, sys)
	})
}
