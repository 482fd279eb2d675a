package draft

import (
	"fmt"
	"slices"

	"seikan/engine/conf"
	"seikan/engine/job"
	"seikan/engine/option"
	"seikan/engine/plugin"
	"seikan/engine/secret"
)

// NamedPlace returns a table, topic or path, which may be empty, at a named connection.
func NamedPlace(name string, spec *option.Spec, values *conf.Node, within string) (Place, error) {
	p := Place{Connection: name, Scheme: plugin.SchemeOf(spec.Name), Location: plugin.Location{Options: values}}
	switch {
	case p.Scheme == nil:
		return p, fmt.Errorf("connections for %s can only be used in job files", spec.Name)
	case p.hasFiles():
		p.Path = "/" + within
	default:
		p.Table = within
	}
	if spec.Name == "Jdbc" {
		p.URL = values.Get("url").Value.Text
	}
	return p, nil
}

// WithConnections returns a drafted job file that refers to the named connections of its places instead of containing their options.
func WithConnections(text []byte, from, to Place) string {
	if from.Connection+to.Connection == "" {
		return string(text)
	}
	file, err := job.Parse("copy.conf", text, job.Options{Raw: true})
	if err != nil {
		return secret.Mask(string(text))
	}
	from.refer("source", file.Source[0])
	to.refer("sink", file.Sink[0])
	return string(conf.Format(file.Root))
}

func (p Place) refer(kind string, block *conf.Node) {
	if p.Connection == "" {
		return
	}
	shared := plugin.FindSpec(kind, block.Get("plugin_name").Value.Text).Shared()
	own := slices.DeleteFunc(block.Fields, func(f *conf.Field) bool { return shared.Find(f.Key) != nil })
	block.Fields = slices.Insert(own, 0, conf.Entry(option.ConnectionKey, p.Connection))
}
