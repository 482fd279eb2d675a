package catalog

import (
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
)

// Delivery is what a sink guarantees about rows that are read again after a failure.
type Delivery struct {
	Usual plugin.Guarantee // with the options of the sink's example
	Best  plugin.Guarantee
	Key   string // the option that enables Best; "" if Best needs none
	Value string // the value of Key that enables Best
}

// String describes the delivery in a few words, with options in backquotes.
func (d Delivery) String() string {
	switch {
	case d.Best < plugin.TwoPhaseCommit:
		return "at least once"
	case d.Key == "":
		return "exactly once"
	}
	return "exactly once with `" + d.Key + " = " + d.Value + "`, otherwise at least once"
}

// DeliveryOf asks a sink for its guarantee: with its example, and with each value of its Boolean and enum options.
func DeliveryOf(f *plugin.SinkFactory) Delivery {
	d := Delivery{Usual: guaranteeWith(f, "", "")}
	d.Best = d.Usual
	for _, o := range f.Spec.Options {
		values := o.Choices
		if o.Type == option.Bool && o.Default != true {
			values = []string{"true"}
		}
		for _, value := range values {
			if g := guaranteeWith(f, o.Key, value); g > d.Best {
				d.Best = g
				d.Key = o.Key
				d.Value = value
			}
		}
	}
	return d
}

// guaranteeWith returns the guarantee of a sink's example with one more option. key may be "".
func guaranteeWith(f *plugin.SinkFactory, key, value string) plugin.Guarantee {
	if f.Guarantee == nil {
		return plugin.AtLeastOnce
	}
	block := &conf.Node{Kind: conf.Object}
	if key != "" {
		block.Fields = []*conf.Field{{Key: key, Value: &conf.Node{Kind: conf.String, Text: value}}}
	}
	example, err := conf.Parse(f.Spec.Name, []byte(f.Spec.Example), conf.Options{})
	if err == nil && len(example.Fields) == 1 {
		block.Fields = append(block.Fields, example.Fields[0].Value.Fields...)
	}
	values, _ := f.Spec.Parse(block)
	return f.Guarantee(values)
}
