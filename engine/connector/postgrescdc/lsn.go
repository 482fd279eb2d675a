package postgrescdc

import (
	"fmt"
	"strconv"
	"strings"

	"seikan/engine/connector/framework/cdc"
	"seikan/engine/foundation/retry"
)

// lsn is a place in the write-ahead log. An offset has it as PostgreSQL writes it: 16/B374D848.
type lsn uint64

func (n lsn) String() string     { return fmt.Sprintf("%X/%X", uint32(n>>32), uint32(n)) }
func (n lsn) offset() cdc.Offset { return cdc.Offset(n.String()) }

func parseLSN(text cdc.Offset) (lsn, error) {
	high, low, _ := strings.Cut(string(text), "/")
	a, err := strconv.ParseUint(high, 16, 32)
	b, too := strconv.ParseUint(low, 16, 32)
	if err != nil || too != nil {
		return 0, retry.Permanent(fmt.Errorf("%q is not a valid PostgreSQL LSN", text))
	}
	return lsn(a<<32 | b), nil
}
