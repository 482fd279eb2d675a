package api

import "seikan/db/state"

// RunOrigin says how a run came about.
type RunOrigin struct {
	// Client is what started the run: rest, cli, console, schedule, continuous, after or backfill.
	Client string `json:"client,omitempty"`
	// Parameters are the values that the run of a saved job got for the parameters that its file uses.
	Parameters map[string]string `json:"parameters,omitempty"`
}

// originColumns select the two arguments of originOf from job_runs r.
const originColumns = `coalesce(r.client, ''), coalesce((SELECT json_extract(attrs_json, '$.parameters') FROM events
	WHERE job_id = r.job_id AND +event_type = 'job_submitted' LIMIT 1), '')`

func originOf(client, parameters string) RunOrigin {
	return RunOrigin{Client: client, Parameters: state.Parameters(parameters).Values()}
}
