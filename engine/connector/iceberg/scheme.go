package iceberg

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"os"
	"slices"
	"strings"

	"seikan/engine/jobfile/conf"
	"seikan/engine/plugin"
	"seikan/engine/plugin/savemode"
)

var scheme = &plugin.Scheme{Plugin: pluginName, Names: []string{"iceberg"}, Form: "iceberg[+https|+hive|+file|+s3]://LOCATION/NAMESPACE/TABLE", ManyTables: true, Typed: true, Filters: true,
	PasswordKey: "token", PasswordVariable: "ICEBERG_TOKEN", Parse: parseURL, Write: copyOptions,
	Read: func(table string) *conf.Node { return conf.ObjectOf("table", table, "keep_instants", true) }}

// parseURL takes the last two parts of the path for namespace and table, and the parameters for catalog properties.
func parseURL(text string) (plugin.Location, error) {
	u, err := url.Parse(text)
	if err != nil || u.User != nil || u.Fragment != "" || strings.Trim(u.Path, "/") == "" {
		return plugin.Location{}, errors.New("expected a URL without a login that ends in /NAMESPACE/TABLE or /NAMESPACE/")
	}
	levels := strings.Split(u.Path, "/")
	if len(levels) == 2 {
		levels = append(levels, "")
	}
	n := len(levels) - 2
	_, protocol, _ := strings.Cut(u.Scheme, "+")
	root := "://" + u.Host + strings.Join(levels[:n], "/")
	config := conf.ObjectOf("type", "hadoop", "warehouse", protocol+root)
	switch protocol {
	case "", "http", "https":
		config = conf.ObjectOf("type", "rest", "uri", cmp.Or(protocol, "http")+root)
	case "hive":
		config = conf.ObjectOf("type", "hive", "uri", "thrift"+root)
	}
	parameters := u.Query()
	if address := cmp.Or(os.Getenv("AWS_ENDPOINT_URL_S3"), os.Getenv("AWS_ENDPOINT_URL")); address != "" && protocol != "file" {
		parameters.Add("s3.endpoint", address)
	}
	for _, key := range slices.Sorted(maps.Keys(parameters)) {
		if connectionOptions[0].Secret(key) {
			return plugin.Location{}, fmt.Errorf("%s is a secret; keep it in a named connection, or set ICEBERG_TOKEN or the AWS variables", key)
		}
		config.Put(key, parameters.Get(key))
	}
	return plugin.Location{Options: conf.ObjectOf(catalogKey, config, "namespace", levels[n]), Table: levels[n+1]}, nil
}

func copyOptions(r plugin.WriteRequest) (*conf.Node, error) {
	block := conf.ObjectOf("table", r.Table, upsertKey, true)
	if len(r.Keys) > 0 {
		block.Put(keysKey, strings.Join(r.Keys, ","))
	}
	if r.Evolve {
		block.Put(evolutionKey, true)
	}
	if r.Replace {
		block.Put("data_save_mode", savemode.DropData)
	} else if r.Repeatable || len(r.Keys)+len(r.SourceKey) > 0 {
		block.Put("data_save_mode", savemode.UpsertData)
	}
	return block, nil
}
