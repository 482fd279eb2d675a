package mysqlcdc

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"seikan/engine/connector/framework/cdc"
)

// The events of these tests are made up, because a healthy server does not send them, or only after gigabytes.

// drain returns the events of a log that ends, other than the limits of transactions.
func drain(l *log) (events []string, _ error) {
	for {
		switch e, err := l.Next(canceled(), time.Hour); {
		case errors.Is(err, io.EOF):
			return events, nil
		case err != nil:
			return events, err
		case e.Kind == cdc.Broken:
			return events, e.Err
		case e.Kind != cdc.Begin && e.Kind != cdc.Commit:
			events = append(events, fmt.Sprint(l.tables[e.Table].schema.Path.Table, " ", e.Effect))
		}
	}
}

func queryPacket(text string) []byte {
	return packetOf(queryEvent, 0, "\x00\x00\x00\x00\x00\x00\x00\x00\x04\x00\x00\x00\x00shop\x00"+text)
}

const oneInt = "\x01\x03\x00\x00" // in a table map

func TestWhatIsNotUnderstoodIsAnError(t *testing.T) {
	ignorable := packetOf(99, 0, "")
	ignorable[18] = 0x80
	mapped := mapPacket("u", oneInt)
	for i, c := range []struct {
		want    string
		packets [][]byte
	}{
		{"", [][]byte{ignorable, packetOf(3, 0, ""), insertPacket(0, "")}},
		{"unknown type 99", [][]byte{packetOf(99, 0, "")}},
		{"an INCIDENT event", [][]byte{packetOf(26, 0, "")}},
		{"without the name of their table", [][]byte{mapped, packetOf(xidEvent, 0, ""), insertPacket(1, "\x001234")}},
		{"has 2 columns", [][]byte{mapped, insertPacket(2, "\x001234")}},
		{"shorter than expected", [][]byte{mapped, insertPacket(1, "\x00123")}},
		{"shorter than expected", [][]byte{mapped, packetOf(writeRowsV1, 0, "\x07")}},
		{"shorter than expected", [][]byte{mapped, packetOf(mariaWriteRowsV1, 0, tableID+"\x01\x01\x84\x3f\xff\xff\xff\x78\x9c")}},
		{"shorter than expected", [][]byte{packetOf(tableMapEvent, 0, tableID)}},
		{"shorter than expected", [][]byte{packetOf(queryEvent, 0, "")}},
		{"shorter than expected", [][]byte{mapPacket("u", oneInt+"\x01\x05")}},
		{"shorter than expected", [][]byte{mapPacket("u", oneInt+"\x04\x02\x05a")}},
		{"names 2 of the 1 columns", [][]byte{mapPacket("u", oneInt+"\x04\x04\x01a\x01b")}},
		{"impossible size", [][]byte{mapPacket("u", "\x01\xf6\x02\x01\x02\x00")}},
		{"impossible size", [][]byte{mapPacket("u", "\x01\x12\x01\x07\x00")}},
		{"type 99 of the binary log", [][]byte{mapPacket("t", "\x02\x03\x63\x00\x00"), insertPacket(2, "\x0012345")}},
		{"on table shop.u that the job does not understand", [][]byte{queryPacket("SHUFFLE TABLE u")}},
		{"may have changed any table", [][]byte{queryPacket("SHUFFLE TABLE x")}},
		{"unknown compression type 7", [][]byte{packetOf(payloadEvent, 0, "\x02\x01\x07\x00")}},
		{"unexpected EOF", [][]byte{mapped[:1+headerSize]}},
		{"the server ended the log", [][]byte{eofPacket}},
		{"cannot send its binary log: why", [][]byte{errorPacket(1236, "why")}},
	} {
		_, err := drain(offline(t, false).logOf(twoTables(t), c.packets...))
		mentions(t, fmt.Sprint("case ", i), err, c.want)
	}
}

func TestEachRollbackUndoesTheRowsSinceItsSavepoint(t *testing.T) {
	write := [][]byte{mapPacket("u", oneInt), insertPacket(1, "")}
	for steps, undone := range map[string]bool{
		"SAVEPOINT a, write, SAVEPOINT b, ROLLBACK TO B, COMMIT":   false,
		"SAVEPOINT a, write, SAVEPOINT a, ROLLBACK TO a, COMMIT":   false,
		"SAVEPOINT a, write, SAVEPOINT b, ROLLBACK TO a, COMMIT":   true,
		"SAVEPOINT a, write, ROLLBACK TO a, ROLLBACK TO a, COMMIT": true,
		"write, COMMIT, BEGIN, ROLLBACK":                           false,
		"write, COMMIT, BEGIN, write, ROLLBACK":                    true,
		"write, SAVEPOINT a, write, ROLLBACK":                      true,
	} {
		packets := [][]byte{queryPacket("BEGIN")}
		for step := range strings.SplitSeq(steps, ", ") {
			if step == "write" {
				packets = append(packets, write...)
			} else {
				packets = append(packets, queryPacket(step))
			}
		}
		got, err := drain(offline(t, false).logOf(twoTables(t), packets...))
		check(t, err)
		same(t, steps, got, map[bool][]string{true: {fmt.Sprint("u ", cdc.Adds|cdc.Removes)}}[undone]...)
	}
}

