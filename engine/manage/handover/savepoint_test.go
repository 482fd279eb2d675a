package handover

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"seikan/storage/local"
)

func recorded(t testing.TB, name string) []byte {
	t.Helper()
	data, err := os.ReadFile(filepath.Join("testdata", name))
	if err != nil {
		t.Fatal(err)
	}
	return data
}

func TestRecordedSavepointsGiveTheirPositions(t *testing.T) {
	for name, parts := range map[string][]string{
		"mysql.ser":             {"{0 MySQL-CDC}", "event:12 file:binlog.000001", "pos:100057 row:3", "handover.b:[{id INT} {v STRING}]"},
		"latest.ser":            {"pos:84083 row:0", "{c DECIMAL}", "{k }"},
		"files.ser":             {"row:169", "{0 LocalFile}", "T_8_c20e421081_0_3_0.json"},
		"second-pipeline.ser":   {"{1 MySQL-CDC}", "{{2 Kafka} [] }"},
		"kafka.ser":             {"handover:map[0:8]", "{{0 Jdbc} [] }"},
		"kafka-at-end.ser":      {"handover:map[0:20]"},
		"xa.ser":                {"JdbcAggregatedCommitInfo"},
		"kafka-transaction.ser": {"KafkaSinkState"},
	} {
		got, err := parse(recorded(t, name))
		text := fmt.Sprint(got)
		for _, want := range parts {
			if err != nil || !strings.Contains(text, want) {
				t.Errorf("%s: %s lacks %s: %v", name, text, want, err)
			}
		}
		if strings.Contains(text, "127.0.0.1") {
			t.Errorf("%s: the properties of a sink were kept: %s", name, text)
		}
	}
}

func TestWhatCannotContinueIsRefusedWithARemedy(t *testing.T) {
	for name, want := range map[string]error{
		"snapshot.ser":   errSnapshot,
		"checkpoint.ser": errNoSavepoint,
		"fake.ser":       errUnsupported,
		"README.md":      errLayout,
	} {
		if _, err := parse(recorded(t, name)); !errors.Is(err, want) || remedyOf(err) == "" {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestADamagedFileIsRefused(t *testing.T) {
	data := recorded(t, "mysql.ser")
	for size := range len(data) {
		if _, err := parse(data[:size]); !errors.Is(err, errLayout) {
			t.Fatalf("%d bytes: %v", size, err)
		}
	}
	for _, name := range []string{"startupOffset", "IncrementalSplit", "isAssignerCompleted", "completedSnapshotSplitInfos", "Source[0]"} {
		renamed := bytes.ReplaceAll(data, []byte(name), bytes.ToUpper([]byte(name)))
		if _, err := parse(renamed); !errors.Is(err, errLayout) {
			t.Errorf("without %s: %v", name, err)
		}
	}
}

func TestTheWorkOfTheParserIsLimited(t *testing.T) {
	const array = "\xac\xed\x00\x05\x75\x72\x00\x02[L12345678\x02\x00\x00\x78\x70"
	for want, data := range map[string]string{
		"nested too deeply": array + strings.Repeat("\x00\x00\x00\x01\x75\x71\x00\x7e\x00\x00", maxDepth),
		"too many values":   array + "\x7f\xff\xff\xff" + strings.Repeat("\x70", maxSteps),
		"truncated":         "\xac\xed\x00\x05\x7c\xff\xff\xff\xff\xff\xff\xff\xff",
	} {
		p := new(parser)
		p.deserialize([]byte(data))
		if !strings.Contains(fmt.Sprint(p.err), want) {
			t.Errorf("got %v, want %s", p.err, want)
		}
	}
}

func TestFindReturnsTheNewestFileOfEachPipeline(t *testing.T) {
	store, err := local.Open(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer store.Close()
	want := []string{"7/100-5-1-10.ser", "7/98-1-2-9.ser"}
	for _, name := range append([]string{"7/99-7-1-9.ser", "7/.101-5-1-11.ser.crc", "71/200-1-1-1.ser"}, want...) {
		if _, err := store.Put(t.Context(), name, strings.NewReader("")); err != nil {
			t.Fatal(err)
		}
	}
	if got, err := Find(t.Context(), store, "7"); err != nil || !slices.Equal(got, want) {
		t.Errorf("%v, %v", got, err)
	}
}

func FuzzParse(f *testing.F) {
	files, err := os.ReadDir("testdata")
	if err != nil {
		f.Fatal(err)
	}
	for _, file := range files {
		f.Add(recorded(f, file.Name()))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		if _, err := parse(data); err != nil && remedyOf(err) == "" {
			t.Errorf("no remedy for %v", err)
		}
	})
}
