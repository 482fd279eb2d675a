// Package archive reads the files of a zip or tar in any order, as those of a directory. Start at Read; Cache shares its results.
// The package never creates a file under a name from an archive, and never follows a link out of one.
package archive

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path"
	"slices"
	"strings"
	"unicode/utf8"

	"seikan/engine/format/compress"
	"seikan/engine/foundation/retry"
	"seikan/engine/plugin"
)

// Limits of one archive.
const (
	maxEntries = 1_000_000
	maxListing = 128 << 20 // bytes of the directory of a zip, or of the names in a tar
	maxName    = 4096
	maxSize    = 1 << 42 // of an entry of a zip, so that the sum of all sizes cannot overflow
)

// Entry is a file in an archive.
type Entry struct {
	// Name is valid UTF-8 and a clean relative path, whatever the archive says.
	Name string
	Size int64
	// Unreadable says why the content cannot be read, or is nil.
	Unreadable error

	offset int64      // of the content in a tar, or of the local header in a zip
	zip    *zipMember // nil in a tar
}

// Directory lists an archive. It is safe for concurrent use.
type Directory struct {
	Entries []Entry // sorted by name
	// Links are the names of symbolic links and special files, which are not among the Entries.
	Links []string
	// Repeated are the names that several files have. The last such file is among the Entries, as after unpacking.
	Repeated []string

	unpacked *os.File // the content of a compressed tar, or nil
	listed   int      // bytes of all names
}

// headSize is the number of bytes that tell the kind of a file.
const headSize = 512

func isTar(head []byte) bool { return len(head) > 262 && string(head[257:262]) == "ustar" }

func isZip(head []byte) bool {
	return bytes.HasPrefix(head, []byte("PK\x03\x04")) || bytes.HasPrefix(head, []byte("PK\x05\x06"))
}

// Named reports whether the name of a file says that it is an archive which Read supports.
func Named(name string) bool {
	name = strings.ToLower(name)
	suffix := path.Ext(name)
	if slices.Contains([]string{".zip", ".tar", ".tgz", ".tbz", ".tbz2", ".txz", ".tzst"}, suffix) {
		return true
	}
	return strings.HasSuffix(name, ".tar"+suffix) && !compress.CodecOf(name, nil).None()
}

// Is reports whether a file is an archive, by its name or else by its content. A document that is stored as a zip, such as a workbook,
// is none.
func Is(ctx context.Context, f plugin.File) (bool, error) {
	in, err := f.Open(ctx)
	if err != nil {
		return false, err
	}
	defer in.Close()
	stored := &storage{stream: in}
	head := readHead(stored)
	switch {
	case stored.err != nil:
		return false, stored.explain(f, nil)
	case isZip(head) && (compress.FormatOf(head) != "" || !Named(f.Name())):
		return isZipOfFiles(ctx, f)
	case Named(f.Name()), isTar(head):
		return true, nil
	}
	content, err := compress.CodecOf(f.Name(), head).NewReader(io.MultiReader(bytes.NewReader(head), stored))
	if err != nil { // whoever reads the file reports the damage
		return false, stored.err
	}
	defer content.Close()
	return isTar(readHead(content)), stored.err
}

// readHead returns the first bytes that can be read.
func readHead(r io.Reader) []byte {
	head := make([]byte, headSize)
	n, _ := io.ReadFull(r, head) // a storage remembers its error
	return head[:n]
}

// Read lists an archive. It unpacks a compressed tar into a temporary file, which Close frees.
func Read(ctx context.Context, f plugin.File) (*Directory, error) {
	at, err := f.OpenAt(ctx)
	if err != nil {
		return nil, err
	}
	defer at.Close()
	stored := &storage{at: at}
	content := io.NewSectionReader(stored, 0, f.Size())
	head := readHead(io.NewSectionReader(stored, 0, f.Size()))
	codec := compress.CodecOf(f.Name(), head)
	d := &Directory{}
	switch {
	case isTar(head):
		err = d.readTar(ctx, content)
	case isZip(head), codec.None() && strings.EqualFold(path.Ext(f.Name()), ".zip"):
		err = d.readZip(stored, f.Size())
	case codec.None():
		err = d.readTar(ctx, content)
	default:
		err = d.readCompressedTar(ctx, content, codec)
	}
	if err != nil || stored.err != nil {
		return nil, errors.Join(stored.explain(f, err), d.Close())
	}
	d.sort()
	return d, nil
}

