package node

import (
	"bytes"
	"log/slog"
	"strings"
	"testing"

	"seikan/appliance/config"
	"seikan/engine/jobfile/conf"
)

func TestIgnoredSettingsTakeOneLine(t *testing.T) {
	t.Parallel()
	var out bytes.Buffer
	ignored := make([]config.Ignored, 11)
	ignored[0].Key = "seatunnel.engine.queue-type"
	explainOnce(&config.Config{Ignored: ignored}, slog.New(slog.NewTextHandler(&out, nil)))
	text := out.String()
	if strings.Count(text, "\n") != 1 || !strings.Contains(text, "settings=11") || !strings.Contains(text, "seikan config check") {
		t.Errorf("logged %q", text)
	}
	out.Reset()
	explainOnce(&config.Config{}, slog.New(slog.NewTextHandler(&out, nil)))
	if out.Len() != 0 {
		t.Errorf("logged %q about nothing", out.String())
	}
}

// A node whose member list has no other host says what to change, and in which file.
func TestSingleNodeSaysHowOthersJoin(t *testing.T) {
	t.Parallel()
	var out bytes.Buffer
	list := []config.Member{{Host: "hostname1", Pos: conf.Pos{File: "/c/hazelcast.yaml", Line: 9}}}
	explainSingle(&config.Config{Network: config.Network{Members: list}, ClusterKeyFile: "/c/seikan-cluster.key"}, true, slog.New(slog.NewTextHandler(&out, nil)))
	for _, want := range []string{"/c/hazelcast.yaml:9", "/c/seikan-cluster.key", "list every node"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("logged %q without %s", out.String(), want)
		}
	}
}
