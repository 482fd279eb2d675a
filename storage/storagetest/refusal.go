package storagetest

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"seikan/storage"
)

// CheckRefusal checks that err is a storage.Error whose hint contains all of the words, and that it
// shows none of the secrets.
func CheckRefusal(t *testing.T, err error, words []string, secrets ...string) {
	t.Helper()
	var e *storage.Error
	if !errors.As(err, &e) {
		t.Fatalf("%v is no storage.Error", err)
	}
	t.Log(err)
	for _, w := range words {
		if !strings.Contains(e.Hint, w) {
			t.Errorf("the hint %q does not name %s", e.Hint, w)
		}
	}
	for _, s := range secrets {
		if strings.Contains(err.Error(), s) {
			t.Errorf("%v shows the secret", err)
		}
	}
	if strings.ContainsAny(err.Error(), "\n\t") {
		t.Errorf("%q has several lines", err)
	}
}

// WriteOnce writes an object, which must fail, and returns the error.
func WriteOnce(ctx context.Context, s storage.Store) error {
	_, err := s.Put(Impatient(ctx), "refused", strings.NewReader("x"))
	return err
}

// Refusal is a wrong setting and what the error of a write must name.
type Refusal struct {
	Change map[string]string // configuration keys
	Words  []string          // in the hint
	Stat   bool              // the error of Stat must name the same
}

// CheckRefusals writes to a store with each of the wrong settings and checks the errors, which must
// show none of the secrets.
func CheckRefusals(t *testing.T, cases map[string]Refusal, open func(t *testing.T, change map[string]string) storage.Store, secrets ...string) {
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := open(t, c.Change)
			CheckRefusal(t, WriteOnce(t.Context(), s), c.Words, secrets...)
			if c.Stat {
				_, err := s.Stat(Impatient(t.Context()), "x")
				CheckRefusal(t, err, c.Words, secrets...)
			}
		})
	}
}

// CheckErrorCodes writes to a server that refuses each request with an error code of S3 or OSS, and
// checks that the hint contains the word for the code. open returns a store that uses the server.
func CheckErrorCodes(t *testing.T, words map[string]string, open func(t *testing.T, server string) storage.Store) {
	for code, word := range words {
		t.Run(code, func(t *testing.T) {
			t.Parallel()
			server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
				w.WriteHeader(http.StatusForbidden)
				fmt.Fprintf(w, "<Error><Code>%s</Code><Message>refused</Message></Error>", code)
			}))
			t.Cleanup(server.Close)
			CheckRefusal(t, WriteOnce(t.Context(), open(t, server.URL)), []string{word})
		})
	}
}

// OtherServers returns the addresses of a server with a web page and of one that finds nothing.
func OtherServers(t *testing.T) (page, empty string) {
	t.Helper()
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "<html>hello</html>") }))
	t.Cleanup(web.Close)
	other := httptest.NewServer(http.NotFoundHandler())
	t.Cleanup(other.Close)
	return web.URL, other.URL
}
