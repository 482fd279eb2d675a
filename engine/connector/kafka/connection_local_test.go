package kafka

import (
	"fmt"
	"net"
	"strings"
	"testing"
	"time"

	"seikan/appliance/testbed/ports"
	"seikan/engine/foundation/retry"
)

func opens(t *testing.T, address, config string) error {
	t.Helper()
	c, warnings, err := connectionWith(t, "source", fmt.Sprintf("bootstrap.servers = %q\nkafka.config { %s }", address, config))
	if err != nil {
		return err
	}
	if len(warnings) > 0 {
		t.Errorf("%s: %q", config, warnings)
	}
	client, err := c.open(t.Context())
	if err == nil {
		client.Close()
	}
	return err
}

// permanently fails the test unless err is permanent, has the texts, and is one line without the password.
func permanently(t *testing.T, err error, texts ...string) {
	t.Helper()
	if err == nil || !retry.IsPermanent(err) {
		t.Errorf("not a permanent error: %v", err)
		return
	}
	for _, text := range append(texts, "") {
		if !strings.Contains(err.Error(), text) {
			t.Errorf("%v\nlacks %q", err, text)
		}
	}
	if strings.Contains(err.Error(), "hunter22") || strings.Contains(err.Error(), "\n") {
		t.Errorf("has a secret or several lines: %v", err)
	}
}

func TestNobodyAnswers(t *testing.T) {
	t.Parallel()
	one, other := ports.Closed(t), ports.Closed(t)
	err := opens(t, one+","+other, "")
	for _, want := range []string{"bootstrap.servers", one + " refuses connections", other + " refuses connections"} {
		if err == nil || retry.IsPermanent(err) || !strings.Contains(err.Error(), want) {
			t.Errorf("%v lacks %q", err, want)
		}
	}
}

func TestSilentBroker(t *testing.T) {
	t.Parallel()
	silent, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer silent.Close()
	c, _, err := connectionWith(t, "source", fmt.Sprintf("bootstrap.servers = %q", silent.Addr()))
	if err != nil {
		t.Fatal(err)
	}
	c.timeout = 50 * time.Millisecond
	if _, err := c.open(t.Context()); err == nil || retry.IsPermanent(err) || !strings.Contains(err.Error(), "no broker answers; check bootstrap.servers") {
		t.Error(err)
	}
}

// A proxy whose broker is down accepts connections and closes them. For a running job, that is an outage.
func TestConnectionsAreClosedAtOnce(t *testing.T) {
	t.Parallel()
	proxy, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer proxy.Close()
	go func() {
		for {
			conn, err := proxy.Accept()
			if err != nil {
				return
			}
			_, _ = conn.Read(make([]byte, 4096)) // unread data would reset the connection
			_ = conn.Close()
		}
	}()
	c, _, err := connectionWith(t, "source", fmt.Sprintf("bootstrap.servers = %q", proxy.Addr()))
	if err != nil {
		t.Fatal(err)
	}
	client, err := c.client()
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	closed := client.Ping(t.Context())
	permanently(t, c.failed(connecting, closed), "security.protocol")
	c.answered.Store(true)
	if err := c.failed(connecting, closed); retry.IsPermanent(err) || !strings.Contains(err.Error(), "may be restarting") || strings.Contains(err.Error(), "TLS") {
		t.Errorf("in a running job: %v", err)
	}
}
