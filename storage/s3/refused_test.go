//go:build files

package s3

import (
	"strings"
	"testing"

	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/ports"
	"seikan/storage"
	"seikan/storage/storagetest"
)

func TestErrorsNameTheKeyToChange(t *testing.T) {
	t.Parallel()
	minio(t)
	page, empty := storagetest.OtherServers(t)
	storagetest.CheckRefusals(t, map[string]storagetest.Refusal{
		"unknown access key": {Change: map[string]string{keyAccess: "nobody"}, Words: []string{keyAccess}},
		"wrong secret":       {Change: map[string]string{keySecret: "not-the-secret"}, Words: []string{keySecret}},
		"missing bucket":     {Change: map[string]string{keyBucket: "s3a://no-such-bucket"}, Words: []string{keyBucket, "no-such-bucket"}, Stat: true},
		"no rights":          {Change: map[string]string{keyProvider: "org.apache.hadoop.fs.s3a.AnonymousAWSCredentialsProvider"}, Words: []string{keyAccess}},
		"dead endpoint":      {Change: map[string]string{keyEndpoint: "http://" + ports.Closed(t)}, Words: []string{keyEndpoint, "connection refused"}},
		"unknown host":       {Change: map[string]string{keyEndpoint: "http://no-such-host.invalid"}, Words: []string{keyEndpoint, "no-such-host.invalid"}},
		"https for http":     {Change: map[string]string{keyEndpoint: strings.Replace(minio(t)[keyEndpoint], "http://", "https://", 1)}, Words: []string{keyEndpoint, "http, not https"}},
		"not S3":             {Change: map[string]string{keyEndpoint: page}, Words: []string{keyEndpoint, "is an S3 server"}},
		"another web server": {Change: map[string]string{keyEndpoint: empty}, Words: []string{keyEndpoint, "is an S3 server"}},
	}, func(t *testing.T, change map[string]string) storage.Store { return connect(t, change) }, "not-the-secret", minio(t)[keySecret])
}

func TestServerKilledDuringPut(t *testing.T) {
	t.Parallel()
	minio(t)
	server := parts.Own(t, "s3")
	storagetest.KilledServer(t, server, func(t *testing.T) storage.Store {
		return openAt(t, map[string]string{keyBucket: server.Env["S3_BUCKET"], keyEndpoint: server.Env["S3_ENDPOINT"], keyRegion: server.Env["S3_REGION"],
			keyAccess: server.Env["S3_ACCESS_KEY"], keySecret: server.Env["S3_SECRET_KEY"]}, "killed")
	})
}
