package config

import (
	"reflect"
	"strings"
	"testing"
)

func loadHome(role Role, texts map[string]string) (*Config, error) {
	c, problems := Load(Options{Role: role, Home: "/h", Env: environment("HOME=/u"), ReadFile: files(texts)})
	return c, problems.Err()
}

func TestHostedConnectorsNeedGroups(t *testing.T) {
	load := func(section string) (*Config, error) {
		return loadHome(Hybrid, map[string]string{"/h/config/seatunnel.yaml": "seatunnel: {seikan: {hosted-connectors: {" + section + "}}}"})
	}
	for section, want := range map[string]Hosted{
		"": {HeapBytes: 512 << 20, Allow: map[string][]string{}},
		`heap: 1g, allow: {Paimon: [a, b], Neo4j: ["*"]}`: {HeapBytes: 1 << 30, Allow: map[string][]string{"Paimon": {"a", "b"}, "Neo4j": {"*"}}},
	} {
		if c, err := load(section); err != nil || !reflect.DeepEqual(c.Hosted, want) {
			t.Errorf("%s: %+v, %v", section, c.Hosted, err)
		}
	}
	for _, section := range []string{"heap: 512", "allow: [Paimon]", "allow: {Paimon: []}", "allow: {Paimon: true}", `allow: {Paimon: [""]}`,
		"allow: {Paimon: [a], paimon: [b]}", `allow: {"*": [a]}`} {
		if _, err := load(section); err == nil {
			t.Errorf("%s is accepted", section)
		}
	}
}

func TestJavaOptionsOfHostedConnectors(t *testing.T) {
	texts := map[string]string{
		"/h/config/jvm_options":        "-Xmx2g -Da=1 -Dlog4j2.configurationFile=x\n--add-opens m/p=ALL-UNNAMED\n-XX:+UseG1GC",
		"/h/config/jvm_worker_options": "--add-opens=m/q=ALL-UNNAMED",
		"/h/config/jvm_client_options": "-Da=2",
	}
	for role, want := range map[Role]string{
		Hybrid: "-Da=1 --add-opens=m/p=ALL-UNNAMED",
		Worker: "--add-opens=m/q=ALL-UNNAMED",
		Client: "-Da=1 --add-opens=m/p=ALL-UNNAMED -Da=2",
	} {
		if c, err := loadHome(role, texts); err != nil || strings.Join(c.JVM.Hosted, " ") != want {
			t.Errorf("%s: %q, %v", role, c.JVM.Hosted, err)
		}
	}
}
