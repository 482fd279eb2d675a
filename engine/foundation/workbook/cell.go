package workbook

import (
	"fmt"
	"strconv"
	"time"
	"unicode/utf16"
	"unicode/utf8"

	"seikan/engine/foundation/advice"
)

// Style is how a number is shown.
type Style int

// The styles, in the order of the workbook's.
const (
	Plain Style = iota
	DateOnly
	TimeOnly
	DateAndTime
	TimeMillis
	DateAndTimeMillis
	Bold
	InUTC // a cell has no time zone, so its format names it
	InUTCMillis
)

// Empty is a cell without a value.
const Empty = "<c/>"

// BeginNumber and EndNumber stand around the digits of a number.
const (
	BeginNumber = "<c><v>"
	EndNumber   = "</v></c>"
)

// epoch1900 is the serial number of 1970-01-01.
const epoch1900 = 25569

// Dates that a cell can represent: from March 1900, because Excel wrongly treats 1900 as a leap year, to the end of
// 9999.
var (
	firstDate  = time.Date(1900, 3, 1, 0, 0, 0, 0, time.UTC).Unix()
	endOfDates = time.Date(10000, 1, 1, 0, 0, 0, 0, time.UTC).Unix()
)

// AppendMoment appends a date, or a date and time, as a formatted number. It returns false if the number would not be
// exact, because Excel only has milliseconds.
func AppendMoment(dst []byte, seconds, nanos int64, style Style) ([]byte, bool) {
	if nanos%1e6 != 0 || seconds < firstDate || seconds >= endOfDates {
		return dst, false
	}
	if nanos != 0 && style == InUTC {
		style = InUTCMillis
	} else if nanos != 0 {
		style = DateAndTimeMillis
	}
	return AppendSerial(dst, epoch1900+float64(seconds*1000+nanos/1e6)/86400e3, style), true
}

// AppendSerial appends a number of days.
func AppendSerial(dst []byte, serial float64, style Style) []byte {
	dst = append(dst, `<c s="`...)
	dst = strconv.AppendInt(dst, int64(style), 10)
	dst = append(dst, `"><v>`...)
	dst = strconv.AppendFloat(dst, serial, 'f', -1, 64)
	return append(dst, EndNumber...)
}

// AppendBool appends a truth value.
func AppendBool(dst []byte, v bool) []byte {
	if v {
		return append(dst, `<c t="b"><v>1</v></c>`...)
	}
	return append(dst, `<c t="b"><v>0</v></c>`...)
}

// AppendText appends a cell with a text. Characters that are not allowed in XML are written as _xHHHH_. Text that looks like such
// an escape is escaped, too.
func AppendText(dst []byte, s string) ([]byte, error) {
	if err := CheckText(s); err != nil {
		return dst, err
	}
	return appendText(append(dst, `<c t="inlineStr"><is><t xml:space="preserve">`...), s), nil
}

// AppendTitle appends the name of a column.
func AppendTitle(dst []byte, s string) ([]byte, error) {
	if err := CheckText(s); err != nil {
		return dst, err
	}
	return appendText(fmt.Appendf(dst, `<c s="%d" t="inlineStr"><is><t xml:space="preserve">`, Bold), s), nil
}

func appendText(dst []byte, s string) []byte {
	for i, r := range s {
		switch {
		case r == '<':
			dst = append(dst, "&lt;"...)
		case r == '>':
			dst = append(dst, "&gt;"...)
		case r == '&':
			dst = append(dst, "&amp;"...)
		case r == '_' && escaped(s[i:]):
			dst = append(dst, "_x005F_"...)
		case r < ' ' && r != '\t' && r != '\n', r == 0xFFFE, r == 0xFFFF:
			dst = fmt.Appendf(dst, "_x%04X_", r)
		default:
			dst = utf8.AppendRune(dst, r)
		}
	}
	return append(dst, "</t></is></c>"...)
}

// escaped reports whether s starts with an escape, _xHHHH_.
func escaped(s string) bool {
	if len(s) < 7 || s[1] != 'x' || s[6] != '_' {
		return false
	}
	_, err := strconv.ParseUint(s[2:6], 16, 16)
	return err == nil
}

// CheckText returns why a text does not fit into a cell.
func CheckText(s string) error {
	if !utf8.ValidString(s) {
		return advice.Errorf("%.20q is not UTF-8", advice.Value(s))
	}
	if len(s) <= MaxText {
		return nil
	}
	units := 0
	for _, r := range s {
		units += utf16.RuneLen(r)
	}
	if units > MaxText {
		return fmt.Errorf("the text has %d characters; a cell holds %d", units, MaxText)
	}
	return nil
}
