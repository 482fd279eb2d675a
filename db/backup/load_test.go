package backup

import (
	"context"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"sync/atomic"
	"testing"
	"time"

	"seikan/db"
	"seikan/db/state"
)

// BenchmarkStepUnderLoad backs up a state of about 300 MiB with 500 writes per second of two kinds:
// those of checkpoints (the same rows and the end of the history), and changes of random jobs. It
// reports what a backup stores and how long it takes.
func BenchmarkStepUnderLoad(b *testing.B) {
	const jobsThere = 85_000
	n := node(b, "")
	store, ctx := n.LeaderStore(), b.Context()
	text := make([]byte, 1<<20) // compresses to about half
	rand.NewChaCha8([32]byte{1}).Read(text)
	for i := range text {
		text[i] = "0123456789abcdef"[text[i]&15]
	}
	for from := 0; from < jobsThere; from += 5000 {
		for _, sql := range []string{
			`INSERT INTO job(id, name, mode, status, allowed_ms, desired, run_no, run_id, restored_from, text, text_format, submit_ms,
				start_ms, finish_ms, error, owner, epoch, attempt, version, submit_op, op_id, metrics_json, shape)
				SELECT printf('%012d', i), 'job', 'BATCH', 'FINISHED', 0, 'RUN', 1, 'r' || i, '', substr(?, i * 1009 % 1000000 + 1, 1500),
				'json', i, i, i, '', '', 1, 1, 1, 's' || i, 'o' || i, '{}', '' FROM n`,
			`INSERT INTO job_run(job_id, run_no, run_id, restored_from, name, mode, status, text, text_format, submit_ms, start_ms, finish_ms,
				error, owner, metrics_json, batch)
				SELECT printf('%012d', i), 1, 'r' || i, '', 'job', 'BATCH', 'FINISHED', substr(?, i * 1009 % 1000000 + 1, 1500),
				'json', i, i, i, '', '', '{}', NULL FROM n`} {
			write(b, store, db.S(fmt.Sprintf("WITH RECURSIVE n(i) AS (SELECT %d UNION ALL SELECT i + 1 FROM n WHERE i + 1 < %d) ", from, from+5000)+sql, string(text)))
		}
	}
	jobs := state.New(store, time.Now, state.RandomID)
	for name, one := range map[string]func(i int) []db.Statement{
		"checkpoints": func(i int) []db.Statement {
			return []db.Statement{db.S("UPDATE job SET version = version + 1 WHERE id = ?", fmt.Sprintf("%012d", i%200)),
				db.S("INSERT INTO event(job_id, run_no, at_ms, kind, message, detail) VALUES (?, 1, ?, 'CHECKPOINT', 'completed', '')", fmt.Sprintf("%012d", i%200), int64(i))}
		},
		"everywhere": func(i int) []db.Statement {
			return []db.Statement{db.S("UPDATE job SET version = version + 1 WHERE id = ?", fmt.Sprintf("%012d", i*7919%jobsThere))}
		},
	} {
		b.Run(name, func(b *testing.B) {
			blobs := newStore(b)
			u := &Uploader{Store: blobs, Cluster: "c", ClusterID: "first", Key: testKey, Dir: b.TempDir(), Log: slog.New(slog.DiscardHandler), Source: n.Backup, Version: jobs.Changes}
			if _, _, err := u.Step(ctx); err != nil {
				b.Fatal(err)
			}
			b.Logf("the first: %d of %d bytes", u.last.Size, u.last.Bytes)
			writing, stop := context.WithCancel(ctx)
			var wrote atomic.Int64
			done := make(chan struct{})
			go func() {
				defer close(done)
				tick := time.NewTicker(10 * time.Millisecond)
				defer tick.Stop()
				for i := 0; writing.Err() == nil; i += 5 {
					<-tick.C
					var all []db.Statement
					for k := range 5 {
						all = append(all, one(i+k)...)
					}
					if _, err := store.Write(ctx, append(all, db.S("INSERT INTO op(id, try) VALUES (?, 1)", fmt.Sprint(name, b.N, "-", i)))...); err != nil {
						b.Error(err)
						return
					}
					wrote.Add(5)
				}
			}()
			for range 10 {
				time.Sleep(3 * time.Second)
				began := time.Now()
				i, _, err := u.Step(ctx)
				if err != nil {
					b.Fatal(err)
				}
				b.Logf("%d writes: full %v, stored %d KiB, took %v", wrote.Load(), i.Full(), i.Size>>10, time.Since(began).Round(time.Millisecond))
			}
			stop()
			<-done
		})
	}
}

func write(b testing.TB, s db.Store, statements ...db.Statement) {
	b.Helper()
	if _, err := s.Write(b.Context(), statements...); err != nil {
		b.Fatal(err)
	}
}
