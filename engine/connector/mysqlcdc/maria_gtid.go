package mysqlcdc

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/go-mysql-org/go-mysql/mysql"
)

// mariaSet has the last sequence number of each server in each domain of MariaDB, as gtid_binlog_state does. go-mysql's set keeps
// only one server of a domain, and so cannot tell whether a new primary has the last transactions of the old one.
type mariaSet map[mariaOrigin]uint64

type mariaOrigin struct{ domain, server uint32 }

// Update sets the numbers of some GTIDs, such as 0-1-5,0-2-9.
func (s mariaSet) Update(text string) error {
	for one := range strings.SplitSeq(text, ",") {
		gtid, err := mysql.ParseMariadbGTID(one)
		if err != nil {
			return err
		}
		if *gtid != (mysql.MariadbGTID{}) { // which stands for no transaction
			s[mariaOrigin{gtid.DomainID, gtid.ServerID}] = gtid.SequenceNumber
		}
	}
	return nil
}

// String returns the GTIDs in the order of their texts, as offsets store them.
func (s mariaSet) String() string {
	var gtids []string
	for origin, number := range s {
		gtids = append(gtids, fmt.Sprintf("%d-%d-%d", origin.domain, origin.server, number))
	}
	slices.Sort(gtids)
	return strings.Join(gtids, ",")
}

// Contain reports whether the set has reached each GTID of another one.
func (s mariaSet) Contain(other gtidSet) bool {
	wanted, ok := other.(mariaSet)
	for origin, number := range wanted {
		if reached, known := s[origin]; !known || reached < number {
			return false
		}
	}
	return ok
}

func (s mariaSet) Equal(other gtidSet) bool { return s.Contain(other) && other.Contain(s) }
func (s mariaSet) Encode() []byte           { return []byte(s.String()) }
func (s mariaSet) Clone() gtidSet           { return maps.Clone(s) }
func (s mariaSet) IsEmpty() bool            { return len(s) == 0 }

// lastOfEachDomain returns the GTIDs with the highest numbers of their domains.
func (s mariaSet) lastOfEachDomain() mariaSet {
	last := map[uint32]mariaOrigin{}
	for origin, number := range s {
		if other, ok := last[origin.domain]; !ok || number > s[other] {
			last[origin.domain] = origin
		}
	}
	out := mariaSet{}
	for _, origin := range last {
		out[origin] = s[origin]
	}
	return out
}
