package mysqlcdc

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"github.com/go-mysql-org/go-mysql/mysql"

	"seikan/engine/connector/framework/cdc"
)

// offset is a place in the binary log, between two transactions. GTIDs name it on all servers, a file only on one.
type offset struct {
	file   string
	pos    uint64
	server string // that has the file
	gtids  string // all transactions before it; empty if not known
}

// text returns it as FILE:POS SERVER GTIDS.
func (o offset) text() cdc.Offset {
	return cdc.Offset(o.place() + " " + o.server + " " + o.gtids)
}

// place returns it for a message.
func (o offset) place() string { return o.file + ":" + strconv.FormatUint(o.pos, 10) }

func parseOffset(text cdc.Offset) (o offset, err error) {
	place, rest, _ := strings.Cut(string(text), " ")
	o.server, o.gtids, _ = strings.Cut(rest, " ")
	at := strings.LastIndexByte(place, ':')
	if at < 0 {
		return o, fmt.Errorf("%q is not a valid binary log position", text)
	}
	o.file = place[:at]
	o.pos, err = strconv.ParseUint(place[at+1:], 10, 64)
	return o, err
}

// compareFiles orders two places on one server. Numbers of files have six digits or more.
func (o offset) compareFiles(other offset) int {
	return cmp.Or(cmp.Compare(len(o.file), len(other.file)), cmp.Compare(o.file, other.file), cmp.Compare(o.pos, other.pos))
}

func (o offset) sameServer(other offset) bool {
	return o.server == other.server || o.server == "" || other.server == ""
}

// gtidSet is a set of transactions.
type gtidSet = mysql.GTIDSet

// parseGTIDs returns nil for an empty or invalid text. Files name the place then.
func parseGTIDs(text string, mariadb bool) gtidSet {
	var set gtidSet = &mysql.MysqlGTIDSet{}
	if mariadb {
		set = mariaSet{}
	}
	if text == "" || set.Update(text) != nil {
		return nil
	}
	return set
}

// resumePoint returns the GTIDs after which a server continues its log. MariaDB wants only the last one of each domain, while a job that
// has read past a failover knows one of each server.
func resumePoint(text string, mariadb bool) gtidSet {
	set := parseGTIDs(text, mariadb)
	if all, ok := set.(mariaSet); ok {
		return all.lastOfEachDomain()
	}
	return set
}

// previousGTIDs returns the transactions of all files before one, as its first events have them.
func previousGTIDs(e *event) gtidSet {
	if e.kind == previousGTIDsEvent {
		return decodeMySQLSet(e.body)
	}
	c := cursor{b: e.body}
	var texts []string
	for n := c.uint(4) & (1<<28 - 1); n > 0 && !c.bad; n-- {
		domain := c.uint(4)
		server := c.uint(4)
		number := c.uint(8)
		texts = append(texts, fmt.Sprintf("%d-%d-%d", domain, server, number))
	}
	if c.bad {
		return nil
	}
	return parseGTIDs(strings.Join(texts, ","), true)
}
