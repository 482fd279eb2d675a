package replaytest

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"io"
	"slices"
)

// mysqlProtocol tells the kinds of answers apart by their shapes. A wrong guess only makes a recording harder to read.
type mysqlProtocol struct {
	sequence  byte // of the last packet
	commanded bool // the client has sent a command, so its login is over

	greeted, admitted bool // by the server
}

const (
	mysqlHeader = 4
	columnTail  = 13 // the bytes that follow the names of a column
	nullValue   = 0xfb
	longValue   = 0xfc // two bytes of length follow
)

var mysqlCommands = map[byte]string{0x03: "query", 0x0e: "ping", 0x16: "prepare", 0x17: "execute", 0x19: "close"}

func readMySQL(in *bufio.Reader) (raw, body []byte, err error) {
	header, err := in.Peek(mysqlHeader)
	if err != nil {
		return nil, nil, err
	}
	raw = make([]byte, mysqlHeader+binary.LittleEndian.Uint32(header)&0xffffff)
	_, err = io.ReadFull(in, raw)
	return raw, raw[mysqlHeader:], err
}

func (p *mysqlProtocol) readRequest(in *bufio.Reader) ([]byte, string, error) {
	const quit = "\x01"
	raw, body, err := readMySQL(in)
	if err != nil {
		return nil, "", err
	}
	p.sequence = raw[3]
	isCommand := p.sequence == 0 && len(body) > 0
	p.commanded = p.commanded || isCommand
	switch {
	case !p.commanded && p.sequence == 1:
		return raw, fmt.Sprintf("login with capabilities %.4x", body), nil
	case !p.commanded, isCommand && string(body) == quit:
		return raw, "", nil
	case isCommand && mysqlCommands[body[0]] != "":
		return raw, joinWords(mysqlCommands[body[0]], body[1:]), nil
	}
	return raw, joinWords("data", body), nil
}

func (p *mysqlProtocol) readAnswer(in *bufio.Reader) ([]byte, string, error) {
	const ok, refused = 0x00, 0xff
	raw, body, err := readMySQL(in)
	if err != nil {
		return nil, "", err
	}
	if !p.greeted {
		p.greeted = true
		return raw, joinWords("greeting", body), nil
	}
	p.admitted = p.admitted || body[0] == ok || body[0] == refused
	if !p.admitted {
		return raw, "", nil
	}
	tail := max(len(body)-columnTail, 0)
	if names := splitValues(body[:tail]); len(names) == 6 && string(names[0]) == "def" {
		return raw, joinWords("column", fmt.Appendf(nil, "%.30s", names[4]), hex.AppendEncode(nil, bytes.TrimRight(body[tail:], "\x00"))), nil
	}
	isStatus := body[0] == ok && len(body) <= 12
	if values := splitValues(body); values != nil && !isStatus {
		return raw, joinWords("row", values...), nil
	}
	if len(body) <= 12 {
		return raw, hex.EncodeToString(body), nil
	}
	return raw, joinWords("packet", body), nil
}

// splitValues returns nil unless a packet consists of values with their lengths.
func splitValues(body []byte) (values [][]byte) {
	for len(body) > 0 {
		start, size := 1, int(body[0])
		switch {
		case size == nullValue:
			values, body = append(values, nil), body[1:]
			continue
		case size == longValue && len(body) > 2:
			start, size = 3, int(binary.LittleEndian.Uint16(body[1:]))
		case size > longValue:
			return nil
		}
		if start+size > len(body) {
			return nil
		}
		values, body = append(values, body[start:start+size]), body[start+size:]
	}
	return values
}

func joinValues(words ...string) (body []byte) {
	for _, word := range words {
		value := valueOf(word)
		switch {
		case value == nil:
			body = append(body, nullValue)
		case len(value) < nullValue:
			body = append(body, byte(len(value)))
		default:
			body = binary.LittleEndian.AppendUint16(append(body, longValue), uint16(len(value)))
		}
		body = append(body, value...)
	}
	return body
}

func (p *mysqlProtocol) encodeAnswer(words []string) (_ []byte, err error) {
	var body []byte
	p.sequence++
	switch words[0] {
	case "greeting":
		p.sequence, body = 0, valueOf(words[1])
	case "packet":
		body = valueOf(words[1])
	case "row":
		body = joinValues(words[1:]...)
	case "column":
		tail := make([]byte, columnTail)
		_, err = hex.Decode(tail, []byte(words[2]))
		body = slices.Concat(joinValues("def", "", "", "", words[1], ""), tail)
	default:
		body, err = hex.DecodeString(words[0])
	}
	return append(binary.LittleEndian.AppendUint32(nil, uint32(len(body))|uint32(p.sequence)<<24), body...), err
}
