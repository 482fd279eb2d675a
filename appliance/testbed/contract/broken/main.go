// Command broken is Seikan with a deliberately faulty sink, to show that the contract catches each fault.
package main

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"slices"

	"seikan/appliance/cli"
	_ "seikan/engine/connector/fakesource"
	_ "seikan/engine/connector/localfile"
	_ "seikan/engine/connector/redis"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/bulk"
	"seikan/engine/plugin/savemode"
	"seikan/engine/record"
)

func main() {
	sound, _ := plugin.FindSink("Redis")
	spec := sound.Spec.With([]option.Option{savemode.SchemaOption(), savemode.DataOption(), {Key: "fault"}}) // it ignores its save modes
	spec.Name = "Broken"
	plugin.RegisterSink(&plugin.SinkFactory{Spec: spec, MultiTable: true, Guarantee: func(*option.Values) plugin.Guarantee { return plugin.TwoPhaseCommit },
		New: func(ctx context.Context, job plugin.Job, table *record.Schema, opts *option.Values) (plugin.Sink, error) {
			sink, err := sound.New(ctx, job, table, opts)
			if err == nil {
				inject(sink.(interface{ Base() *bulk.Sink }).Base(), opts)
			}
			return sink, err
		}})
	os.Exit(cli.Main(os.Args, os.Stdin, os.Stdout, os.Stderr))
}

func inject(s *bulk.Sink, opts *option.Values) {
	fault := opts.String("fault")
	encode := s.Encode
	open := s.Open
	if fault == "connects per table" {
		s.SenderKey = s.Name
	}
	s.Encode = func(b *record.Batch) (bulk.Encoder, error) {
		encoder, err := encode(b)
		return func(dst []byte, row int, remove bool) (bulk.Change, error) {
			if fault == "drops deletes" && b.Kind(row) == record.Delete || fault == "keeps old keys" && b.Kind(row) == record.UpdateBefore {
				return bulk.Change{}, nil
			}
			c, err := encoder(dst, row, remove)
			if fault == "rounds" {
				c.Data = bytes.ReplaceAll(c.Data, []byte("775807"), []byte("776000"))
			}
			return c, err
		}, err
	}
	s.Open = func(ctx context.Context) (bulk.Sender, error) {
		sender, err := open(ctx)
		if err != nil && fault == "leaks" {
			err = fmt.Errorf("log in with %s: %w", opts.String("auth"), err)
		}
		return bulk.SendFunc(func(ctx context.Context, changes []bulk.Change) error {
			if fault == "swallows errors" {
				_ = sender.Send(ctx, slices.Clone(changes))
				return nil
			}
			return sender.Send(ctx, changes)
		}), err
	}
}
