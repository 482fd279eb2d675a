package api

import (
	"context"
	"errors"
	"time"

	"seikan/engine/foundation/report"
	"seikan/engine/manage/verify"
)

// CompareRequest compares source and target of a job on a node, which has the secrets of the job.
type CompareRequest struct {
	ID     string        `json:"id"`
	Op     string        `json:"op"`     // chosen by the client, which repeats the request until the comparison is done
	Repair bool          `json:"repair"` // make the target equal to the source
	Keys   []string      `json:"keys,omitempty"`
	Limit  int           `json:"limit"`
	Wait   time.Duration `json:"wait"` // see verify.Options; below 0: as long as the job needs
}

// Comparison is the answer to a CompareRequest.
type Comparison struct {
	Done    bool              `json:"done"`
	Error   string            `json:"error,omitempty"`
	Results []verify.Compared `json:"results,omitempty"`
}

// CompareDefinitions compares the definitions of source and target of a job.
func (c *Client) CompareDefinitions(ctx context.Context, id string) ([]report.Difference, error) {
	out := []report.Difference{}
	err := MethodJobDefinitions.Call(ctx, c, CompareRequest{ID: id}, &out)
	return out, err
}

// Compare compares source and target of a job, and waits for the result.
func (c *Client) Compare(ctx context.Context, q CompareRequest) ([]verify.Compared, error) {
	for {
		var out Comparison
		if err := MethodJobCompare.Call(ctx, c, q, &out); err != nil {
			return nil, err
		}
		if out.Error != "" {
			return nil, errors.New(out.Error)
		}
		if out.Done {
			return out.Results, nil
		}
	}
}
