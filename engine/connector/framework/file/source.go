package file

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"slices"
	"sort"

	"golang.org/x/sync/errgroup"

	"seikan/engine/format/columnar"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/release"
	"seikan/engine/foundation/report"
	"seikan/engine/foundation/retry"
	"seikan/engine/jobfile/option"
	"seikan/engine/plugin"
	"seikan/engine/plugin/tables"
	"seikan/engine/record"
)

type source struct {
	connector Connector
	tables    []*table
	// varies indicates that a restart must have the same splits. A ledger names a piece by its limits, which depend on the sizes of all
	// files, and the positions of earlier releases hold only for the listed version of an object.
	varies bool

	notesPlaces   bool // see plugin.Job
	storesListing bool // see restored.go
}

var tableList = tables.Syntax{
	Key:        "tables_configs",
	EmptyLabel: "at least one block",
	Duplicate:  tables.DuplicateAt("schema", `give each block its own schema { table = "…" }`),
}

func (c Connector) newSource(spec *option.Spec) func(context.Context, plugin.Job, *option.Values) (plugin.Source, error) {
	return func(ctx context.Context, job plugin.Job, opts *option.Values) (plugin.Source, error) {
		list, err := tableList.Parse(opts)
		if err != nil {
			return nil, err
		}
		s := &source{connector: c, notesPlaces: job.NotesPlaces, storesListing: job.Has(release.FileDigests)}
		for _, entry := range list.Entries {
			blocks, err := c.perSheet(ctx, job, spec, entry.Own)
			if err != nil {
				return nil, err
			}
			for _, block := range blocks {
				t, err := c.newTable(ctx, job, block)
				if err != nil {
					return nil, err
				}
				if err := list.Claim(block, t.schema.Table()); err != nil {
					return nil, err
				}
				// Appending to a binary file is its usual change, and nothing could verify it.
				t.stamps = job.Has(release.StampedFiles) && t.format.Name() != binaryFormat
				t.comparesContent = job.Has(release.FileDigests) && t.onChange != skipChanged
				t.withdraws = job.Has(release.FileDigests)
				t.rootVaries = hasVariable(block, "path")
				s.varies = s.varies || t.listsObjects() || (t.stamps && t.cutsFiles())
				s.tables = append(s.tables, t)
			}
		}
		return s, nil
	}
}

func (s *source) Tables() []*record.Schema {
	out := make([]*record.Schema, len(s.tables))
	for i, t := range s.tables {
		out[i] = t.schema
	}
	return out
}

func (s *source) Traits() plugin.SourceTraits {
	return plugin.SourceTraits{
		Replayable: true,
		Stored:     true,
		NodeBound:  s.bound(),
		OnlyNew:    slices.ContainsFunc(s.tables, func(t *table) bool { return t.onlyNew }),
		Varies:     s.varies,
	}
}

var _ plugin.PushdownSource = (*source)(nil)

// Accept implements plugin.PushdownSource.
func (s *source) Accept(name string, offer plugin.Pushdown) plugin.Pushdown {
	for _, t := range s.tables {
		if r, ok := t.reading.(*columnar.Reading); ok && t.schema.Table() == name {
			return r.Accept(t.body, offer)
		}
	}
	return plugin.Pushdown{}
}

func (s *source) bound() plugin.NodeAffinity {
	var roots []string
	for _, t := range s.tables {
		roots = append(roots, t.root)
	}
	return s.connector.bound(roots...)
}

// Files are split into plugin.PiecesPerTask pieces per reader, within these limits. Each piece costs a seek and a reader, but
// with large pieces, readers are idle at the end.
const (
	minPiece       = 8 << 20
	maxPiece       = 256 << 20
	filesAtOnce    = 64 // files to split in one Discover
	filesCutAtOnce = 8
)

// cutsFiles reports whether a file of the table may be split into pieces.
func (t *table) cutsFiles() bool {
	for f := range t.found.files.all() {
		if f.Size > minPiece && t.divisible(f) {
			return true
		}
	}
	return false
}

func pieceSize(total int64, parallelism int) int64 {
	return min(max(total/int64(plugin.PiecesPerTask*max(parallelism, 1)), minPiece), maxPiece)
}

