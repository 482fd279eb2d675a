//go:build files

package sftpfile

import (
	"testing"

	"seikan/appliance/testbed/parts"
	"seikan/engine/connector/framework/file"
	"seikan/engine/connector/framework/file/filetest"
)

func TestSystem(t *testing.T) {
	t.Parallel()
	e := shared(t)
	s := filetest.Open(t, connector, server(e, nil))
	filetest.System(t, func(t *testing.T) (file.System, string) { return s, filetest.Make(t, s, e["SFTP_DIR"]) })
}

func TestConformance(t *testing.T) {
	t.Parallel()
	e := shared(t)
	s := filetest.Open(t, connector, server(e, nil))
	filetest.Connector(t, filetest.Case{Connector: connector, Options: server(e, nil), Dir: func(t testing.TB) string { return filetest.Make(t, s, e["SFTP_DIR"]) }})
}

func TestCutConnections(t *testing.T) { // not parallel, see Cables
	e := shared(t)
	cut := filetest.Cables(t)
	s := filetest.Open(t, connector, server(e, nil))
	filetest.Outage(t, s, filetest.Make(t, s, e["SFTP_DIR"]), cut)
}

func TestRestartedServer(t *testing.T) {
	t.Parallel()
	own := parts.Own(t, "sftp")
	s := filetest.Open(t, connector, server(own.Env, nil))
	filetest.Outage(t, s, filetest.Make(t, s, own.Env["SFTP_DIR"]), func() {
		own.Kill()
		own.Start()
	})
}
