//go:build kafka

package oracle

import (
	"archive/zip"
	"bytes"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path"
	"slices"
	"testing"
)

// recordingOf returns the path of the archive with SeaTunnel's outputs in a time zone. It has a folder for each job.
func recordingOf(zone string) string { return "testdata/seatunnel-2.3.8-" + path.Base(zone) + ".zip" }

func readRecording(t *testing.T, zone string) map[string]output {
	outputs := map[string]output{}
	archive, err := zip.OpenReader(recordingOf(zone))
	if errors.Is(err, fs.ErrNotExist) {
		return outputs
	}
	must(t, err)
	defer archive.Close()
	for _, j := range allJobs() {
		folder, err := fs.Sub(archive, j.name)
		must(t, err)
		out, err := folderOutput(folder)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		must(t, err)
		outputs[j.name] = out
	}
	return outputs
}

func writeRecording(t *testing.T, zone string, outputs map[string]output) {
	var content bytes.Buffer
	archive := zip.NewWriter(&content)
	for _, job := range slices.Sorted(maps.Keys(outputs)) {
		for _, name := range slices.Sorted(maps.Keys(outputs[job])) {
			file, err := archive.Create(job + "/" + name)
			must(t, err)
			_, err = file.Write(outputs[job][name])
			must(t, err)
		}
	}
	must(t, archive.Close())
	must(t, os.WriteFile(recordingOf(zone), content.Bytes(), 0o644))
}

// complete adds the outputs of the jobs that have none. It calls start only if there are such jobs.
func (s *servers) complete(t *testing.T, outputs map[string]output, start func() seaTunnel) {
	for _, reads := range []bool{false, true} {
		missing := jobsWith(func(j job) bool { return outputs[j.name] == nil && (j.input != "") == reads })
		if len(missing) > 0 {
			maps.Copy(outputs, s.prepareAll(t, missing, outputs).runAll(t, start().run, missing))
		}
	}
}

func jobsWith(wanted func(job) bool) []job {
	return slices.DeleteFunc(allJobs(), func(j job) bool { return !wanted(j) })
}
