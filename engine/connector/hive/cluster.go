package hive

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"

	"seikan/engine/connector/framework/file"
	"seikan/engine/connector/framework/file/hadoop"
	"seikan/engine/connector/hive/metastore"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/tables"
	"seikan/engine/record"
)

// cluster is a metastore with the file systems of its tables.
type cluster struct {
	*metastore.Client
	settings hadoop.Settings
	database string // of unqualified names
	offline  bool   // a preview could not reach the metastore
	native   bool   // plugin.Job.NativeTypes

	mu      sync.Mutex
	systems map[string]file.System // by scheme and authority
}

// clusters lets the tables of a block share connections.
type clusters map[string]*cluster

func connectionBlock(opts *option.Values) *conf.Node {
	return (&option.Spec{Options: connectionOptions}).Pick(opts.Raw())
}

// connectionOf returns the block with the connection options for an entry of tables_configs.
func connectionOf(entry tables.Entry) *option.Values {
	if entry.Own.Given(uriKey) || len(connectionBlock(entry.Block).Fields) == 0 {
		return entry.Own
	}
	return entry.Block
}

func (known clusters) get(job plugin.Job, opts *option.Values) (_ *cluster, err error) {
	c := &cluster{database: opts.String("database"), systems: map[string]file.System{}, settings: hadoop.Settings{
		Options: opts, Guard: job.Guard, Site: map[string]string{},
		Principal: opts.String("kerberos_principal"), Keytab: opts.String("kerberos_keytab_path"), Krb5: opts.String("krb5_path")}}
	c.native = job.NativeTypes
	if err := job.Guard.Keytab(c.settings.Keytab); err != nil && c.settings.Keytab != "" {
		return nil, opts.Problem("kerberos_keytab_path", "", "%v", err)
	}
	for _, o := range connectionOptions {
		if o.Path && o.Key != "kerberos_keytab_path" && opts.String(o.Key) != "" {
			if err := job.Guard.Path("open", opts.String(o.Key)); err != nil {
				return nil, opts.Problem(o.Key, "", "%v", err)
			}
		}
	}
	inline := opts.Properties(confKey)
	identity := string(conf.JSON(connectionBlock(opts)))
	if known[identity] != nil {
		return known[identity], nil
	}
	for _, key := range []string{confPathKey, "hdfs_site_path", "hive_site_path"} {
		if err := c.settings.ReadSites(opts.String(key)); err != nil {
			return nil, opts.Problem(key, "", "%v", err)
		}
	}
	for _, p := range inline {
		c.settings.Site[p.Key] = p.Value
	}
	if strings.Contains(c.settings.Site["hive.metastore.client.factory.class"], "Glue") {
		return nil, opts.Problem(confKey, "", "AWS Glue is not supported; use a Hive metastore")
	}
	s := &c.settings
	config := metastore.Config{URIs: opts.String(uriKey), User: opts.String("remote_user"), Site: s.Site, Principal: s.Principal, Keytab: s.Keytab, Krb5: s.Krb5}
	if c.Client, err = metastore.New(config); err != nil {
		return nil, opts.Problem(uriKey, "", "%v", err)
	}
	s.User, known[identity] = c.User(), c
	return c, nil
}

// tablePath reads table_name.
func (c *cluster) tablePath(opts *option.Values) (record.TablePath, error) {
	p, err := record.ParseTablePath(opts.String(tableKey), false)
	if p.Database == "" {
		p.Database = c.database
	}
	if err != nil || p.Database == "" || p.Schema != "" || p.Table == "" || strings.ContainsAny(p.String(), "/@${") {
		return p, opts.Problem(tableKey, "", "%q is not a table name of the form database.table", opts.String(tableKey))
	}
	return record.TablePath{Database: strings.ToLower(p.Database), Table: strings.ToLower(p.Table)}, nil
}

// tables lists the tables of the selected databases.
func (c *cluster) tables(ctx context.Context, selects func(database string) bool) (paths []record.TablePath, _ error) {
	databases, err := c.Databases(ctx)
	for _, database := range databases {
		if !selects(database) {
			continue
		}
		names, err := c.Tables(ctx, database)
		if err != nil {
			return nil, err
		}
		for _, name := range names {
			paths = append(paths, record.TablePath{Database: database, Table: name})
		}
	}
	return paths, err
}

// describe returns a supported table. A missing one is a permanent metastore.ErrNotFound.
func (c *cluster) describe(ctx context.Context, p record.TablePath) (*table, error) {
	stored, err := c.Table(ctx, p.Database, p.Table)
	if errors.Is(err, metastore.ErrNotFound) {
		err = retry.Permanent(fmt.Errorf("table %s %w", p, metastore.ErrNotFound))
	}
	if err != nil {
		return nil, err
	}
	return c.newTable(stored)
}

// describeTarget is describe for the sink.
func (c *cluster) describeTarget(ctx context.Context, p record.TablePath) (*table, error) {
	t, err := c.describe(ctx, p)
	if err == nil {
		err = t.checkUnbucketed()
	}
	return t, err
}
