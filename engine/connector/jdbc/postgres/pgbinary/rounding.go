package pgbinary

import (
	"encoding/binary"
	"errors"
	"math/big"

	"github.com/apache/arrow-go/v18/arrow/decimal128"

	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
)

var rejectInexact = advice.Define("%s to reject such rows", advice.Set("rounding", "REJECT").InSink())

// Rounding returns the Column.Rounded that reports to a reporter, which may be nil. A key is never rounded.
func Rounding(to report.Reporter, table *record.Schema, column int) func() {
	c := table.Columns[column]
	if to == nil || c.Type.Kind != record.Decimal || c.Verbatim || table.IsUnique(c.Name) {
		return nil
	}
	d := report.Difference{
		Code:   report.ValuesRounded,
		Table:  table.Table(),
		Column: c.Name,
		Remedy: rejectInexact,
	}.Because("the column is read as %s, which keeps fewer digits, and rounding is ALLOW", advice.Plain(c.Type))
	return func() { to(d) }
}

// addInexact takes a numeric for which decimalOf has returned err. It appends the rounded value if that is allowed, and
// otherwise returns the error with its remedies.
func (c *cell) addInexact(v []byte, err error) error {
	if _, finite := errors.AsType[castError](err); !finite {
		return err
	}
	n := roundNumeric(v, c.typ.Scale)
	switch {
	case n.CmpAbs(c.limit.BigInt()) > 0:
		err = forLog(tooLarge(c.typ), c.logged)
	case c.rounded != nil:
		c.decimals = append(c.decimals, decimal128.FromBigInt(n))
		c.rounded()
		return nil
	default:
		err = advice.Add(forLog(err, c.logged), "to round it unless it is in a key, %s", fit.AllowRounding)
	}
	if c.logged {
		return err
	}
	return advice.AddColumnType(err, "%s, or %s with enough digits, such as decimal(38,20)", fit.TextInNewTarget,
		advice.New("give --type a decimal").For(advice.Console, "choose a decimal"))
}

// roundNumeric returns a finite value times 10^scale, rounded half away from zero.
func roundNumeric(v []byte, scale int) *big.Int {
	n := new(big.Int)
	for i := numericHeader; i < len(v); i += 2 {
		n.Mul(n, big.NewInt(10000))
		n.Add(n, big.NewInt(int64(binary.BigEndian.Uint16(v[i:]))))
	}
	digits := (len(v) - numericHeader) / 2
	weight := int(int16(binary.BigEndian.Uint16(v[2:])))
	exponent := int64((weight-digits+1)*4 + scale)
	unit := new(big.Int).Exp(big.NewInt(10), big.NewInt(max(exponent, -exponent)), nil)
	if exponent >= 0 {
		n.Mul(n, unit)
	} else {
		n.Add(n, new(big.Int).Rsh(unit, 1))
		n.Quo(n, unit)
	}
	if binary.BigEndian.Uint16(v[4:]) == negative {
		n.Neg(n)
	}
	return n
}
