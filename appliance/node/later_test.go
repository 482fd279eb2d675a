package node

import (
	"net/http"
	"strings"
	"testing"

	"seikan/appliance/config"
)

// password sends the password of basic authentication with each request.
type password string

func (p password) RoundTrip(r *http.Request) (*http.Response, error) {
	r.SetBasicAuth("ops", string(p))
	return http.DefaultTransport.RoundTrip(r)
}

func TestThePasswordSubmitsAJobThatSaysWhyItIsPending(t *testing.T) {
	t.Parallel()
	s := startCluster(t, 1, func(cfg *config.Config) {
		cfg.HTTP = config.HTTP{Enabled: true, BindAddress: "127.0.0.1", MaxBodyBytes: 1 << 20,
			BasicAuth: config.BasicAuth{Enabled: true, User: "ops", Password: "sesame"}}
		cfg.JobScheduleStrategy = "WAIT"
	}).nodes[0]
	const job = `env { parallelism = 2, tag_filter { zone = north } }
		source { FakeSource { schema { fields { id = int } } } }
		sink { Console {} }`
	anonymous := &signOnBrowser{t: t}
	if got := anonymous.ask(s, http.MethodPost, "/submit-job?format=hocon", job); !strings.HasPrefix(got, "401") {
		t.Fatalf("from this host without the password: %s", got)
	}
	script := &signOnBrowser{t, http.Client{Transport: password("sesame")}}
	if got := script.ask(s, http.MethodPost, "/submit-job?format=hocon&jobId=7", job); !strings.HasPrefix(got, "200") {
		t.Fatalf("with the password: %s", got)
	}
	for _, want := range []string{`"size":1,"scheduleStrategy":"WAIT"`, `"lackingTaskGroups":3,"failureReason":`, `"tagFilter":{"zone":"north"}`} {
		script.waitFor(s, "/pending-jobs?jobId=7", want)
	}
	script.waitFor(s, "/http-service/status", `"basicAuthEnabled":true`)
}
