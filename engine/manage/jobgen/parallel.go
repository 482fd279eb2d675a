package jobgen

import (
	"context"
	"runtime"
	"slices"

	"seikan/engine/connector/jdbc/jdbcurl"
	"seikan/engine/jobfile/conf"
	"seikan/engine/plan"
	"seikan/engine/plugin"
)

// leastParallelRows is the size from which a table has enough splits to repay further connections.
const leastParallelRows = 200_000

// leastConnections is what a target must allow for several writers. Their committer needs a connection too, and the readers may
// count against the same limit.
const leastConnections = 3 * databaseReaders

// parallelEnv returns the env of the copy, with several readers and writers if the table is large and the result is the same.
func (c Copy) parallelEnv(ctx context.Context, t table) []*conf.Field {
	if !c.sharesSnapshot() || !c.takesAnyOrder(t) || c.setsCommits() || c.To.sets("single_transaction") {
		return c.Env
	}
	if limit := t.stored.MaxConnections; limit > 0 && limit < leastConnections {
		return c.Env
	}
	name := t.Source.Tables()[0].Table()
	estimates, err := plugin.ResolveSource(t.Source).TableCounter.EstimateRows(ctx, []string{name})
	if err != nil || estimates[name] < leastParallelRows { // the job reports a source that fails
		return c.Env
	}
	return append(slices.Clip(c.Env), conf.Entry("parallelism", c.writers()))
}

// writers returns the parallelism of a large table. A writer of MySQL mostly waits for its server, so the processors here do not matter.
func (c Copy) writers() int {
	if to := c.To.server(); to != nil && to.Product == jdbcurl.MySQL {
		return databaseReaders
	}
	return min(max(runtime.GOMAXPROCS(0), 2), databaseReaders)
}

// sharesSnapshot reports whether several readers see one state of the source without a lock.
func (c Copy) sharesSnapshot() bool {
	from := c.From.server()
	return from != nil && from.Product == jdbcurl.PostgreSQL && c.Snapshot && !c.From.sets(SnapshotKey)
}

// takesAnyOrder reports whether a server gets all rows of a table, none of which can replace another or refer to it.
func (c Copy) takesAnyOrder(t table) bool {
	to := c.To.server()
	isSQL := to != nil && (to.Product == jdbcurl.PostgreSQL || to.Product == jdbcurl.MySQL)
	if (!isSQL && c.To.Scheme.Plugin != "Clickhouse") || !t.stored.New {
		return false
	}
	unchanged := c.Query == "" && len(c.Types) == 0 && c.Choices.empty() && !hasKey(c.Env, plan.MaxRowsKey)
	keepsKey := t.Source.Tables()[0].PrimaryKey != nil && len(c.Keys) == 0 && !c.To.sets("primary_keys") && !c.To.sets("primary_key")
	ownsTable := !c.To.sets("save_mode_create_template") // which may merge rows by other columns
	// A limit of the rate applies to each reader.
	limited := hasKey(c.Env, "read_limit") || hasKey(c.Env, "read_limit.rows_per_second") || hasKey(c.Env, "read_limit.bytes_per_second")
	return t.Plugin == "Jdbc" && unchanged && keepsKey && ownsTable && !limited
}
