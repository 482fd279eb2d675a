//go:build releases

package releases

import (
	"flag"
	"os"
	"path/filepath"
	"testing"

	"seikan/appliance/testbed"
)

// The releases that introduced what the live tests use.
const (
	sinceCDC        = "001bff20"
	sinceConnectors = "284b0770"
)

var (
	recordHome   = flag.String("home", "", "TestRecord: the SEATUNNEL_HOME of a release")
	recordCommit = flag.String("commit", "", "TestRecord: the commit of that release, which names its folder in testdata")
)

func TestMain(m *testing.M) { os.Exit(testbed.Main(m)) }

// TestRecord writes the samples that the folder of a release does not have yet.
func TestRecord(t *testing.T) {
	if *recordHome == "" || *recordCommit == "" {
		t.Skip("records the samples of a release: needs -home and -commit")
	}
	home, err := filepath.Abs(*recordHome)
	must(t, err)
	folder := filepath.Join("testdata", *recordCommit)
	must(t, os.MkdirAll(folder, 0o755))
	record := func(name string, write func(s *site, file string)) {
		t.Run(name, func(t *testing.T) {
			file := filepath.Join(folder, name)
			if _, err := os.Stat(file); err == nil {
				t.Skipf("%s exists", file)
			}
			write(newSite(t, filepath.Join(home, "bin", "seikan")), file)
		})
	}
	record(stateSample, func(s *site, file string) { recordState(s, filepath.Join(home, "config"), file) })
	record(surfaceSample, recordSurface)
	record(clusterSample, recordCluster)
	record(incrementalSample, recordIncremental)
	for _, product := range ledgerProducts {
		record(ledgerSample(product), func(s *site, file string) { recordLedger(s, product, file) })
	}
	record(savedSample, recordSaved)
	record(bridgeSample, recordBridge)
	for name, source := range continuedSources {
		record(sourceSample(name), source.record)
	}
	for name, source := range enumeratedSources {
		record(enumerationSample(name), func(s *site, file string) { recordEnumeration(s, source(s), file) })
	}
	for name, target := range loadTargets {
		record(loadSample(name), func(s *site, file string) { recordLoad(s, target(s), file) })
	}
	for mode := range icebergModes {
		record(icebergSample(mode), func(s *site, file string) { recordIceberg(s, mode, file) })
	}
}

// eachRelease runs check in parallel for each release whose program this run tests, back to oldest. The site has that
// program, which begins the work that cannot be stored as a sample.
func eachRelease(t *testing.T, oldest string, check func(t *testing.T, s *site)) {
	t.Helper()
	for _, commit := range testbed.Releases() {
		t.Run(commit, func(t *testing.T) {
			t.Parallel()
			check(t, newSite(t, testbed.At(t, commit)))
		})
		if commit == oldest {
			return
		}
	}
}

// eachSample runs check in parallel for each release that has the sample.
func eachSample(t *testing.T, name string, check func(t *testing.T, file string)) {
	t.Helper()
	_, err := os.Stat(filepath.Join("testdata", testbed.Previous, name))
	must(t, err)
	files, err := filepath.Glob(filepath.Join("testdata", "*", name))
	must(t, err)
	for _, file := range files {
		t.Run(filepath.Base(filepath.Dir(file)), func(t *testing.T) {
			t.Parallel()
			check(t, file)
		})
	}
}

// eachSite is eachSample for archives. The site has the archive's files and the current program.
func eachSite(t *testing.T, name string, check func(t *testing.T, s *site)) {
	t.Helper()
	eachSample(t, name, func(t *testing.T, file string) {
		s := newSite(t, testbed.Seikan(t))
		s.unpack(file)
		check(t, s)
	})
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
