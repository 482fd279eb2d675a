//go:build files

package gcs

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"seikan/appliance/testbed/blobs"
	"seikan/appliance/testbed/ports"
	"seikan/appliance/testbed/seeds"
	"seikan/engine/foundation/cloud"
	"seikan/storage"
	"seikan/storage/bearer"
	"seikan/storage/storagetest"
	"seikan/storage/transfer"
)

func TestConformance(t *testing.T) {
	t.Parallel()
	g := blobs.SharedGoogle(t)
	storagetest.RunOnSlowServer(t, func(t *testing.T) storage.Store { return connect(t, g.Keys()) })
}

func TestRetries(t *testing.T) {
	t.Parallel()
	g := blobs.SharedGoogle(t)
	storagetest.Retries(t, g.URL, func(t *testing.T, proxy string) storage.Store {
		return connect(t, g.Keys(), KeyEndpoint, proxy)
	})
}

func TestWriteSurvivesLostResponse(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	g := blobs.SharedGoogle(t)
	last := func(r *http.Request) bool {
		return storagetest.EndsUpload(r) && !strings.Contains(r.URL.Path, hiddenPrefix)
	}
	storagetest.LostResponses(t, g.URL, last, func(t *testing.T, proxy string) storage.Store {
		return connect(t, g.Keys(), KeyEndpoint, proxy)
	})
}

func TestCreateHoldsForUploadsOrIsRefused(t *testing.T) {
	t.Parallel()
	g := blobs.SharedGoogle(t)
	s := connect(t, g.Keys())
	g.IgnoresConditions.Store(true)
	for _, size := range []int{1, transfer.PartSize + 1} {
		if _, err := s.Create(t.Context(), "b", strings.NewReader(strings.Repeat("x", size))); !errors.Is(err, storage.ErrNotSupported) {
			t.Errorf("%d bytes without conditions: %v", size, err)
		}
	}
	g.IgnoresConditions.Store(false)
	var uploads []transfer.Object
	for _, writer := range []string{"first", "second"} {
		o := s.bucket.Object(s.bucket.Root+"a", writer, true)
		must(t, errors.Join(o.Begin(t.Context()), o.Part(t.Context(), 1, []byte(writer))))
		uploads = append(uploads, o)
	}
	must(t, uploads[0].Complete(t.Context(), 1))
	if err := uploads[1].Complete(t.Context(), 1); !errors.Is(err, storage.ErrExist) {
		t.Errorf("the second upload: %v", err)
	}
	if all, err := storage.All(t.Context(), s, ""); err != nil || len(all) != 1 || all[0].Size != int64(len("first")) {
		t.Errorf("%+v, %v", all, err)
	}
}

func TestLoginsOutlastABusyTokenService(t *testing.T) {
	g := blobs.SharedGoogle(t)
	blobs.Isolate(t, g.Tokens.URL)
	for _, file := range []string{"", g.Tokens.KeyFile(t)} {
		g.Tokens.Fail(0, 429, 503)
		_, err := connect(t, keyless(g), KeyFile, file).Put(t.Context(), "a", strings.NewReader("a"))
		must(t, err)
	}
}

func TestACompressedObjectIsReadAsItIsStored(t *testing.T) {
	t.Parallel()
	server := blobs.Serve(t, func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("X-Goog-Stored-Content-Encoding", "gzip")
		if r.Header.Get("Accept-Encoding") != "gzip" {
			w.(http.Flusher).Flush() // which leaves out the length
			fmt.Fprint(w, "decompressed text")
			return
		}
		w.Header().Set("Content-Encoding", "gzip")
		if r.Method == http.MethodHead { // ServeContent omits the length of what is encoded
			w.Header().Set("Content-Length", "12")
		}
		http.ServeContent(w, r, "", time.Time{}, strings.NewReader("stored bytes"))
	})
	s := connect(t, map[string]string{KeyBucket: "b", KeyEndpoint: server, KeyToken: "t"})
	if info, err := s.Stat(t.Context(), "a"); err != nil || info.Size != int64(len("stored bytes")) {
		t.Errorf("%+v, %v", info, err)
	}
	r, err := s.Get(t.Context(), "a", 7, 5)
	must(t, err)
	defer r.Close()
	if got, err := io.ReadAll(r); err != nil || string(got) != "bytes" {
		t.Errorf("%q, %v", got, err)
	}
}

func TestAnObjectThatGoogleDecompressesIsExplained(t *testing.T) {
	t.Parallel()
	server := blobs.Serve(t, func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("X-Goog-Stored-Content-Encoding", "gzip")
		fmt.Fprint(w, "the whole object")
	})
	_, err := connect(t, map[string]string{KeyBucket: "b", KeyEndpoint: server, KeyToken: "t"}).Get(t.Context(), "a", 0, 5)
	storagetest.CheckRefusal(t, err, []string{"--clear-content-encoding"})
	if !transfer.IsPermanent(err) {
		t.Errorf("%v is not permanent", err)
	}
}

func keyless(g *blobs.Google) map[string]string {
	return map[string]string{KeyBucket: g.Bucket, KeyEndpoint: g.URL}
}

func userFile(t *testing.T, service, secret string) string {
	return blobs.File(t, fmt.Sprintf(`{"type": "authorized_user", "refresh_token": %q, "token_uri": "%s/token"}`, secret, service))
}

