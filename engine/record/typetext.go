package record

import (
	"fmt"
	"strconv"
	"strings"
)

var kindWords = map[string]Kind{
	"string": String, "boolean": Boolean, "tinyint": TinyInt, "byte": TinyInt,
	"smallint": SmallInt, "short": SmallInt, "int": Int, "bigint": BigInt, "long": BigInt,
	"float": Float, "double": Double, "null": Null, "bytes": Bytes, "date": Date, "time": Time,
	"timestamp": Timestamp, "timestamp_tz": TimestampTZ,
	"binary_vector": BinaryVector, "float_vector": FloatVector, "float16_vector": Float16Vector,
	"bfloat16_vector": BFloat16Vector, "sparse_float_vector": SparseFloatVector,
}

// TypeWords lists the plain type names a schema may use, for error messages.
func TypeWords() []string {
	return []string{"string", "boolean", "tinyint", "smallint", "int", "bigint", "float", "double",
		"decimal(p,s)", "null", "bytes", "date", "time", "timestamp", "timestamp_tz", "array<T>", "map<K,V>",
		"{field = type, …}", "binary_vector", "float_vector", "float16_vector", "bfloat16_vector", "sparse_float_vector"}
}

// ParseType reads a type as a job file writes it, in any case and with any
// blanks: "map<string, decimal(10,2)>", "timestamp(9)", "{a = int, b = string}".
func ParseType(text string) (Type, error) {
	p := &typeParser{text: text, rest: text}
	t, err := p.parse(0)
	if err != nil {
		return Type{}, err
	}
	p.skipSpace()
	if p.rest != "" {
		return Type{}, p.fail("unexpected %q after the type", p.rest)
	}
	return t, nil
}

// TypeError is the error of ParseType.
type TypeError struct {
	Text    string // the whole type
	Problem string
	Unknown bool   // the problem is that no type is called Name
	Name    string // in lower case; may be empty
}

// Error returns the type and its problem.
func (e *TypeError) Error() string { return fmt.Sprintf("type %q: %s", e.Text, e.Problem) }

// maxTypeDepth bounds nesting, so that a hostile text cannot exhaust the stack.
const maxTypeDepth = 64

// wordEnds are the characters that a name can only have in quotes.
const wordEnds = "<>(),{}=:\" \t\r\n"

// typeParser is a recursive descent parser. rest is the part of text that it has not read.
type typeParser struct{ text, rest string }

func (p *typeParser) fail(format string, args ...any) error {
	return &TypeError{Text: p.text, Problem: fmt.Sprintf(format, args...)}
}

func (p *typeParser) skipSpace() { p.rest = strings.TrimLeft(p.rest, " \t\r\n") }

// accept consumes s if it comes next.
func (p *typeParser) accept(s string) bool {
	p.skipSpace()
	if strings.HasPrefix(p.rest, s) {
		p.rest = p.rest[len(s):]
		return true
	}
	return false
}

func (p *typeParser) word() string {
	p.skipSpace()
	i := 0
	for i < len(p.rest) && !strings.ContainsRune(wordEnds, rune(p.rest[i])) {
		i++
	}
	w := p.rest[:i]
	p.rest = p.rest[i:]
	return w
}

func (p *typeParser) parse(depth int) (Type, error) {
	if depth > maxTypeDepth {
		return Type{}, p.fail("nested deeper than %d levels", maxTypeDepth)
	}
	if p.accept("{") {
		return p.row(depth)
	}
	quoted := p.accept(`"`)
	w := strings.ToLower(p.word())
	t, err := p.named(w, depth)
	if err == nil && quoted && !p.accept(`"`) {
		err = p.fail("missing closing quote")
	}
	return t, err
}

// named parses the rest of a type that begins with a word.
func (p *typeParser) named(word string, depth int) (Type, error) {
	switch word {
	case "decimal":
		return p.decimal()
	case "array":
		return p.array(depth)
	case "map":
		return p.mapType(depth)
	}
	k, ok := kindWords[word]
	if !ok {
		problem := fmt.Sprintf("unknown type %q; known are %s", word, strings.Join(TypeWords(), ", "))
		return Type{}, &TypeError{Text: p.text, Problem: problem, Unknown: true, Name: word}
	}
	hasSeconds := k == Time || k == Timestamp || k == TimestampTZ
	if !hasSeconds || !strings.HasPrefix(strings.TrimLeft(p.rest, " "), "(") {
		return Of(k), nil
	}
	args, err := p.args()
	if err != nil {
		return Type{}, err
	}
	if len(args) != 1 || args[0] < 0 || args[0] > 9 {
		return Type{}, p.fail("%s takes one number of fraction digits, 0 to 9", word)
	}
	return Type{Kind: k, Scale: args[0]}, nil
}

