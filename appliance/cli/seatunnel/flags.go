package seatunnel

import (
	"fmt"
	"slices"
	"strings"

	"seikan/appliance/cli/connect"
	"seikan/engine/jobfile/option"
)

// Flag is a flag of seatunnel.sh: one dash and several letters, or two dashes.
type Flag struct {
	Names []string
	Arg   string // name of the value; "" for a flag without one; ends in "…" if there may be several
	Doc   string
}

// Flags are the flags of seatunnel.sh, in the order of its help.
var Flags = []Flag{
	{[]string{"--async"}, "", "Run the job asynchronously, when the job is submitted, the client will exit (default: false)"},
	{[]string{"-can", "--cancel", "--force-cancel", "--force-cancel-job", "--cancel-job"}, "id…", "Cancel job by JobId"},
	{[]string{"--check"}, "", "Whether check config (default: false)"},
	{[]string{"-cj", "--close", "--close-job"}, "", "Close client the task will also be closed (default: true)"},
	{[]string{"-cn", "--cluster"}, "name", "The name of cluster"},
	{[]string{"-c", "--config"}, "file", "Config file"},
	{[]string{"--decrypt"}, "", "Decrypt config file, When both --decrypt and --encrypt are specified, only --encrypt will take effect (default: false)"},
	{[]string{"-d", "--dry-run"}, "mode", "Check the job and write nothing, support [static, connect, sample]"},
	{[]string{"-m", "--master", "-e", "--deploy-mode"}, "mode", "SeaTunnel job submit master, support [local, cluster] (default: cluster)"},
	{[]string{"--encrypt"}, "", "Encrypt config file, when both --decrypt and --encrypt are specified, only --encrypt will take effect (default: false)"},
	{[]string{"--get_running_job_metrics"}, "", "Gets metrics for running jobs (default: false)"},
	{[]string{"-h", "--help"}, "", "Show the usage message"},
	{[]string{"-j", "--job-id"}, "id", "Get job status by JobId"},
	{[]string{"-l", "--list"}, "", "list job status (default: false)"},
	{[]string{"--metrics"}, "id", "Get job metrics by JobId"},
	{[]string{"-n", "--name"}, "name", "SeaTunnel job name (default: SeaTunnel)"},
	{[]string{"--no-repeat"}, "", "With -r: do not restore the job if rows would be written a second time (default: false)"},
	{[]string{"-r", "--restore"}, "id", "restore with savepoint by jobId"},
	{[]string{"--restore-with-checkpoint", "--restore-job"}, "id", "As -r, but fail if the job is unknown"},
	{[]string{"--sample-limit"}, "rows", "With --dry-run sample: the number of rows to read (default: 10)"},
	{[]string{"--sample-print-data"}, "", "With --dry-run sample: accepted, because the rows are always printed"},
	{[]string{"-s", "--savepoint-job", "--savepoint"}, "id", "savepoint job by jobId"},
	{[]string{"--set-job-id"}, "id", "Set custom job id for job"},
	{[]string{"-i", "--variable"}, "k=v", "Variable substitution, such as -i city=beijing, or -i date=20190318. We use ',' as separator, when inside \"\", ',' are treated as normal characters instead of delimiters. (default: [])"},
}

// compatArgs are the parsed flags. A flag with several names is known by the last one.
type compatArgs struct {
	values  map[string][]string
	unknown []string
	old     string // a deprecated spelling that was used
	jvm     string // of -DJvmOption="…"
}

func (a compatArgs) has(name string) bool {
	_, ok := a.values[name]
	return ok
}

func (a compatArgs) last(name string) string {
	if v := a.values[name]; len(v) > 0 {
		return v[len(v)-1]
	}
	return ""
}

func (f Flag) key() string { return strings.TrimLeft(f.Names[len(f.Names)-1], "-") }

// parseCompat reads argv as SeaTunnel's client does: "-can 1 2", "--name=x", "-i a=1 -i b=2".
// Unknown options are collected, not refused, except for what may be the rest of a variable's value: the job would run
// with a part of it.
func parseCompat(argv []string) (compatArgs, error) {
	out := compatArgs{values: map[string][]string{}}
	for i := 0; i < len(argv); i++ {
		word := straightDashes(argv[i])
		inline := ""
		hasInline := false
		if strings.Contains(word, "JvmOption") { // -DJvmOption="-Xmx2g"
			_, out.jvm, _ = strings.Cut(word, "=")
			continue
		}
		f := findCompat(word)
		hasValue := i+1 < len(argv) && !strings.HasPrefix(straightDashes(argv[i+1]), "-")
		switch {
		case word == "-d" && !hasValue: // the flag of seatunnel-cluster.sh, which has never had an effect here
			f = nil
		case word == "-f" && hasValue && connect.CheckID(argv[i+1]) == nil:
			f = findCompat("--force-cancel")
		}
		if f == nil && strings.HasPrefix(word, "-") {
			if name, v, ok := strings.Cut(word, "="); ok {
				f = findCompat(name)
				inline = v
				hasInline = true
			}
		}
		if word, _, _ := strings.Cut(word, "="); word == "-e" || word == "--deploy-mode" {
			out.old = word
		}
		switch {
		case f == nil && i > 1 && !strings.HasPrefix(word, "-") && findCompat(straightDashes(argv[i-2])) == variableFlag:
			return out, fmt.Errorf("%s follows the value of %s: quote values that contain spaces, and write -i before each variable", word, argv[i-2])
		case f == nil:
			out.unknown = append(out.unknown, word)
		case f.Arg == "":
			out.values[f.key()] = append(out.values[f.key()], inline)
		case hasInline:
			out.values[f.key()] = append(out.values[f.key()], inline)
		default:
			if i+1 >= len(argv) {
				return out, fmt.Errorf("expected a value after parameter %s", word)
			}
			i++
			out.values[f.key()] = append(out.values[f.key()], argv[i])
			for strings.HasSuffix(f.Arg, "…") && i+1 < len(argv) && !strings.HasPrefix(argv[i+1], "-") {
				i++
				out.values[f.key()] = append(out.values[f.key()], argv[i])
			}
		}
	}
	return out, nil
}

var variableFlag = findCompat("--variable")

// straightDashes replaces the long dashes that text programs put in front of a flag.
func straightDashes(word string) string {
	rest := strings.TrimLeft(word, "–—‑−")
	if rest == word {
		return word
	}
	for _, dashes := range []string{"-", "--"} {
		if name, _, _ := strings.Cut(dashes+rest, "="); findCompat(name) != nil {
			return dashes + rest
		}
	}
	return word
}

func findCompat(word string) *Flag {
	for i := range Flags {
		if slices.Contains(Flags[i].Names, word) {
			return &Flags[i]
		}
	}
	return nil
}

// hint suggests a flag for an unknown word.
func hint(word string) string {
	var names []string
	for _, f := range Flags {
		names = append(names, f.Names...)
	}
	if near := option.Nearest(word, names); near != "" {
		return fmt.Sprintf("; did you mean %s?", near)
	}
	return ""
}

func compatUsage() string {
	var b strings.Builder
	b.WriteString("Usage: seatunnel.sh [options]\n  Options:\n")
	for _, f := range Flags {
		fmt.Fprintf(&b, "    %s\n      %s\n", strings.TrimRight(strings.Join(f.Names, ", ")+" "+f.Arg, " "), f.Doc)
	}
	return b.String()
}