func TestAPositionPassesFourGibibytes(t *testing.T) {
	l := &log{}
	for _, want := range []uint64{1<<32 - 1, 1<<32 + 5, 1<<32 + 5, 1<<32 + 9, 2<<32 + 8} {
		l.advanceTo(&event{end: uint32(want)})
		l.advanceTo(&event{})
		equal(t, "the position", l.at.pos, want)
	}
}

func TestHeartbeatsAreNoPositionsDuringASearchOrATransaction(t *testing.T) {
	beat := func(end uint32) []byte { return packetOf(heartbeatEvent, end, "") }
	l := offline(t, false).logOf(nil, beat(99), beat(100), queryPacket("BEGIN"), beat(500), packetOf(xidEvent, 200, ""))
	l.searchEnd = "binlog.000001:100  "
	for _, want := range []cdc.Offset{"binlog.000001:100 here ", "binlog.000001:200 here "} {
		e, err := l.Next(t.Context(), 0)
		check(t, err)
		equal(t, "the next position", e.Offset, want)
	}
}

func TestAnEventMayFillSeveralPackets(t *testing.T) {
	const full = 1<<24 - 1
	for _, rest := range []int{0, 1} {
		packet := packetOf(xidEvent, 0, "a"+strings.Repeat("b", full+rest-headerSize-3)+"c")
		all := eventsIn(framed(1, packet[:full], packet[full:], packetOf(xidEvent, 0, "next")))
		if len(all) != 2 || !bytes.Equal(all[0].body, packet[1+headerSize:]) || string(all[1].body) != "next" {
			t.Errorf("an event with %d bytes in its second packet, or the next event, is not read as it was sent", rest)
		}
	}
}

func TestLengthsHaveUpToNineBytes(t *testing.T) {
	for raw, want := range map[string]int{"\xfa": 250, "\xfc\x01\x02": 0x201, "\xfd\x01\x02\x03": 0x30201, "\xfe\x01\x02\x03\x04\x00\x00\x00\x00": 0x4030201} {
		c, in := cursor{b: []byte(raw + "x")}, strings.NewReader(raw+"x")
		inEvent := c.length()
		inStream, err := lengthFrom(in)
		check(t, err)
		equal(t, "both lengths, and the bytes after them", [4]int{inEvent, int(inStream), len(c.b), in.Len()}, [4]int{want, want, 1, 1})
	}
}

func TestStatusVariablesAreSkippedByTheirSizes(t *testing.T) {
	for _, before := range []string{"\x03abcd", "\x05\x03UTC", "\x07ab", "\x08ab", "\x09abcdefgh", "\x0aabcd", "\x0b\x01u\x02ho", "\x0c\xfe", "\x0dabc",
		"\x13a", "\x14a", "\x80abc"} {
		var q loggedQuery
		offline(t, false).readStatus(&q, cursor{b: []byte(before + "\x0c\x02a\x00b\x00\x82\x08")})
		equal(t, fmt.Sprintf("the variables after %q", before), fmt.Sprint(q.databases, q.unfinished), "[a b] true")
	}
	failed := queryPacket("ALTER TABLE t FORCE")[1+headerSize:]
	failed[9] = 1
	db := offline(t, false)
	q, err := db.queryOf(t.Context(), &event{body: failed}, false)
	check(t, err)
	mentions(t, "a statement with an error code", db.alterationOf(db.parse(q)).err, "a statement that failed")
}

func TestDamagedJSONIsAnError(t *testing.T) {
	doubling := strings.Repeat("\x02\x00\x00\x00\x02\x0a\x00\x02\x0a\x00", 20) + "\x00\x00\x00\x00"
	for _, raw := range []string{"\x04\x03", "\x0d", "\x05\x01", "\x0c\x02a", "\x0b\x00\x00\x00\x00\x00\x00\xf0\x7f", "\x02\x01\x00\x07\x00\x0c\x08\x00",
		"\x02\x01\x00\x07\x00\x02\x00\x00", "\x00\x01\x00\x0b\x00\x0b\x00\x01\x00\x04\x00\x00", "\x02" + doubling} {
		_, err := appendJSON(nil, slices.Clip([]byte(raw)))
		mentions(t, fmt.Sprintf("%q", raw), err, "cannot be read")
	}
	text, err := appendJSON(nil, []byte{})
	check(t, err)
	equal(t, "a value without bytes", string(text), "null")
}

func TestAJobIsWarnedOnceAfterHalfOfTheRetention(t *testing.T) {
	var out strings.Builder
	l := &log{db: &database{variables: map[string]string{"expire_logs_days": "1"}, log: slog.New(slog.NewTextHandler(&out, nil))}}
	for i, behind := range []time.Duration{11 * time.Hour, 13 * time.Hour, 14 * time.Hour} {
		l.begin(&event{time: time.Now().Add(-behind)})
		equal(t, fmt.Sprint("warnings at ", behind), strings.Count(out.String(), "far behind"), min(i, 1))
	}
}

func TestRowsAfterARollbackToASavepointCanStillBeUndone(t *testing.T) {
	l := offline(t, false).logOf(twoTables(t), queryPacket("XA START 'x'"), queryPacket("SAVEPOINT a"),
		mapPacket("u", oneInt), insertPacket(1, ""), queryPacket("ROLLBACK TO a"), mapPacket("u", oneInt), insertPacket(1, ""))
	_, err := drain(l)
	check(t, err)
	if got := l.undoable.written; len(got) != 1 {
		t.Errorf("an XA ROLLBACK would undo the tables %v, want the one that was written again", got)
	}
}