// discoveryCursor is the progress of discovery: all files of earlier tables, and those of this table up to a path, are
// assigned.
type discoveryCursor struct {
	Table int     `json:"table"`
	After rawPath `json:"after,omitempty"`
	// Entries indicates that After was found with archive_as_directory, which changes the paths.
	Entries bool `json:"entries,omitempty"`
}

// discoveryState is the state of an enumerator.
type discoveryState struct {
	discoveryCursor
	Listed []byte `json:"listed,omitempty"` // see source.listed
}

const stateVersion = 1

func (s *source) Enumerator(ctx context.Context, task plugin.Task, state *plugin.State) (plugin.Enumerator, error) {
	files, claims, err := s.selectFiles(ctx, task, state != nil)
	if err != nil {
		return nil, err
	}
	e := &enumerator{source: s, task: task, found: files, claims: claims, listed: s.listed()}
	if state != nil {
		if state.Version != stateVersion {
			return nil, fmt.Errorf("the saved state of %s has version %d, but this program reads only version %d; restore with the version that saved it", s.connector.Name, state.Version, stateVersion)
		}
		if err := json.Unmarshal(state.Data, &e.at); err != nil {
			return nil, fmt.Errorf("read the saved state of %s: %w", s.connector.Name, err)
		}
		if at := e.at; at.After != "" && at.Table < len(s.tables) && at.Entries != (s.tables[at.Table].found.archives != nil) {
			return nil, retry.Permanent(fmt.Errorf("%s has changed since the checkpoint; change it back, or start the job anew", asDirectory.Key))
		}
		return e, nil
	}
	for _, t := range s.tables {
		task.ReportFor(t.schema.Table(), slices.Concat(t.found.skipped(), t.unreadPartitions())...)
		if n := len(t.found.recent); n > 0 {
			report.LogStep(task.Log, "files younger than min_file_age_seconds are not read", slog.Int("files", n), slog.String("first", firstNames(t.found.recent)))
		}
		if t.found.files.len() == 0 {
			task.Log.Warn("no file to read; the table stays empty",
				slog.String("path", t.root), slog.String("table", t.schema.Table()), slog.String("files", t.found.leftOut()))
		}
	}
	return e, nil
}

type enumerator struct {
	source *source
	task   plugin.Task
	found  []listResult              // files to read, by table
	claims map[int]map[string]string // see selectFiles
	at     discoveryCursor
	listed []byte
}

func (e *enumerator) Discover(ctx context.Context) (plugin.Discovery, error) {
	for e.at.Table < len(e.source.tables) && e.found[e.at.Table].files.len() == 0 {
		e.at = discoveryCursor{Table: e.at.Table + 1} // move on, because a Discover without splits causes a pause
	}
	if e.at.Table >= len(e.source.tables) {
		return plugin.Discovery{Done: true}, nil
	}
	t := e.source.tables[e.at.Table]
	all := &e.found[e.at.Table].files
	next := 0
	if e.at.After != "" {
		next = sort.Search(all.len(), func(i int) bool { return all.at(i).Path > string(e.at.After) })
	}
	var files []Info
	for ; next < all.len() && len(files) < filesAtOnce; next++ {
		files = append(files, all.at(next))
	}
	last := next == all.len()
	ordered := slices.Clone(files)
	orderRotated(ordered, e.claims[e.at.Table])
	splits, err := e.cut(ctx, t, ordered)
	if err != nil {
		return plugin.Discovery{}, err
	}
	if last {
		e.at = discoveryCursor{Table: e.at.Table + 1}
	} else {
		e.at.After = rawPath(files[len(files)-1].Path)
		e.at.Entries = t.found.archives != nil
	}
	return plugin.Discovery{Splits: splits, Done: e.at.Table >= len(e.source.tables)}, nil
}

