package mysqlcdc

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/go-mysql-org/go-mysql/client"
	"github.com/go-mysql-org/go-mysql/mysql"
)

// player is a server that answers from a tape.
type player struct {
	t testing.TB
	// rewrite, if set, is called before each query, and returns the one to answer in its place.
	rewrite atomic.Pointer[func(query string) string]
	replica atomic.Uint32 // the ID in the newest request for the log

	mu      sync.Mutex
	tape    tape
	at      int
	live    *server      // nil unless the tape is being recorded
	session *client.Conn // of live, for all queries
}

var (
	greeting = []byte("\x0a8.4.0\x00\x00\x00\x00\x0012345678\x00\x0d\xa2\x2d\x02\x00\x0b\x00\x15" + strings.Repeat("\x00", 10) +
		"123456789012\x00mysql_native_password\x00")
	okPacket  = []byte{0, 0, 0, 2, 0, 0, 0}
	eofPacket = []byte{0xfe, 0, 0, 2, 0}
)

func errorPacket(code uint16, message string) []byte {
	return append(binary.LittleEndian.AppendUint16([]byte{0xff}, code), "#HY000"+message...)
}

// framed returns packets as they are sent.
func framed(sequence byte, packets ...[]byte) (out []byte) {
	for i, packet := range packets {
		out = binary.LittleEndian.AppendUint32(out, uint32(len(packet))|uint32(sequence+byte(i))<<24)
		out = append(out, packet...)
	}
	return out
}

// exec moves on to the state after a statement.
func (p *player) exec(statement string) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.live != nil {
		if _, err := p.live.db.Exec(statement); err != nil {
			return err
		}
		p.tape = append(p.tape, &serverState{After: statement, Answers: map[string][][]byte{}})
	}
	if p.at+1 == len(p.tape) || p.tape[p.at+1].After != statement {
		return errors.New("the tape does not have this statement; " + recordAgain)
	}
	p.at++
	return nil
}

// listen serves until the end of the test, and returns the address.
func (p *player) listen() string {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		p.t.Fatal(err)
	}
	p.t.Cleanup(func() { _ = listener.Close() })
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			go p.serve(conn)
		}
	}()
	return listener.Addr().String()
}

func (p *player) serve(conn net.Conn) {
	defer conn.Close()
	in := newDump(conn)
	in.conn.timeout = time.Hour
	var settings []string
	for reply := framed(0, greeting); ; {
		if _, err := conn.Write(reply); err != nil || in.header() != nil {
			return
		}
		command, err := io.ReadAll(in)
		switch {
		case err != nil, len(command) == 0:
			return
		case bytes.HasSuffix(reply, greeting): // any login is right
			reply = framed(2, okPacket)
		case command[0] == mysql.COM_QUIT:
			return
		case command[0] == mysql.COM_PING:
			reply = framed(1, okPacket)
		case bytes.Contains(bytes.ToLower(command), []byte("processlist")): // the query has a random part, and a session works without it
			reply = framed(1, errorPacket(mysql.ER_SPECIFIC_ACCESS_DENIED_ERROR, "denied"))
		case bytes.HasPrefix(command[1:], []byte("SET ")):
			settings = append(settings, string(command[1:]))
			reply = framed(1, okPacket)
		default:
			reply = framed(1, p.answer(command, settings)...)
		}
	}
}

// logRequest begins the keys of the answers that have events.
const logRequest = "the log: "

func (p *player) answer(command []byte, settings []string) [][]byte {
	key := string(command[1:])
	idAt, isLog := map[byte]int{mysql.COM_BINLOG_DUMP: 7, mysql.COM_BINLOG_DUMP_GTID: 3}[command[0]]
	if isLog {
		p.replica.Store(binary.LittleEndian.Uint32(command[idAt:]))
		key = fmt.Sprintf("%s%q %q %q", logRequest, command[:idAt], command[idAt+4:], settings)
	} else if rewrite := p.rewrite.Load(); rewrite != nil {
		key = (*rewrite)(key)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	answers := p.tape[p.at].Answers
	var err error
	switch {
	case p.live != nil && isLog:
		answers[key], err = p.liveEvents(command, settings)
	case p.live != nil:
		answers[key], err = p.liveResult(key)
	case answers[key] == nil:
		err = errors.New("the tape has no answer; " + recordAgain)
	}
	if err != nil {
		p.t.Errorf("%.400s: %v", key, err)
		return [][]byte{errorPacket(mysql.ER_PARSE_ERROR, err.Error())}
	}
	return answers[key]
}

func (p *player) connect(settings ...string) (*client.Conn, error) {
	conn, err := client.Connect(p.live.address, p.live.user, p.live.password, "")
	if err != nil {
		return nil, err
	}
	for _, setting := range settings {
		if _, err := conn.Execute(setting); err != nil {
			return nil, errors.Join(err, conn.Close())
		}
	}
	return conn, nil
}

func (p *player) liveResult(query string) ([][]byte, error) {
	result, err := p.session.Execute(query)
	if refusal, ok := errors.AsType[*mysql.MyError](err); ok {
		return [][]byte{errorPacket(refusal.Code, refusal.Message)}, nil
	}
	if err != nil || !result.HasResultset() {
		return [][]byte{okPacket}, err
	}
	packets := [][]byte{mysql.PutLengthEncodedInt(uint64(len(result.Fields)))}
	for _, field := range result.Fields {
		packets = append(packets, bytes.Clone(field.Dump()))
	}
	packets = append(packets, eofPacket)
	for _, row := range result.RowDatas {
		packets = append(packets, bytes.Clone(row))
	}
	return append(packets, eofPacket), nil
}

// liveEvents returns the events up to the heartbeat at the end of the log, or up to an error.
func (p *player) liveEvents(command []byte, settings []string) (packets [][]byte, _ error) {
	file, pos := p.live.position()
	conn, err := p.connect(append(slices.Clone(settings), "SET @master_heartbeat_period = 5000000, @source_heartbeat_period = 5000000")...)
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	conn.ResetSequence()
	if err := conn.WritePacket(append(make([]byte, 4), command...)); err != nil {
		return nil, err
	}
	for {
		packet, err := conn.ReadPacket()
		packets = append(packets, packet)
		if err != nil || packet[0] != 0 {
			return packets, err
		}
		if packet[5] == heartbeatEvent && bytes.Contains(packet, []byte(file)) && int64(binary.LittleEndian.Uint32(packet[14:])) >= pos {
			return packets, nil
		}
	}
}
