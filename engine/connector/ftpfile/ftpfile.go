// Package ftpfile is the FtpFile connector: files on an FTP server.
package ftpfile

import (
	"context"

	"seikan/engine/conf"
	"seikan/engine/connector/file"
	"seikan/engine/option"
	"seikan/engine/plugin"
)

func init() {
	file.Register(connector)
}

// Options of the connection.
const (
	host     = "host"
	port     = "port"
	user     = "user"
	password = "password"
	mode     = "connection_mode"

	active  = "active_local"
	passive = "passive_local"
)

var connector = file.Connector{
	Name:    "FtpFile",
	Summary: "files on an FTP server.",
	Doc: "Relative paths start in the user's login directory. FTP encrypts nothing, not even the password: use `SftpFile` if the server has SFTP.\n\n" +
		"Each file that is read or written at a time has its own connection.",
	Example: "  host = \"ftp.example.com\"\n  user = \"loader\"\n  password = ${FTP_PASSWORD}\n",
	Options: []option.Option{
		{Key: host, Group: option.Connection, Main: true, Type: option.String, Doc: "Name or address of the server.", Example: "127.0.0.1"},
		{Key: port, Group: option.Connection, Type: option.Int, Min: 1, Max: 65535, Default: int64(21), Doc: "Port of the server."},
		{Key: user, Group: option.Connection, Main: true, Type: option.String, Doc: "User name."},
		{Key: password, Group: option.Connection, Main: true, Type: option.String, Sensitive: true, Doc: "Password."},
		{Key: mode, Group: option.Connection, Type: option.Enum, Choices: []string{active, passive}, Doc: "Which side opens data connections: the server (`active_local`) or the node (`passive_local`). The default is passive mode, with a fallback to active mode."},
	},
	Required:   []string{host, user, password},
	MultiTable: true,
	Scheme:     scheme,
	Open: func(_ context.Context, _ plugin.Job, opts *option.Values) (file.System, error) {
		return newSystem(opts), nil
	},
}

var scheme = &plugin.Scheme{Names: []string{"ftp"}, Form: "ftp://USER@HOST/PATH", PasswordKey: password, PasswordVariable: "FTP_PASSWORD",
	Parse: file.ParseURL(func(a file.Address) *conf.Node {
		if a.User == "" {
			a.User, a.Password = "anonymous", "anonymous"
		}
		return a.Server()
	})}