// cut divides files into splits, in order.
func (e *enumerator) cut(ctx context.Context, t *table, files []Info) ([]plugin.Split, error) {
	target := pieceSize(e.found[e.at.Table].bytes(), e.task.Parallelism)
	pieces := make([][]plugin.Range, len(files))
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(filesCutAtOnce)
	for i, f := range files {
		claim := parseDelivery(e.claims[e.at.Table][f.Path])
		pieces[i] = []plugin.Range{{From: claim.from, To: -1}}
		if !t.divisible(f) || claim.withdrawn {
			continue
		}
		group.Go(func() (err error) {
			files[i], err = t.asClaimed(ctx, claim, f)
			if t.mayWithdraw(e.task, err) { // the reader does that
				return nil
			}
			if err != nil {
				return err
			}
			if hasFewNewRows := claim.from > 0 && files[i].Size-claim.from < 2*target; hasFewNewRows {
				return nil
			}
			stored := files[i]
			moved, hasMoved, err := t.relocate(ctx, e.task, claim, f.Path)
			if err != nil {
				return err
			}
			if hasMoved {
				stored.Path = moved.Path
			}
			cut, err := t.reading.Cut(ctx, t.content(t.fileOf(claim, stored)), target)
			if err != nil {
				return advice.Errorf("read %s: %w", advice.Place(f.Path), err)
			}
			pieces[i] = rangesFrom(cut, claim.from)
			return nil
		})
	}
	if err := group.Wait(); err != nil {
		return nil, err
	}
	var out []plugin.Split
	for i, f := range files {
		for _, r := range pieces[i] {
			out = append(out, e.split(t, f, r, len(pieces[i])))
		}
	}
	return out, nil
}

// rangesFrom returns the parts of the consecutive ranges of a file that begin at an offset.
func rangesFrom(ranges []plugin.Range, from int64) []plugin.Range {
	if from == 0 {
		return ranges
	}
	ranges = slices.DeleteFunc(ranges, func(r plugin.Range) bool { return r.To >= 0 && r.To <= from })
	ranges[0].From = from
	return ranges
}

// piece is the Data of a split.
type piece struct {
	Table    int     `json:"table"`
	Path     rawPath `json:"path"`
	Size     int64   `json:"size"`
	Modified int64   `json:"modified"` // nanoseconds since 1970, 0 if unknown
	Whole    bool    `json:"whole"`    // the file has no other piece
	Version  Version `json:"version,omitempty"`
	Revised  bool    `json:"revised,omitempty"` // the run has claimed another version of the file
	Unsure   bool    `json:"unsure,omitempty"`  // the targets may have rows of the claim that no position shows
	Claim    string  `json:"claim,omitempty"`   // a delivery
	plugin.Range
}

func (e *enumerator) split(t *table, f Info, r plugin.Range, of int) plugin.Split {
	id := fmt.Sprintf("%s@%d-", printable(relative(t.root, f.Path)), r.From)
	if r.To >= 0 {
		id += fmt.Sprint(r.To)
	}
	if len(e.source.tables) > 1 {
		id = fmt.Sprintf("%d:%s", e.at.Table, id)
	}
	p := piece{Table: e.at.Table, Path: rawPath(f.Path), Size: f.Size, Version: f.Version, Whole: of == 1, Range: r}
	if claimed, is := e.claims[e.at.Table][f.Path]; is {
		p.Claim = claimed
		p.Revised = !p.claim().matches(f)
		mayHaveBeenCut := of == 1 && p.claim().size-p.claim().from > minPiece && t.divisible(f)
		p.Unsure = !e.task.ExactlyOnce || mayHaveBeenCut
	}
	if !f.ModTime.IsZero() {
		p.Modified = f.ModTime.UnixNano()
	}
	data, err := json.Marshal(p)
	if err != nil {
		panic(err) // cannot happen: only numbers and a string
	}
	size := f.Size
	if from := p.claim().from; from < size { // it counts the bytes of the text, which may be compressed
		size -= from
	}
	return plugin.Split{ID: id, Table: t.schema.Table(), Data: data, Bytes: size / int64(of)}
}

func (e *enumerator) Snapshot() (plugin.State, error) {
	data, err := json.Marshal(discoveryState{e.at, e.listed})
	return plugin.State{Version: stateVersion, Data: data}, err
}

func (e *enumerator) Close() error { return nil }
