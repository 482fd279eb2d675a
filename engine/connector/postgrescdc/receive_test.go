package postgrescdc

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"seikan/engine/connector/framework/cdc"
	"seikan/engine/connector/framework/cdc/cdctest"
	"seikan/engine/foundation/retry"
	"seikan/engine/record"
)

// change returns a message about the first table.
func (s *scene) change(kind byte, rows string) []byte {
	return xlogData(slices.Concat([]byte{kind}, words(int32(s.receiver.tables[0].OID)), []byte(rows)))
}

func beginAt(commit, xid int32) []byte {
	return xlogData(append([]byte("B"), words(0, commit, 1, 2, xid)...))
}

func commitUpTo(end int32) []byte {
	return xlogData(append([]byte("C\x00"), words(0, end-1, 0, end, 0, 0)...))
}

// receiveAll returns the kinds and the places of the events that messages become.
func receiveAll(t *testing.T, r *receiver, messages ...[]byte) (out []string) {
	t.Helper()
	r.chunk.reset()
	for _, m := range messages {
		must(t, "receive a message", r.handleCopyData(m))
	}
	for _, e := range r.chunk.events {
		kinds := map[cdc.EventKind]string{cdc.Begin: "begin ", cdc.Commit: "commit ", cdc.Idle: "idle ", cdc.Columns: fmt.Sprint("table ", e.Table)}
		out = append(out, kinds[e.Kind]+string(e.Offset+e.Transaction.At))
	}
	return out
}

func TestKeepalivesAdvanceOnlyBetweenTransactions(t *testing.T) {
	r := plainScene(t).detached(&chunk{})
	got := receiveAll(t, r, beginAt(4, -2), keepalive(9, 1), commitUpTo(5), keepalive(4, 0), keepalive(5, 0), keepalive(6, 0), keepalive(6, 0))
	same(t, "events", got, "begin 0/4", "commit 0/5", "idle 0/6")
	equal(t, "the transaction", r.chunk.events[0].Transaction, "{4294967294  0/4 2000-01-01 01:11:34.967298 +0000 UTC}")
	equal(t, "where the server has asked for a status", r.s.askedAt.Load(), 9)
}

func TestADifferenceIsReportedWhereTheLogReachesTheCatalog(t *testing.T) {
	r := plainScene(t).detached(&chunk{})
	r.tables = slices.Repeat(r.tables, 5)
	for i, due := range []lsn{3, 7, 6, 8, 9} {
		r.tables[i].entry = nil
		r.tables[i].due = due
	}
	r.due = 3
	same(t, "before the place", receiveAll(t, r, keepalive(2, 0)), "idle 0/2")
	same(t, "a commit at the place", receiveAll(t, r, beginAt(2, 1), commitUpTo(3)), "begin 0/2", "commit 0/3", "table 0")
	same(t, "a keepalive beyond it", receiveAll(t, r, keepalive(8, 0)), "idle 0/6", "table 2", "idle 0/7", "table 1", "idle 0/8", "table 3")
	equal(t, "the place within a transaction", r.tables[0].Since, position{})
}

func TestALaterDifferenceDoesNotDelayAnEarlierOne(t *testing.T) {
	s := plainScene(t)
	s.locked(func() {
		s.staged = []stagedAnswer{{"pg_current_wal_insert_lsn", "9/0"}, {"pg_logical_emit_message", ""}}
	})
	r := s.receiver
	r.tables[0].entry, r.tables[0].dirty = nil, true
	r.due = 3
	must(t, "schedule", r.schedule())
	equal(t, "the first place, and that of the table", []lsn{r.due, r.tables[0].due}, "[0/3 9/0]")
}

func TestACatalogThatIsBehindTheLogIsNotCompared(t *testing.T) {
	t.Parallel()
	r := plainScene(t).receiver
	r.xid += 1000
	table := &r.tables[0]
	table.due = 1
	must(t, "wait for the transaction", r.refresh(0))
	equal(t, "the place of the earlier difference", table.due, "0/0")
	table.entry = nil
	must(t, "schedule", r.schedule())
	equal(t, "dirty, and due", fmt.Sprint(table.dirty, table.due), "true 0/0")
}

