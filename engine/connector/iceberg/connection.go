package iceberg

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	ice "github.com/apache/iceberg-go"

	"seikan/engine/connector/framework/file/hadoop"
	"seikan/engine/connector/hive/metastore"
	"seikan/engine/connector/iceberg/catalog"
	"seikan/engine/connector/iceberg/fileio"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/endpoint"
	"seikan/engine/plugin/tables"
	"seikan/storage"
)

// connection is the catalog of a block.
type connection struct {
	catalog       catalog.Catalog
	kind, address string
	affinity      plugin.NodeAffinity
}

func properties(opts *option.Values, key string) ice.Properties {
	out := ice.Properties{}
	for _, p := range opts.Properties(key) {
		out[p.Key] = p.Value
	}
	return out
}

// nameOf returns the table of a block or of one of its entries. Without the option namespace, the name may begin with one.
func nameOf(entry tables.Entry) catalog.Name {
	n := catalog.Name{Namespace: entry.Inherited("namespace"), Table: entry.Own.String("table")}
	hasNamespace := entry.From("namespace").Given("namespace")
	if i := strings.LastIndexByte(n.Table, '.'); i >= 0 && !hasNamespace {
		n.Namespace, n.Table = n.Table[:i], n.Table[i+1:]
	}
	return n
}

func newConnection(job plugin.Job, opts *option.Values, unsafeCommits bool) (*connection, error) {
	if err := job.Guard.Keytab(opts.String("kerberos_keytab_path")); err != nil && opts.Given("kerberos_keytab_path") {
		return nil, opts.Problem("kerberos_keytab_path", "", "%v", err)
	}
	if err := job.Guard.Path("open", opts.String("krb5_path")); err != nil && opts.Given("krb5_path") {
		return nil, opts.Problem("krb5_path", "", "%v", err)
	}
	s := hadoop.Settings{Site: map[string]string{}, Guard: job.Guard, Options: opts,
		Principal: opts.String("kerberos_principal"), Keytab: opts.String("kerberos_keytab_path"), Krb5: opts.String("krb5_path")}
	if err := s.ReadSites(opts.String(confPathKey)); err != nil {
		return nil, opts.Problem(confPathKey, "", "%v", err)
	}
	maps.Copy(s.Site, properties(opts, hadoopKey))
	tlsConfig, err := endpoint.TLS(job, opts)
	if err != nil {
		return nil, err
	}
	p := properties(opts, catalogKey)
	p["token"] = cmp.Or(opts.String("token"), p["token"])
	config := catalog.Config{Properties: p, Files: fileio.New(s).With(p), HTTP: endpoint.NewClient(tlsConfig, endpoint.ConnectTimeout, endpoint.RequestTimeout),
		Metastore: metastore.Config{Site: s.Site, Principal: s.Principal, Keytab: s.Keytab, Krb5: s.Krb5}, UnsafeCommits: unsafeCommits}
	c := &connection{kind: config.Kind(), address: storage.Redact(config.Address())}
	if c.catalog, err = catalog.New(config); err != nil {
		return nil, opts.Problem(catalogKey, "", "%v", err)
	}
	if l := hadoop.ParseLocation(config.Files.Qualify(p["warehouse"])); l.IsLocal() && (c.kind == "hadoop" || strings.HasPrefix(p["warehouse"], "file:")) {
		c.affinity = plugin.NodeAffinity{Reason: "the Iceberg warehouse is on the file system of one node", Paths: []string{l.Path}}
	}
	return c, nil
}

// localData is the plugin.LocalDataFunc of source and sink: a warehouse on the file system of a node.
func localData(job plugin.Job, opts *option.Values) plugin.NodeAffinity {
	c, err := newConnection(job, opts, true)
	if err != nil { // the plan reports it
		return plugin.NodeAffinity{}
	}
	return c.affinity
}

func connect(ctx context.Context, job plugin.Job, opts *option.Values, search string) (found plugin.Connection, _ error) {
	c, err := newConnection(job, opts, false)
	if err != nil {
		return found, err
	}
	if err := (catalog.Name{Namespace: opts.String("namespace"), Table: "*"}).Check(); err != nil {
		return found, opts.Problem("namespace", "", "%v", err)
	}
	names, err := c.catalog.Tables(ctx, opts.String("namespace"))
	if err != nil {
		return found, opts.Problem(catalogKey, "", "%v", err)
	}
	found.System = "Iceberg (" + c.kind + " catalog)"
	found.Option = "table"
	found.List(slices.DeleteFunc(names, func(name string) bool { return !plugin.MatchesSearch(name, search) }))
	return found, nil
}
