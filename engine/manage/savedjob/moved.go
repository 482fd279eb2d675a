package savedjob

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"seikan/db/state"
	"seikan/engine/jobfile/conf"
	"seikan/engine/jobfile/job"
	"seikan/engine/manage/submit"
)

// placeKeys are the options that choose, besides the address, which log is read and which tables get its changes.
var placeKeys = map[string][]string{"source": {"slot.name"}, "sink": {"database", "table", "path", "topic"}}

// changedPlaces lists the changes after which the position of a change data capture job would refer to another log, or a target would lack the snapshot.
func (v *Service) changedPlaces(ctx context.Context, before, after *job.File) (out []string, _ error) {
	if !slices.ContainsFunc(before.Source, func(block *conf.Node) bool { return strings.HasSuffix(strings.ToUpper(pluginOf(block)), "-CDC") }) {
		return nil, nil
	}
	if len(after.Sink)-len(before.Sink) > len(after.Source)-len(before.Source) {
		out = append(out, "a new sink would lack the rows that were copied so far")
	}
	for kind, blocks := range map[string][2][]*conf.Node{"source": {before.Source, after.Source}, "sink": {before.Sink, after.Sink}} {
		for i := range min(len(blocks[0]), len(blocks[1])) {
			was, unknown := v.placeOf(ctx, kind, blocks[0][i])
			is, err := v.placeOf(ctx, kind, blocks[1][i])
			if err = cmp.Or(unknown, err); err != nil {
				return nil, err
			}
			for key := range was {
				if was[key] != is[key] {
					out = append(out, fmt.Sprintf("the %s of %s %d has changed", key, kind, i+1))
				}
			}
		}
	}
	slices.Sort(out)
	return out, nil
}

func pluginOf(block *conf.Node) string { return block.Get("plugin_name").Value.Text }

// loginOrParameters are the parts of a URL that do not choose the data.
var loginOrParameters = regexp.MustCompile(`[^/@]*@|\?.*`)

// placeOf returns the address and the placeKeys of a block. It is empty if its connection no longer exists.
func (v *Service) placeOf(ctx context.Context, kind string, block *conf.Node) (map[string]string, error) {
	spec := submit.Specs(kind, pluginOf(block))
	out := map[string]string{}
	if spec == nil {
		return out, nil
	}
	if name := spec.ConnectionName(block); name != "" {
		c, err := v.Jobs.Connection(ctx, name)
		if errors.Is(err, state.ErrNotFound) {
			return out, nil
		}
		values, invalid := conf.ParseJSON("connection", []byte(c.Shown))
		if err = cmp.Or(err, invalid); err != nil {
			return nil, err
		}
		if block, err = spec.Connect(block, submit.Specs("source", c.Plugin), values); err != nil {
			return nil, submit.Invalid("%v", err)
		}
	}
	block = submit.Redact(block)
	for _, key := range placeKeys[kind] {
		out[key] = ""
		if block.Lookup(key) != nil {
			out[key] = block.Lookup(key).Value.Text
		}
	}
	if shared := spec.Shared().Options; len(shared) > 0 {
		for _, key := range append([]string{shared[0].Key}, shared[0].Aliases...) {
			if f := block.Lookup(key); f != nil {
				out["address"] = loginOrParameters.ReplaceAllString(f.Value.Text, "")
			}
		}
	}
	return out, nil
}
