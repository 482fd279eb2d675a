package mysqlcdc

import (
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"math/bits"
	"slices"
	"strings"

	"github.com/go-mysql-org/go-mysql/mysql"
	"github.com/google/uuid"

	"seikan/engine/foundation/lazyregexp"
)

// taggedSet is a set of MySQL's transactions, by the tag of their GTIDs (MySQL 8.3 and newer), which go-mysql's sets do not have. Most have the tag "".
type taggedSet map[string]*mysql.MysqlGTIDSet

// taggedFormat marks an encoded set with tags, in the first and the last byte of its count.
const taggedFormat = 1<<56 | 1

var validTag = lazyregexp.New(`^[a-z_][a-z0-9_]*$`)

func (s taggedSet) of(tag string) *mysql.MysqlGTIDSet {
	if s[tag] == nil {
		s[tag] = &mysql.MysqlGTIDSet{Sets: map[string]*mysql.UUIDSet{}}
	}
	return s[tag]
}

// Update adds transactions, such as UUID:1-5:tag:7,UUID:1.
func (s taggedSet) Update(text string) error {
	for one := range strings.SplitSeq(text, ",") {
		server, rest, _ := strings.Cut(one, ":")
		tag := ""
		for part := range strings.SplitSeq(rest, ":") {
			if part != "" && (part[0] < '0' || part[0] > '9') {
				tag = strings.ToLower(part)
				continue
			}
			some, err := mysql.ParseUUIDSet(server + ":" + part)
			if err != nil {
				return err
			}
			s.of(tag).AddSet(some)
		}
	}
	return nil
}

func (s taggedSet) String() string {
	if len(s) == 1 && s[""] != nil {
		return s[""].String()
	}
	var parts []string
	for tag, set := range s {
		for _, some := range set.Sets {
			parts = append(parts, strings.Replace(some.String(), ":", strings.TrimSuffix(":"+tag, ":")+":", 1))
		}
	}
	slices.Sort(parts)
	return strings.Join(parts, ",")
}

// Encode returns the set for a request of the log. Servers before 8.3 understand it if it has no tags.
func (s taggedSet) Encode() []byte {
	if len(s) == 1 && s[""] != nil {
		return s[""].Encode()
	}
	out, n := make([]byte, 8), uint64(0)
	for _, tag := range slices.Sorted(maps.Keys(s)) {
		for _, some := range s[tag].Sets {
			b := some.Encode()
			out = slices.Concat(out, b[:16], []byte{byte(len(tag) << 1)}, []byte(tag), b[16:])
			n = n + 1
		}
	}
	binary.LittleEndian.PutUint64(out, n<<8|taggedFormat)
	return out
}

// decodeTaggedSet is the reverse of Encode. It returns nil for invalid bytes.
func decodeTaggedSet(b []byte) gtidSet {
	c, s := cursor{b: b}, taggedSet{}
	n := c.uint(8)
	tagged := n&taggedFormat == taggedFormat
	if tagged {
		n = n &^ taggedFormat >> 8
	}
	for ; n > 0 && !c.bad; n-- {
		var server uuid.UUID
		copy(server[:], c.take(16))
		tag := ""
		if tagged {
			tag = string(c.take(int(c.uint(1) >> 1)))
		}
		for intervals := c.uint(8); intervals > 0 && !c.bad; intervals-- {
			numbers := mysql.Interval{Start: int64(c.uint(8)), Stop: int64(c.uint(8))}
			if numbers.Start < 1 || numbers.Stop <= numbers.Start || (tag != "" && !validTag.MatchString(tag)) {
				return nil
			}
			s.of(tag).AddSet(mysql.NewUUIDSet(server, numbers))
		}
	}
	if c.bad {
		return nil
	}
	return s
}

func (s taggedSet) Contain(other gtidSet) bool {
	o, ok := other.(taggedSet)
	for tag, set := range o {
		ok = ok && s[tag] != nil && s[tag].Contain(set)
	}
	return ok
}

func (s taggedSet) Equal(other gtidSet) bool { return s.Contain(other) && other.Contain(s) }
func (s taggedSet) IsEmpty() bool            { return len(s) == 0 }

func (s taggedSet) Clone() gtidSet {
	out := taggedSet{}
	for tag, set := range s {
		out[tag] = set.Clone().(*mysql.MysqlGTIDSet)
	}
	return out
}

// taggedGTID returns the GTID of an event that begins a transaction with a tag. go-mysql's reader gets numbers from 2^55 on wrong.
func taggedGTID(body []byte) (string, error) {
	c := cursor{b: body}
	for range 3 { // the version, the size, and the last field that a reader must know
		c.serialized()
	}
	field := func(id uint64) uint64 {
		if c.serialized() != id {
			c.bad = true
		}
		return c.serialized()
	}
	field(0) // flags
	server := uuid.UUID{byte(field(1))}
	for i := 1; i < len(server); i++ {
		server[i] = byte(c.serialized())
	}
	number := field(2) >> 1 // the lowest bit is the sign
	tag := string(c.take(int(field(3))))
	if c.bad || !validTag.MatchString(tag) {
		return "", errors.New("a tagged GTID cannot be read")
	}
	return fmt.Sprintf("%s:%s:%d", server, tag, number), nil
}

// serialized reads a number of MySQL's serialization format, whose first byte ends with a one for each further byte.
func (c *cursor) serialized() uint64 {
	first := c.uint(1)
	more := bits.TrailingZeros64(^first)
	if more == 8 {
		return c.uint(8)
	}
	return (first | c.uint(more)<<8) >> (more + 1)
}
