package source

import (
	"fmt"

	"github.com/cespare/xxhash/v2"

	"seikan/engine/connector/jdbc/dialect"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/retry"
)

// With resume_without_key, a table without a key is read in the order in which it is stored, and a position has the checksum of the rows
// before it. A split resumes by reading those rows again.

var errTableChanged = retry.Permanent(advice.Errorf("cannot resume a table without a key: " +
	"its rows before the saved position have changed. " +
	"Run the job from the start, and let it replace the rows that it has written"))

// checksum is the sum of the hashes of rows, which does not depend on their order.
type checksum struct {
	keeper  dialect.KeyKeeper // of the reader; may be nil
	sum     uint64
	columns int
	digest  xxhash.Digest
	buf     []byte
}

// add adds the current row.
func (c *checksum) add(rows dialect.RowReader) {
	c.digest.Reset()
	for i := range c.columns {
		var value []byte
		if c.keeper != nil {
			value = c.keeper.Keep(i, c.buf)
		} else if v := rows.Key(i); v != nil {
			if text, ok := v.(string); ok {
				value = append(append(c.buf[:0], ' '), text...)
			} else {
				value = fmt.Append(c.buf[:0], v)
			}
		}
		if value != nil {
			c.buf = append(value, 1)
			_, _ = c.digest.Write(c.buf) // it never fails
		}
		_, _ = c.digest.WriteString("\x00")
	}
	c.sum += c.digest.Sum64()
}
