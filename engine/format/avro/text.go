package avro

import (
	"encoding/base64"
	"encoding/binary"
	"encoding/hex"
	"math"
	"math/big"
	"strconv"
	"unicode/utf8"

	"seikan/engine/foundation/advice"
	"seikan/engine/record/textvalue"
)

// appendText appends the next value as it appears in a STRING column.
func (n *node) appendText(dst []byte, m *message) ([]byte, error) {
	if n.kind == enumKind {
		i, err := m.choice("symbol", len(n.symbols))
		if err != nil {
			return dst, err
		}
		return append(dst, n.symbols[i]...), nil
	}
	v, err := n.content(m)
	switch {
	case err != nil:
		return dst, err
	case n.printsDecimal():
		return appendDecimal(dst, v, n.scale)
	case n.logical == "duration" && len(v) == 12:
		return appendDuration(dst, v), nil
	case n.logical == "uuid" && len(v) == 16 && n.kind == fixedKind:
		var text [36]byte
		for i, part := range [...][2]int{{0, 4}, {4, 6}, {6, 8}, {8, 10}, {10, 16}} {
			at := 2*part[0] + i
			hex.Encode(text[at:], v[part[0]:part[1]])
			if i < 4 {
				text[at+2*(part[1]-part[0])] = '-'
			}
		}
		return append(dst, text[:]...), nil
	}
	return append(dst, v...), nil
}

// appendDecimal appends the digits of a two's complement number of any precision, the highest byte first.
func appendDecimal(dst, v []byte, scale int) ([]byte, error) {
	if len(v) > maxPrecision {
		return dst, advice.Errorf("a decimal has %d bytes", len(v))
	}
	unscaled := new(big.Int).SetBytes(v)
	if len(v) > 0 && int8(v[0]) < 0 {
		unscaled.Sub(unscaled, new(big.Int).Lsh(big.NewInt(1), uint(8*len(v))))
	}
	unit := new(big.Int).Exp(big.NewInt(10), big.NewInt(int64(scale)), nil)
	return append(dst, new(big.Rat).SetFrac(unscaled, unit).FloatString(scale)...), nil
}

// appendDuration appends months, days and milliseconds in the form of ISO 8601.
func appendDuration(dst, v []byte) []byte {
	dst = strconv.AppendUint(append(dst, 'P'), uint64(binary.LittleEndian.Uint32(v)), 10)
	dst = strconv.AppendUint(append(dst, 'M'), uint64(binary.LittleEndian.Uint32(v[4:])), 10)
	ms := binary.LittleEndian.Uint32(v[8:])
	dst = strconv.AppendUint(append(dst, "DT"...), uint64(ms/1000), 10)
	ms %= 1000
	if ms > 0 {
		dst = append(dst, '.', byte('0'+ms/100), byte('0'+ms/10%10), byte('0'+ms%10))
	}
	return append(dst, 'S')
}

// appendJSON appends the next value as JSON. Dates and times are numbers, as in the message.
func (n *node) appendJSON(dst []byte, m *message) ([]byte, error) {
	switch n.kind {
	case nullKind:
		return append(dst, "null"...), nil
	case booleanKind:
		v, err := m.boolean()
		return strconv.AppendBool(dst, v), err
	case integerKind:
		v, err := m.long()
		return strconv.AppendInt(dst, v, 10), err
	case floatKind:
		v, err := m.float()
		return appendNumber(dst, float64(v), 32), err
	case doubleKind:
		v, err := m.double()
		return appendNumber(dst, v, 64), err
	case unionKind:
		i, err := m.choice("type", len(n.members))
		if err != nil {
			return dst, err
		}
		return n.appendBranch(dst, m, n.members[i])
	case arrayKind, mappingKind:
		return n.appendElements(dst, m)
	case recordKind:
		return n.appendObject(dst, m, false)
	}
	return n.appendQuoted(dst, m)
}

// appendBranch appends the value of a union as JSON.
func (n *node) appendBranch(dst []byte, m *message, branch *node) ([]byte, error) {
	if branch.kind == recordKind {
		return branch.appendObject(dst, m, n.namesBranches())
	}
	return branch.appendJSON(dst, m)
}

// appendNumber appends a number; those that JSON has none for are texts.
func appendNumber(dst []byte, v float64, bits int) []byte {
	if math.IsNaN(v) || math.IsInf(v, 0) {
		return strconv.AppendQuote(dst, strconv.FormatFloat(v, 'g', -1, bits))
	}
	return strconv.AppendFloat(dst, v, 'g', -1, bits)
}

func (n *node) appendElements(dst []byte, m *message) ([]byte, error) {
	brackets := "[]"
	if n.kind == mappingKind {
		brackets = "{}"
	}
	dst = append(dst, brackets[0])
	err := n.elements(m, func(i int) (err error) {
		if i > 0 {
			dst = append(dst, ',')
		}
		if n.kind == mappingKind {
			key, err := m.bytes()
			if err != nil {
				return err
			}
			dst = append(textvalue.AppendJSONString(dst, string(key)), ':')
		}
		dst, err = n.inner.appendJSON(dst, m)
		return err
	})
	return append(dst, brackets[1]), err
}

func (n *node) appendObject(dst []byte, m *message, named bool) ([]byte, error) {
	m.depth++
	if m.depth > maxDepth {
		return dst, errDeep
	}
	defer func() { m.depth-- }()
	dst = append(dst, '{')
	if named {
		dst = textvalue.AppendJSONString(append(dst, `"`+branchMember+`":`...), n.name)
	}
	for i, f := range n.fields {
		if i > 0 || named {
			dst = append(dst, ',')
		}
		dst = append(textvalue.AppendJSONString(dst, f.name), ':')
		var err error
		if dst, err = f.node.appendJSON(dst, m); err != nil {
			return dst, inField(f.name, err)
		}
	}
	return append(dst, '}'), nil
}

// appendQuoted appends texts, decimals and bytes, these in Base64 unless they are text.
func (n *node) appendQuoted(dst []byte, m *message) ([]byte, error) {
	if n.kind == enumKind || n.logical == "duration" || n.logical == "uuid" {
		text, err := n.appendText(nil, m)
		return textvalue.AppendJSONString(dst, string(text)), err
	}
	if n.printsDecimal() {
		return n.appendText(dst, m)
	}
	v, err := n.content(m)
	if err != nil {
		return dst, err
	}
	if n.logical == "decimal" {
		if d, ok := decimalOf(v); ok {
			return textvalue.AppendDecimal(dst, d, n.scale), nil
		}
	}
	if n.name == "string" && utf8.Valid(v) {
		return textvalue.AppendJSONString(dst, string(v)), nil
	}
	return append(base64.StdEncoding.AppendEncode(append(dst, '"'), v), '"'), nil
}
