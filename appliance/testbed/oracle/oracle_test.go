//go:build kafka

package oracle

import (
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/seeds"
)

var update = flag.Bool("update", false, "run SeaTunnel for the jobs without a recording, and rewrite "+reviewed)

// reviewed has every difference with both values and the deviations that explain it, so that a deviation cannot hide a new fault.
const reviewed = "testdata/deviations.txt"

// zones leaves UTC to the release check, because every deviation also shows in Shanghai.
func zones() []string {
	if seeds.ReleaseCheck() || *update {
		return []string{"Asia/Shanghai", "UTC"}
	}
	return []string{"Asia/Shanghai"}
}

func TestMain(m *testing.M) { os.Exit(testbed.Main(m)) }

func TestP9EveryDifferenceFromSeaTunnelIsNamedByCheck(t *testing.T) {
	s := startServers(t, seeds.ReleaseCheck() || *update)
	found := review{}
	for _, zone := range zones() {
		t.Run(path.Base(zone), func(t *testing.T) {
			s.moveTo(t, zone)
			theirs := map[string]output{}
			if !seeds.ReleaseCheck() {
				theirs = readRecording(t, zone)
			}
			peer := sync.OnceValue(func() seaTunnel { return startSeaTunnel(t, zone) })
			if seeds.ReleaseCheck() || *update {
				s.complete(t, theirs, peer)
			}
			if *update {
				writeRecording(t, zone, theirs)
			}
			s.compareAll(t, found, "seikan", theirs)
			ours := s.compareAll(t, found, "seatunnel", theirs)
			if seeds.ReleaseCheck() {
				s.readInSeaTunnel(t, peer(), theirs, ours)
			}
		})
	}
	found.compareWithFile(t)
	s.moveTo(t, "UTC")
	t.Run("Berlin", s.keepsRepeatedHour)
	t.Run("verify", s.verifiesInstants)
}

// compareAll runs all jobs with a value of the setting compatibility, and returns their outputs.
func (s *servers) compareAll(t *testing.T, found review, compatibility string, theirs map[string]output) map[string]output {
	jobs := allJobs()
	seikan := install(t, s.zone, compatibility)
	site := s.prepareAll(t, jobs, theirs)
	predicted := seikan.check(filepath.Join(site.dir, "jobs"))
	ours := site.runAll(t, seikan.run, jobs)
	for _, d := range compare(t, jobs, withReadChanges(theirs), ours) {
		reasons := predicted[d.job].explain(d)
		if len(reasons) == 0 {
			t.Errorf("with compatibility = %s, check does not name %s of %s:\n%s", compatibility, d.aspect, d.job, d.values())
		}
		found.add(d, reasons, path.Base(s.zone)+", "+compatibility)
	}
	return ours
}

// withReadChanges supplies the result for the change formats, of which SeaTunnel drops the messages that it has written itself.
func withReadChanges(theirs map[string]output) map[string]output {
	completed := maps.Clone(theirs)
	for name, out := range theirs {
		if strings.HasPrefix(name, "read_kafka_") && strings.HasSuffix(name, "_json") && out["error"] != nil {
			completed[name] = theirs["read_kafka_json"]
		}
	}
	return completed
}

// readInSeaTunnel requires that SeaTunnel reads Seikan's output as it reads its own.
func (s *servers) readInSeaTunnel(t *testing.T, peer seaTunnel, theirs, ours map[string]output) {
	jobs := jobsWith(func(j job) bool { return j.input != "" && theirs[j.name]["error"] == nil })
	read := s.prepareAll(t, jobs, ours).runAll(t, peer.run, jobs)
	for _, d := range compare(t, jobs, theirs, read) {
		if d.job == "read_parquet" && strings.Contains(d.ours, "000000") { // microseconds, see the deviation parquet-types
			continue
		}
		t.Errorf("SeaTunnel reads %s differently in %s:\n%s", d.aspect, d.job, d.values())
	}
}

// prediction is what seikan check says about a job file.
type prediction struct {
	File       string
	Deviations []struct {
		ID      string
		Columns []string
	}
}

func (i installation) check(dir string) map[string]prediction {
	text, failed := run(i.command(i.t.Context(), "check", dir, "-o", "json")) // some jobs are invalid on both engines
	var files []prediction
	if err := json.Unmarshal(text, &files); err != nil {
		i.t.Fatal(err, failed)
	}
	byJob := map[string]prediction{}
	for _, f := range files {
		byJob[strings.TrimSuffix(f.File, ".json")] = f
	}
	return byJob
}

// wholeAspects has what the deviations explain beside the columns that they name.
var wholeAspects = map[string][]string{
	"(envelope)": {"change-envelope", "record-source"},
	"(keys)":     {"change-keys", "decimal-keys"},
	"(lines)":    {"csv-quotes", "csv-delimiter"},
	"(bytes)":    {"avro-nulls", "avro-tinyint", "instants", "numeric-in-messages"},
	"(types)":    {"created-types"},
	"c_day":      {"session-zone"},
	"c_json":     {"captured-json"},
}

// explain returns the IDs of the deviations that predict a difference.
func (p prediction) explain(d difference) (ids []string) {
	if d.aspect == failure && d.ours == "" {
		return []string{"only SeaTunnel fails"}
	}
	for _, deviation := range p.Deviations {
		if slices.Contains(deviation.Columns, d.aspect) || slices.Contains(wholeAspects[d.aspect], deviation.ID) {
			ids = append(ids, deviation.ID)
		}
	}
	return ids
}

func (d difference) values() string {
	return fmt.Sprintf("  SeaTunnel: %s\n  Seikan:    %s\n", d.theirs, d.ours)
}

// review has, for each explained difference and each configuration, the jobs that show it.
type review map[string]map[string][]string

func (r review) add(d difference, reasons []string, configuration string) {
	if d.aspect == failure {
		d.theirs, d.ours = "fails", "runs"
	}
	key := strings.Join(reasons, ", ") + ": " + d.aspect + "\n" + d.values()
	if r[key] == nil {
		r[key] = map[string][]string{}
	}
	r[key][configuration] = append(r[key][configuration], d.job)
}

// withoutUTC returns the entries that a run in Shanghai alone must give.
func withoutUTC(entries []string) (kept []string) {
	for _, entry := range entries {
		entry, _, _ = strings.Cut(entry, "\n  UTC, ") // the configurations are sorted
		if strings.Contains(entry, "\n  Shanghai, ") {
			kept = append(kept, entry)
		}
	}
	return kept
}

func (r review) compareWithFile(t *testing.T) {
	var entries []string
	for _, key := range slices.Sorted(maps.Keys(r)) {
		entry := key
		for _, configuration := range slices.Sorted(maps.Keys(r[key])) {
			entry += "  " + configuration + ": " + strings.Join(r[key][configuration], " ") + "\n"
		}
		entries = append(entries, strings.TrimSpace(entry))
	}
	if *update {
		must(t, os.WriteFile(reviewed, []byte(strings.Join(entries, "\n\n")+"\n"), 0o644))
	}
	text, err := os.ReadFile(reviewed)
	must(t, err)
	known := strings.Split(strings.TrimSpace(string(text)), "\n\n")
	if !slices.Contains(zones(), "UTC") {
		known = withoutUTC(known)
	}
	for _, entry := range slices.Concat(entries, known) {
		if isKnown := slices.Contains(known, entry); isKnown != slices.Contains(entries, entry) {
			t.Errorf("in %s: %t, in this run: %t; if that is intended, run with -update\n%s", reviewed, isKnown, !isKnown, entry)
		}
	}
}
