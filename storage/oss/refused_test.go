//go:build files

package oss

import (
	"testing"

	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/ports"
	"seikan/appliance/testbed/seeds"
	"seikan/storage"
	"seikan/storage/storagetest"
)

func TestErrorsNameTheKeyToChange(t *testing.T) {
	t.Parallel()
	standIn(t)
	page, empty := storagetest.OtherServers(t)
	storagetest.CheckRefusals(t, map[string]storagetest.Refusal{
		"unknown access key":   {Change: map[string]string{keyAccess: "nobody"}, Words: []string{keyAccess}},
		"wrong secret":         {Change: map[string]string{keySecret: "not-the-secret"}, Words: []string{keySecret}},
		"wrong secret with V1": {Change: map[string]string{keySecret: "not-the-secret", keySignature: "V1"}, Words: []string{keySecret}},
		"missing bucket":       {Change: map[string]string{keyBucket: "oss://no-such-bucket"}, Words: []string{keyBucket, "no-such-bucket"}, Stat: true},
		"dead endpoint":        {Change: map[string]string{keyEndpoint: "http://" + ports.Closed(t)}, Words: []string{keyEndpoint, "connection refused"}},
		"unknown host":         {Change: map[string]string{keyEndpoint: "http://no-such-host.invalid"}, Words: []string{keyEndpoint, "no-such-host.invalid"}},
		"not OSS":              {Change: map[string]string{keyEndpoint: page}, Words: []string{keyEndpoint, "is an OSS server"}},
		"another web server":   {Change: map[string]string{keyEndpoint: empty}, Words: []string{keyEndpoint, "is an OSS server"}},
		"wrong region":         {Change: map[string]string{keyRegion: "mars-north-1"}, Words: []string{keyRegion}},
	}, func(t *testing.T, change map[string]string) storage.Store { return connect(t, change) }, "not-the-secret", standIn(t)[keySecret])
}

func TestServerKilledDuringPut(t *testing.T) {
	seeds.Variation(t) // the gate kills S3
	t.Parallel()
	standIn(t)
	server := parts.Own(t, "oss")
	storagetest.KilledServer(t, server, func(t *testing.T) storage.Store {
		return openAt(t, map[string]string{keyBucket: server.Env["OSS_BUCKET"], keyEndpoint: server.Env["OSS_ENDPOINT"], keyRegion: server.Env["OSS_REGION"],
			keyAccess: server.Env["OSS_ACCESS_KEY_ID"], keySecret: server.Env["OSS_ACCESS_KEY_SECRET"]}, "killed")
	})
}