func TestDefaultCredentialsWriteAndReportTheirIdentity(t *testing.T) {
	g := blobs.SharedGoogle(t)
	blobs.Isolate(t, g.Tokens.URL)
	expect := func(identity string) {
		t.Helper()
		ctx, used := cloud.WithIdentities(t.Context())
		must(t, storagetest.WriteOnce(ctx, connect(t, keyless(g))))
		if !slices.Equal(used.Names(), []string{"Google " + identity}) {
			t.Errorf("%q, want %s", used.Names(), identity)
		}
	}
	expect("service account of the machine (" + blobs.Email + ")")
	ofUser := os.Getenv("CLOUDSDK_CONFIG") + "/application_default_credentials.json"
	must(t, os.Rename(userFile(t, g.Tokens.URL, blobs.Secret), ofUser))
	expect("account of " + ofUser)
	t.Setenv("GOOGLE_APPLICATION_CREDENTIALS", g.Tokens.KeyFile(t))
	expect("account " + blobs.Email)
	subject := blobs.File(t, blobs.Secret)
	federated := blobs.File(t, fmt.Sprintf(`{"type": "external_account", "audience": "a", "subject_token_type": "jwt",
		"token_url": "%s/token", "credential_source": {"file": %q}}`, g.Tokens.URL, subject))
	t.Setenv("GOOGLE_APPLICATION_CREDENTIALS", federated)
	expect("account of " + federated)
	if got := SubjectTokenFiles(""); !slices.Equal(got, []string{subject}) {
		t.Errorf("files to protect: %q", got)
	}
	t.Setenv("GS_ACCESS_KEY_ID", blobs.AccessID)
	t.Setenv("GS_SECRET_ACCESS_KEY", blobs.HMACSecret)
	expect("HMAC key " + blobs.AccessID)
}

func TestErrorsNameIdentityAndRemedyButNoSecret(t *testing.T) {
	dead := "http://" + ports.Closed(t)
	blobs.Isolate(t, dead)
	g := blobs.SharedGoogle(t)
	g.Tokens.ReadOnly.Store(true)
	for words, keys := range map[string][]string{
		blobs.AccessID + "|" + KeySecret:        {KeyAccess, blobs.AccessID, KeySecret, "wr0ng"},
		"create the bucket none":                {KeyAccess, blobs.AccessID, KeySecret, blobs.HMACSecret, KeyBucket, "none"},
		blobs.Email + "|storage.objects.create": {KeyFile, g.Tokens.KeyFile(t)},
		"cannot log in":                         {KeyFile, userFile(t, g.Tokens.URL, "wr0ng")},
		"check the credentials":                 {KeyFile, blobs.File(t, "wr0ng")},
		"":                                      {KeyToken, "wr0ng"},
		"GOOGLE_APPLICATION_CREDENTIALS":        nil,
	} {
		err := storagetest.WriteOnce(t.Context(), connect(t, keyless(g), keys...))
		storagetest.CheckRefusal(t, err, strings.Split(words, "|"), "wr0ng", blobs.HMACSecret, blobs.TokenMark)
	}
	err := bearer.For(t, credentialFile(userFile(t, dead, blobs.Secret)).login).Authorize(&http.Request{})
	if failed, ok := errors.AsType[*bearer.Error](err); !ok || !failed.Transient {
		t.Errorf("an outage of the token service is permanent: %v", err)
	}
}

func TestANodeLendsItsIdentityOnlyWithinItsPolicy(t *testing.T) {
	g := blobs.SharedGoogle(t)
	blobs.Isolate(t, g.Tokens.URL)
	elsewhere := blobs.Serve(t, func(http.ResponseWriter, *http.Request) { t.Error("a request went to an endpoint that is not listed") })
	redirecting := blobs.Serve(t, http.RedirectHandler(elsewhere, http.StatusTemporaryRedirect).ServeHTTP)
	listed := g.Tokens.KeyFile(t)
	endpoints := strings.Fields(strings.ReplaceAll(g.URL+" "+redirecting, "http://", ""))
	t.Cleanup(cloud.Enforce(cloud.Policy{OnNode: true, Endpoints: endpoints, CredentialFiles: []string{listed}}))
	must(t, storagetest.WriteOnce(t.Context(), connect(t, keyless(g), KeyFile, listed)))
	if _, err := connect(t, keyless(g), KeyEndpoint, redirecting).Stat(t.Context(), "a"); err == nil {
		t.Error("a redirect counts as an object")
	}
	for want, keys := range map[string][]string{
		"cloud.endpoints":        {KeyEndpoint, elsewhere},
		"does not send":          {KeyFile, listed, "gcs.service.host", elsewhere, KeyEndpoint, ""},
		"cloud.credential-files": {KeyFile, userFile(t, elsewhere, "x")},
		"may not log in":         {"fs.gs.auth.service.account.json.keyfile", g.Tokens.KeyFile(t)},
		"not supported":          {"fs.gs.auth.impersonation.service.account", "other"},
	} {
		if _, err := tryOpen(t, keyless(g), keys...); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v", keys, err)
		}
	}
}

// tryOpen opens a store in a new folder; change has pairs of a key and a value.
func tryOpen(t *testing.T, keys map[string]string, change ...string) (*Store, error) {
	for pair := range slices.Chunk(change, 2) {
		keys[pair[0]] = pair[1]
	}
	c, v := Parse(keys, storagetest.Folder())
	if err := errors.Join(v.Errors()...); err != nil {
		return nil, err
	}
	return Open(t.Context(), c)
}

func connect(t *testing.T, keys map[string]string, change ...string) *Store {
	t.Helper()
	s, err := tryOpen(t, keys, change...)
	must(t, err)
	return s
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
