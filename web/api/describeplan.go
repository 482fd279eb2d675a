package api

import (
	"context"
	"slices"

	"seikan/engine/plan"
	"seikan/engine/record"
)

// describePlan shows a plan. Its vertices have the IDs of the job's graph.
func describePlan(ctx context.Context, p *plan.Plan) *Plan {
	out := &Plan{ExactlyOnce: true, Streaming: p.Env.Streaming, Vertices: []PlanVertex{}, Mirror: p.Env.Mirror, Flows: p.Flows()}
	for _, pl := range p.Pipelines {
		out.Slots += pl.Slots()
		first := p.FirstVertex(pl.ID)
		add := func(kind, name string, line int, inputs []int, tables []*record.Schema) *PlanVertex {
			v := PlanVertex{VertexID: first + len(inputsBefore(out.Vertices, pl.ID)), PipelineID: pl.ID, Kind: kind, PluginName: name, Line: line, Inputs: []int{}, Tables: []PlanTable{}}
			for _, i := range inputs {
				v.Inputs = append(v.Inputs, first+i)
			}
			for _, t := range tables {
				v.Tables = append(v.Tables, PlanTable{Table: t.Table(), Columns: planColumns(t)})
			}
			out.Vertices = append(out.Vertices, v)
			return &out.Vertices[len(out.Vertices)-1]
		}
		add("source", pl.Source.Factory.Spec.Name, pl.Source.Options.Pos().Line, nil, pl.Source.Tables)
		for _, t := range pl.Transforms {
			add("transform", t.Factory.Spec.Name, t.Options.Pos().Line, t.Inputs, t.Output())
		}
		for _, s := range pl.Sinks {
			var tables []*record.Schema
			for _, t := range s.Tables {
				tables = append(tables, t.Schema)
			}
			v := add("sink", s.Factory.Spec.Name, s.Tables[0].Options.Pos().Line, s.Inputs, tables)
			d := pl.Deliver(s)
			v.ExactlyOnce, v.Delivery = d.ExactlyOnce, d.Reason
			v.Unverified = d.Unverified
			out.Unverified = out.Unverified || d.Unverified
			v.DeletesFirst = s.DeletesFirst(ctx)
			out.ExactlyOnce = out.ExactlyOnce && d.ExactlyOnce
			for _, t := range s.Tables {
				if f := t.DataReplacer; f != nil {
					would := f.Impact(ctx)
					v.Creates = merge(v.Creates, would.Creates)
					v.Deletes = merge(v.Deletes, would.Deletes)
				}
			}
		}
	}
	return out
}

// merge adds names that are not there yet: tables of a sink may share a ledger or a file.
func merge(all, names []string) []string {
	for _, name := range names {
		if !slices.Contains(all, name) {
			all = append(all, name)
		}
	}
	return all
}

// inputsBefore returns the vertices of a pipeline.
func inputsBefore(all []PlanVertex, pipeline int) (out []PlanVertex) {
	for _, v := range all {
		if v.PipelineID == pipeline {
			out = append(out, v)
		}
	}
	return out
}

func planColumns(s *record.Schema) []PlanColumn {
	out := make([]PlanColumn, len(s.Columns))
	for i, c := range s.Columns {
		out[i] = PlanColumn{Name: c.Name, Type: c.Type.String()}
	}
	return out
}
