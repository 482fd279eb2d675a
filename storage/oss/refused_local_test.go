package oss

import (
	"testing"

	"seikan/storage"
	"seikan/storage/storagetest"
)

// The codes that the stand-in does not return, as OSS documents them.
func TestErrorCodesHaveHints(t *testing.T) {
	t.Parallel()
	storagetest.CheckErrorCodes(t, map[string]string{"RequestTimeTooSkewed": "clock", "SecurityTokenExpired": keyToken, "AccessDenied": keyAccess, "InvalidBucketName": keyBucket}, func(t *testing.T, server string) storage.Store {
		return openAt(t, map[string]string{keyBucket: "bucket", keyEndpoint: server, keyAccess: "a", keySecret: "s"}, "")
	})
}
