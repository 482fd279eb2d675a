package api

import (
	"context"
	"errors"
	"time"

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

// Compare compares source and target of a job, and waits for the result.
func (c *Client) Compare(ctx context.Context, q CompareRequest) ([]verify.Compared, error) {
	for {
		var out Comparison
		if err := c.Ask(ctx, "job.compare", q, &out); err != nil {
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
