package mongodbcdc

import (
	"fmt"
	"strconv"
	"strings"

	"go.mongodb.org/mongo-driver/v2/bson"

	"seikan/engine/connector/framework/cdc"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
)

// position is a place in the change stream. A stream is opened at the cluster time of its token, and events up to the token are dropped.
// The server would resume from the token itself only with the same collections.
type position struct {
	token    string // a resume token in hexadecimal; tokens sort like their events
	time     uint64 // the cluster time with which it begins
	complete bool   // all events of that time have been read
}

const (
	tokenStart   = "82" // the type of a timestamp
	completeMark = "+"
)

// after returns the position that follows all events of a cluster time.
func after(at bson.Timestamp) position {
	time := uint64(at.T)<<32 | uint64(at.I)
	return position{fmt.Sprintf("%s%016XFF", tokenStart, time), time, true}
}

func parsePosition(at cdc.Offset) (p position, err error) {
	p.token, p.complete = strings.CutSuffix(string(at), completeMark)
	if rest, ok := strings.CutPrefix(p.token, tokenStart); ok && len(rest) > 16 {
		if p.time, err = strconv.ParseUint(rest[:16], 16, 64); err == nil {
			return p, nil
		}
	}
	return position{}, retry.Permanent(advice.Errorf("the resume token %.40q does not have the format of MongoDB 4.2 and later",
		advice.Value(p.token)))
}

func positionOf(token bson.Raw) (position, error) {
	data, _ := token.Lookup("_data").StringValueOK()
	return parsePosition(cdc.Offset(data))
}

func (p position) offset() cdc.Offset {
	if p.complete {
		return cdc.Offset(p.token + completeMark)
	}
	return cdc.Offset(p.token)
}

func (p position) clusterTime() *bson.Timestamp {
	return &bson.Timestamp{T: uint32(p.time >> 32), I: uint32(p.time)}
}
