package node

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"sync"
	"time"

	"seikan/appliance/api"
	"seikan/appliance/cluster"
	"seikan/appliance/history"
	"seikan/db/views"
)

// parts are copies of parts of the history that other nodes are reading, by name. They are deleted once they are read.
type parts struct {
	mu    sync.Mutex
	files map[string]string
}

const (
	partFile = "history-part-*.db"
	// pieceSize is how much of a part one answer has.
	pieceSize = 1 << 20
	// partKept is how long a part waits for a node that does not ask any more.
	partKept = 10 * time.Minute
)

// removeParts deletes what an earlier process has left.
func removeParts(dir string) {
	old, _ := filepath.Glob(filepath.Join(dir, partFile+"*")) // fails only for a bad pattern
	for _, path := range old {
		_ = os.Remove(path)
	}
}

// partRequest asks for the history of a time, in milliseconds.
type partRequest struct {
	Since int64 `json:"since"`
	Until int64 `json:"until"`
}

// holding answers which history this node has.
func (r *record) holding(ctx context.Context) (history.Coverage, error) {
	k := r.keeper.Load()
	if k == nil || !k.Started() {
		return history.Coverage{}, errNoHistory
	}
	missing := k.MissingSince()
	oldest, err := r.oldest(ctx)
	return history.Coverage{Missing: missing, Oldest: oldest}, err
}

// oldest returns when the history of this node begins.
func (r *record) oldest(ctx context.Context) (time.Time, error) {
	db, err := views.Open(r.file())
	if err != nil {
		return time.Time{}, err
	}
	defer func() { _ = db.Close() }()
	const query = `SELECT min(COALESCE((SELECT min(event_ms) FROM events), ?1), COALESCE((SELECT min(submitted_ms) FROM job_runs), ?1),
		COALESCE((SELECT min(at) FROM moment), ?1))`
	var oldest int64
	if err := db.QueryRowContext(ctx, query, time.Now().UnixMilli()).Scan(&oldest); err != nil {
		return time.Time{}, fmt.Errorf("read the history: %w", err)
	}
	return time.UnixMilli(oldest), nil
}

// makePart copies a part of the history to a file, and returns its name.
func (r *record) makePart(ctx context.Context, q partRequest) (string, error) {
	r.parts.mu.Lock() // one at a time
	defer r.parts.mu.Unlock()
	if err := r.room(); err != nil {
		return "", err
	}
	name := cluster.RandomID(8)
	path := filepath.Join(r.Config.StateDir, "history-part-"+name+".db")
	err := views.Extract(ctx, r.file(), path, r.Version, time.UnixMilli(q.Since), time.UnixMilli(q.Until))
	if err != nil {
		return "", errors.Join(err, os.Remove(path))
	}
	if r.parts.files == nil {
		r.parts.files = map[string]string{}
	}
	r.parts.files[name] = path
	time.AfterFunc(partKept, func() { r.parts.drop(name) })
	return name, nil
}

func (p *parts) drop(name string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if path := p.files[name]; path != "" {
		_ = os.Remove(path) // else the next start removes it
		delete(p.files, name)
	}
}

// pieceRequest asks for a piece of a part.
type pieceRequest struct {
	Name   string `json:"name"`
	Offset int64  `json:"offset"`
}

// piece reads a piece of a part. An empty one is the end.
func (r *record) piece(_ context.Context, q pieceRequest) ([]byte, error) {
	r.parts.mu.Lock()
	path := r.parts.files[q.Name]
	r.parts.mu.Unlock()
	if path == "" {
		return nil, fmt.Errorf("%w: no part %q of the history", api.ErrRequest, q.Name)
	}
	f, err := os.Open(path)
	if err != nil {
		return nil, fmt.Errorf("read a part of the history: %w", err)
	}
	defer func() { _ = f.Close() }()
	out, err := io.ReadAll(io.NewSectionReader(f, q.Offset, pieceSize))
	if err == nil && len(out) == 0 {
		r.parts.drop(q.Name)
	}
	return out, err
}

// others asks the other holders which history they have.
func (r *record) others(ctx context.Context) (map[string]history.Coverage, bool) {
	members := r.holders.all()
	if len(members) == 0 {
		return nil, false
	}
	out, all := map[string]history.Coverage{}, true
	for _, m := range members {
		if m.ID == r.Raft.ID() {
			continue
		}
		asking, cancel := context.WithTimeout(ctx, 5*time.Second)
		var has history.Coverage
		err := methodHistoryHolding.Call(asking, r.peers.To(m.Addr), api.Empty{}, &has)
		cancel()
		all = all && err == nil
		if err == nil {
			out[m.Addr] = has
		}
	}
	return out, all
}

// fetch gets the history of a time from the node at an address.
func (r *record) fetch(ctx context.Context, addr string, since, until time.Time) (path string, err error) {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Minute)
	defer cancel()
	var name string
	if err := methodHistoryPart.Call(ctx, r.peers.To(addr), partRequest{since.UnixMilli(), until.UnixMilli()}, &name); err != nil {
		return "", err
	}
	f, err := os.CreateTemp(r.Config.StateDir, partFile)
	if err != nil {
		return "", fmt.Errorf("copy the history of another node: %w", err)
	}
	defer func() {
		if err = errors.Join(err, f.Close()); err != nil {
			err = errors.Join(err, os.Remove(f.Name()))
		}
	}()
	for offset := int64(0); ; {
		var piece []byte
		if err := methodHistoryPiece.Call(ctx, r.peers.To(addr), pieceRequest{name, offset}, &piece); err != nil {
			return "", err
		}
		if len(piece) == 0 {
			return f.Name(), nil
		}
		if _, err := f.Write(piece); err != nil {
			return "", fmt.Errorf("copy the history of another node: %w", err)
		}
		offset += int64(len(piece))
	}
}
