package hive

import (
	"context"
	"errors"
	"os"
	"strings"

	"seikan/engine/connector/framework/file"
	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/endpoint"
	"seikan/engine/plugin/savemode"
)

var scheme = &plugin.Scheme{Plugin: pluginName, Names: []string{"hive"}, Form: "hive://HOST/DATABASE/TABLE", Typed: true, Parse: parseURL, Write: copyOptions,
	Read: func(table string) *conf.Node { return conf.ObjectOf(tableKey, table) }}

func parseURL(text string) (plugin.Location, error) {
	u, login, err := endpoint.ParseServerURL(text, "user", "password")
	if err != nil {
		return plugin.Location{}, err
	}
	if login.Get("password") != nil {
		return plugin.Location{}, errors.New("the metastore takes no password; for Kerberos, use a named connection")
	}
	database, table, _ := strings.Cut(strings.Trim(u.Path, "/"), "/")
	return plugin.Location{Table: table, Options: file.Given(uriKey, "thrift://"+u.Host, "database", database, "remote_user", u.User.Username(),
		confPathKey, os.Getenv("HADOOP_CONF_DIR"))}, nil
}

func copyOptions(r plugin.WriteRequest) (*conf.Node, error) {
	block := conf.ObjectOf(tableKey, r.Table)
	switch {
	case r.Evolve:
		return nil, advice.Errorf("%s; add the columns with ALTER TABLE",
			advice.New("--evolve is not supported for this target").For(advice.Console, "this target cannot follow schema changes"))
	case len(r.Keys) > 0:
		return nil, advice.Errorf("the rows of a Hive table cannot be replaced by key; %s", advice.Do(advice.Replace, "use --replace"))
	case r.Replace:
		block.Put("data_save_mode", savemode.DropData)
		block.Put("overwrite_scope", wholeTable)
	case r.Repeatable:
		block.Put("data_save_mode", savemode.ErrorIfData)
	}
	return block, nil
}

func connect(ctx context.Context, job plugin.Job, opts *option.Values, search string) (plugin.Connection, error) {
	found := plugin.Connection{System: "Hive metastore", Option: tableKey}
	if opts.Given(tableList.Key) {
		if entries := tableList.Listed(opts); len(entries) > 0 {
			opts = connectionOf(entries[0])
		}
		found.Option = ""
	}
	c, err := clusters{}.get(job, opts)
	if err != nil {
		return found, err
	}
	paths, err := c.tables(ctx, func(database string) bool { return c.database == "" || strings.EqualFold(database, c.database) })
	var names []string
	for _, p := range paths {
		if plugin.MatchesSearch(p.String(), search) {
			names = append(names, p.String())
		}
	}
	found.List(names)
	return found, err
}
