package runcmd

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"seikan/appliance/cli/terminal"
	"seikan/engine/jobfile/job"
	"seikan/engine/manage/jobgen"
	"seikan/engine/manage/submit"
	"seikan/engine/plan"
)

// remember notes which variables of the run may be shown.
func (r *Request) remember(file *job.File) {
	given, _ := job.ParseVariables(r.Variables) // read before
	r.Shown, r.secret = submit.OpenVariables(file, given)
}

// StrictFlag adds --strict to a command that starts a job.
func StrictFlag(c *cobra.Command, r *Request) {
	c.Flags().BoolVar(&r.Strict, "strict", false, "fail if a target differs from its source in any known way; sets env.strict")
}

// SameSourceFlag adds --same-source to a command that starts a job.
func SameSourceFlag(c *cobra.Command, r *Request) {
	c.Flags().BoolVar(&r.sameSource, "same-source", false, "continue the job although the address of its source has changed")
}

// applyEnv sets the options of env that flags stand for.
func (r Request) applyEnv(file *job.File) {
	if r.Strict {
		file.SetEnv(jobgen.StrictKey, true)
	}
	if r.sameSource {
		file.SetEnv(plan.SameSourceKey, true)
	}
}

// SetOutput applies the value of -o.
func (r *Request) SetOutput(format string) {
	r.JSON = format == "json"
	r.Quiet = r.Quiet || r.JSON
}

// Command is the command that runs a job file without a cluster. It has … in place of secrets.
func (r Request) Command(file string) string {
	words := []string{"seikan", "run", terminal.ShellWord(file)}
	if r.Compat {
		words = []string{"seatunnel.sh", "-m", "local", "-c", terminal.ShellWord(file)}
	}
	if r.Strict {
		words = append(words, "--strict")
	}
	if r.EnvFile != "" {
		words = append(words, "--env-file", terminal.ShellWord(r.EnvFile))
	}
	return strings.Join(append(words, r.flags()...), " ")
}

// flags are those that name the job and fill in its variables.
func (r Request) flags() (out []string) {
	if r.Name != "" {
		out = append(out, "-n", terminal.ShellWord(r.Name))
	}
	for _, name := range slices.Sorted(maps.Keys(r.Shown)) {
		value := r.Shown[name]
		if strings.Contains(value, ",") { // which else begins another variable
			value = `"` + value + `"`
		}
		out = append(out, "-i", terminal.ShellWord(name+"="+value))
	}
	for _, name := range slices.Sorted(slices.Values(r.secret)) {
		out = append(out, "-i", terminal.ShellWord(name)+"=…")
	}
	return out
}

// restoreCommand is the command that restores a job.
func (r Request) restoreCommand(t *terminal.Terminal, id string) string {
	file := cmp.Or(r.File, "FILE")
	switch {
	case r.Compat && r.Cluster:
		return strings.Join(append([]string{"seatunnel.sh", "-c", terminal.ShellWord(file), "-r", id}, r.flags()...), " ")
	case r.Compat:
		return r.Command(file) + " -r " + id
	case r.Cluster:
		return t.ClusterCommand("restore", id)
	}
	return r.Command(file) + " --restore " + id
}

// removeCommand is the command that ends a stopped job of this machine for good.
func (r Request) removeCommand(id string) string {
	words := []string{"seikan", "jobs", "remove", id}
	if r.File == "" {
		return strings.Join(words, " ")
	}
	r.Name = "" // the ID names the job
	return strings.Join(slices.Concat(words, []string{"--file", terminal.ShellWord(r.File)}, r.flags()), " ")
}
