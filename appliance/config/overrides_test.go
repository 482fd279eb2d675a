package config

import (
	"fmt"
	"io/fs"
	"strings"
	"testing"
)

func TestTheEnvironmentOverridesTheFiles(t *testing.T) {
	load := func(settings string) (*Config, error) {
		env := map[string]string{"HOME": "/home/a", overridesVariable: settings}
		c, problems := Load(Options{Env: func(name string) string { return env[name] }, ReadFile: func(string) ([]byte, error) { return nil, fs.ErrNotExist }})
		return c, problems.Err()
	}
	c, err := load("{seatunnel: {engine: {backup-count: 2}}, hazelcast: {network: {join: {tcp-ip: {member-list: [a, b]}}}}}")
	if err != nil || c.BackupCount != 2 || fmt.Sprint(c.Network.Members) != "[a b]" || c.HTTP.Port != 8080 {
		t.Errorf("backup count %d, members %v, port %d: %v", c.BackupCount, c.Network.Members, c.HTTP.Port, err)
	}
	for _, invalid := range []string{"engine: {backup-count: 2}", "seatunnel: 1", "backup-count=2", "{", "seatunnel: {engine: {backup-count: many}}"} {
		if _, err := load(invalid); err == nil || !strings.Contains(err.Error(), overridesVariable) {
			t.Errorf("%s: %v", invalid, err)
		}
	}
}