// Close frees the temporary file. No entry may be read afterwards.
func (d *Directory) Close() error {
	if d.unpacked == nil {
		return nil
	}
	return d.unpacked.Close()
}

// count checks the limits before a file or a link is added.
func (d *Directory) count(name string) error {
	d.listed += len(name)
	switch {
	case len(name) > maxName:
		return refusal{fmt.Errorf("the name %.50q is longer than %d bytes", name, maxName)}
	case len(d.Entries)+len(d.Links) >= maxEntries, d.listed > maxListing:
		return errTooMany
	}
	return nil
}

var errTooMany = refusal{fmt.Errorf("it has more than %d entries, or %d MiB of names", maxEntries, maxListing>>20)}

// sort sorts the entries, and keeps the last one of each name.
func (d *Directory) sort() {
	slices.SortStableFunc(d.Entries, func(a, b Entry) int { return strings.Compare(a.Name, b.Name) })
	kept := d.Entries[:0]
	for i, e := range d.Entries {
		if i+1 < len(d.Entries) && d.Entries[i+1].Name == e.Name {
			d.Repeated = append(d.Repeated, e.Name)
			continue
		}
		kept = append(kept, e)
	}
	d.Entries, d.Repeated = kept, slices.Compact(d.Repeated)
}

// Find returns the entry with a name.
func (d *Directory) Find(name string) (Entry, bool) {
	i, found := slices.BinarySearchFunc(d.Entries, name, func(e Entry, name string) int { return strings.Compare(e.Name, name) })
	if !found {
		return Entry{}, false
	}
	return d.Entries[i], true
}

// cleanName returns the name of an entry. An archive does not say which encoding other names than those in UTF-8 have, so their bytes
// are shown as \xD6.
func cleanName(name string) string {
	if !utf8.ValidString(name) {
		var escaped []byte
		for _, c := range []byte(name) {
			if c < utf8.RuneSelf {
				escaped = append(escaped, c)
			} else {
				escaped = fmt.Appendf(escaped, `\x%02X`, c)
			}
		}
		name = string(escaped)
	}
	if name = path.Clean("/" + name)[1:]; name == "" {
		return "unnamed"
	}
	return name
}

// Open reads an entry of the archive f from its start.
func (d *Directory) Open(ctx context.Context, f plugin.File, e Entry) (io.ReadCloser, error) {
	switch {
	case e.Unreadable != nil:
		return nil, e.Unreadable
	case e.zip != nil:
		return openZipEntry(ctx, f, e)
	}
	return d.openTarEntry(ctx, f, e)
}

// OpenAt gives random access to an entry of the archive f. Of a zip, it unpacks the formats that need such access into a temporary
// file, and returns plugin.ErrNotSeekable for other entries.
func (d *Directory) OpenAt(ctx context.Context, f plugin.File, e Entry) (plugin.ReaderAtCloser, error) {
	if e.Unreadable == nil && e.zip == nil {
		return d.openTarEntry(ctx, f, e)
	}
	in, err := d.Open(ctx, f, e)
	if err != nil {
		return nil, err
	}
	defer in.Close()
	content := &storage{stream: in}
	head := readHead(content)
	if content.err != nil {
		return nil, content.err
	}
	if compress.FormatOf(head) == "" && !isZip(head) {
		return nil, plugin.ErrNotSeekable
	}
	unpacked, _, err := unpack(ctx, io.MultiReader(bytes.NewReader(head), in), e.zip.packed)
	if _, refused := errors.AsType[refusal](err); refused {
		return nil, retry.Permanent(fmt.Errorf("%w; unpack the archive first", err))
	}
	if err != nil {
		return nil, err
	}
	return unpacked, nil
}
