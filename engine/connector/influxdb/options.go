// Package influxdb reads and writes InfluxDB through its 1.x HTTP API.
//
// It uses none of the vendor's libraries. The encoder of influxdata/line-protocol escapes tabs and line breaks in a way that the server
// stores literally, and the writes of influxdb1-client cannot be canceled.
package influxdb

import (
	"cmp"
	"errors"
	"math"
	"net"
	"slices"
	"strings"
	"time"

	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/bulk"
	"seikan/engine/plugin/endpoint"
	"seikan/engine/plugin/typemap"
)

// timeColumn is InfluxDB's name for the timestamp of a point.
const timeColumn = "time"

var sharedOptions = append([]option.Option{
	{Key: "url", Group: option.Connection, Main: true, Doc: "Address of InfluxDB, such as `http://localhost:8086`."},
	{Key: "database", Group: option.Connection, Main: true, Doc: "InfluxDB database, which must exist."},
	{Key: "username", Group: option.Connection, Main: true, Doc: "InfluxDB user."},
	{Key: "password", Group: option.Connection, Main: true, Sensitive: true, Doc: "InfluxDB password."},
	{Key: "connect_timeout_ms", Group: option.Connection, Type: option.Long, Default: int64(15000), Min: 0, Max: math.MaxInt32, Doc: "Milliseconds to wait for a connection to InfluxDB; 0 means no limit."},
	{Key: "query_timeout_sec", Group: option.Connection, Type: option.Int, Default: int64(120), Min: 0, Max: math.MaxInt32, Doc: "Seconds to wait for a response or its next chunk; 0 means no limit."},
	{Key: "rp", Group: option.Table, Doc: "Retention policy. Default: that of the database."},
	{Key: "epoch", Group: option.Data, Type: option.Enum, Default: "n", Choices: []string{"n", "ns", "u", "ms", "s", "m", "h"}, Doc: "Unit of a time that is a number, from nanoseconds to hours."},
}, endpoint.TLSOptions()...)

var readOptions = []option.Option{
	{Key: "measurement", Group: option.Table, Main: true, Doc: "Measurement to read with all its tags and fields."},
	{Key: "sql", Group: option.Table, Main: true, Doc: "InfluxQL query. It requires `schema`."},
	{Key: "schema", Group: option.Data, Main: true, Type: option.Schema, Doc: "Columns of the result, matched by name."},
	{Key: "split_column", Group: option.Reading, Doc: "Numeric field, or `time` in nanoseconds, whose ranges are read in parallel."},
	{Key: "lower_bound", Group: option.Reading, Type: option.Long, Doc: "Lowest value of `split_column` to read."},
	{Key: "upper_bound", Group: option.Reading, Type: option.Long, Doc: "Highest value of `split_column` to read."},
	{Key: "partition_num", Group: option.Reading, Type: option.Int, Default: int64(0), Min: 0, Max: 10000, Doc: "Number of ranges; 0 runs one query without bounds."},
}

var writeOptions = []option.Option{
	{Key: "measurement", Group: option.Table, Main: true, Doc: "Measurement to write. Default: the name of the source table."},
	{Key: "key_time", Group: option.Data, Main: true, Doc: "Column with the time of a point. Default: the column `time`, or else the time of writing."},
	{Key: "key_tags", Group: option.Data, Main: true, Type: option.List, Doc: "Columns to write as tags. The others are fields."},
	{Key: "batch_size", Group: option.Writing, Type: option.Int, Default: int64(5000), Min: 1, Max: 1 << 20, Doc: "Points per request."},
	{Key: "max_retries", Group: option.Errors, Type: option.Int, Min: 0, Max: math.MaxInt32, Doc: "How often to repeat a failed write. Default: for one minute."},
	{Key: "retry_backoff_multiplier_ms", Group: option.Errors, Type: option.Int, Default: int64(100), Min: 0, Max: math.MaxInt32, Doc: "Milliseconds before a write is first repeated. The pause then doubles."},
	{Key: "max_retry_backoff_ms", Group: option.Errors, Type: option.Int, Default: int64(2000), Min: 0, Max: math.MaxInt32, Doc: "Longest pause before a write is repeated, in milliseconds."},
	{Key: "write_timeout", Group: option.Writing, Type: option.Int, NoEffect: "`query_timeout_sec` also limits writes."},
	bulk.ReplicaOption,
}

