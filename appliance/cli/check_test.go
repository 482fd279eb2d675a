package cli_test

import (
	"fmt"
	"net"
	"testing"
)

func TestCheckFailsIfASinkCannotBeReached(t *testing.T) {
	server, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer server.Close()
	go func() { // like a proxy whose database is down
		for conn, err := server.Accept(); err == nil; conn, err = server.Accept() {
			conn.Close()
		}
	}()
	b := newBench(t)
	job := b.file("job.conf", fmt.Sprintf(`env { job.mode = BATCH }
source { FakeSource { schema { fields { id = int } } } }
sink { Jdbc { url = "jdbc:postgresql://%s/shop", username = ann, generate_sink_sql = true, table = t } }`, server.Addr()))
	b.run("check", job).check(t, 3, nil, []string{"connecting to jdbc:postgresql://" + server.Addr().String(), "job.conf:3"})
}
