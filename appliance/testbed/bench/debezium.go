package main

import (
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

const (
	// With these properties, Debezium writes plain rows without schemas, as Seikan does.
	debeziumProperties = `name=bench
connector.class=io.debezium.connector.postgresql.PostgresConnector
offset.storage=org.apache.kafka.connect.storage.MemoryOffsetBackingStore
database.hostname=%s
database.port=%s
database.user=%s
database.password=%s
database.dbname=%s
slot.name=%s
topic.prefix=bench
plugin.name=pgoutput
publication.name=debezium
converter.schemas.enable=false
transforms=row
transforms.row.type=io.debezium.transforms.ExtractNewRecordState
`
	debeziumBatches = "max.batch.size=8192\nmax.queue.size=32768\npoll.interval.ms=100\n"

	// updateBacklog gets a number of changes and the rows of the table. It updates consecutive rows in transactions of ten.
	updateBacklog = `SET synchronous_commit = off; DO $$ BEGIN FOR i IN 0..%d / 10 - 1 LOOP
UPDATE t SET amount = amount + 1 WHERE id BETWEEN i * 10 %% %d + 1 AND i * 10 %% %[2]d + 10; COMMIT; END LOOP; END $$; CHECKPOINT`
)

// follower is a process that writes a table and its changes as JSON lines into a folder.
type follower struct {
	entrant
	*daemon
	folder string

	read           map[string]int64 // bytes, by file
	lines, sumOfID int64
	snapshot       cost
	backlogs       []cost
}

// debezium compares Postgres-CDC with Debezium's embedded engine. Both write a snapshot, and then a backlog that updates every row.
func (b *bench) debezium() error {
	db := b.database("postgres")
	rows := 10 * b.sized(50_000)
	err := cmp.Or(db.waitForPausedClients(), db.exec(`CREATE TABLE t (%s); CREATE PUBLICATION debezium FOR TABLE t;
INSERT INTO t SELECT %s FROM generate_series(1, %d) g; VACUUM ANALYZE t`, smallColumns, smallValues, rows))
	if err != nil {
		return err
	}
	if b.dueling() {
		return b.duelFollowers(db, rows)
	}
	all, err := b.followers(db)
	if err != nil {
		return err
	}
	for _, f := range all {
		if f.daemon, err = b.spawn(f.args[0], f.args[1:]...); err != nil {
			return err
		}
		defer f.kill()
		if f.snapshot, err = b.written(f, rows, rows); err != nil {
			return err
		}
	}
	// The first backlog is not measured: it has the switch from the snapshot to the log.
	for _, changes := range []int64{10, rows} {
		if err := b.backlog(db, all, changes, rows); err != nil {
			return err
		}
	}
	ours := all[0]
	best := slices.MinFunc(all[1:], func(x, y *follower) int { return cmp.Compare(x.backlogs[1].cpu, y.backlogs[1].cpu) })
	b.printf("\n%s rows, then as many updates in transactions of ten, one run.\n\n", count(rows))
	b.printf("| Tool | Settings | Snapshot: time | CPU time | Changes: time | CPU time | Memory |\n|---|---|---|---|---|---|---|\n")
	for _, f := range all {
		c := f.backlogs[1]
		b.printf("| %s | %s | %.1f s | %.1f s | %.1f s | %.1f s | %.0f MiB |\n",
			f.tool, f.settings, f.snapshot.wall, f.snapshot.cpu, c.wall, c.cpu, max(c.rss, f.snapshot.rss))
		if f == ours || f == best {
			b.result.Bars = append(b.result.Bars, bar{fmt.Sprintf("%s changes from PostgreSQL to JSON files: CPU time", count(rows)), f.tool, c.cpu})
		}
		if f != ours {
			f.kill()
		}
	}
	b.printf("\nDebezium's better settings for changes: %s.\n", best.settings)
	b.figure(changesToJSON, rows, []float64{ours.backlogs[1].cpu / best.backlogs[1].cpu})

	small := 10 * b.sized(10_000)
	if err := cmp.Or(b.backlog(db, all[:1], small, rows), b.backlog(db, all[:1], 10*small, rows)); err != nil {
		return err
	}
	b.grew(changesToJSON, small, ours.backlogs[2], ours.backlogs[3])
	return nil
}

// duelFollowers compares the builds at the snapshot, and at backlogs that the last job of each writes.
func (b *bench) duelFollowers(db database, rows int64) error {
	all := map[string]*follower{}
	end := func(side string) {
		if f := all[side]; f != nil {
			f.kill()
		}
	}
	defer end(ourSide)
	defer end(otherSide)
	write := func() (cost, error) { return b.written(all[b.side], rows, rows) }
	err := b.duel("CDC snapshot to JSON files", func() (cost, error) {
		end(b.side)
		f, err := b.ourFollower(db)
		if err := cmp.Or(err, b.forgetJobs(db)); err != nil {
			return cost{}, err
		}
		if f.daemon, err = b.spawn(f.args[0], f.args[1:]...); err != nil {
			return cost{}, err
		}
		all[b.side] = f
		return write()
	})
	if err != nil {
		return err
	}
	if err := b.backlog(db, []*follower{all[otherSide], all[ourSide]}, 10, rows); err != nil { // the switch to the log
		return err
	}
	return b.duelRounds(changesToJSON.path, rounds, func() error { return db.exec(updateBacklog, rows, rows) }, write)
}

func (b *bench) ourFollower(db database) (*follower, error) {
	name := b.newName()
	folder := filepath.Join(b.dir, name)
	job, err := b.job("live", fmt.Sprintf(`env { job.mode = STREAMING, checkpoint.interval = 500, checkpoint.timeout = 600000 }
source { Postgres-CDC { %s, table-names = ["%s.public.t"], slot.name = %s } }
sink { LocalFile { path = %q, tmp_path = %q, file_format_type = json } }`, db.cdc(), db.name, name, folder, folder+"-staged"))
	return &follower{entrant: entrant{ourName, defaults, []string{b.bin, "run", "-q", job}}, folder: folder, read: map[string]int64{}}, err
}

// followers returns Seikan, and then Debezium with each of its settings.
func (b *bench) followers(db database) ([]*follower, error) {
	ours, err := b.ourFollower(db)
	all := []*follower{ours}
	host, port, _ := strings.Cut(db.addr, ":")
	for i, c := range []struct {
		settings, properties string
		java                 []string
	}{{defaults, "", []string{"java"}}, {"batches of 8,192, parallel collector", debeziumBatches, []string{"java", "-XX:+UseParallelGC", "-Xms1g"}}} {
		name := fmt.Sprint("debezium", i)
		folder := filepath.Join(b.dir, name)
		properties, unwritten := b.job(name, fmt.Sprintf(debeziumProperties, host, port, db.user, db.password, db.name, name)+c.properties)
		err = errors.Join(err, unwritten, os.Mkdir(folder, 0o755))
		args := append(c.java, "-cp", b.env["PEERS_DEBEZIUM"], "Drain", properties, filepath.Join(folder, "out.json"))
		all = append(all, &follower{entrant: entrant{"Debezium", c.settings, args}, folder: folder, read: map[string]int64{}})
	}
	return all, err
}

// backlog makes changes while the followers are paused, and lets one after the other write them.
func (b *bench) backlog(db database, all []*follower, changes, rows int64) error {
	if err := db.exec(updateBacklog, changes, rows); err != nil {
		return err
	}
	for _, f := range all {
		c, err := b.written(f, changes, rows)
		if err != nil {
			return err
		}
		f.backlogs = append(f.backlogs, c)
	}
	return nil
}

// written lets a follower write some lines, pauses it, and checks that the lines have the keys from 1 to rows, over and over.
func (b *bench) written(f *follower, lines, rows int64) (cost, error) {
	f.lines, f.sumOfID = 0, 0
	c, err := b.catchUp(f.daemon, func() (bool, error) {
		err := f.readOn()
		return f.lines >= lines, err
	})
	rest := lines % rows
	sum := lines/rows*rows*(rows+1)/2 + rest*(rest+1)/2
	if err == nil && (f.lines != lines || f.sumOfID != sum) {
		err = fmt.Errorf("it wrote %d lines whose keys add up to %d, instead of %d and %d", f.lines, f.sumOfID, lines, sum)
	}
	if err != nil {
		return c, fmt.Errorf("%s, %s: %w", f.tool, f.settings, err)
	}
	return c, f.pause()
}

// readOn checks and counts the lines that are new in the folder.
func (f *follower) readOn() error {
	names, err := filepath.Glob(filepath.Join(f.folder, "*.json"))
	for _, name := range names {
		err = errors.Join(err, f.readFile(name))
	}
	return err
}

func (f *follower) readFile(name string) error {
	if info, err := os.Stat(name); err != nil || info.Size() == f.read[name] {
		return err
	}
	file, err := os.Open(name)
	if err != nil {
		return err
	}
	defer file.Close()
	if _, err := file.Seek(f.read[name], io.SeekStart); err != nil {
		return err
	}
	for in := bufio.NewReaderSize(file, 1<<16); ; {
		line, err := in.ReadSlice('\n')
		if errors.Is(err, io.EOF) { // the rest of a line comes later
			return nil
		}
		if err != nil {
			return err
		}
		digits, rest, _ := bytes.Cut(bytes.TrimPrefix(line, []byte(`{"id":`)), []byte(`,"name":"name `))
		id, err := strconv.ParseInt(string(digits), 10, 64)
		if err != nil || !bytes.HasPrefix(rest, digits) {
			return fmt.Errorf("%s has a line that is not a row of the table: %s", name, line)
		}
		f.read[name] += int64(len(line))
		f.lines++
		f.sumOfID += id
	}
}