func init() {
	const example = `InfluxDB { url = "http://localhost:8086", database = "metrics", measurement = "cpu" }`
	server := option.Required("url", "database")
	plugin.RegisterSource(&plugin.SourceFactory{New: newSource, Connect: connect, Spec: &option.Spec{Name: "InfluxDB", Category: "databases",
		Summary: "Reads an InfluxDB measurement or the result of an InfluxQL query.", Example: example, Options: slices.Concat(sharedOptions, readOptions),
		Rules: []option.Rule{server, option.AtLeastOne("measurement", "sql"), option.Together("split_column", "lower_bound", "upper_bound")}}})
	plugin.RegisterSink(&plugin.SinkFactory{Promises: promises, Prototype: (*sink)(nil),
		Types: []*typemap.Table{types}, Rounds: true,
		New: newSink, Connect: connect, MultiTable: true, Guarantee: guarantee, Spec: &option.Spec{Name: "InfluxDB", Category: "databases",
			Summary: "Writes rows to InfluxDB as points.", Example: example, Options: slices.Concat(sharedOptions, writeOptions),
			Rules: []option.Rule{server}}})
	plugin.RegisterScheme(&plugin.Scheme{Plugin: "InfluxDB", Names: []string{"influxdb", "influxdbs"}, Form: "influxdb://HOST/DB/MEASUREMENT", Parse: parseURL,
		PasswordKey: "password", PasswordVariable: "INFLUX_PASSWORD", Write: copyOptions,
		Read: func(measurement string) *conf.Node { return conf.ObjectOf("measurement", measurement) }})
}

func guarantee(opts *option.Values) plugin.Guarantee {
	if opts.String("key_time") != "" {
		return plugin.Idempotent
	}
	return plugin.AtLeastOnce
}

// epochUnit returns the option epoch in nanoseconds.
func epochUnit(opts *option.Values) int64 {
	return int64(cmp.Or(map[string]time.Duration{"u": time.Microsecond, "ms": time.Millisecond, "s": time.Second, "m": time.Minute, "h": time.Hour}[opts.String("epoch")], time.Nanosecond))
}

func parseURL(text string) (plugin.Location, error) {
	u, login, err := endpoint.ParseServerURL(text, "username", "password")
	if err != nil {
		return plugin.Location{}, err
	}
	database, measurement, _ := strings.Cut(strings.TrimPrefix(u.Path, "/"), "/")
	if database == "" {
		return plugin.Location{}, errors.New("the path must begin with the name of the database")
	}
	address := strings.Replace(u.Scheme, "influxdb", "http", 1) + "://" + net.JoinHostPort(u.Hostname(), cmp.Or(u.Port(), "8086"))
	login.Fields = append(conf.ObjectOf("url", address, "database", database).Fields, login.Fields...)
	return plugin.Location{Options: login, Table: measurement}, nil
}

// copyOptions writes the key as tags, because only time and tags tell points apart.
func copyOptions(r plugin.WriteRequest) (*conf.Node, error) {
	if r.Replace {
		return nil, advice.Errorf("the InfluxDB sink does not delete points, %s; drop the measurement first",
			advice.New("so --replace does not apply").For(advice.Console, "so its existing rows cannot be replaced"))
	}
	block := conf.ObjectOf("measurement", r.Table)
	if len(r.Keys) == 0 {
		r.Keys = r.SourceKey
	}
	if len(r.Keys) > 0 {
		block.Put("key_tags", r.Keys)
	}
	return block, nil
}

var promises = plugin.AllPromises(plugin.NotKept("the sink only adds points, which have a time and tags instead of a key"))
