package mysqlcdc

import (
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/go-mysql-org/go-mysql/mysql"
	"github.com/go-mysql-org/go-mysql/serialization"
	"github.com/google/uuid"
)

// taggedSet is a set of MySQL's transactions, by the tag of their GTIDs (MySQL 8.3 and newer), which go-mysql's sets do not have. Most have the tag "".
type taggedSet map[string]*mysql.MysqlGTIDSet

// taggedFormat marks an encoded set with tags, in the first and the last byte of its count.
const taggedFormat = 1<<56 | 1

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
			s.of(tag).AddSet(mysql.NewUUIDSet(server, mysql.Interval{Start: int64(c.uint(8)), Stop: int64(c.uint(8))}))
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

// taggedGTID returns the GTID of an event that begins a transaction with a tag.
func taggedGTID(body []byte) (string, error) {
	server := &serialization.FieldIntFixed{Length: 16}
	number := &serialization.FieldIntVar{}
	tag := &serialization.FieldString{}
	m := serialization.Message{Format: serialization.Format{Fields: []serialization.Field{{Type: &serialization.FieldIntFixed{Length: 1}}, {Type: server}, {Type: number}, {Type: tag}}}}
	if len(body) < 3 {
		return "", errShort
	}
	if err := serialization.Unmarshal(body, &m); err != nil || len(server.Value) != 16 || tag.Value == "" {
		return "", errors.Join(errors.New("a tagged GTID cannot be read"), err)
	}
	return fmt.Sprintf("%s:%s:%d", uuid.UUID(server.Value), tag.Value, number.Value), nil
}
