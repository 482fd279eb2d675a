//go:build kafka

package oracle

import (
	"bytes"
	"encoding/json"
	"maps"
	"slices"
	"testing"

	"seikan/appliance/testbed/parts"
)

// difference is an aspect of a job's target that the engines have written differently: a column, or a word in parentheses.
type difference struct{ job, aspect, theirs, ours string }

const failure = "(failure)"

// compare returns the differences between the outputs of some jobs.
func compare(t *testing.T, jobs []job, theirs, ours map[string]output) (differences []difference) {
	request := map[string]any{}
	for _, j := range jobs {
		if theirs[j.name] == nil {
			t.Fatalf("%s has no recording; run this test with -update", j.name)
		}
		request["their "+j.name] = map[string]any{"format": j.format, "columns": j.columns, "files": theirs[j.name]}
		request["our "+j.name] = map[string]any{"format": j.format, "columns": j.columns, "files": ours[j.name]}
	}
	seen := observe(t, request)
	for _, j := range jobs {
		their, our := seen["their "+j.name], seen["our "+j.name]
		if their[failure] != our[failure] {
			differences = append(differences, difference{j.name, failure, string(theirs[j.name]["error"]), string(ours[j.name]["error"])})
			continue
		}
		aspects := maps.Clone(their)
		maps.Copy(aspects, our)
		for _, aspect := range slices.Sorted(maps.Keys(aspects)) {
			if their[aspect] != our[aspect] {
				differences = append(differences, difference{j.name, aspect, their[aspect], our[aspect]})
			}
		}
	}
	return differences
}

func observe(t *testing.T, request map[string]any) (seen map[string]map[string]string) {
	text, err := json.Marshal(request)
	must(t, err)
	python := parts.Command("lakereaders", "python", "testdata/observe.py")
	python.Stdin = bytes.NewReader(text)
	text, err = run(python)
	must(t, err)
	must(t, json.Unmarshal(text, &seen))
	return seen
}
