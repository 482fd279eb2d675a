// Package ftpfile is the FtpFile connector: files on an FTP or FTPS server. It implements the protocol itself, because the
// common client library drops listing lines that it cannot parse and has no active mode.
package ftpfile

import (
	"context"
	"fmt"
	"strings"

	"seikan/engine/connector/framework/file"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/endpoint"
)

func init() {
	file.Register(connector)
}

// Options of the connection.
const (
	host            = "host"
	port            = "port"
	user            = "user"
	password        = "password"
	mode            = "connection_mode"
	tlsMode         = "tls_mode"
	controlEncoding = "control_encoding"
	verification    = "remote_verification_enabled"

	noTLS    = "none"
	explicit = "explicit"
	implicit = "implicit"

	active  = "active_local"
	passive = "passive_local"
)

var connector = file.Connector{
	Name:    "FtpFile",
	Summary: "files on an FTP server.",
	Doc:     "Relative paths start in the user's login directory. Without `tls_mode`, FTP encrypts nothing, not even the password.",
	Example: "  host = \"ftp.example.com\"\n  user = \"loader\"\n  password = ${FTP_PASSWORD}\n",
	Options: append([]option.Option{
		{Key: host, Group: option.Connection, Main: true, Type: option.String, Doc: "Name or address of the server.", Example: "127.0.0.1"},
		{Key: port, Group: option.Connection, Type: option.Int, Min: 1, Max: 65535, Default: int64(21), Doc: "Port of the server."},
		{Key: user, Group: option.Connection, Main: true, Type: option.String, Doc: "User name."},
		{Key: password, Group: option.Connection, Main: true, Type: option.String, Sensitive: true, Doc: "Password."},
		{Key: mode, Group: option.Connection, Type: option.Enum, Choices: []string{active, passive}, Doc: "Which side opens data connections: the server (`active_local`) or the node (`passive_local`). The default is passive mode, with a fallback to active mode."},
		{Key: tlsMode, Group: option.Connection, Type: option.Enum, Choices: []string{noTLS, explicit, implicit}, Default: noTLS, Doc: "FTPS: `explicit` starts TLS with AUTH TLS, `implicit` on connecting (port 990 by default). Both also encrypt data connections."},
		{Key: controlEncoding, Group: option.Connection, Default: "UTF-8", Doc: "Encoding of file names on the server, such as `GBK`."},
		{Key: verification, Group: option.Connection, Type: option.Bool, Default: true, Doc: "Whether data connections must use the same server address as the control connection."},
	}, endpoint.TLSOptions()...),
	Required:   []string{host, user, password},
	MultiTable: true,
	Scheme:     scheme,
	Open: func(_ context.Context, job plugin.Job, opts *option.Values) (file.System, error) {
		return newSystem(job, opts)
	},
}

var scheme = &plugin.Scheme{Names: []string{"ftp", "ftps"}, Form: "ftp://USER@HOST/PATH", PasswordKey: password, PasswordVariable: "FTP_PASSWORD",
	Parse: file.ParseURL(func(a file.Address) *conf.Node {
		if a.User == "" {
			a.User, a.Password = "anonymous", "anonymous"
		}
		block := a.Server()
		if a.Scheme == "ftps" && strings.HasSuffix(a.Host, fmt.Sprint(":", implicitPort)) {
			block.Put(tlsMode, implicit)
		} else if a.Scheme == "ftps" {
			block.Put(tlsMode, explicit)
		}
		return block
	})}
