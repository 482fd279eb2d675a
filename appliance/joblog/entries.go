package joblog

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"log/slog"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// Entry is an entry of a log. It may have several lines.
type Entry struct {
	At      time.Time
	Level   string
	Source  string // the task or part that wrote it
	Message string
	Begin   Position
	End     Position
}

// Search says which entries of a log to read.
type Search struct {
	Job   string    // whose entries; "": those of the node itself
	From  Position  // 0 with Back: the end
	Back  bool      // read the entries before From instead of those after it
	At    time.Time // if not zero, start at this time instead of From
	Limit int
	Level slog.Level
	Match func(message string) bool // nil: all
	// WithoutRows returns and searches the entries as viewers get them.
	WithoutRows bool
}

// Part is a part of a log, in the order of time.
type Part struct {
	Entries    []Entry
	Begin, End Position // of what was searched
	More       bool     // there is more in the direction of the search
	First      bool     // the log begins with Begin
}

// Entries reads entries of a log, across rotated files. It searches a few megabytes at once.
func (l *Logs) Entries(s Search) (Part, error) {
	path, prefix := l.main.path, "["+s.Job+"] "
	if l.cfg.PerJob && s.Job != "" {
		path, prefix = filepath.Join(l.cfg.Dir, "job-"+s.Job+".log"), ""
	}
	opened, err := l.since(path, 0)
	defer func() {
		for _, f := range opened {
			_ = f.Close() // read-only
		}
	}()
	if err != nil {
		return Part{}, err
	}
	var files []part
	for _, f := range opened {
		info, err := f.Stat()
		if err != nil {
			return Part{}, err
		}
		if start := startOf(f); start != 0 {
			files = append(files, part{f, start, complete(f, info.Size())})
		}
	}
	if len(files) == 0 {
		return Part{Begin: s.From, End: s.From, First: true}, nil
	}
	r := &search{Search: s, files: files, prefix: prefix}
	read := r.forward
	if s.Back {
		read = r.back
	}
	out, err := read(r.place())
	for i, e := range out.Entries {
		out.Entries[i].Message = s.shown(e.Message)
	}
	out.First = out.Begin == files[0].start
	return out, err
}

type search struct {
	Search
	files  []part
	prefix string
}

// place finds where to start: a file and an offset in it.
func (r *search) place() (file int, offset int64) {
	last := len(r.files) - 1
	if !r.At.IsZero() {
		for i, f := range r.files {
			if at := f.find(r.At); at < f.size || i == last {
				return i, at
			}
		}
	}
	for i, f := range r.files {
		if r.From != 0 && f.start>>offsetBits == r.From>>offsetBits {
			return i, min(int64(r.From)&(1<<offsetBits-1), f.size)
		}
	}
	if r.Back && r.From == 0 {
		return last, r.files[last].size
	}
	return 0, 0 // the file has been deleted
}

// forward reads entries from a place on.
func (r *search) forward(file int, offset int64) (Part, error) {
	out := Part{Begin: r.files[file].start + Position(offset)}
	out.End = out.Begin
	searched := 0
	for ; file < len(r.files); file, offset = file+1, 0 {
		f := r.files[file]
		in := bufio.NewReaderSize(io.NewSectionReader(f, offset, f.size-offset), 64<<10)
		out.End = f.start + Position(offset)
		ours := false
		for {
			line, err := in.ReadBytes('\n')
			if errors.Is(err, io.EOF) {
				break
			}
			if err != nil {
				return out, err
			}
			job, rest, begins := head(asText(line, r.prefix != ""))
			if begins {
				if len(out.Entries) > r.Limit || searched >= maxLogPart {
					out.More = true
					break
				}
				ours = string(job) == r.prefix
			}
			begin := out.End
			searched += len(line)
			out.End += Position(len(line))
			switch {
			case begins && ours:
				r.drop(&out)
				out.Entries = append(out.Entries, entryOf(rest, begin, out.End))
			case ours && len(out.Entries) > 0:
				e := &out.Entries[len(out.Entries)-1]
				e.Message = e.Message + "\n" + strings.TrimSuffix(string(line), "\n")
				e.End = out.End
			}
		}
		if out.More {
			break
		}
	}
	r.drop(&out)
	if len(out.Entries) > r.Limit {
		out.Entries, out.More = out.Entries[:r.Limit], true
		out.End = out.Entries[r.Limit-1].End
	}
	return out, nil
}