func TestAGapIsReportedAgainAfterAWhile(t *testing.T) {
	s := plainScene(t)
	check := func(what, want string) {
		must(t, "poll", s.receiver.query(0, 1))
		equal(t, "may remind, and compares again, "+what, fmt.Sprint(s.db.mayRemind(s.tables[0]), s.receiver.pending), want)
	}
	check("without a gap", "true false")
	s.db.reported.Store(s.tables[0].Table(), time.Now())
	check("after a report", "false false")
	s.db.reported.Store(s.tables[0].Table(), time.Now().Add(-61*time.Second))
	check("a minute later", "true true")
}

// otherTable describes a table public.t with the OID 7 and only the column id.
const otherTable = "R\x00\x00\x00\x07public\x00t\x00d\x00\x01\x01id\x00\x00\x00\x00\x17\xff\xff\xff\xff"

func TestChangesOfAReplacedTableDoNotReachItsSuccessor(t *testing.T) {
	s := plainScene(t)
	got := receiveAll(t, s.detached(&chunk{}), xlogData([]byte(otherTable)), s.change('I', "N\x00\x03nnn"))
	same(t, "events", got, "table 0")
}

func TestAFailedRowIsNotComputed(t *testing.T) {
	l := &layout{definition: definitionFrom("g"), computed: []computedColumn{{formula: &formula{}}}, formats: []int16{1}}
	c := &chunk{events: []cdc.Event{{After: [][]byte{nil}}}, uncomputed: []uncomputedChange{{layout: l}}}
	must(t, "compute without a query", plainScene(t).receiver.s.compute(c, map[int]error{0: errArray}))
}

func TestUnknownMessagesAreErrors(t *testing.T) {
	r := &receiver{chunk: &chunk{}}
	same(t, "events of harmless messages", receiveAll(t, r, xlogData([]byte("O")), xlogData([]byte("Y")), xlogData([]byte("M"))))
	for message, want := range map[string]string{
		"S":                                     "unknown kind 'S'",
		"I\x00\x00\x00\x07":                     "has not described",
		"T\x00\x00\x00\x01\x00\x00\x00\x00\x07": "has not described",
	} {
		err := r.handlePgoutput(input{rest: []byte(message)})
		cdctest.WantError(t, err, want)
		equal(t, want+" is permanent", retry.IsPermanent(err), true)
	}
}

func TestATruncatedMessageIsNeverAccepted(t *testing.T) {
	s := plainScene(t)
	truncate := xlogData(append([]byte("T\x00\x00\x00\x01\x00"), words(int32(s.receiver.tables[0].OID))...))
	reused := &chunk{}
	for _, m := range append(s.messages, loggedMessage{data: keepalive(9, 0)}, loggedMessage{data: truncate}) {
		for size := range len(m.data) {
			reused.reset()
			r := s.detached(reused)
			r.position.Commit = 1
			if r.handleCopyData(m.data[:size]) == nil && (len(reused.events) == 0 || reused.events[0].Kind != cdc.Broken) {
				t.Errorf("the first %d bytes of %q are accepted", size, m.data)
			}
		}
	}
}

func TestAMalformedRowBreaksItsTable(t *testing.T) {
	s := plainScene(t)
	for message, want := range map[string]string{
		"IN\x00\x02nnn":                 "a row of 2 columns in a table with 3",
		"IN\x00\x04nnnn":                "a row of 4 columns",
		"IN\x00\x03nnx":                 "unknown kind 'x'",
		"IN\x00\x03nnb\xff\xff\xff\xff": "truncated",
		"IK\x00\x03nnn\x00\x03nnn":      "unexpected kind 'K'",
		"UK\x00\x03nnnO\x00\x03nnn":     "unexpected kind 'O'",
		"DN\x00\x03nnn":                 "unexpected kind 'N'",
		"DX\x00\x03nnn":                 "unexpected kind 'X'",
		"DO\x00\x03nnu":                 "an old row lacks a large value",
	} {
		r := s.detached(&chunk{})
		receiveAll(t, r, beginAt(1, 1), s.change(message[0], message[1:]))
		cdctest.WantError(t, r.chunk.events[1].Err, want)
	}
}

