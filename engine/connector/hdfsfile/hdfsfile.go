// Package hdfsfile is the HdfsFile connector: files in a Hadoop file system.
package hdfsfile

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"seikan/engine/connector/framework/file"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/storage"
	"seikan/storage/hdfs"
)

func init() {
	file.Register(connector)
}

// Options of the connection.
const (
	defaultFS = "fs.defaultFS"
	site      = "hdfs_site_path"
	user      = "remote_user"
	principal = "kerberos_principal"
	keytab    = "kerberos_keytab_path"
	krb5      = "krb5_path"
)

var connector = file.Connector{
	Name:    "HdfsFile",
	Summary: "files in HDFS.",
	Doc:     "The job connects to the NameNode and the DataNodes directly; no Hadoop installation is needed.",
	Example: "  \"fs.defaultFS\" = \"hdfs://namenode:8020\"\n",
	Options: []option.Option{
		{Key: defaultFS, Group: option.Connection, Main: true, Type: option.String, Doc: "The NameNode, several separated by commas, or the name of a nameservice in `hdfs_site_path`.", Example: "hdfs://127.0.0.1:8020"},
		{Key: site, Group: option.Connection, Type: option.String, Path: true, Doc: "Path of `hdfs-site.xml`, or of its directory, on each node. A `core-site.xml` beside it is read too. It says where the NameNodes of a nameservice are, and how blocks are replicated and encrypted.", Example: "/data/hadoop/hdfs-site.xml"},
		{Key: user, Group: option.Connection, Main: true, Type: option.String, Doc: "User name, without Kerberos. Default: `HADOOP_USER_NAME`, then the user that runs the program."},
		{Key: principal, Group: option.Connection, Type: option.String, Doc: "Kerberos principal, `user@REALM`.", Example: "loader@EXAMPLE.COM"},
		{Key: keytab, Group: option.Connection, Type: option.String, Path: true, Doc: "Keytab of the principal, in a file on each node.", Example: "/data/keys/loader.keytab"},
		{Key: krb5, Group: option.Connection, Type: option.String, Path: true, Default: "/etc/krb5.conf", Doc: "Configuration of Kerberos."},
	},
	Required: []string{defaultFS},
	Scheme:   scheme,
	Open: func(_ context.Context, job plugin.Job, opts *option.Values) (file.System, error) {
		c, err := configure(job, opts)
		if err != nil {
			return nil, err
		}
		return NewSystem(c, opts, job.Guard), nil
	},
}

// options are the keys of checkpoint storage that have other names in jobs.
var options = strings.NewReplacer("kerberosPrincipal", principal, "kerberosKeytabFilePath", keytab, "seatunnel.hadoop.", "")

func configure(job plugin.Job, opts *option.Values) (hdfs.Config, error) {
	given := map[string]string{}
	keys := []string{defaultFS, site, user, principal, keytab, krb5}
	for _, key := range keys {
		value := opts.String(key)
		if key == krb5 && opts.String(principal) == "" {
			opts.Ignore(key, "it applies only to "+principal)
			continue
		}
		given[key] = value
		if value == "" || key == defaultFS || key == user || key == principal || key == keytab {
			continue
		}
		files := []string{value}
		if key == site {
			files = append(files, filepath.Join(value, "hdfs-site.xml"), filepath.Join(value, "core-site.xml"), filepath.Join(filepath.Dir(value), "core-site.xml"))
		}
		for _, f := range files {
			if err := job.Guard.Path("open", f); err != nil {
				return hdfs.Config{}, opts.Problem(key, "name a file elsewhere", "%v", err)
			}
		}
	}
	if err := job.Guard.Keytab(given[keytab]); err != nil && given[keytab] != "" {
		return hdfs.Config{}, opts.Problem(keytab, "name a file elsewhere", "%v", err)
	}
	c, values := hdfs.Parse(given, "/")
	problems := values.Errors()
	if len(problems) == 0 {
		return c, nil
	}
	var wrong *storage.KeyError
	if !errors.As(problems[0], &wrong) {
		return c, problems[0]
	}
	key := options.Replace(wrong.Key)
	if !slices.Contains(keys, key) { // of hdfs-site.xml
		return c, opts.Problem(site, "", "%s: %s", key, options.Replace(wrong.Problem))
	}
	return c, opts.Problem(key, "", "%s", options.Replace(wrong.Problem))
}

var scheme = &plugin.Scheme{Names: []string{"hdfs"}, Form: "hdfs://HOST:PORT/PATH",
	Parse: file.ParseURL(func(a file.Address) *conf.Node {
		return file.Given(defaultFS, "hdfs://"+a.Host, user, a.User, site, os.Getenv("HADOOP_CONF_DIR"))
	})}
