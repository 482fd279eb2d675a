package file

import (
	"strconv"
	"strings"
	"time"
)

// delivery is the version of a file in the list of delivered data, or in a claim. Releases before 0.6.0 store only the size and the time.
type delivery struct {
	content
	modified int64   // nanoseconds since 1970
	object   Version // 0 for other files

	// The other fields say what the run reads. Without them, it reads a new file.
	unchanged bool    // nothing, because the targets have this content
	again     bool    // all rows, although the targets have those of another content
	from      int64   // the rows from this plugin.Range.From on, because the targets have those of base
	base      content // what the targets have of the file
	repeats   bool    // the targets may have some of the rows that are read
	withdrawn bool    // nothing after all, see withdraw.go
	completes bool    // the targets may have the row at from, cut off; this is not stored

	absent  bool // no content was delivered under this path
	partial bool // the targets may also have rows of a later content
}

// content identifies the bytes of a file.
type content struct {
	size   int64
	digest uint64 // 0 if it is not known
}

// The letters that begin the words of a delivery after its size and time.
const (
	objectWord     = 'o'
	digestWord     = 'd'
	unchangedWord  = 'u'
	againWord      = 'a'
	fromWord       = 'f'
	baseSizeWord   = 's'
	baseDigestWord = 'b'
	repeatsWord    = 'r'
	withdrawnWord  = 'w'
	absentWord     = 'n'
	partialWord    = 'p'
)

const wordBase = 36

// version returns the size and the time of a file, with which each delivery begins.
func version(f Info) string {
	return strconv.FormatInt(f.Size, 10) + " " + strconv.FormatInt(f.ModTime.UnixNano(), 10)
}

// deliveryOf returns what a listing tells of a file.
func deliveryOf(f Info) delivery {
	return delivery{content: content{size: f.Size}, modified: f.ModTime.UnixNano(), object: f.Version}
}

// info returns the file with a path as it is delivered.
func (d delivery) info(path string) Info {
	return Info{Path: path, Size: d.size, ModTime: time.Unix(0, d.modified), Version: d.object}
}

// String returns the stored form.
func (d delivery) String() string {
	text := []byte(version(d.info("")))
	add := func(word byte, n uint64) {
		if n != 0 {
			text = strconv.AppendUint(append(text, ' ', word), n, wordBase)
		}
	}
	add(objectWord, uint64(d.object))
	add(digestWord, d.digest)
	flag := func(word byte, isSet bool) {
		if isSet {
			add(word, 1)
		}
	}
	flag(unchangedWord, d.unchanged)
	flag(againWord, d.again)
	flag(repeatsWord, d.repeats)
	flag(withdrawnWord, d.withdrawn)
	flag(absentWord, d.absent)
	flag(partialWord, d.partial)
	add(fromWord, uint64(d.from))
	add(baseSizeWord, uint64(d.base.size))
	add(baseDigestWord, d.base.digest)
	return string(text)
}

// parseDelivery reads the stored form. The result for any other text, such as supersededVersion, differs from every file.
func parseDelivery(text string) delivery {
	unknown := delivery{content: content{size: -1}}
	size, rest, _ := strings.Cut(text, " ")
	modified, rest, _ := strings.Cut(rest, " ")
	var d delivery
	var err error
	if d.size, err = strconv.ParseInt(size, 10, 64); err != nil {
		return unknown
	}
	if d.modified, err = strconv.ParseInt(modified, 10, 64); err != nil {
		return unknown
	}
	for word := range strings.FieldsSeq(rest) {
		n, err := strconv.ParseUint(word[1:], wordBase, 64)
		if err != nil {
			return unknown
		}
		switch word[0] {
		case objectWord:
			d.object = Version(n)
		case digestWord:
			d.digest = n
		case unchangedWord:
			d.unchanged = true
		case againWord:
			d.again = true
		case repeatsWord:
			d.repeats = true
		case withdrawnWord:
			d.withdrawn = true
		case absentWord:
			d.absent = true
		case partialWord:
			d.partial = true
		case fromWord:
			d.from = int64(n)
		case baseSizeWord:
			d.base.size = int64(n)
		case baseDigestWord:
			d.base.digest = n
		default:
			return unknown
		}
	}
	return d
}

// hasSizeAndTime reports whether a file has those of the delivery.
func (d delivery) hasSizeAndTime(f Info) bool {
	return d.size == f.Size && d.modified == f.ModTime.UnixNano()
}

// matches reports whether a file is known to have the content of the delivery without reading it.
func (d delivery) matches(f Info) bool {
	if d.object != 0 && f.Version != 0 {
		return d.object == f.Version && d.size == f.Size
	}
	return d.hasSizeAndTime(f)
}

// readsLike reports whether two deliveries of a file add to the same rows in the targets.
func (d delivery) readsLike(other delivery) bool {
	return d.unchanged == other.unchanged && d.again == other.again && d.from == other.from && d.base == other.base
}
