package catalog

import (
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
)

// Delivery is what a sink guarantees about rows that are read again after a failure.
type Delivery struct {
	Usual plugin.Guarantee // with the options of its example
	Best  plugin.Guarantee
	Key   string // the option that enables Best; "" if Best needs none
	Value string // the value of Key that enables Best
}

// String says it in a few words, with options in backquotes.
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
	guarantee := func(key, value string) plugin.Guarantee {
		if f.Guarantee == nil {
			return plugin.AtLeastOnce
		}
		block := &conf.Node{Kind: conf.Object}
		if v, err := conf.Parse(f.Spec.Name, []byte(f.Spec.Example), conf.Options{}); err == nil && len(v.Fields) == 1 {
			block.Fields = v.Fields[0].Value.Fields
		}
		if key != "" {
			block.Fields = append([]*conf.Field{{Key: key, Value: &conf.Node{Kind: conf.String, Text: value}}}, block.Fields...)
		}
		values, _ := f.Spec.Parse(block)
		return f.Guarantee(values)
	}
	d := Delivery{Usual: guarantee("", "")}
	d.Best = d.Usual
	for _, o := range f.Spec.Options {
		values := o.Choices
		if o.Type == option.Bool && o.Default != true {
			values = []string{"true"}
		}
		for _, value := range values {
			if g := guarantee(o.Key, value); g > d.Best {
				d.Best = g
				d.Key = o.Key
				d.Value = value
			}
		}
	}
	return d
}