func (p *typeParser) decimal() (Type, error) {
	args, err := p.args()
	if err != nil {
		return Type{}, err
	}
	if len(args) != 2 {
		return Type{}, p.fail("decimal needs precision and scale, as in decimal(10,2)")
	}
	precision, scale := args[0], args[1]
	if precision < 1 || precision > maxDecimalDigits || scale < 0 || scale > precision {
		return Type{}, p.fail("decimal precision must be 1 to 38 and scale 0 to the precision")
	}
	return DecimalOf(precision, scale), nil
}

func (p *typeParser) array(depth int) (Type, error) {
	if !p.accept("<") {
		return Type{}, p.fail("array needs an element type, as in array<int>")
	}
	element, err := p.parse(depth + 1)
	if err != nil {
		return Type{}, err
	}
	if !p.accept(">") {
		return Type{}, p.fail("missing > after the element type")
	}
	return ArrayOf(element), nil
}

func (p *typeParser) mapType(depth int) (Type, error) {
	if !p.accept("<") {
		return Type{}, p.fail("map needs key and value types, as in map<string, int>")
	}
	key, err := p.parse(depth + 1)
	if err != nil {
		return Type{}, err
	}
	if !p.accept(",") {
		return Type{}, p.fail("missing , between key and value types")
	}
	value, err := p.parse(depth + 1)
	if err != nil {
		return Type{}, err
	}
	if !p.accept(">") {
		return Type{}, p.fail("missing > after the value type")
	}
	return MapOf(key, value), nil
}

// args parses a list of integers in parentheses, if one comes next.
func (p *typeParser) args() ([]int, error) {
	if !p.accept("(") {
		return nil, nil
	}
	var out []int
	for {
		w := p.word()
		n, err := strconv.Atoi(w)
		if err != nil {
			return nil, p.fail("%q is not a whole number", w)
		}
		out = append(out, n)
		if p.accept(")") {
			return out, nil
		}
		if !p.accept(",") {
			return nil, p.fail("missing ) ")
		}
	}
}

// row parses the fields of a ROW after the opening brace.
func (p *typeParser) row(depth int) (Type, error) {
	var fields []Field
	seen := map[string]bool{}
	for !p.accept("}") {
		name, err := p.fieldName()
		if err != nil {
			return Type{}, err
		}
		if name == "" {
			return Type{}, p.fail("a field name is missing")
		}
		if seen[name] {
			return Type{}, p.fail("field %q appears twice", name)
		}
		seen[name] = true
		if !p.accept("=") {
			p.accept(":")
		}
		t, err := p.parse(depth + 1)
		if err != nil {
			return Type{}, err
		}
		fields = append(fields, Field{Name: name, Type: t})
		p.accept(",")
		p.skipSpace()
		if p.rest == "" {
			return Type{}, p.fail("missing }")
		}
	}
	if len(fields) == 0 {
		return Type{}, p.fail("a row type needs at least one field")
	}
	return RowOf(fields...), nil
}

// fieldName parses a word, or any text in double quotes.
func (p *typeParser) fieldName() (string, error) {
	if !p.accept(`"`) {
		return p.word(), nil
	}
	name, rest, closed := strings.Cut(p.rest, `"`)
	if !closed {
		return "", p.fail("missing closing quote after field name %q", p.word())
	}
	p.rest = rest
	return name, nil
}

// Text writes the type as ParseType reads it and a job file has it: decimal(10,2), array<{a = int}>.
func (t Type) Text() string {
	switch t.Kind {
	case Decimal:
		return fmt.Sprintf("decimal(%d,%d)", t.Precision, t.Scale)
	case Array:
		return "array<" + t.Elem.Text() + ">"
	case Map:
		return "map<" + t.Key.Text() + ", " + t.Elem.Text() + ">"
	case Row:
		fields := make([]string, len(t.Fields))
		for i, f := range t.Fields {
			name := f.Name
			if strings.ContainsAny(name, wordEnds) {
				name = `"` + name + `"`
			}
			fields[i] = name + " = " + f.Type.Text()
		}
		return "{" + strings.Join(fields, ", ") + "}"
	}
	text := strings.ToLower(t.Kind.String())
	if t.Nanos() {
		text += fmt.Sprintf("(%d)", t.Scale)
	}
	return text
}
