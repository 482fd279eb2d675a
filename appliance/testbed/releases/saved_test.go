//go:build releases

package releases

import (
	"cmp"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"seikan/appliance/testbed/wait"
)

// savedSample is a stopped node with a connection, an alert channel and its rules, and these jobs:
//
//   - orders has two versions, and has read the IDs up to 3 through the connection.
//   - nightly has a schedule, and is paused.
//   - stream is continuous, and has read the same IDs.
//   - prices has rejected two rows.
//   - flaky has a resolved alert and a firing one.
//   - 601 has a table that is out of sync.
const savedSample = "saved.tar.zst"

func TestSavedJobsConnectionsAndAlertsAreKept(t *testing.T) {
	t.Parallel()
	eachSite(t, savedSample, func(t *testing.T, s *site) {
		web := newWebServices(s, 5)
		all := numbered("%d", 1, 5)
		s.run("run", "-q", writeAPIJob(s, "personal", "job.mode = BATCH"))
		sameRows(t, "the files of the personal connection", s.csvRows("personal"), all)

		s = s.onNode()
		s.startNode()
		checkListings(s)
		if text := s.run("job", "versions", "orders", "--show", "1"); text != s.read("version-1") {
			t.Errorf("version 1 has changed to:\n%s", text)
		}

		runSaved(s, "orders", "FINISHED")
		sameRows(t, "the files of orders", s.csvRows("orders"), all)
		wait.Equal(t, "the files of stream", func() string { return difference(s.csvRows("stream"), all) })

		prices := s.sqlite("prices.db")
		prices.exec(`ALTER TABLE target RENAME TO strict;
			CREATE TABLE target (id INTEGER PRIMARY KEY, price INTEGER);
			INSERT INTO target SELECT * FROM strict`)
		s.run("job", "rejected", "prices", "--retry")
		sameRows(t, "the prices after the retry", prices.rows("SELECT * FROM target"), prices.rows("SELECT * FROM source"))

		s.write("flaky.csv", "1\n")
		runSaved(s, "flaky", "FINISHED")
		wait.For(t, "a signed notification has arrived", func() bool { return len(web.notifications("flaky")) > 0 })
		if n := web.notifications("flaky")[0]; n.Status != "resolved" || n.Alert.ID != s.read("firing") {
			t.Errorf("the first notification is %+v, and does not resolve the stored alert %s", n, s.read("firing"))
		}
	})
}

// runSaved runs a saved job to its end.
func runSaved(s *site, name, status string) {
	s.t.Helper()
	newest := func() string {
		for _, j := range s.jobs() {
			if j.Name == name {
				return j.ID
			}
		}
		return ""
	}
	before := newest()
	s.run("job", "run", name)
	wait.For(s.t, name+" has started", func() bool { return newest() != before })
	s.waitForJob(newest(), "is "+status, func(j job) bool { return j.Status == status })
}

// checkListings compares the output of commands with what the release has printed.
func checkListings(s *site) {
	s.t.Helper()
	var listings map[string]any
	must(s.t, json.Unmarshal([]byte(s.read("listings.json")), &listings))
	for command, want := range listings {
		var got any
		s.decode(&got, strings.Fields(command)...)
		found := scalars("", got)
		missing := slices.DeleteFunc(scalars("", want), func(line string) bool { return slices.Contains(found, line) })
		if len(missing) > 0 {
			s.t.Errorf("seikan %s lacks:\n%s", command, strings.Join(missing, "\n"))
		}
	}
}

// changingFields depend on what the node has done since its start, or on the age of the sample.
var changingFields = []string{"sent_ms", "last_status", "checkpoints", "events", "setup_url"}

// scalars returns a line with the path and the value of each scalar in a JSON value. A path identifies an element of a list
// by its name or ID if it has one, so that a list may grow.
func scalars(path string, value any) (all []string) {
	switch v := value.(type) {
	case map[string]any:
		for key, field := range v {
			if !slices.Contains(changingFields, key) {
				all = append(all, scalars(path+"."+key, field)...)
			}
		}
	case []any:
		for _, element := range v {
			fields, _ := element.(map[string]any)
			all = append(all, scalars(fmt.Sprint(path, "[", cmp.Or(fields["name"], fields["id"], fields["version"], any("")), "]"), element)...)
		}
	case string, float64, bool:
		all = append(all, fmt.Sprint(path, " = ", v))
	}
	return all
}

// A sample seals these addresses together with their secrets, so they cannot have the port of a test's server. That server
// is the site's HTTP proxy instead.
const (
	apiURL        = "http://api.invalid/orders"
	apiKey        = "stored-key"
	webhookURL    = "http://chat.invalid/hook"
	webhookSecret = "stored-signing-secret"
)

// webServices are an API that requires apiKey, and a webhook that requires a signature with webhookSecret.
type webServices struct {
	lastID int // of the API

	mu       sync.Mutex
	received []notification
}

type notification struct {
	Status string
	Alert  struct{ ID, Subject string }
}

func newWebServices(s *site, lastID int) *webServices {
	web := &webServices{lastID: lastID}
	routes := http.NewServeMux()
	routes.HandleFunc(strings.TrimPrefix(apiURL, "http://"), web.serveAPI)
	routes.HandleFunc(strings.TrimPrefix(webhookURL, "http://"), web.serveWebhook)
	proxy := httptest.NewServer(routes)
	s.t.Cleanup(proxy.Close)
	s.env = []string{"HTTP_PROXY=" + proxy.URL, "NO_PROXY=localhost"}
	return web
}

func (web *webServices) serveAPI(w http.ResponseWriter, r *http.Request) {
	if r.Header.Get("X-Api-Key") != apiKey {
		w.WriteHeader(http.StatusUnauthorized)
		return
	}
	after, _ := strconv.Atoi(r.FormValue("after")) // the first run has none
	writeIDs(w, after+1, web.lastID)
}

func (web *webServices) serveWebhook(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body) // an incomplete one has another signature
	signature := hmac.New(sha256.New, []byte(webhookSecret))
	fmt.Fprintf(signature, "%s.%s", r.Header.Get("Seikan-Timestamp"), body)
	var n notification
	if r.Header.Get("Seikan-Signature") != fmt.Sprintf("sha256=%x", signature.Sum(nil)) || json.Unmarshal(body, &n) != nil {
		w.WriteHeader(http.StatusUnauthorized)
		return
	}
	web.mu.Lock()
	defer web.mu.Unlock()
	web.received = append(web.received, n)
}

// notifications returns those about a job, oldest first.
func (web *webServices) notifications(job string) []notification {
	web.mu.Lock()
	defer web.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(web.received), func(n notification) bool { return n.Alert.Subject != job })
}
