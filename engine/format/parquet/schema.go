package parquet

import (
	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/parquet"
	"github.com/apache/arrow-go/v18/parquet/schema"

	"seikan/engine/record"
)

// noID is the field ID of nodes without one.
const noID = -1

// entries is the name of the repeated group of a map that is read as a list of keys and values. See standardMap.
const entries = "map entries"

// standard translates what arrow-go rejects or misreads into the current form of parquet-format. Repetition and
// definition levels stay the same.
//   - JSON and ENUM become STRING.
//   - Repeated groups that are lists or maps themselves, the form of lists of lists in older files, become lists with
//     an element.
//   - VARIANT becomes the group of bytes that it is stored as, because arrow-go refuses those of several writers.
//   - Lists and maps that do not have the structure that parquet-format demands become plain groups.
//   - int96 timestamps inside other columns become int64 ones, in microseconds. rewrite converts the values.
func standard(n schema.Node, depth int) schema.Node {
	g, ok := n.(*schema.GroupNode)
	if !ok {
		return standardLeaf(n.(*schema.PrimitiveNode), depth > 1 || n.RepetitionType() == parquet.Repetitions.Repeated)
	}
	children := make(schema.FieldList, g.NumFields())
	for i := range children {
		children[i] = standard(g.Field(i), depth+1)
	}
	kind, repetition := g.LogicalType(), g.RepetitionType()
	single := len(children) == 1 && g.Field(0).RepetitionType() == parquet.Repetitions.Repeated
	switch kind.(type) {
	case schema.ListLogicalType:
		if !single {
			return plainGroup(g, children)
		}
		if children[0].RepetitionType() != parquet.Repetitions.Repeated { // a list or map itself
			children[0] = children[0].(*schema.GroupNode).Field(0)
		}
	case schema.MapLogicalType:
		if !single {
			return plainGroup(g, children)
		}
		kind, children[0] = standardMap(children[0])
		if kind == nil {
			return plainGroup(g, children)
		}
	default:
		return plainGroup(g, children)
	}
	if repetition != parquet.Repetitions.Repeated {
		return group(g.Name(), repetition, kind, g.FieldID(), children...)
	}
	inner := group("element", parquet.Repetitions.Required, kind, noID, children...)
	return group(g.Name(), parquet.Repetitions.Required, schema.ListLogicalType{}, g.FieldID(),
		plain("list", parquet.Repetitions.Repeated, noID, inner))
}

// contentsOf returns the content of each column of a schema as the file has it.
func contentsOf(root *schema.GroupNode) []record.Content {
	contents := make([]record.Content, root.NumFields())
	for i := range contents {
		switch elementOf(root.Field(i)).LogicalType().(type) {
		case schema.UUIDLogicalType:
			contents[i] = record.UUID
		case schema.JSONLogicalType:
			contents[i] = record.JSON
		}
	}
	return contents
}

// elementOf returns the element of a list in the current form of parquet-format, or n itself.
func elementOf(n schema.Node) schema.Node {
	list, isGroup := n.(*schema.GroupNode)
	if _, isList := n.LogicalType().(schema.ListLogicalType); !isGroup || !isList || list.NumFields() != 1 {
		return n
	}
	repeated, isGroup := list.Field(0).(*schema.GroupNode)
	if !isGroup || repeated.Name() != "list" || repeated.NumFields() != 1 {
		return n
	}
	return elementOf(repeated.Field(0))
}

func standardLeaf(n *schema.PrimitiveNode, nested bool) schema.Node {
	kind, physical := n.LogicalType(), n.PhysicalType()
	switch kind.(type) {
	case schema.JSONLogicalType, schema.EnumLogicalType:
		kind = schema.StringLogicalType{}
	default:
		if physical != parquet.Types.Int96 || !nested {
			return n
		}
		kind = schema.NewTimestampLogicalType(false, schema.TimeUnitMicros)
		physical = parquet.Types.Int64
	}
	return schema.Must(schema.NewPrimitiveNodeLogical(n.Name(), n.RepetitionType(), kind, physical, n.TypeLength(), n.FieldID()))
}

// standardMap returns the logical type and the repeated group of a map, or nil if it is none. Keys must be required, but
// older versions of Hive, Flink, Trino and others declare them as optional, although they are never null. Such maps
// become lists of keys and values, since only the declared structure can decode the levels; asMaps reverts it.
func standardMap(n schema.Node) (schema.LogicalType, schema.Node) {
	g, ok := n.(*schema.GroupNode)
	if !ok || g.RepetitionType() != parquet.Repetitions.Repeated || g.NumFields() > 2 || g.Field(0).RepetitionType() == parquet.Repetitions.Repeated {
		return nil, n
	}
	switch {
	case g.NumFields() == 1:
		return schema.ListLogicalType{}, plain("list", g.RepetitionType(), noID, g.Field(0))
	case g.Field(0).RepetitionType() == parquet.Repetitions.Required:
		return schema.MapLogicalType{}, g
	}
	return schema.ListLogicalType{}, plain(entries, g.RepetitionType(), noID, g.Field(0), g.Field(1))
}

// asMaps returns the type that a column has for users: lists of keys and values made by standardMap are maps.
func asMaps(dt arrow.DataType) arrow.DataType {
	return rebuild(dt, func(dt arrow.DataType) arrow.DataType {
		if l, ok := dt.(*arrow.ListType); ok && l.ElemField().Name == entries {
			pair := l.Elem().(*arrow.StructType)
			return arrow.MapOf(pair.Field(0).Type, pair.Field(1).Type)
		}
		return dt
	})
}

// asWallClock removes time zones. Instants are read as wall clock times unless the job declares another type, because
// most files only have instants, since older writers did not support anything else.
func asWallClock(dt arrow.DataType) arrow.DataType {
	return rebuild(dt, func(dt arrow.DataType) arrow.DataType {
		if t, ok := dt.(*arrow.TimestampType); ok {
			return &arrow.TimestampType{Unit: t.Unit}
		}
		return dt
	})
}

// rebuild applies f to a type and to the types inside it, the inner ones first.
func rebuild(dt arrow.DataType, f func(arrow.DataType) arrow.DataType) arrow.DataType {
	inner := func(field arrow.Field) arrow.Field {
		return arrow.Field{Name: field.Name, Type: rebuild(field.Type, f), Nullable: field.Nullable}
	}
	switch t := dt.(type) {
	case *arrow.MapType:
		dt = arrow.MapOfFields(inner(t.KeyField()), inner(t.ItemField()))
	case *arrow.ListType:
		dt = arrow.ListOfField(inner(t.ElemField()))
	case *arrow.StructType:
		fields := make([]arrow.Field, t.NumFields())
		for i, field := range t.Fields() {
			fields[i] = inner(field)
		}
		dt = arrow.StructOf(fields...)
	}
	return f(dt)
}

func group(name string, r parquet.Repetition, kind schema.LogicalType, id int32, children ...schema.Node) schema.Node {
	return schema.Must(schema.NewGroupNodeLogical(name, r, children, kind, id))
}

func plain(name string, r parquet.Repetition, id int32, children ...schema.Node) schema.Node {
	return schema.Must(schema.NewGroupNode(name, r, children, id))
}

func plainGroup(g *schema.GroupNode, children schema.FieldList) schema.Node {
	return plain(g.Name(), g.RepetitionType(), g.FieldID(), children...)
}
