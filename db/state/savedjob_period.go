package state

import "encoding/json"

// Period is the time that a run of a saved job stands for: from one scheduled start up to, but not including, the next.
type Period struct {
	From int64  `json:"from"` // in seconds since 1970
	To   int64  `json:"to"`
	Zone string `json:"zone,omitempty"` // of the schedule; empty: that of the host
}

// Gap is one or more consecutive periods that no run has finished.
type Gap struct {
	Period
	Started bool `json:"started,omitempty"` // otherwise they were skipped
}

// Gaps is a JSON array of gaps, or empty, so that saved jobs can be compared.
type Gaps string

// GapsOf returns the Gaps with these elements.
func GapsOf(gaps []Gap) Gaps {
	if len(gaps) == 0 {
		return ""
	}
	return Gaps(detailOf(gaps))
}

// List returns the gaps, the oldest first.
func (g Gaps) List() (out []Gap) {
	_ = json.Unmarshal([]byte(g), &out) // only the empty text is not JSON
	return out
}

// Coverage says which periods the runs of a saved job have delivered: all before Until, except for Gaps.
type Coverage struct {
	Until int64 `json:"until,omitempty"` // in seconds since 1970; 0 before the first period
	Gaps  Gaps  `json:"gaps,omitempty"`
	// Earlier is the ID of the run before the newest start. It remains the job's last run if that start is refused.
	Earlier string `json:"earlier,omitempty"`
}
