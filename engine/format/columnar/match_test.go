package columnar

import (
	"context"
	"strings"
	"testing"

	"github.com/apache/arrow-go/v18/arrow"

	"seikan/engine/plugin/fit"
	"seikan/engine/record"
)

func TestDistinct(t *testing.T) {
	t.Parallel()
	fields := []arrow.Field{{Name: "a"}, {Name: "a_1"}, {Name: "a"}, {Name: "A"}, {Name: "a"}}
	Distinct(fields)
	if got := strings.Join(namesOf(fields), " "); got != "a a_1 a_2 A a_3" {
		t.Errorf("%s", got)
	}
}

// fileOf is a File that only has fields.
type fileOf []arrow.Field

func (f fileOf) Fields() []arrow.Field                                       { return f }
func (f fileOf) Type(i int) (record.Type, error)                             { return fit.TypeOf(f[i].Type) }
func (f fileOf) ReadType(i int, _ record.Type) arrow.DataType                { return f[i].Type }
func (fileOf) Blocks() []Block                                               { return nil }
func (fileOf) OpenBlock(context.Context, int, []Column) (BlockReader, error) { return nil, nil }
