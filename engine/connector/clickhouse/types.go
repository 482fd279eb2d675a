package clickhouse

import (
	"cmp"
	"fmt"
	"math"
	"math/big"
	"net/netip"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/connector/framework/warehouse"
	"seikan/engine/plugin/fit"
	"seikan/engine/plugin/scan"
	"seikan/engine/record"
)

// simpleTypes are the types that hold exactly the values of a kind.
var simpleTypes = map[record.Kind]string{record.Boolean: "Bool", record.TinyInt: "Int8", record.SmallInt: "Int16", record.Int: "Int32", record.BigInt: "Int64",
	record.Float: "Float32", record.Double: "Float64"}

// declare returns the type for the values of t. Arrays, maps and tuples cannot be null.
func (c *client) declare(t record.Type, nullable bool) string {
	name := cmp.Or(simpleTypes[t.Kind], "String")
	t = fit.Plain(t)
	switch t.Kind {
	case record.Array:
		return "Array(" + c.declare(*t.Elem, true) + ")"
	case record.Map:
		return "Map(" + c.declare(*t.Key, false) + ", " + c.declare(*t.Elem, true) + ")"
	case record.Row:
		var fields []string
		for _, f := range t.Fields {
			fields = append(fields, c.Quote(f.Name)+" "+c.declare(f.Type, true))
		}
		return "Tuple(" + strings.Join(fields, ", ") + ")"
	case record.Decimal:
		name = fmt.Sprintf("Decimal(%d, %d)", t.Precision, t.Scale)
	case record.Date:
		name = "Date32"
	case record.Timestamp, record.TimestampTZ:
		name = "DateTime64(6, 'UTC')"
		if t.Nanos() {
			name = "DateTime64(9, 'UTC')"
		}
	}
	if nullable {
		return "Nullable(" + name + ")"
	}
	return name
}

// unwrap returns the type of the values that a declared type has, apart from null.
func unwrap(declared string) string {
	switch name, args, _ := warehouse.SplitCall(declared); name {
	case "Nullable", "LowCardinality", "SimpleAggregateFunction":
		return unwrap(args[len(args)-1])
	}
	return declared
}

// The range of Date32 and DateTime64, in seconds.
const (
	year1900 = -2208988800
	year2300 = 10413792000
	day      = 86400
)

var (
	namedField = regexp.MustCompile("(?s)^(?:`((?:[^`\\\\]|\\\\.)*)`|(\\w+))\\s+(.+)")
	escaped    = regexp.MustCompile(`\\(.)`)
	uuidText   = regexp.MustCompile(`^(?i)[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$`)
)

// parseColumn describes the values that a type holds, and the form in which the server reads them correctly from Arrow. zone is for
// a DateTime without its own. The Type is NULL if the type is not supported.
func parseColumn(name, declared, zone string) fit.Column {
	c := parseType(declared, zone)
	c.Name = name
	c.Declared = strings.Join(strings.Fields(declared), " ")
	return c
}

func parseType(text, zone string) (c fit.Column) {
	name, args, _ := warehouse.SplitCall(text)
	switch name {
	case "Nullable":
		c = parseType(args[0], zone)
		c.NotNull, c.NullBecomesEmpty = false, false
	case "LowCardinality", "SimpleAggregateFunction":
		c = parseType(args[len(args)-1], zone)
	case "Nested":
		c = parseType("Array(Tuple("+strings.Join(args, ", ")+"))", zone)
	case "Array", "Map", "Tuple":
		var children []fit.Column
		for i, arg := range args {
			field := ""
			if m := namedField.FindStringSubmatch(arg); m != nil {
				field, arg = escaped.ReplaceAllString(m[1], "$1")+m[2], m[3]
			} else if name == "Tuple" {
				field = strconv.Itoa(i + 1)
			}
			children = append(children, parseColumn(field, arg, zone))
			if children[i].Type.Kind == record.Null {
				return fit.Column{}
			}
		}
		c = fit.Nested(map[string]record.Kind{"Array": record.Array, "Map": record.Map, "Tuple": record.Row}[name], children...)
		c.NullBecomesEmpty = true
	default:
		c = parseScalar(name, args, zone)
		c.NotNull = true
	}
	return c
}

