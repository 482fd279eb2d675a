package seatunnel

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"seikan/appliance/cli/checkcmd"
)

// This file has the flags that SeaTunnel added after 2.3.9. Ignoring one of them would start a job that nobody has asked for.

// defaultSampleLimit is the number of rows that --dry-run sample reads.
const defaultSampleLimit = 10

// restrainingFlag returns the flag that some letters resemble, among those that keep a job from running from its beginning, or "".
func restrainingFlag(letters string) string {
	switch {
	case letters == "check":
		return "--check"
	case strings.HasPrefix(letters, "dry"), strings.HasPrefix(letters, "sample"):
		return "--dry-run"
	case strings.HasPrefix(letters, "restor"):
		return "--restore"
	}
	return ""
}

// checkIgnorable returns an error if the command must not continue without an unknown word.
func (a compatArgs) checkIgnorable(word string) error {
	name, _, _ := strings.Cut(strings.ToLower(word), "=")
	if name == "--checkpoint-overview" || name == "--checkpoint-history" {
		return fmt.Errorf("%s is not supported; seikan checkpoint list shows the checkpoints of a job", name)
	}
	if a.has("cancel-job") {
		return fmt.Errorf("unknown option: %s%s", word, hint(word))
	}
	mayWrite := a.has("config") && !a.has("check") && !a.has("dry-run")
	if !mayWrite || !strings.HasPrefix(name, "-") {
		return nil
	}
	letters := strings.NewReplacer("-", "", "_", "").Replace(name)
	if meant := restrainingFlag(letters); meant != "" {
		return fmt.Errorf("unknown option: %s; did you mean %s?", word, meant)
	}
	return nil
}

// checkLaterFlags returns an error if a flag cannot be followed together with the others.
func (a compatArgs) checkLaterFlags() error {
	for _, flag := range []string{"sample-limit", "sample-print-data"} {
		if a.has(flag) && !a.has("dry-run") && !a.has("check") {
			return fmt.Errorf("--%s requires --dry-run sample", flag)
		}
	}
	if !a.has("restore-job") {
		return nil
	}
	restored := a.last("restore-job")
	if restored == "" {
		return errors.New("the ID of the job to restore is empty")
	}
	for _, id := range slices.Concat(a.values["restore-job"], a.values["restore"], a.values["set-job-id"]) {
		if id != restored {
			return fmt.Errorf("job %s keeps its ID when it is restored; omit the option with the ID %s", restored, id)
		}
	}
	return nil
}

// checkcmd.Options returns the check that --check or --dry-run asks for.
func (a compatArgs) checkOptions() (checkcmd.Options, error) {
	options := checkcmd.Options{Variables: a.values["variable"]}
	switch mode := strings.ToLower(a.last("dry-run")); mode {
	case "", "static":
		options.Lenient = true
	case "connect":
	case "sample":
		options.Sample = defaultSampleLimit
	default:
		return options, fmt.Errorf("--dry-run %s: expected static, connect or sample", mode)
	}
	if options.Sample == 0 || !a.has("sample-limit") {
		return options, nil
	}
	limit, err := strconv.Atoi(a.last("sample-limit"))
	if err != nil || limit < 1 {
		return options, fmt.Errorf("--sample-limit %s: expected a number of rows, from 1", a.last("sample-limit"))
	}
	options.Sample = limit
	return options, nil
}
