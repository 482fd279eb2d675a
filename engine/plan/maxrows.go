package plan

import (
	"seikan/engine/foundation/advice"
	"seikan/engine/jobfile/conf"
	"seikan/engine/plugin"
)

// MaxRowsKey is the option of env that stops each source after a number of rows.
const MaxRowsKey = "read_limit.rows"

// checkMaxRows refuses env.read_limit.rows where the rows after the limit would count as delivered, or could not be counted.
func (b *builder) checkMaxRows(n *node, source plugin.Source) {
	if b.env.MaxRows == 0 {
		return
	}
	problem := conf.Diagnostic{Pos: n.at}
	limit := advice.New("%s", advice.Option(MaxRowsKey)).For(advice.Copy, "--limit")
	switch traits := source.Traits(); {
	case traits.OnlyNew || traits.Consumes:
		problem = problem.Saying("%s cannot be used with a source that reads each row only once: "+
			"the rows after the limit would be lost", limit)
	case b.env.Streaming || b.env.Mirror || traits.Resyncs || traits.Evolves:
		problem = problem.Saying("%s cannot be used in a streaming job, a mirror or change data capture", limit)
	case len(source.Tables()) > 1:
		problem = problem.Saying("%s needs a source with one table", limit)
		problem.Help = "select one table, or one sheet of a workbook with sheet_name"
	case b.parallelism(n) > 1 || b.env.CheckpointInterval > 0:
		problem = problem.Saying("%s needs a parallelism of 1 and no checkpoint.interval", limit)
	default:
		return
	}
	b.problems.Add(problem)
}
