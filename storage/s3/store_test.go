//go:build files

package s3

import (
	"maps"
	"testing"

	"seikan/appliance/testbed/parts"
	"seikan/storage"
	"seikan/storage/storagetest"
)

// minio returns the keys of the real server.
func minio(t testing.TB) map[string]string {
	e := parts.Env(t, "s3", "S3_ENDPOINT", "S3_REGION", "S3_ACCESS_KEY", "S3_SECRET_KEY", "S3_BUCKET")
	return map[string]string{keyBucket: "s3a://" + e["S3_BUCKET"], keyEndpoint: e["S3_ENDPOINT"], keyRegion: e["S3_REGION"], keyAccess: e["S3_ACCESS_KEY"], keySecret: e["S3_SECRET_KEY"]}
}

// connect opens a store in a new folder; change replaces keys.
func connect(t testing.TB, change map[string]string) *Store {
	t.Helper()
	keys := minio(t)
	maps.Copy(keys, change)
	return openAt(t, keys, storagetest.Folder())
}

func TestConformance(t *testing.T) {
	t.Parallel()
	minio(t)
	storagetest.Run(t, func(t *testing.T) storage.Store { return connect(t, nil) })
}

func TestRetries(t *testing.T) {
	t.Parallel()
	storagetest.Retries(t, minio(t)[keyEndpoint], func(t *testing.T, proxy string) storage.Store {
		return connect(t, map[string]string{keyEndpoint: proxy})
	})
}

func TestWriteSurvivesLostResponse(t *testing.T) {
	t.Parallel()
	storagetest.LostResponses(t, minio(t)[keyEndpoint], storagetest.EndsUpload, func(t *testing.T, proxy string) storage.Store {
		return connect(t, map[string]string{keyEndpoint: proxy})
	})
}

func TestAWrongRegionIsCorrected(t *testing.T) {
	t.Parallel()
	if err := storagetest.WriteOnce(t.Context(), connect(t, map[string]string{keyRegion: "eu-west-3"})); err != nil {
		t.Error(err)
	}
}
