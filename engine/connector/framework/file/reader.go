package file

import (
	"context"
	"encoding/json"
	"fmt"
	"path"
	"strings"
	"unicode/utf8"

	"seikan/engine/format/compress"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
	"seikan/engine/record"
)

func (s *source) Reader(_ context.Context, task plugin.Task) (plugin.Reader, error) {
	open := func(ctx context.Context, split plugin.Split) (plugin.SplitReader, error) {
		return s.open(ctx, task, split)
	}
	return reader{Reader: plugin.SequentialReader(open), source: s, task: task}, nil
}

// reader is a sequential reader that is also a plugin.DeliveryChecker.
type reader struct {
	plugin.Reader
	source *source
	task   plugin.Task
}

func (s *source) open(ctx context.Context, task plugin.Task, split plugin.Split) (plugin.SplitReader, error) {
	var p piece
	if err := json.Unmarshal(split.Data, &p); err != nil {
		return nil, fmt.Errorf("read the description of split %s: %w", split.ID, err)
	}
	if p.Table < 0 || p.Table >= len(s.tables) {
		return nil, retry.Permanent(fmt.Errorf("split %s belongs to table %d of %d: the job file was changed", split.ID, p.Table+1, len(s.tables)))
	}
	if split.At.Done {
		return exhaustedReader{}, nil
	}
	t, name := s.tables[p.Table], string(p.Path)
	badPartition := len(t.partitions) > 0 && !utf8.ValidString(path.Dir(name))
	badPath := (t.format.Name() == binaryFormat || s.notesPlaces) && !utf8.ValidString(name)
	badNameColumn := t.nameColumn != "" && !utf8.ValidString(t.found.nameInColumn(t.root, name))
	if badPartition || badPath || badNameColumn {
		return nil, retry.Permanent(advice.Errorf(
			"the path %q is not UTF-8, so it cannot become a column value; rename it or, for FtpFile, %s",
			advice.Place(name), advice.Set("control_encoding", "")))
	}
	claim := p.claim()
	if claim.withdrawn {
		return exhaustedReader{}, t.withdraw(ctx, task, split, p)
	}
	stored, err := t.statClaimed(ctx, task, claim, name)
	if err != nil {
		return nil, openError(name, err)
	}
	info, err := t.versionToRead(ctx, task, split, p, stored)
	if t.mayWithdraw(task, err) {
		return exhaustedReader{}, t.withdraw(ctx, task, split, p)
	}
	if err != nil {
		return nil, err
	}
	split.At, _ = unstamp(split.At)
	f := t.fileOf(claim, info).counted(ctx, split.Bytes)
	if isCheck := p.Claim == ""; isCheck && t.onlyNew && t.comparesContent && task.Dirty != nil {
		task.Dirty = t.markingOpenLine(info, task.Dirty)
	}
	var r plugin.SplitReader
	if t.archive == "" {
		r, err = t.reading.Open(ctx, task, split, t.content(f), p.Range, t.body)
	} else {
		r, err = t.openArchive(ctx, task, split, f)
	}
	if err != nil {
		return nil, advice.Errorf("open %s: %w", advice.Place(p.Path), err)
	}
	if isObject := info.Version != 0; p.To < 0 && !isObject {
		w := &watched{SplitReader: r, file: f, opened: stored, complete: t.complete(), changed: func(cause string) {
			task.ReportFor(split.Table, report.Difference{Code: report.ReadIncomplete, Cause: cause, Example: name,
				Remedy: "run the job again when the file is complete; min_file_age_seconds skips files that are being written"})
		}}
		if claim.digest != 0 && claim.matches(info) {
			w.isHarmless = func(ctx context.Context, now Info) (bool, error) { return t.stillHas(ctx, claim, now) }
		}
		r = w
	}
	if t.archive == "" {
		r = t.withPathColumns(r, name, "")
	}
	if s.notesPlaces {
		r = &placed{SplitReader: r, path: name, info: info, format: t.format.Name()}
	}
	if t.repeats(task, p) {
		r = &repeated{SplitReader: r, rows: split.At.Rows, ended: func(rows int64) { reportRepeated(task, split.Table, p, rows) }}
	}
	if t.stamps {
		r = &stamped{SplitReader: r, stamp: stampOf(info)}
	}
	return r, nil
}

// versionToRead returns the version of a stored file in which a piece begins or resumes.
func (t *table) versionToRead(ctx context.Context, task plugin.Task, split plugin.Split, p piece, stored Info) (info Info, err error) {
	info = stored
	if mayMeetChange := p.To < 0 || task.Attempt > 1; mayMeetChange { // otherwise the last piece finds out
		if info, err = t.asClaimed(ctx, p.claim(), stored); err != nil {
			return info, err
		}
	}
	if err := t.checkResumable(ctx, task, split, p, info); err != nil {
		return info, err
	}
	return info, t.renewClaim(ctx, task, p)
}

// exhaustedReader is the reader of a split that was already read completely.
type exhaustedReader struct{}

func (exhaustedReader) Next(context.Context) (*record.Batch, error) { return nil, plugin.ErrEnd }
func (exhaustedReader) Close() error                                { return nil }

