// Package jdbc registers the Jdbc source and sink, which read and write tables of SQL databases.
package jdbc

import (
	"seikan/engine/connector/jdbc/connection"
	"seikan/engine/connector/jdbc/sink"
	"seikan/engine/connector/jdbc/source"
	"seikan/engine/plugin"
)

func init() {
	plugin.RegisterSource(&plugin.SourceFactory{Spec: source.Spec(), New: source.New, Connect: connection.Prober(false)})
	plugin.RegisterSink(&plugin.SinkFactory{
		Spec:              sink.Spec(),
		Guarantee:         sink.Guarantee,
		MultiTable:        true,
		ExactlyOnceOption: "is_exactly_once",
		System:            sink.System,
		New:               sink.New,
		Connect:           connection.Prober(true),
	})
}