// drop removes the newest entry, which is complete now, if it does not match.
func (r *search) drop(out *Part) {
	if n := len(out.Entries); n > 0 && !r.matches(&out.Entries[n-1]) {
		out.Entries = out.Entries[:n-1]
	}
}

func (r *search) matches(e *Entry) bool {
	var level slog.Level
	if level.UnmarshalText([]byte(e.Level)) == nil && level < r.Level {
		return false
	}
	return r.Match == nil || r.Match(r.shown(e.Message)) || (e.Source != "" && r.Match(e.Source))
}

// shown returns the version of an entry's text that the search is for.
func (s Search) shown(text string) string {
	full, public := versions(text)
	if s.WithoutRows {
		return public
	}
	return full
}

// block is how much is read at once when searching backwards.
const block = 256 << 10

// back reads the entries before a place.
func (r *search) back(file int, offset int64) (Part, error) {
	out := Part{End: r.files[file].start + Position(offset)}
	searched := int64(0)
	out.Begin = out.End
	for {
		f := r.files[file]
		if offset == 0 {
			if file == 0 {
				break
			}
			file--
			offset = r.files[file].size
			continue
		}
		size := int64(block)
		var entries []Entry
		var begins int64
		for { // until the block has the beginning of an entry
			from := max(0, offset-size)
			text := make([]byte, offset-from)
			if _, err := f.ReadAt(text, from); err != nil && !errors.Is(err, io.EOF) {
				return out, err
			}
			if entries, begins = r.in(text, f.start, from); begins < offset || from == 0 {
				break
			}
			size *= 2
		}
		slices.Reverse(entries)
		searched += offset - begins
		offset = begins
		out.Begin = f.start + Position(offset)
		for _, e := range entries {
			if len(out.Entries) == r.Limit {
				out.Begin, out.More = out.Entries[r.Limit-1].Begin, true
				break
			}
			out.Entries = append(out.Entries, e)
		}
		if out.More || (searched >= maxLogPart && (offset > 0 || file > 0)) {
			out.More = true
			break
		}
	}
	slices.Reverse(out.Entries)
	return out, nil
}

// in returns the matching entries that begin in a part of a file, and the offset at which the first entry begins: the end of
// the part if none does.
func (r *search) in(text []byte, start Position, from int64) (out []Entry, first int64) {
	first = from + int64(len(text))
	at := from
	ours := false
	begun := false
	if from > 0 { // the first line may be a part of one
		i := bytes.IndexByte(text, '\n') + 1
		if i == 0 {
			return nil, first
		}
		text, at = text[i:], at+int64(i)
	}
	last := func() {
		if n := len(out); ours && n > 0 && !r.matches(&out[n-1]) {
			out = out[:n-1]
		}
	}
	for len(text) > 0 {
		i := bytes.IndexByte(text, '\n') + 1
		if i == 0 {
			break // an entry that is being written
		}
		line := text[:i]
		end := at + int64(i)
		job, rest, begins := head(asText(line, r.prefix != ""))
		switch {
		case begins:
			last()
			if !begun {
				first, begun = at, true
			}
			ours = string(job) == r.prefix
			if ours {
				out = append(out, entryOf(rest, start+Position(at), start+Position(end)))
			}
		case ours:
			e := &out[len(out)-1]
			e.Message = e.Message + "\n" + strings.TrimSuffix(string(line), "\n")
			e.End = start + Position(end)
		}
		text, at = text[i:], end
	}
	last()
	if !begun && from == 0 {
		first = 0
	}
	return out, first
}
