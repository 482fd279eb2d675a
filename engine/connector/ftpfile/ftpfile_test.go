//go:build files

package ftpfile

import (
	"fmt"
	"strings"
	"testing"

	"seikan/appliance/testbed/parts"
	"seikan/engine/connector/framework/file"
	"seikan/engine/connector/framework/file/filetest"
	"seikan/engine/plugin/plugintest"
)

// server returns the options of the connection to the shared server.
func server(t testing.TB) string {
	e := parts.Env(t, "ftp", "FTP_ADDR", "FTP_USER", "FTP_PASSWORD")
	at, number, _ := strings.Cut(e["FTP_ADDR"], ":")
	return fmt.Sprintf("host = %q\nport = %s\nuser = %q\npassword = %q\n", at, number, e["FTP_USER"], e["FTP_PASSWORD"])
}

func TestSystem(t *testing.T) {
	t.Parallel()
	options := server(t)
	for _, how := range []string{active, passive} {
		t.Run(how, func(t *testing.T) {
			t.Parallel()
			s := filetest.Open(t, connector, options+"connection_mode = "+how)
			filetest.System(t, func(t *testing.T) (file.System, string) { return s, filetest.Make(t, s, "/") })
		})
	}
}

func TestConformance(t *testing.T) {
	t.Parallel()
	options := server(t)
	s := filetest.Open(t, connector, options)
	filetest.Connector(t, filetest.Case{Connector: connector, Options: options, Dir: func(t testing.TB) string { return filetest.Make(t, s, "/") }})
}

func TestConnectionProblems(t *testing.T) {
	t.Parallel()
	options := server(t)
	for block, problem := range map[string]string{
		"host = 127.0.0.1, port = 1, user = u, password = p":           `option "host" of source FtpFile: cannot connect to 127.0.0.1:1: connection refused`,
		strings.Replace(options, "password = \"", "password = \"x", 1): `option "password" of source FtpFile: 127.0.0.1:`,
		options: "/none does not exist",
	} {
		_, err := plugintest.Connect(t, "source", connector.Name, block+"\npath = \"/none\"", "", nil)
		if err == nil || !strings.Contains(err.Error(), problem) {
			t.Errorf("%s: %v", block, err)
		}
	}
}

func TestCutConnections(t *testing.T) { // not parallel, see Cables
	cut := filetest.Cables(t)
	s := filetest.Open(t, connector, server(t))
	filetest.Outage(t, s, filetest.Make(t, s, "/"), cut)
}
