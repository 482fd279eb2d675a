//go:build releases

package releases

import (
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"strings"

	"gopkg.in/yaml.v3"

	"seikan/appliance/testbed/wait"
)

// configure gives the configuration the ports and folders of the site, and keeps the node's history from expiring.
func (s *site) configure() {
	s.t.Helper()
	const century = 36_500 // days
	members := []string{fmt.Sprint("localhost:", s.port)}
	s.set("hazelcast.yaml", "hazelcast/network/port/port", s.port)
	s.set("hazelcast.yaml", "hazelcast/network/join/tcp-ip/member-list", members)
	s.set("hazelcast-client.yaml", "hazelcast-client/network/cluster-members", members)
	s.set("hazelcast-client.yaml", "hazelcast-client/connection-strategy/connection-retry/cluster-connect-timeout-millis", wait.Timeout.Milliseconds()/2)
	s.set("seatunnel.yaml", "seatunnel/engine/http/port", s.http)
	s.set("seatunnel.yaml", "seatunnel/engine/history-job-expire-minutes", century*24*60)
	s.set("seatunnel.yaml", "seatunnel/seikan/history/keep-days", century)
	if strings.Contains(s.read(filepath.Join(homeDir, "config", "hazelcast.yaml")), "map-store:") {
		s.set("hazelcast.yaml", "hazelcast/map/engine*/map-store/properties/namespace", s.path("backups"))
	}
}

// set changes a value in a configuration file. Slashes separate the keys of path.
func (s *site) set(file, path string, value any) {
	s.t.Helper()
	file = filepath.Join(homeDir, "config", file)
	var root map[string]any
	must(s.t, yaml.Unmarshal([]byte(s.read(file)), &root))
	keys, parent := strings.Split(path, "/"), root
	for _, key := range keys[:len(keys)-1] {
		if parent[key] == nil {
			parent[key] = map[string]any{}
		}
		parent = parent[key].(map[string]any)
	}
	parent[keys[len(keys)-1]] = value
	text, err := yaml.Marshal(root)
	must(s.t, err)
	s.write(file, string(text))
}

// startNode returns when the node is ready.
func (s *site) startNode() *process {
	s.t.Helper()
	node := s.start("server")
	client := &http.Client{Timeout: wait.Timeout}
	wait.NoError(s.t, "the node is ready", func() error {
		node.mustRun()
		response, err := client.Get(address(s.http, "/-/ready"))
		if err != nil {
			return err
		}
		defer response.Body.Close()
		if response.StatusCode != http.StatusOK {
			return fmt.Errorf("status %s", response.Status)
		}
		return nil
	})
	return node
}

func address(port int, path string) string { return fmt.Sprintf("http://127.0.0.1:%d%s", port, path) }

// call sends a GET request, or a POST request if there is a body. token may be empty.
func (s *site) call(jar http.CookieJar, token, url, body string) (status int, answer string) {
	s.t.Helper()
	method := http.MethodPost
	if body == "" {
		method = http.MethodGet
	}
	request, err := http.NewRequestWithContext(s.t.Context(), method, url, strings.NewReader(body))
	must(s.t, err)
	if body != "" {
		request.Header.Set("Content-Type", "application/json")
	}
	if token != "" {
		request.Header.Set("Authorization", "Bearer "+token)
	}
	response, err := (&http.Client{Jar: jar, Timeout: wait.Timeout}).Do(request)
	must(s.t, err)
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	must(s.t, err)
	return response.StatusCode, string(text)
}
