package jobscmd

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"gopkg.in/yaml.v3"

	"seikan/appliance/api"
	"seikan/appliance/cli/checkcmd"
	"seikan/appliance/cli/cmdline"
	"seikan/appliance/cli/connect"
	"seikan/appliance/cli/exit"
	"seikan/appliance/cli/terminal"
	"seikan/db/state"
	"seikan/engine/jobfile/conf"
	"seikan/engine/manage/savedjob"
	"seikan/engine/manage/submit"
)

// manifestFile has the settings of the job files in a folder.
const manifestFile = "seikan-jobs.yaml"

// manifest is the content of manifestFile, by file name.
type manifest map[string]manifestEntry

type manifestEntry struct {
	Name              string `yaml:"name,omitempty"`
	savedjob.Settings `yaml:",inline"`
}

func readManifest(dir string) (out manifest, err error) {
	path := filepath.Join(dir, manifestFile)
	text, err := os.ReadFile(path)
	if err == nil {
		d := yaml.NewDecoder(bytes.NewReader(conf.Decode(text)))
		d.KnownFields(true)
		if err = d.Decode(&out); err == nil && d.Decode(new(any)) != io.EOF {
			err = errors.New("expected one YAML document")
		}
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, io.EOF) {
		return nil, exit.Error{Code: exit.Config, Err: fmt.Errorf("%s: %w", path, err)}
	}
	return out, nil
}

// ApplyCommand returns seikan apply.
func ApplyCommand(t *terminal.Terminal) *cobra.Command {
	var variables, deletions []string
	var dryRun bool
	var scope applyScope
	c := &cobra.Command{Use: "apply DIR", Short: "Save all job files of a folder in the cluster", Args: cmdline.ExactlyOne("a folder"),
		Long: "Apply saves each job file in DIR, with its trigger from " + manifestFile + ". It checks all files before it saves any.\n" +
			"A secret that is masked or omitted keeps its stored value. Files and folders whose names begin with _ or . are not jobs.",
		Example: "  seikan export jobs\n  seikan apply jobs --dry-run\n  seikan apply jobs --label git --prune --at https://n1:8080"}
	p, output := connect.TargetFlags(c), cmdline.OutputFlag(c)
	c.Flags().StringArrayVarP(&variables, "variable", "i", nil, "set `key=value` for ${key} in the files (repeatable)")
	c.Flags().BoolVar(&dryRun, "dry-run", false, "only show what would change, table by table")
	deleteFlag(c, &deletions)
	c.Flags().BoolVar(&scope.prune, "prune", false, "remove the saved jobs that have no file in DIR, and drop their replication slots")
	c.Flags().StringVar(&scope.label, "label", "", "give all jobs this `LABEL`; --prune then removes only jobs and omitted schedules that have it")
	p.AcceptToken(c)
	removal := removalFlags(c)
	c.RunE = func(c *cobra.Command, args []string) error {
		if c.Flags().Changed("label") && scope.label == "" {
			return exit.Error{Code: exit.Usage, Err: errors.New("--label is empty")}
		}
		requests, err := readFolder(c.Context(), t, *p, args[0], variables)
		if err != nil {
			return err
		}
		client, _, err := connect.Dial(c.Context(), t, *p, slog.New(terminal.NewLogHandler(t, slog.LevelWarn)))
		if err != nil {
			return err
		}
		if requests, err = orderRequests(c.Context(), client, requests, scope); err != nil {
			return exit.Classify(fmt.Errorf("%w\nnothing was saved", err))
		}
		remove := func(name string) error {
			removal.Name = name
			held, err := removeSaved(c.Context(), t, client, *removal, dryRun)
			printHoldings(t, name, held)
			return err
		}
		results, err := applyAll(c.Context(), client, requests, scope, remove, true)
		if err == nil && len(deletions) > 0 {
			if err = assignDeletions(requests, results, deletions); err == nil {
				results, err = applyAll(c.Context(), client, requests, scope, remove, true)
			}
		}
		if err != nil {
			return exit.Classify(fmt.Errorf("%w\nnothing was saved", err))
		}
		if dryRun {
			for _, r := range results {
				if r.Change == "removed" {
					err = errors.Join(err, remove(r.Name)) // only lists what the job holds
				}
			}
			terminal.PrintNotes(t, "this is a dry run; nothing was saved")
		} else {
			results, err = applyAll(c.Context(), client, requests, scope, remove, false)
		}
		return errors.Join(printChanges(t, results, *output), err)
	}
	return c
}

