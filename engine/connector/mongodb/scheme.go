package mongodb

import (
	"errors"
	"strings"

	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/bulk"
	"seikan/engine/plugin/savemode"
)

func parseURL(text string) (plugin.Location, error) {
	a, err := parseAddress(text)
	if err != nil {
		return plugin.Location{}, err
	}
	user, password := a.credentials()
	database, collection, _ := strings.Cut(a.path, "/")
	a.login, a.path = "", database
	block := conf.ObjectOf("uri", a.String())
	if user != "" {
		block.Put("username", user)
	}
	if password != "" {
		block.Put("password", password)
	}
	return plugin.Location{Options: block, Table: unescape(collection)}, nil
}

func readOne(collection string) *conf.Node { return conf.ObjectOf("collection", collection) }

func readMany(r plugin.ReadRequest) (source string, block *conf.Node, err error) {
	if a, _ := parseAddress(r.Connection.Get("uri").Value.Text); a.path == "" && !r.Listed { // the source reports an invalid URI
		return "", nil, errors.New("the MongoDB URL names no database; expected mongodb://HOST/DATABASE")
	}
	source = pluginName
	block = conf.ObjectOf("collection-pattern", strings.Join(r.Include, "|"))
	if r.Follow {
		source = pluginName + "-CDC"
		block = conf.ObjectOf("collection", r.Include)
	}
	if r.Exclude != nil {
		block.Put(ExcludeOption.Key, strings.Join(r.Exclude, "|"))
	}
	return source, block, nil
}

func copyOptions(r plugin.WriteRequest) (*conf.Node, error) {
	if r.Format != "" {
		return nil, errors.New("--format is for files and messages")
	}
	block := conf.ObjectOf("collection", r.Table)
	if len(r.Keys) > 0 {
		block.Put("primary-key", r.Keys)
	}
	if len(r.Keys)+len(r.SourceKey) > 0 || r.Repeatable {
		block.Put("upsert-enable", true)
		block.Put("write_mode", replaceWhole)
	}
	if r.Mirror && r.Confirmed { // in release 0.2.0, the same command kept the documents that the source lacks
		block.Put(bulk.ExclusiveOption.Key, true)
	}
	if r.Native {
		block.Put(plugin.RoundingOption.Key, plugin.RoundAllow)
	}
	if r.Replace {
		block.Put("data_save_mode", savemode.DropData)
	}
	return block, nil
}

// The choices of copyOptions that do not depend on the source's key.
var (
	upsertsInCopies = &option.CopyDefault{Value: true, Where: "in a batch job that names a `primary-key`", Applies: func(s option.Scope) bool {
		return s.Batch && s.Sets("primary-key") && !strings.Contains(string(conf.JSON(s.Block)), "${primary_key}")
	}}
	replacesInCopies = &option.CopyDefault{Value: replaceWhole, Where: "with `upsert-enable`",
		Applies: func(s option.Scope) bool { return s.Is("upsert-enable", "true") }}
)

func roundingOption() option.Option {
	o := plugin.RoundingOption
	o.Copy = &option.CopyDefault{Value: plugin.RoundAllow, Where: "with native types",
		Applies: func(s option.Scope) bool { return option.Scope{Block: s.Env}.Is("types", "native") }}
	return o
}
