//go:build files

package azure

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"html"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"seikan/appliance/testbed/blobs"
	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/ports"
	"seikan/appliance/testbed/seeds"
	"seikan/engine/foundation/cloud"
	"seikan/storage/storagetest"
)

func keyless(a blobs.Azure) map[string]string {
	a.Key = ""
	return a.Keys()
}

func principal(tokens *blobs.Tokens, secret string) []string {
	return []string{KeyTenant, blobs.Tenant, KeyClient, blobs.Client, KeyClientSecret, secret, KeyAuthority, tokens.URL}
}

func TestEachLoginWritesAndReportsItsIdentity(t *testing.T) {
	tokens, direct := blobs.NewTokens(t), blobs.SharedAzure(t)
	entra, sas := direct.WithTokens(t, tokens), direct.SAS("rwdl", "2200")
	application := []string{"AZURE_TENANT_ID", blobs.Tenant, "AZURE_CLIENT_ID", blobs.Client}
	for _, c := range []struct {
		identity  string
		at        blobs.Azure
		keys, env []string
	}{
		{"key of account parts from the environment", direct, nil, []string{"AZURE_STORAGE_KEY", direct.Key}},
		{"SAS for account parts with permissions rwdl until 2200", direct, []string{KeySAS, "?" + sas}, nil},
		{"SAS", direct, nil, []string{"AZURE_STORAGE_SAS_TOKEN", sas}},
		{"service principal " + blobs.Client, entra, principal(tokens, blobs.Secret), nil},
		{"service principal", entra, nil, append(application, "AZURE_CLIENT_SECRET", blobs.Secret)},
		{"workload identity " + blobs.Client, entra, nil, append(application, "AZURE_FEDERATED_TOKEN_FILE", blobs.File(t, blobs.Secret))},
		{"managed identity " + blobs.Client, entra, nil, []string{accountVariable, "other", "AZURE_STORAGE_SAS_TOKEN", sas}},
		{"managed identity", entra, nil, []string{"IDENTITY_ENDPOINT", tokens.URL + "/app-service", "IDENTITY_HEADER", blobs.Secret}},
	} {
		blobs.Isolate(t, tokens.URL)
		for pair := range slices.Chunk(c.env, 2) {
			t.Setenv(pair[0], pair[1])
		}
		ctx, used := cloud.WithIdentities(t.Context())
		err := storagetest.WriteOnce(ctx, connect(t, keyless(c.at), c.keys...))
		if names := used.Names(); err != nil || len(names) != 1 || !strings.HasPrefix(names[0], "Azure "+c.identity) {
			t.Errorf("%s: %q, %v", c.identity, names, err)
		}
	}
}

func TestAzuriteAcceptsBearerTokens(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	e := parts.Own(t, "azurite", "AZURITE_OAUTH=1").Env
	s := connect(t, keyless(blobs.AzureOf(e)), principal(blobs.NewTokens(t), blobs.Secret)...)
	certificate, err := os.ReadFile(e["AZURITE_CA"])
	must(t, err)
	s.transport.TLSClientConfig = &tls.Config{RootCAs: x509.NewCertPool()}
	s.transport.TLSClientConfig.RootCAs.AppendCertsFromPEM(certificate)
	put(t, s, "from")
	must(t, uploader{s}.CopyObject(t.Context(), s.bucket.Root+"from", s.bucket.Root+"to"))
}

func TestErrorsNameIdentityAndRemedyButNoSecret(t *testing.T) {
	dead := "http://" + ports.Closed(t)
	blobs.Isolate(t, dead)
	tokens, a := blobs.NewTokens(t), blobs.SharedAzure(t)
	tokens.ReadOnly.Store(true)
	page, empty := storagetest.OtherServers(t)
	quoting := blobs.Serve(t, func(w http.ResponseWriter, r *http.Request) {
		w.WriteHeader(http.StatusForbidden)
		fmt.Fprintf(w, "<Error><Message>%s %s</Message></Error>", html.EscapeString(r.RequestURI), r.Header.Get("Authorization"))
	})
	sas := a.SAS("rl", "2200")
	parsed, err := url.ParseQuery(sas)
	must(t, err)
	for words, keys := range map[string][]string{
		"key of account parts|" + KeyAccountKey: {KeyAccountKey, "d3Jvbmc="},
		"SAS|permissions rl|permission w":       {KeySAS, sas},
		"until 2020|renew " + KeySAS:            {KeySAS, a.SAS("rwdl", "2020")},
		"connection refused":                    {KeySAS, sas, KeyEndpoint, dead},
		"SAS|refused":                           {KeySAS, sas, KeyEndpoint, quoting},
		"is Azure Blob Storage":                 {KeySAS, sas, KeyEndpoint, page},
		KeyEndpoint:                             {KeySAS, sas, KeyEndpoint, empty},
		"create the container none":             {KeyAccountKey, a.Key, KeyContainer, "none"},
		"managed identity cannot log in":        nil,
		blobs.Client + "|" + KeyClientSecret:    principal(tokens, "wr0ng"),
		blobs.Client + "|refused":               append(principal(tokens, blobs.Secret), KeyEndpoint, quoting),
		blobs.Client + "|Blob Data Contributor": append(principal(tokens, blobs.Secret), KeyEndpoint, a.WithTokens(t, tokens).Endpoint),
	} {
		storagetest.CheckRefusal(t, storagetest.WriteOnce(t.Context(), connect(t, keyless(a), keys...)), strings.Split(words, "|"),
			parsed.Get("sig"), url.QueryEscape(parsed.Get("sig")), "wr0ng", "d3Jvbmc", blobs.Secret, blobs.TokenMark)
	}
}