func TestAMalformedArrayIsAnError(t *testing.T) {
	for what, array := range map[string][]byte{
		"seven dimensions":   slices.Concat(words(7, 0, textOID), slices.Repeat(words(1, 1), 7), words(-1)),
		"an empty dimension": words(1, 0, textOID, 0, 1),
		"too high a bound":   words(1, 0, textOID, 2, 1<<31-1, -1, -1),
		"too few elements":   words(1, 0, textOID, 2, 1, -1),
		"too many elements":  words(1, 0, textOID, 1, 1, -1, -1),
		"a negative size":    words(1, 0, textOID, 1, 1, -2),
	} {
		_, err := arrayText(array)
		equal(t, "the error for "+what, err, errArray)
	}
}

func TestValuesAreNamedInPositionsAndReports(t *testing.T) {
	for _, c := range []struct {
		oid       uint32
		kind      record.Kind
		value     []byte
		key, text string
	}{
		{textOID, record.String, nil, "<nil>", "null"},
		{textOID, record.String, []byte{}, "", `""`},
		{textOID, record.String, []byte(`a"`), `a"`, `"a\""`},
		{2950, record.String, []byte{1, 255}, "[1 255]", "x'01ff'"},
		{21, record.SmallInt, []byte{255, 254}, "[255 254]", "-2"},
		{23, record.Int, words(-3), "[255 255 255 253]", "-3"},
		{20, record.BigInt, words(-1, 0), "[255 255 255 255 0 0 0 0]", "-4294967296"},
		{26, record.BigInt, words(1), "[0 0 0 1]", "x'00000001'"},
	} {
		d := decoderOf(c.oid, record.Column{Type: record.Of(c.kind)})
		equal(t, "the key of "+c.text, d.Key(0, c.value), c.key)
		equal(t, "the text", d.Text(0, c.value), c.text)
	}
	numerals := decoderOf(1700, record.Column{Type: record.Of(record.String)})
	numerals.schema.Columns[0].Numeral = &record.Numeral{Places: 2}
	equal(t, "the text of a numeral", numerals.Text(0, words(2<<16, 0x4000<<16+1, 7<<16+5000)), "-7.5")
}

func TestOffsetsAreComparedAsNumbers(t *testing.T) {
	for text, want := range map[cdc.Offset]lsn{"0/0": 0, "16/B374D848": 0x16B374D848, "1/A": 1<<32 + 10, "FFFFFFFF/FFFFFFFF": 1<<64 - 1} {
		got, err := parseLSN(text)
		must(t, "parse an LSN", err)
		equal(t, "the number", uint64(got), uint64(want))
		equal(t, "the text", want.offset(), text)
	}
	db := &database{}
	for _, wrong := range []cdc.Offset{"", "1", "1/", "/1", "1/G", "-1/0", "100000000/0", "0/100000000", "1/2/3"} {
		_, err := parseLSN(wrong)
		equal(t, string(wrong)+" is refused", retry.IsPermanent(err), true)
		equal(t, string(wrong)+" reaches or is reached", db.Reached(wrong, "0/0") || db.Reached("9/0", wrong), false)
	}
	ordered := []cdc.Offset{"0/F", "0/10", "0/FFFFFFFF", "1/0", "A/0", "10/0", "80000000/0"}
	for i, at := range ordered {
		for j, end := range ordered {
			equal(t, string(at+" has reached "+end), db.Reached(at, end), i >= j)
		}
	}
}

func TestASnapshotSeesTheTransactionsThatHadEnded(t *testing.T) {
	db := &database{}
	for snapshot, want := range map[string]map[uint64]bool{
		"10:10:":      {9: true, 10: false, 11: false},
		"10:20:10,14": {9: true, 10: false, 11: true, 14: false, 19: true, 20: false},
		"4294967290:4294967302:4294967290,4294967300": {4294967289: true, 4294967290: false, 4294967295: true, 3: true, 4: false, 5: true, 6: false},
		"8589934590:8589934590:":                      {4294967293: true, 4294967294: false, 3: false},
	} {
		sees, err := db.Contains(snapshot)
		must(t, "parse a snapshot", err)
		for xid, visible := range want {
			equal(t, fmt.Sprint(snapshot, " sees ", xid), sees(&cdc.Transaction{Number: xid}), visible)
		}
	}
	for _, wrong := range []string{"", "1:2", "1:2:3:4", "x:2:", "1:x:", "1:5:2,x"} {
		_, err := db.Contains(wrong)
		equal(t, wrong+" is refused", retry.IsPermanent(err), true)
	}
}
