package member

import (
	"bytes"
	"log/slog"
	"strings"
	"testing"
)

// TestANodeThatStopsOrIsStartedAgainWarnsOfNothing: other nodes may still consider it dead or suspect it.
func TestANodeThatStopsOrIsStartedAgainWarnsOfNothing(t *testing.T) {
	t.Parallel()
	for line, level := range map[string]string{
		"[WARN] memberlist: Refuting a suspect message (from: 58555d724c5e4592)":                                                "INFO",
		"[WARN] memberlist: Refuting a dead message (from: 58555d724c5e4592)":                                                   "INFO",
		"[WARN] memberlist: Refuting an alive message for 'n2' (127.0.0.1:5801) meta:([123 34] VS [123 34]), vsn:([1] VS [1])":  "INFO",
		"[ERR] memberlist: Push/Pull with n2 failed: i/o timeout":                                                               "WARN",
		"[ERR] memberlist: Failed to send UDP ping: write udp 127.0.0.1:5811->127.0.0.1:5801: use of closed network connection": "DEBUG",
		"[ERR] memberlist: failed to receive and remove the stream label header: read: connection reset by peer from=n2:5801":   "DEBUG",
		"[INFO] memberlist: Suspect n2 has failed, no acks received":                                                            "DEBUG",
	} {
		var out bytes.Buffer
		newLogger(slog.New(slog.NewTextHandler(&out, &slog.HandlerOptions{Level: slog.LevelDebug}))).Print(line)
		if !strings.Contains(out.String(), "level="+level+" ") {
			t.Errorf("%s: %s, want level %s", line, &out, level)
		}
		if strings.Contains(out.String(), "[123") {
			t.Errorf("%s: the numbers are shown: %s", line, &out)
		}
	}
}