func parseScalar(name string, args []string, zone string) fit.Column {
	number := func(i int) int {
		n, _ := strconv.Atoi(args[i])
		return n
	} // the server has written it
	ranged := func(k record.Kind, low, high int64) fit.Column {
		return fit.Column{Type: record.Of(k), Min: low, Max: high}
	}
	spelled := func(spell func(string) (string, bool)) fit.Column {
		return fit.Column{Type: record.Of(record.String), Spell: spell}
	}
	for kind, simple := range simpleTypes {
		if name == simple {
			return fit.Column{Type: record.Of(kind)}
		}
	}
	switch name {
	case "UInt8":
		return ranged(record.SmallInt, 0, math.MaxUint8)
	case "UInt16":
		return ranged(record.Int, 0, math.MaxUint16)
	case "UInt32":
		return ranged(record.BigInt, 0, math.MaxUint32)
	case "UInt64":
		return fit.Column{Type: record.DecimalOf(20, 0), Accepts: func(a arrow.Array, row int) bool { return a.(*array.Decimal128).Value(row).HighBits() == 0 }}
	case "Int128", "Int256", "UInt128", "UInt256":
		bits, _ := strconv.Atoi(name[len(name)-3:])
		low := new(big.Int)
		end := new(big.Int).Lsh(big.NewInt(1), uint(bits))
		if name[0] == 'I' {
			low.Neg(end.Rsh(end, 1))
		}
		return spelled(wideNumber(low, end, 0))
	case "Decimal":
		if number(0) <= 38 {
			return fit.Column{Type: record.DecimalOf(number(0), number(1))}
		}
		end := powerOfTen(number(0))
		return spelled(wideNumber(new(big.Int).Sub(big.NewInt(1), end), end, number(1)))
	case "Date":
		return ranged(record.Date, 0, math.MaxUint16)
	case "Date32":
		return ranged(record.Date, year1900/day, year2300/day-1)
	case "DateTime":
		return zoned(ranged(record.TimestampTZ, 0, math.MaxUint32*1e6), 6, args, zone)
	case "DateTime64":
		if number(0) <= 6 {
			return zoned(ranged(record.TimestampTZ, year1900*1e6, year2300*1e6-1), 6-number(0), args[1:], zone)
		}
		c := ranged(record.TimestampTZ, year1900*1e9, math.MaxInt64)
		c.Type.Scale = 9
		return zoned(c, 9-number(0), args[1:], zone)
	case "String":
		return fit.Column{Type: record.Of(record.String), Binary: true}
	case "FixedString":
		size := number(0)
		return fit.Column{Type: record.Of(record.String), Binary: true, Accepts: func(a arrow.Array, row int) bool {
			n := a.(array.BinaryLike).ValueLen(row)
			return n == size || n < size && a.DataType().ID() == arrow.STRING // text is padded with NULs, which reading removes
		}}
	case "Enum8", "Enum16":
		members := map[string]bool{}
		for _, arg := range args {
			members[tsvEscapes.Replace(arg[1:strings.LastIndex(arg, "'")])] = true
		}
		return spelled(func(text string) (string, bool) { return text, members[text] })
	case "UUID":
		return spelled(func(text string) (string, bool) { return text, uuidText.MatchString(text) })
	case "IPv4", "IPv6":
		return spelled(func(text string) (string, bool) { // the server would take a text of 16 bytes for the address itself
			ip, err := netip.ParseAddr(text)
			return ip.StringExpanded(), err == nil && ip.Zone() == "" && (name == "IPv6" || ip.Is4())
		})
	case "JSON":
		return spelled(func(text string) (string, bool) { return text, scan.IsObject([]byte(strings.TrimSpace(text))) })
	}
	return fit.Column{}
}

// allowAllYears extends the range of DateTime64 columns in UTC, for recent servers.
func allowAllYears(columns []fit.Column) {
	for i := range columns {
		c := &columns[i]
		allowAllYears(c.Children)
		if c.Max == year2300*1e6-1 && c.Zone == time.UTC {
			c.Min = time.Time{}.UnixMicro()
			c.Max = time.Date(10000, 1, 1, 0, 0, 0, 0, time.UTC).UnixMicro() - 1
		}
	}
}

// zoned completes a timestamp whose last digits must be zero.
func zoned(c fit.Column, zeros int, args []string, zone string) fit.Column {
	if len(args) > 0 {
		zone = strings.Trim(args[0], "'")
	}
	var err error
	if c.Zone, err = time.LoadLocation(strings.Replace(zone, "Etc/UTC", "UTC", 1)); err != nil {
		return fit.Column{}
	}
	c.Step = powerOfTen(zeros).Int64()
	return c
}

func powerOfTen(n int) *big.Int { return new(big.Int).Exp(big.NewInt(10), big.NewInt(int64(n)), nil) }

var numberText = regexp.MustCompile(`^-?\d{1,99}(\.\d{1,99})?([eE][-+]?\d{1,2})?$`)

// wideNumber spells numbers whose unscaled value is in [low, end).
func wideNumber(low, end *big.Int, scale int) func(string) (string, bool) {
	unit := new(big.Rat).SetInt(powerOfTen(scale))
	return func(text string) (string, bool) {
		if !numberText.MatchString(text) {
			return "", false
		}
		n, _ := new(big.Rat).SetString(text)
		text = n.FloatString(scale)
		if len(text)%16 == 0 { // the server would take 16 or 32 bytes for the binary form
			sign := strings.Count(text, "-")
			text = text[:sign] + "0" + text[sign:]
		}
		return text, n.Mul(n, unit).IsInt() && n.Num().Cmp(low) >= 0 && n.Num().Cmp(end) < 0
	}
}
