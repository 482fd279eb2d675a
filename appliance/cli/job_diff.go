package cli

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"seikan/engine/jobfile/conf"
	"seikan/engine/manage/savedjob"
	"seikan/engine/manage/submit"
)

func diffCommand(t *terminal, output *string, with jobOpener) *cobra.Command {
	var variables []string
	c := &cobra.Command{Use: "diff JOB FILE", Short: "Compare a job file with the one that a run has used",
		Long: "Diff compares a job file with the job as it was submitted. Secrets are masked in both.\n\n" + jobArgumentHelp +
			"\n\nExit codes: 0 no difference, 1 they differ.",
		Args: cobra.ExactArgs(2),
		RunE: func(c *cobra.Command, args []string) error {
			file, err := loadFile(t, args[1], variables, true)
			if err != nil {
				t.show(err, submit.Excerpts(file))
				return coded{code: exitConfig}
			}
			var before string
			err = with(c.Context(), func(b jobStore) error {
				j, err := findByIDOrName(c.Context(), b, args[0])
				before = savedjob.WithoutTemplates(j.Text)
				return err
			})
			if err != nil {
				return err
			}
			return printDiff(t, before, string(conf.JSON(submit.Redact(file.Plain()))), *output)
		}}
	c.Flags().StringArrayVarP(&variables, "variable", "i", nil, "set `key=value` for ${key} in the file (repeatable)")
	return c
}

func printDiff(t *terminal, before, after, output string) error {
	lines, err := diffJobs(before, after)
	if err != nil {
		return err
	}
	switch {
	case output == "json":
		if err := printJSON(t, map[string]any{"same": len(lines) == 0, "lines": append([]string{}, lines...)}); err != nil {
			return err
		}
	case len(lines) == 0:
		fmt.Fprintln(t.out, "no difference")
	default:
		fmt.Fprintln(t.out, strings.Join(lines, "\n"))
	}
	if len(lines) > 0 {
		return coded{code: exitFailed}
	}
	return nil
}

// diffJobs returns the lines in which two JSON texts differ.
func diffJobs(before, after string) ([]string, error) {
	var a, b bytes.Buffer
	if err := errors.Join(json.Indent(&a, []byte(before), "", "  "), json.Indent(&b, []byte(after), "", "  ")); err != nil {
		return nil, fmt.Errorf("compare the jobs: %w", err)
	}
	return diffLines(strings.Split(a.String(), "\n"), strings.Split(b.String(), "\n")), nil
}

// diffLines returns the lines that are only in a (-) or only in b (+), by their longest common subsequence.
func diffLines(a, b []string) (out []string) {
	common := make([][]int, len(a)+1)
	for i := range common {
		common[i] = make([]int, len(b)+1)
	}
	for i := len(a) - 1; i >= 0; i-- {
		for k := len(b) - 1; k >= 0; k-- {
			if a[i] == b[k] {
				common[i][k] = common[i+1][k+1] + 1
			} else {
				common[i][k] = max(common[i+1][k], common[i][k+1])
			}
		}
	}
	i, k := 0, 0
	for i < len(a) || k < len(b) {
		switch {
		case i < len(a) && k < len(b) && a[i] == b[k]:
			i, k = i+1, k+1
		case i < len(a) && (k == len(b) || common[i+1][k] >= common[i][k+1]):
			out = append(out, "- "+a[i])
			i++
		default:
			out = append(out, "+ "+b[k])
			k++
		}
	}
	return out
}