// unchanged returns an error if the rows of a piece, or its remaining rows, may have changed since it was planned. If
// an appendable file has grown, it assumes that lines were appended.
func (p piece) unchanged(now Info, resumed, appendable bool) error {
	switch {
	case p.Whole && !resumed, appendable && now.Size > p.Size:
	case p.Version.Differs(now.Version):
		return Replaced(string(p.Path))
	case p.Version != 0 && p.Version == now.Version: // it may have been uploaded again
	case now.Size < p.Size:
		return advice.Errorf("%s shrank from %d to %d bytes since the job started to read it; "+startOver,
			advice.Place(p.Path), advice.Plain(p.Size), advice.Plain(now.Size))
	case now.Size > p.Size, p.Modified != 0 && !now.ModTime.IsZero() && now.ModTime.UnixNano() != p.Modified:
		return advice.Errorf("%s was rewritten since the job started to read it; "+startOver, advice.Place(p.Path))
	}
	return nil
}

// archiveReader reads all entries of an archive as one split.
type archiveReader struct {
	table   *table
	task    plugin.Task
	split   plugin.Split
	archive plugin.File
	entries compress.Entries
	filter  *entryFilter
	current plugin.SplitReader
	place   archivePlace // position in the current or next entry
	rows    int64        // rows of the split before the next batch
}

// archivePlace is the Token of a position in an archive.
type archivePlace struct {
	Entry int    `json:"entry"`           // index among the matching entries
	Base  int64  `json:"base"`            // rows in the entries before it
	Token []byte `json:"token,omitempty"` // Token of the format
}

func (t *table) openArchive(ctx context.Context, task plugin.Task, split plugin.Split, f plugin.File) (plugin.SplitReader, error) {
	a := &archiveReader{table: t, task: task, split: split, archive: f, filter: t.entryFilter(), rows: split.At.Rows}
	if len(split.At.Token) > 0 {
		if err := json.Unmarshal(split.At.Token, &a.place); err != nil {
			return nil, fmt.Errorf("read the position in split %s: %w", split.ID, err)
		}
	}
	var err error
	if a.entries, err = compress.Open(ctx, f, t.archive, a.filter.selects); err != nil {
		return nil, err
	}
	for range a.place.Entry {
		if _, err := a.entries.Next(); err != nil {
			a.entries.Close()
			return nil, fmt.Errorf("resume at entry %d: %w", a.place.Entry+1, err)
		}
	}
	return a, nil
}

func (a *archiveReader) Next(ctx context.Context) (*record.Batch, error) {
	for {
		if a.current == nil {
			if err := a.next(ctx); err != nil {
				return nil, err
			}
		}
		b, err := a.current.Next(ctx)
		if err == plugin.ErrEnd {
			err = a.current.Close()
			a.current = nil
			a.place = archivePlace{Entry: a.place.Entry + 1, Base: a.rows}
			if err != nil {
				return nil, err
			}
			continue
		}
		if err != nil || b == nil {
			return b, err
		}
		b.From = record.Position{Rows: a.rows}
		if b.To.Rows > 0 {
			a.rows = a.place.Base + b.To.Rows
		} else {
			a.rows += int64(b.Rows())
		}
		here := a.place
		here.Token = b.To.Token
		token, err := json.Marshal(here)
		if err != nil {
			panic(err) // cannot happen: only numbers and bytes
		}
		b.To = record.Position{Rows: a.rows, Token: token}
		return b, nil
	}
}

// next opens the next entry. At the end, it returns plugin.ErrEnd.
func (a *archiveReader) next(ctx context.Context) error {
	entry, err := a.entries.Next()
	if err == plugin.ErrEnd {
		a.task.ReportFor(a.split.Table, a.filter.skipped(a.archive.Name())...)
		if a.place.Entry == 0 {
			a.task.Log.Warn("no file of the format in the archive; it has no rows",
				"archive", a.archive.Name(), "expected", a.filter.suffixes)
		}
		return err
	}
	if err != nil {
		return err
	}
	inner := a.split
	inner.At = record.Position{Rows: a.rows - a.place.Base, Token: a.place.Token}
	name := strings.TrimPrefix(strings.TrimPrefix(entry.Name(), a.archive.Name()), "!/")
	if a.table.nameColumn != "" && !utf8.ValidString(name) {
		return retry.Permanent(advice.Errorf("the name of %q is not UTF-8; %s, which escapes such names",
			advice.Place(entry.Name()), advice.Set(asDirectory.Key, "true")))
	}
	r, err := a.table.reading.Open(ctx, a.task, inner, compress.File(entry, a.table.codec), plugin.Range{From: 0, To: -1}, a.table.body)
	if err != nil {
		return advice.Errorf("open %s: %w", advice.Place(entry.Name()), err)
	}
	a.current = a.table.withPathColumns(r, a.archive.Name(), name)
	return nil
}

func (a *archiveReader) Close() error {
	var err error
	if a.current != nil {
		err = a.current.Close()
	}
	if cerr := a.entries.Close(); err == nil {
		err = cerr
	}
	return err
}
