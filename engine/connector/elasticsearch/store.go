package elasticsearch

import (
	"context"
	"fmt"
	"net/http"

	"seikan/engine/plugin"
	"seikan/engine/plugin/endpoint"
)

// CountTarget implements plugin.CountedSink. The count of a search leaves out nested documents.
func (s *sink) CountTarget(ctx context.Context, task plugin.Task, limit int64) (int64, error) {
	t := s.target
	if t.perRow {
		return 0, plugin.Uncountable("the name of the index depends on the rows")
	}
	index, err := s.filled(ctx, task)
	if err != nil {
		return 0, err
	}
	path := indexPath(index) + "/_count"
	if limit > 0 {
		path += fmt.Sprint("?terminate_after=", limit)
	}
	var result struct {
		Count  int64
		Shards struct{ Total, Successful int } `json:"_shards"`
	}
	err = t.refreshAll(ctx, index)
	if err == nil {
		err = t.call(ctx, "GET", path, nil, &result)
	}
	switch status := endpoint.Status(err); {
	case status == http.StatusNotFound:
		return 0, nil
	case status == http.StatusForbidden:
		return 0, plugin.Uncountable("the user lacks the privileges read and maintenance on the index")
	case result.Shards.Successful < result.Shards.Total:
		return 0, fmt.Errorf("some shards of index %s did not answer", index)
	case limit > 0: // it applies to each shard
		return min(result.Count, limit), err
	}
	return result.Count, err
}

// refreshAll makes all recent writes visible, or fails.
func (c *client) refreshAll(ctx context.Context, index string) error {
	var result struct {
		Shards struct{ Failed int } `json:"_shards"`
	}
	err := c.call(ctx, "POST", indexPath(index)+"/_refresh", nil, &result)
	if result.Shards.Failed > 0 {
		return fmt.Errorf("%d shards of index %s could not be refreshed", result.Shards.Failed, index)
	}
	return err
}
