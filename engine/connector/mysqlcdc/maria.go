package mysqlcdc

import (
	"bytes"
	"compress/flate"
	"compress/zlib"
	"fmt"
	"io"
	"net/netip"
	"strconv"
	"strings"

	"github.com/google/uuid"
)

// unpack reads a value of a COMPRESSED column of MariaDB: a byte that says how, the length, and the data.
func unpack(b []byte) ([]byte, error) {
	if len(b) == 0 {
		return b, nil
	}
	how := b[0]
	if how == 0 {
		return b[1:], nil
	}
	const bare = 8 // without the header of zlib
	if len(b) < 1+int(how&7) {
		return nil, errShort
	}
	data := bytes.NewReader(b[1+int(how&7):])
	if how&bare != 0 {
		return io.ReadAll(flate.NewReader(data))
	}
	r, err := zlib.NewReader(data)
	if err != nil {
		return nil, fmt.Errorf("compressed column: %w", err)
	}
	return io.ReadAll(r)
}

// binaryTexts are types that only MariaDB has, whose texts are bytes in the log, and their sizes.
var binaryTexts = map[string]int{"uuid": 16, "inet6": 16, "inet4": 4}

// mariaText returns the text of a value of these types, or "". The log does not have the zeros at their end.
func mariaText(source string, raw []byte) string {
	size := binaryTexts[source]
	if size == 0 || len(raw) > size {
		return ""
	}
	b := make([]byte, size)
	copy(b, raw)
	if source == "uuid" {
		return uuid.UUID(b).String()
	}
	if source == "inet4" {
		return netip.AddrFrom4([4]byte(b)).String()
	}
	return inet6Text(b)
}

// inet6Text writes an address as MariaDB does. Unlike RFC 5952, it also shortens a single group of zeros, and keeps the form ::1.2.3.4.
func inet6Text(b []byte) string {
	groups := make([]string, 8)
	gap := 0
	longest := 0
	run := 0
	for i := range groups {
		groups[i] = strconv.FormatUint(bigUint(b[2*i:2*i+2]), 16)
		run++
		if groups[i] != "0" {
			run = 0
		}
		if run > longest {
			gap = i + 1 - run
			longest = run
		}
	}
	switch {
	case longest == 0:
		return strings.Join(groups, ":")
	case gap == 0 && (longest == 6 || (longest == 5 && groups[5] == "ffff")):
		groups = append(groups[:6], netip.AddrFrom4([4]byte(b[12:])).String())
	}
	return strings.Join(groups[:gap], ":") + "::" + strings.Join(groups[gap+longest:], ":")
}