// Open sends no request.
func TestANodeLendsItsIdentityOnlyWithinItsPolicy(t *testing.T) {
	tokens, a := blobs.NewTokens(t), blobs.SharedAzure(t)
	blobs.Isolate(t, tokens.URL)
	t.Setenv("AZURE_STORAGE_KEY", a.Key)
	t.Cleanup(cloud.Enforce(cloud.Policy{OnNode: true, Endpoints: []string{a.Addr}}))
	connect(t, keyless(a))
	connect(t, a.Keys(), KeyEndpoint, tokens.URL)
	for want, keys := range map[string][]string{
		"cloud.endpoints":      {KeyEndpoint, tokens.URL},
		"cannot choose":        {KeyClient, blobs.Client},
		"another identity":     {KeyIdentity, Managed},
		"AZURE_AUTHORITY_HOST": {KeyAuthority, tokens.URL},
	} {
		if _, err := tryOpen(t, keyless(a), keys...); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v", keys, err)
		}
	}
	for host, want := range map[string]bool{"a.blob.core.windows.net": true, "a.blob.core.windows.net.test": false,
		"a.b.windows.net": false} {
		if blobHost.MatchString(host) != want {
			t.Errorf("%s is of the cloud: %v", host, !want)
		}
	}
}

func TestLoginsOutlastABusyTokenService(t *testing.T) {
	for name, statuses := range map[string][]int{"managed identity": {404, 410, 429, 500}, "service principal": {429, 503}} {
		tokens := blobs.NewTokens(t)
		blobs.Isolate(t, tokens.URL)
		tokens.Fail(statuses...)
		var keys []string
		if name == "service principal" {
			keys = principal(tokens, blobs.Secret)
		}
		put(t, connect(t, keyless(blobs.SharedAzure(t).WithTokens(t, tokens)), keys...), name)
	}
}

func TestTheAzureCLIComesLastAndNeverOnANode(t *testing.T) {
	const script = "#!/bin/sh\n" + `echo '{"accessToken": "of-the-user", "expires_on": 7258118400}'`
	bin := t.TempDir()
	must(t, os.WriteFile(filepath.Join(bin, "az"), []byte(script), 0o700))
	t.Setenv("PATH", bin)
	direct := blobs.SharedAzure(t)
	a := direct.Behind(t, direct.Forward)
	const cli = "Azure user of az login"
	for _, c := range []struct {
		name     string
		statuses []int // of the metadata service
		onNode   bool
		keys     []string
		want     string
	}{
		{"a machine with an identity", []int{0, 500}, false, nil, managedName + " " + blobs.Client},
		{"a machine without one", []int{400}, false, nil, cli},
		{"a job that names its login", []int{400}, false, []string{KeyIdentity, Managed}, managedName},
		{"a node", []int{400}, true, nil, managedName},
	} {
		tokens := blobs.NewTokens(t)
		blobs.Isolate(t, tokens.URL)
		tokens.Fail(c.statuses...)
		host := strings.Split(a.Endpoint, "/")[2]
		t.Cleanup(cloud.Enforce(cloud.Policy{OnNode: c.onNode, Endpoints: []string{host}}))
		s := connect(t, keyless(a), c.keys...)
		err := storagetest.WriteOnce(t.Context(), s)
		if got := s.login.identity(); got != c.want || (err != nil) != (c.want == managedName) {
			t.Errorf("%s logs in as %q, want %q; error %v", c.name, got, c.want, err)
		}
	}
}
