package replaytest

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5/pgproto3"
)

// postgresProtocol names the rarer messages by their letters.
type postgresProtocol struct{ started bool }

const (
	postgresHeader = 5
	fieldFormat    = "%d:%d:%d:%d:%d"
)

// readPostgres reads a message whose header ends with its length.
func readPostgres(in *bufio.Reader, header int) (raw, body []byte, err error) {
	start, err := in.Peek(header)
	if err != nil {
		return nil, nil, err
	}
	raw = make([]byte, header-4+int(binary.BigEndian.Uint32(start[header-4:])))
	_, err = io.ReadFull(in, raw)
	return raw, raw[header:], err
}

func (p *postgresProtocol) readStartup(in *bufio.Reader) ([]byte, string, error) {
	p.started = true
	raw, body, err := readPostgres(in, postgresHeader-1)
	if err != nil {
		return nil, "", err
	}
	var m pgproto3.StartupMessage
	err = m.Decode(body)
	delete(m.Parameters, "user")
	return raw, fmt.Sprint("login ", m.Parameters), err
}

func (p *postgresProtocol) readRequest(in *bufio.Reader) ([]byte, string, error) {
	if !p.started {
		return p.readStartup(in)
	}
	raw, body, err := readPostgres(in, postgresHeader)
	if err != nil {
		return nil, "", err
	}
	switch raw[0] {
	case 'p', 'X':
		return raw, "", nil
	case 'Q':
		return raw, joinWords("query", body[:len(body)-1]), nil
	case 'P':
		return raw, joinWords("parse", bytes.Trim(body, "\x00")), nil
	case 'd':
		return raw, joinWords("data", body), nil
	case 'B':
		var m pgproto3.Bind
		err := m.Decode(body)
		text := joinWords("bind", m.Parameters...)
		if slices.Contains(m.ParameterFormatCodes, 1) || slices.Contains(m.ResultFormatCodes, 1) {
			text += fmt.Sprint(" formats ", m.ParameterFormatCodes, m.ResultFormatCodes)
		}
		return raw, text, err
	}
	return raw, string(raw[:1]), nil
}

func (*postgresProtocol) readAnswer(in *bufio.Reader) ([]byte, string, error) {
	raw, body, err := readPostgres(in, postgresHeader)
	if err != nil {
		return nil, "", err
	}
	switch kind := raw[0]; {
	case kind == 'R' && body[3] != 0, kind == 'N', kind == 'S' && !bytes.HasPrefix(body, []byte("server_")):
		return raw, "", nil
	case kind == 'D':
		var m pgproto3.DataRow
		err := m.Decode(body)
		return raw, joinWords("row", m.Values...), err
	case kind == 'T':
		var m pgproto3.RowDescription
		err := m.Decode(body)
		text := "columns"
		for _, f := range m.Fields {
			text = joinWords(text, f.Name, fmt.Appendf(nil, fieldFormat, f.DataTypeOID, f.TypeModifier, f.Format, f.TableOID, f.TableAttributeNumber))
		}
		return raw, text, err
	case kind == 'C':
		return raw, joinWords("done", body[:len(body)-1]), nil
	case len(body) == 0:
		return raw, string(raw[:1]), nil
	}
	return raw, joinWords(string(raw[:1]), body), nil
}

func (*postgresProtocol) encodeAnswer(words []string) ([]byte, error) {
	kind, words := words[0], words[1:]
	switch kind {
	case "row":
		var m pgproto3.DataRow
		for _, word := range words {
			m.Values = append(m.Values, valueOf(word))
		}
		return m.Encode(nil)
	case "columns":
		var m pgproto3.RowDescription
		for pair := range slices.Chunk(words, 2) {
			f := pgproto3.FieldDescription{Name: valueOf(pair[0])}
			if _, err := fmt.Sscanf(pair[1], fieldFormat, &f.DataTypeOID, &f.TypeModifier, &f.Format, &f.TableOID, &f.TableAttributeNumber); err != nil {
				return nil, err
			}
			m.Fields = append(m.Fields, f)
		}
		return m.Encode(nil)
	case "done":
		return (&pgproto3.CommandComplete{CommandTag: valueOf(words[0])}).Encode(nil)
	}
	body := valueOf(strings.Join(words, ""))
	return append(binary.BigEndian.AppendUint32([]byte(kind), uint32(len(body)+4)), body...), nil
}
