package file

import (
	"cmp"
	"slices"

	"golang.org/x/sync/errgroup"

	"seikan/engine/plugin"
)

// Limits for all tables and partitions of a subtask together.
const (
	maxOpen     = 64        // open parts
	maxBuffered = 128 << 20 // bytes that their encoders have collected
	maxIdle     = 32 << 20  // bytes in the parts of other tables than the one being written
)

// budget has the open parts of all tables of a subtask, and keeps them within the limits. Its methods look at each open part, so
// their cost does not depend on the number of tables.
type budget struct {
	maxBuffered, maxIdle int64
	fileBuffer           int // size of the buffer of a part without partitions

	open   []*part
	writes int64
	syncs  errgroup.Group // of finished parts
	warned bool           // about more files than can be open
}

func newBudget(tables int) *budget {
	b := &budget{maxBuffered: maxBuffered, maxIdle: maxIdle, fileBuffer: wholeBuffer}
	if tables > 1 {
		b.fileBuffer = tableBuffer
	}
	b.syncs.SetLimit(syncsAtOnce)
	return b
}

// add counts a new part as open.
func (b *budget) add(p *part) {
	b.open, p.writer.open[p.dir] = append(b.open, p), p
	b.touch(p)
}

// touch makes a part the most recently used one.
func (b *budget) touch(p *part) {
	b.writes++
	p.used = b.writes
}

func byUse(p, q *part) int { return cmp.Compare(p.used, q.used) }

// makeRoom finishes the least recently used parts until fewer than most are open.
func (b *budget) makeRoom(most int) error {
	for len(b.open) >= most {
		if err := b.finish(slices.MinFunc(b.open, byUse)); err != nil {
			return err
		}
	}
	return nil
}

// trim frees memory after a batch of the table of current. It finishes the least recently used parts of other tables, which may
// get no more rows. Files of current, and those that should not be divided, stay open and get smaller row groups instead.
func (b *budget) trim(current *writer) error {
	for {
		var idle int64
		var oldest *part
		for _, p := range b.open {
			if p.writer == current || !p.writer.rolls() {
				continue
			}
			idle += p.memory()
			if oldest == nil || p.used < oldest.used {
				oldest = p
			}
		}
		if idle <= b.maxIdle {
			break
		}
		if err := b.finish(oldest); err != nil {
			return err
		}
	}
	if len(b.open) == 1 { // its encoder has a limit of its own
		return nil
	}
	return b.flushDownTo(b.maxBuffered)
}

// buffered returns how many bytes the encoders keep for their rows.
func (b *budget) buffered() (bytes int64) {
	for _, p := range b.open {
		bytes += p.buffered
	}
	return bytes
}

// flushDownTo lets the fullest encoders write their rows, until all keep at most some bytes.
func (b *budget) flushDownTo(most int64) error {
	for buffered := b.buffered(); buffered > most; {
		p := slices.MaxFunc(b.open, func(p, q *part) int { return cmp.Compare(p.buffered, q.buffered) })
		buffered, p.buffered = buffered-p.buffered, 0
		if err := p.encoder.(plugin.BufferingEncoder).Flush(); err != nil { // others have nothing buffered
			return p.writer.sink.dataError("write", p.path, err)
		}
	}
	return nil
}

// finish ends an open part. It is synced to disk and closed in the background.
func (b *budget) finish(p *part) error {
	b.open = slices.DeleteFunc(b.open, func(q *part) bool { return q == p })
	delete(p.writer.open, p.dir)
	if err := p.end(); err != nil {
		p.handle.Close()
		return err
	}
	p.buffer = nil
	p.packed = nil
	p.encoder = nil // their memory is no longer counted
	b.syncs.Go(func() error { return p.writer.wrap(p.syncAndClose()) })
	return nil
}

// abandon closes all parts without finishing them. Errors do not matter, because the files are deleted.
func (b *budget) abandon() {
	for _, p := range b.open {
		delete(p.writer.open, p.dir)
		p.handle.Close()
	}
	b.open = nil
	_ = b.syncs.Wait()
}