func readFolder(ctx context.Context, t *terminal.Terminal, p connect.Target, dir string, variables []string) (requests []savedjob.Request, err error) {
	files, _, unlisted := checkcmd.JobFilesIn(dir)
	settings, err := readManifest(dir)
	if err = cmp.Or(unlisted, err); err != nil {
		return nil, err
	}
	if len(files) == 0 {
		return nil, exit.Error{Code: exit.Config, Err: fmt.Errorf("%s has no job files (.conf, .json or .sql)", dir)}
	}
	for file := range settings {
		if !slices.Contains(files, file) {
			return nil, exit.Error{Code: exit.Config,
				Err: fmt.Errorf("%s names %s, which is not a job file in %s; correct or remove the entry", manifestFile, file, dir)}
		}
	}
	fileOf := map[string]string{}
	for _, file := range files {
		r := savedjob.Request{Name: settings[file].Name, Settings: settings[file].Settings, KeepSecrets: true}
		if invalid := readInto(ctx, t, p, &r, filepath.Join(dir, file), variables); invalid != nil {
			err = invalid
			continue
		}
		if other, twice := fileOf[r.Name]; twice {
			return nil, exit.Error{Code: exit.Config, Err: fmt.Errorf("%s and %s are both job %s; give one another job.name", other, file, r.Name)}
		}
		fileOf[r.Name], requests = file, append(requests, r)
	}
	return requests, err
}

// applyAll saves the requested jobs and removes the others of a scope. After an error, the results say what
// was done before it.
func applyAll(
	ctx context.Context, client *api.Client, requests []savedjob.Request, scope applyScope, remove func(name string) error, dryRun bool,
) (results []savedjob.Result, err error) {
	kept := map[string]bool{}
	for _, r := range requests {
		var result savedjob.Result
		r.DryRun = dryRun
		if err := api.MethodSavedSave.Call(ctx, client, r, &result); err != nil {
			return results, fmt.Errorf("job %s: %w", r.Name, err)
		}
		results = append(results, result)
		kept[result.Name] = true
	}
	if !scope.prune {
		return results, nil
	}
	var all []savedjob.Job
	if err := api.MethodSavedList.Call(ctx, client, api.Empty{}, &all); err != nil {
		return results, err
	}
	for _, j := range all {
		if kept[j.Name] || !scope.removes(j) {
			continue
		}
		if dryRun && j.GroupName() != "" {
			if err := api.MethodSavedHoldings.Call(ctx, client, savedjob.RemoveRequest{Name: j.Name}, nil); errors.Is(err, state.ErrForbidden) {
				return results, fmt.Errorf("prune: %w", err)
			}
		}
		if !dryRun {
			if err := remove(j.Name); err != nil {
				return results, err
			}
		}
		j.NextMS = 0
		results = append(results, savedjob.Result{Job: j, Change: "removed"})
	}
	return results, nil
}

// assignDeletions gives each deletion to the request whose dry run offers it, and ties that request to the plan of its dry run.
func assignDeletions(requests []savedjob.Request, dryRuns []savedjob.Result, ids []string) error {
	if slices.Equal(ids, []string{savedjob.NoDeletion}) {
		for i := range requests {
			requests[i].Delete = ids
		}
		return nil
	}
	for _, id := range ids {
		var jobs []string
		for i := range requests {
			review := dryRuns[i].Plan
			if review != nil && slices.ContainsFunc(review.Deletions, func(o savedjob.Offer) bool { return o.ID == id }) {
				requests[i].Delete = append(requests[i].Delete, id)
				requests[i].Plan = review.Digest
				jobs = append(jobs, requests[i].Name)
			}
		}
		switch {
		case len(jobs) == 0:
			return submit.Invalid("--delete: no change offers %q; --dry-run lists those that may be requested", id)
		case len(jobs) > 1:
			return submit.Invalid("--delete: the jobs %s all offer %q; request it with seikan jobs save -m cluster", strings.Join(jobs, ", "), id)
		}
	}
	return nil
}
