package s3

import (
	"testing"

	"seikan/storage"
	"seikan/storage/storagetest"
)

// The codes that MinIO does not return here, as S3 documents them.
func TestErrorCodesHaveHints(t *testing.T) {
	t.Parallel()
	storagetest.CheckErrorCodes(t, map[string]string{
		"RequestTimeTooSkewed": "clock", "ExpiredToken": keyToken, "PermanentRedirect": keyRegion, "AuthorizationHeaderMalformed": keyRegion, "AccessDenied": keyAccess, "QuotaExceeded": "full",
	}, func(t *testing.T, server string) storage.Store {
		return openAt(t, map[string]string{keyBucket: "b", keyEndpoint: server, keyAccess: "a", keySecret: "s"}, "")
	})
}
