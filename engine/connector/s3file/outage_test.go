//go:build files

package s3file

import (
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"

	"seikan/appliance/testbed/parts"
	"seikan/engine/connector/framework/file/filetest"
)

// unreliable returns a proxy for a server that is busy every now and then, loses responses and cuts connections.
func unreliable(t *testing.T, server string) (address string, failures *atomic.Int64) {
	target, err := url.Parse(server)
	if err != nil {
		t.Fatal(err)
	}
	var n atomic.Int64
	failures = &atomic.Int64{}
	forward := &httputil.ReverseProxy{
		Rewrite: func(r *httputil.ProxyRequest) {
			r.SetURL(target)
			r.Out.Host = r.In.Host
		}, // the host is signed
		ModifyResponse: func(r *http.Response) error {
			switch i := n.Add(1); {
			case i%17 == 3: // the response is lost
				failures.Add(1)
				panic(http.ErrAbortHandler)
			case i%3 == 1 && r.ContentLength > 1000: // it ends too early
				failures.Add(1)
				r.Body = struct {
					io.Reader
					io.Closer
				}{io.LimitReader(r.Body, r.ContentLength/2), r.Body}
			}
			return nil
		},
	}
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if n.Add(1)%19 == 2 {
			failures.Add(1)
			w.WriteHeader(http.StatusServiceUnavailable)
			_, _ = io.WriteString(w, "<Error><Code>SlowDown</Code><Message>Reduce your request rate.</Message></Error>")
			return
		}
		forward.ServeHTTP(w, r)
	}))
	t.Cleanup(proxy.Close)
	return proxy.URL, failures
}

func TestJobsSurviveAnUnreliableServer(t *testing.T) {
	t.Parallel()
	server := parts.Env(t, "s3", "S3_ENDPOINT")["S3_ENDPOINT"]
	proxy, failures := unreliable(t, server)
	filetest.Formats(t, filetest.Case{Connector: connector, Options: strings.Replace(options(t), server, proxy, 1), Dir: filetest.Folder}, "csv", "parquet") // one is read from the start, one at random
	t.Cleanup(func() {
		if failures.Load() < 5 {
			t.Errorf("only %d failures", failures.Load())
		}
	})
}

func TestErrorsNameTheOption(t *testing.T) {
	t.Parallel()
	e := parts.Env(t, "s3", "S3_ENDPOINT", "S3_ACCESS_KEY", "S3_SECRET_KEY", "S3_BUCKET")
	for _, c := range []struct{ old, new, want string }{
		{e["S3_SECRET_KEY"], "wrong", "change secret_key: it does not match access_key"},
		{e["S3_ACCESS_KEY"], "wrong", "change access_key: "},
		{"s3a://" + e["S3_BUCKET"], "s3a://no-such-bucket", "change bucket or create the bucket no-such-bucket"},
		{"s3a://" + e["S3_BUCKET"], "gs://bucket", `option "bucket"`},
		{"secret_key", "hadoop_s3_properties { fs.s3a.path.style.access = maybe }\nsecret_key", `option "hadoop_s3_properties"`},
	} {
		block := strings.Replace(options(t), c.old, c.new, 1) + "\npath = /none\n"
		for _, kind := range []string{"source", "sink"} {
			if _, err := filetest.Connect(t, connector, kind, block); err == nil || !strings.Contains(err.Error(), c.want) || strings.Contains(err.Error(), e["S3_SECRET_KEY"]) {
				t.Errorf("%s with %s: %v", kind, c.new, err)
			}
		}
	}
}
