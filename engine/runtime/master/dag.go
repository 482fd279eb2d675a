package master

import (
	"encoding/json"
	"fmt"
	"strings"

	"seikan/engine/plan"
)

// Dag is a job's graph in the form of SeaTunnel's REST API.
type Dag struct {
	PipelineEdges map[string][]DagEdge `json:"pipelineEdges"`
	Vertices      []DagVertex          `json:"vertexInfoMap"`
}

// DagEdge joins two vertices of a pipeline by their IDs.
type DagEdge struct {
	Input  string `json:"inputVertexId"`
	Target string `json:"targetVertexId"`
}

// DagVertex is a source, a chain of transforms, or a sink.
type DagVertex struct {
	ID         int      `json:"vertexId"`
	Type       string   `json:"type"`
	Name       string   `json:"vertexName"`
	TablePaths []string `json:"tablePaths"`
}

// Pipeline returns the number of the vertex's pipeline, 0 if its name is none of ours.
func (v DagVertex) Pipeline() int64 {
	var n int64
	if _, err := fmt.Sscanf(v.Name, "pipeline-%d ", &n); err != nil {
		return 0
	}
	return n
}

// Plugin returns the plugin of the vertex. The names of vertices are SeaTunnel's: "pipeline-1 [Source[0]-FakeSource]",
// "pipeline-1 [TransformChain[Transform[0]-Sql]]" and "pipeline-1 [Sink[0]-Jdbc-shop.orders]".
func (v DagVertex) Plugin() string {
	_, name, ok := strings.Cut(v.Name, "]-")
	if !ok {
		return v.Name
	}
	if v.Type == "sink" {
		name, _, _ = strings.Cut(name, "-")
	}
	return strings.TrimRight(name, "]")
}

// dag returns the graph of a plan as the JSON of a Dag.
func dag(p *plan.Plan) json.RawMessage {
	d := Dag{PipelineEdges: map[string][]DagEdge{}}
	lastID := 0
	addVertex := func(kind, name string, pipeline int, tables []string) int {
		lastID++
		d.Vertices = append(d.Vertices, DagVertex{
			ID:         lastID,
			Type:       kind,
			Name:       fmt.Sprintf("pipeline-%d [%s]", pipeline, name),
			TablePaths: append([]string{}, tables...),
		})
		return lastID
	}
	for _, pl := range p.Pipelines {
		key := fmt.Sprint(pl.ID)
		var tables []string
		for _, t := range pl.Source.Tables {
			tables = append(tables, t.Table())
		}
		ids := []int{addVertex("source", pl.Source.Action, pl.ID, tables)}
		addEdge := func(from, to int) {
			d.PipelineEdges[key] = append(d.PipelineEdges[key], DagEdge{fmt.Sprint(from), fmt.Sprint(to)})
		}
		for _, t := range pl.Transforms {
			id := addVertex("transform", fmt.Sprintf("TransformChain[%s]", t.Action), pl.ID, nil)
			for _, v := range t.Inputs {
				addEdge(ids[v], id)
			}
			ids = append(ids, id)
		}
		for _, s := range pl.Sinks {
			var tables []string
			for _, t := range s.Tables {
				tables = append(tables, strings.TrimSpace(t.Table))
			}
			id := addVertex("sink", s.Action, pl.ID, tables)
			for _, v := range s.Inputs {
				addEdge(ids[v], id)
			}
		}
	}
	out, err := json.Marshal(d)
	if err != nil {
		panic("master: a graph is always JSON: " + err.Error())
	}
	return out
}
