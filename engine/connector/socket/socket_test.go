//go:build connectors

package socket_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net"
	"strings"
	"testing"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/contract"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/report/reporttest"
)

func TestMain(m *testing.M) { contract.Main(m) }

// listen serves one connection, and returns the options that lead to it.
func listen(t *testing.T, serve func(net.Conn)) string {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })
	go func() {
		if conn, err := listener.Accept(); err == nil {
			defer conn.Close()
			serve(conn)
		}
	}()
	return fmt.Sprintf(`host = "127.0.0.1", port = %d`, listener.Addr().(*net.TCPAddr).Port)
}

func TestSocketToSocket(t *testing.T) {
	sh := contract.NewShell(t)
	received := make(chan []byte, 1)
	long := strings.Repeat("x", 100_000)
	from := listen(t, func(c net.Conn) { fmt.Fprint(c, "Jörg\r\n\n\xff\n"+long) })
	to := listen(t, func(c net.Conn) {
		text, _ := io.ReadAll(c)
		received <- text
	})
	sh.Must(sh.Run("run", sh.Job("dirty.max-count = 1", contract.Example(t, "socket.md", 0, `host = "localhost", port = 9999`, from), "Socket { max_retries = 1, "+to+" }")))
	sh.Must(contract.Equal(string(<-received), `{"value":"Jörg"} {"value":""} {"value":"`+long+`"}`))
	sh.Says("not valid UTF-8")
}

func TestARowKindColumnTellsAppendedChangesApart(t *testing.T) {
	sh := contract.NewShell(t)
	send := func(transform, want string) []report.Difference {
		received := make(chan []byte, 1)
		to := listen(t, func(c net.Conn) {
			text, _ := io.ReadAll(c)
			received <- text
		})
		job := fmt.Sprintf("env { job.mode = BATCH }\nsource { %s }\n%s\nsink { Socket { %s } }",
			contract.Changes("+I 1 a", "-D 1 a"), transform, to)
		out, err := testbed.Command(t, sh.Dir, "run", sh.Dir+"/"+sh.File(".conf", job), "-o", "json").Output()
		sh.Must(err)
		sh.Must(contract.Equal(string(<-received), want))
		var shown struct{ Report report.Report }
		sh.Must(json.Unmarshal(out, &shown))
		return shown.Report.Differences
	}
	before := send("", `{"id":1,"name":"a"} {"id":1,"name":"a"}`)
	reporttest.Remedy(t, report.ChangesAppended, before, func(report.Difference) []report.Difference {
		return send("transform { RowKindExtractor {} }", `{"id":1,"name":"a","row_kind":"+I"} {"id":1,"name":"a","row_kind":"-D"}`)
	})
}
