package mysqlcdc

import (
	"errors"
	"fmt"
	"math/bits"

	"github.com/go-mysql-org/go-mysql/mysql"
	"github.com/google/uuid"

	"seikan/engine/foundation/lazyregexp"
)

// taggedFormat marks an encoded set with tags (MySQL 8.3 and newer), in the first and the last byte of its count.
const taggedFormat = 1<<56 | 1

var validTag = lazyregexp.New(`^[a-z_][a-z0-9_]{0,31}$`)

// decodeMySQLSet returns the set in an event, or nil for invalid bytes. go-mysql's decoder accepts any intervals and tags.
func decodeMySQLSet(b []byte) gtidSet {
	c := cursor{b: b}
	s := mysql.NewMysqlGTIDSet()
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
			if s[server] == nil {
				s[server] = map[mysql.Tag]mysql.IntervalSlice{}
			}
			key := mysql.NewTag(tag)
			s[server][key] = append(s[server][key], numbers).Normalize()
		}
	}
	if c.bad {
		return nil
	}
	return &s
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
