//go:build files

package oss

import (
	"maps"
	"testing"

	"seikan/appliance/testbed/parts"
	"seikan/storage"
	"seikan/storage/storagetest"
)

// standIn returns the keys of the stand-in server, which verifies signatures.
func standIn(t testing.TB) map[string]string {
	e := parts.Env(t, "oss", "OSS_ENDPOINT", "OSS_REGION", "OSS_ACCESS_KEY_ID", "OSS_ACCESS_KEY_SECRET", "OSS_BUCKET")
	return map[string]string{keyBucket: "oss://" + e["OSS_BUCKET"], keyEndpoint: e["OSS_ENDPOINT"], keyRegion: e["OSS_REGION"], keyAccess: e["OSS_ACCESS_KEY_ID"], keySecret: e["OSS_ACCESS_KEY_SECRET"]}
}

// connect opens a store in a new folder; change replaces keys.
func connect(t testing.TB, change map[string]string) *Store {
	t.Helper()
	keys := standIn(t)
	maps.Copy(keys, change)
	return openAt(t, keys, storagetest.Folder())
}

func TestConformanceBySignature(t *testing.T) {
	t.Parallel()
	standIn(t)
	for version, run := range map[string]func(*testing.T, func(*testing.T) storage.Store){"V4": storagetest.Run, "V1": storagetest.RunSmall} {
		t.Run(version, func(t *testing.T) {
			t.Parallel()
			run(t, func(t *testing.T) storage.Store { return connect(t, map[string]string{keySignature: version}) })
		})
	}
}

func TestRetries(t *testing.T) {
	t.Parallel()
	storagetest.Retries(t, standIn(t)[keyEndpoint], func(t *testing.T, proxy string) storage.Store {
		return connect(t, map[string]string{keyEndpoint: proxy})
	})
}

func TestWriteSurvivesLostResponse(t *testing.T) {
	t.Parallel()
	storagetest.LostResponses(t, standIn(t)[keyEndpoint], storagetest.EndsUpload, func(t *testing.T, proxy string) storage.Store {
		return connect(t, map[string]string{keyEndpoint: proxy})
	})
}
