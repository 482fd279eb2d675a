package raft

import (
	"bytes"
	"errors"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"sync/atomic"
	"testing"

	hraft "github.com/hashicorp/raft"
	rlog "github.com/rqlite/rqlite/v8/store/log"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// openJournal recovers the log in a directory. crash closes its files and nothing else.
func openJournal(t *testing.T, dir string) (j *journal, crash func()) {
	t.Helper()
	must(t, replayJournal(dir))
	bolt, err := rlog.New(filepath.Join(dir, logFile), false)
	must(t, err)
	j = &journal{LogStore: bolt, enabled: new(atomic.Bool), file: recordFile{path: filepath.Join(dir, journalFile)}}
	j.enabled.Store(true)
	return j, func() {
		j.close()
		must(t, bolt.Close())
	}
}

func entriesOf(t *testing.T, logs hraft.LogStore) (all []hraft.Log) {
	t.Helper()
	first, err := logs.FirstIndex()
	must(t, err)
	last, err := logs.LastIndex()
	must(t, err)
	for index := max(first, 1); index <= last; index++ {
		var entry hraft.Log
		must(t, logs.GetLog(index, &entry))
		all = append(all, hraft.Log{Index: entry.Index, Term: entry.Term, Type: entry.Type, Data: entry.Data})
	}
	return all
}

func TestAJournalKeepsWhatALogInMemoryKeeps(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	random := rand.New(rand.NewPCG(1, 2))
	model := hraft.NewInmemStore()
	j, crash := openJournal(t, dir)
	defer func() { crash() }()
	for term := range uint64(150) {
		first, _ := model.FirstIndex()
		last, _ := model.LastIndex()
		switch step := random.IntN(12); {
		case step == 0:
			crash()
			j, crash = openJournal(t, dir)
		case step == 1 && last > first+3: // a new leader replaces entries
			must(t, errors.Join(j.DeleteRange(last-2, last), model.DeleteRange(last-2, last)))
		case step == 2 && last > first+3: // a snapshot contains entries
			must(t, errors.Join(j.DeleteRange(first, last-2), model.DeleteRange(first, last-2)))
		case step == 3:
			j.enabled.Store(random.IntN(4) > 0)
		default:
			var entries []*hraft.Log
			size := []int{10, 10, 10, 2000, journalSize / 4}[random.IntN(5)] // equal sizes put old records where new ones are expected
			for i := range 1 + random.Uint64N(2) {
				entries = append(entries, &hraft.Log{Index: last + 1 + i, Term: term, Type: hraft.LogNoop, Data: bytes.Repeat([]byte{byte(term)}, size)})
			}
			must(t, errors.Join(j.StoreLogs(entries), model.StoreLogs(entries)))
		}
		if !reflect.DeepEqual(entriesOf(t, j), entriesOf(t, model)) {
			t.Fatalf("the logs differ after step %d", term)
		}
	}
}

func TestOnlyTheLastRecordOfAJournalMayBeDamaged(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	j, crash := openJournal(t, dir)
	var starts []int
	for index := range uint64(4) { // bbolt gets the first one
		starts = append(starts, max(j.file.end, journalBlock))
		must(t, j.StoreLog(&hraft.Log{Index: index + 1, Term: 1, Data: []byte("entry")}))
	}
	crash()
	whole, err := os.ReadFile(j.file.path)
	must(t, err)
	bolt, err := os.ReadFile(filepath.Join(dir, logFile))
	must(t, err)
	for _, c := range []struct{ at, entries int }{ // 0 entries is an error
		{0, 0}, {recordHead, 0}, {starts[1], 0}, {starts[2] + saltSize, 0}, {starts[2] + recordHead, 0},
		{starts[3], 3}, {starts[3] + saltSize, 3}, {j.file.end - 1, 3}, {j.file.end, 4},
	} {
		file := bytes.Clone(whole)
		file[c.at] ^= 0xff
		must(t, errors.Join(os.WriteFile(j.file.path, file, 0o600), os.WriteFile(filepath.Join(dir, logFile), bolt, 0o600)))
		got := 0
		if replayJournal(dir) == nil {
			replayed, crash := openJournal(t, dir)
			got = len(entriesOf(t, replayed))
			crash()
		}
		if got != c.entries {
			t.Errorf("damage at %d: %d entries, want %d", c.at, got, c.entries)
		}
	}

	for range 2 { // as if a crash had kept the file after its replay
		must(t, errors.Join(os.WriteFile(j.file.path, whole, 0o600), replayJournal(dir)))
	}
	must(t, errors.Join(os.WriteFile(j.file.path, whole, 0o600), os.Remove(filepath.Join(dir, logFile))))
	if err := replayJournal(dir); err == nil {
		t.Error("a journal was replayed without the entries before it")
	}
}

func TestAJournalOutlastsACrashButNotAStop(t *testing.T) {
	t.Parallel()
	n := single(t)
	write(t, n.LeaderStore(), op("a"))
	if len(n.current.Load().journal.entries()) == 0 {
		t.Fatal("the journal is not used")
	}
	n.kill()
	n = n.again(t).ready(t)
	write(t, n.LeaderStore(), op("b"))
	must(t, n.stop())
	if _, err := os.Stat(filepath.Join(n.cfg.Dir, storeDir, journalFile)); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("a stopped node has a journal (error: %v)", err)
	}
	if got := number(t, n.again(t).ready(t).LeaderStore(), "SELECT count(*) FROM op"); got != 2 {
		t.Errorf("%d rows", got)
	}
}
