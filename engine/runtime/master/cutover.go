package master

import (
	"encoding/json"

	"seikan/db/state"
	"seikan/engine/plugin"
)

// NoCutover returns why a job cannot be cut over, or "" if it is change data capture between databases. tables is the number of
// its state.Tables.
func NoCutover(job state.Job, tables int) string {
	var dag Dag
	shape, err := ReadPlanSummary(job.Shape)
	if err != nil || json.Unmarshal(shape.Dag, &dag) != nil || tables == 0 || job.Mode != "STREAMING" {
		return "the job does not follow the changes of a database, or its source has not started yet"
	}
	if len(shape.Pipelines) != 1 {
		return "the job has several sources"
	}
	for _, v := range dag.Vertices {
		if v.Type == "sink" && !writesDatabase(v.Plugin()) {
			return "a target of the job is not a database"
		}
	}
	return ""
}

func writesDatabase(sink string) bool {
	factory, found := plugin.FindSink(sink)
	if !found {
		return false
	}
	return plugin.ResolveSink(factory.Prototype).CountedSink != nil
}
