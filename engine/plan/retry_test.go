package plan_test

import (
	"net"
	"strings"
	"testing"

	"seikan/engine/foundation/retry"
)

// TestAServerThatIsAwayIsTriedAgain plans a job whose server closes each connection. A cluster would otherwise give up a running job
// that it plans again during a restart of the database.
func TestAServerThatIsAwayIsTriedAgain(t *testing.T) {
	t.Parallel()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	go func() {
		for {
			conn, err := l.Accept()
			if err != nil {
				return // the test has ended
			}
			_ = conn.Close()
		}
	}()
	for options, permanent := range map[string]bool{"table_path = t": false, "table_path = t, split.size = many": true} {
		err := build(t, `env { job.mode = BATCH }
source { Jdbc { url = "jdbc:postgresql://`+l.Addr().String()+`/x", user = u, password = p, `+options+` } }
sink { Console {} }`)
		if err == nil || retry.IsPermanent(err) != permanent || (!permanent && !strings.Contains(err.Error(), "2:10: source(Jdbc): connecting to")) {
			t.Errorf("%s: permanent %v, %v", options, retry.IsPermanent(err), err)
		}
	}
}
