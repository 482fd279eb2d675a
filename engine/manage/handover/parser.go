package handover

import (
	"fmt"
	"iter"
	"strings"

	"google.golang.org/protobuf/encoding/protowire"
)

// The limits of one file.
const (
	maxBytes = 64 << 20
	maxDepth = 64
	maxText  = 64 << 10
	// maxSteps limits the values that are decoded and visited. References let a small file describe a large tree.
	maxSteps = 2_000_000
)

const arrayClass = "[]"

// parser reads one file. It keeps the first error, after which its methods return empty values.
type parser struct {
	steps int
	err   error
}

// fail reports an unknown layout. The arguments must not be values of the state, which may be secret.
func (p *parser) fail(format string, args ...any) {
	p.refuse(fmt.Errorf("%w: %s", errLayout, fmt.Sprintf(format, args...)))
}

func (p *parser) refuse(err error) {
	if p.err == nil {
		p.err = err
	}
}

// spend counts steps, and reports whether the parser may continue.
func (p *parser) spend(steps int) bool {
	p.steps += steps
	if p.steps > maxSteps {
		p.fail("it has too many values")
	}
	return p.err == nil
}

func simpleName(class string) string { return class[strings.LastIndexByte(class, '.')+1:] }

func (p *parser) object(v any) *object {
	o, ok := v.(*object)
	if !ok {
		p.fail("an object is missing")
		return &object{}
	}
	return o
}

func (p *parser) instanceOf(class string, v any) *object {
	o := p.object(v)
	if o.class != class {
		p.fail("it has a %.80q instead of a %s", o.class, class)
	}
	return o
}

func (p *parser) text(v any) string {
	text, ok := v.(string)
	if !ok || len(text) > maxText {
		p.fail("a text is missing or too long")
	}
	if !p.spend(len(text) / 64) {
		return ""
	}
	return text
}

func (p *parser) number(v any) int64 {
	n, ok := v.(int64)
	if !ok {
		p.fail("a number is missing")
	}
	return n
}

// list returns the elements of an array or a collection.
func (p *parser) list(v any) (items []any) {
	switch o := p.object(v); o.class {
	case arrayClass, "ArrayList", "LinkedList", "HashSet", "LinkedHashSet", "Collections$EmptyList":
		items = o.items
	case "Collections$SingletonList":
		items = []any{o.fields["element"]}
	default:
		p.fail("it has a %.80q instead of a list", o.class)
	}
	if !p.spend(len(items)) {
		return nil
	}
	return items
}

// entries yields the keys and values of a map.
func (p *parser) entries(v any) iter.Seq2[any, any] {
	o := p.object(v)
	isMap := o.class == "HashMap" || o.class == "LinkedHashMap"
	if !isMap || len(o.items)%2 != 0 {
		p.fail("it has a %.80q instead of a map", o.class)
	}
	return func(yield func(any, any) bool) {
		for i := 0; i < len(o.items) && p.spend(1); i += 2 {
			if !yield(o.items[i], o.items[i+1]) {
				return
			}
		}
	}
}

// fields returns the contents of the fields at a path in a Protocol Buffers message, whose nested messages may be groups.
func (p *parser) fields(message []byte, path ...protowire.Number) (found [][]byte) {
	if len(path) == 0 {
		return [][]byte{message}
	}
	for len(message) > 0 && p.spend(1) {
		number, kind, size := protowire.ConsumeField(message)
		if size < 0 {
			p.fail("it is truncated or damaged")
			return nil
		}
		_, _, tag := protowire.ConsumeTag(message)
		content := message[tag:size]
		message = message[size:]
		if number != path[0] {
			continue
		}
		switch kind {
		case protowire.BytesType:
			content, _ = protowire.ConsumeBytes(content)
		case protowire.StartGroupType:
			content, _ = protowire.ConsumeGroup(number, content)
		}
		found = append(found, p.fields(content, path[1:]...)...)
	}
	return found
}

// field is fields for a field that occurs exactly once.
func (p *parser) field(message []byte, path ...protowire.Number) []byte {
	found := p.fields(message, path...)
	if len(found) != 1 {
		p.fail("field %v occurs %d times", path, len(found))
		return nil
	}
	return found[0]
}
