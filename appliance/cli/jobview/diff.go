package jobview

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// DiffJobs returns the lines in which two JSON texts differ.
func DiffJobs(before, after string) ([]string, error) {
	var a, b bytes.Buffer
	if err := errors.Join(json.Indent(&a, []byte(before), "", "  "), json.Indent(&b, []byte(after), "", "  ")); err != nil {
		return nil, fmt.Errorf("compare the jobs: %w", err)
	}
	return DiffLines(strings.Split(a.String(), "\n"), strings.Split(b.String(), "\n")), nil
}

// DiffLines returns the lines that are only in a (-) or only in b (+), by their longest common subsequence.
func DiffLines(a, b []string) (out []string) {
	common := make([][]int, len(a)+1)
	for i := range common {
		common[i] = make([]int, len(b)+1)
	}
	for i, v := range slices.Backward(a) {
		for k := len(b) - 1; k >= 0; k-- {
			if v == b[k] {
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
