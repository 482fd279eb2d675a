package s3

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

// regionalBucket imitates Amazon for a bucket in eu-west-3, without a network.
type regionalBucket struct {
	host   string
	status int // of a request for another region
	stored string
}

func (b *regionalBucket) RoundTrip(r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	w.Header().Set("ETag", `"1"`)
	if b.status == http.StatusMovedPermanently || r.Method == http.MethodHead {
		w.Header().Set(regionHeader, "eu-west-3")
	}
	var body []byte
	var err error
	if r.Body != nil {
		body, err = io.ReadAll(r.Body)
	}
	if r.URL.Host != b.host || !strings.Contains(r.Header.Get("Authorization"), "/eu-west-3/s3/") {
		w.WriteHeader(b.status)
	} else {
		b.stored += string(body)
	}
	return w.Result(), err
}

func TestRequestsFollowTheRegionOfTheBucket(t *testing.T) {
	t.Parallel()
	for endpoint, host := range map[string]string{
		"":                           "bucket.s3.eu-west-3.amazonaws.com",
		"s3.amazonaws.com":           "bucket.s3.eu-west-3.amazonaws.com",
		"s3-us-west-2.amazonaws.com": "bucket.s3.eu-west-3.amazonaws.com",
		"store.example.test":         "bucket.store.example.test",
	} {
		for _, status := range []int{http.StatusMovedPermanently, http.StatusBadRequest} {
			s := openAt(t, map[string]string{keyBucket: "bucket", keyEndpoint: endpoint, keyPathStyle: "false", keyAccess: "a", keySecret: "s"}, "")
			bucket := &regionalBucket{host: host, status: status}
			s.server.next = bucket
			if _, err := s.Put(t.Context(), "a", strings.NewReader("content")); err != nil || bucket.stored != "content" {
				t.Errorf("endpoint %q, status %d: stored %q, error %v", endpoint, status, bucket.stored, err)
			}
		}
	}
}
