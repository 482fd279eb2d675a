package jobgen

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/apache/arrow-go/v18/arrow"

	"seikan/engine/jobfile/conf"
	"seikan/engine/plugin"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
	"seikan/engine/transform/expr/syntax"
)

// keyOptions are the options of sinks that name the columns of a key.
var keyOptions = []string{"primary_keys", "primary_key", "iceberg.table.primary-keys"}

// keys returns the columns that the user has named as the key of the target.
func (c Copy) keys() []string {
	keys := slices.Clone(c.Keys)
	for _, f := range c.To.Settings {
		if !slices.Contains(keyOptions, f.Key) {
			continue
		}
		for _, item := range append([]*conf.Node{f.Value}, f.Value.Items...) {
			for name := range strings.SplitSeq(item.Text, ",") {
				keys = append(keys, strings.TrimSpace(name))
			}
		}
	}
	return keys
}

func containsName(names []string, name string) bool {
	return slices.ContainsFunc(names, func(other string) bool { return strings.EqualFold(other, name) })
}

// decimalColumns returns infer.Target.Decimal. A new target gets decimals. An existing one gets them only where it has them already, so
// that no column mixes two types.
func (c Copy) decimalColumns(info plugin.TargetInfo) func(column string) bool {
	return func(column string) bool {
		if c.Query != "" && !c.queryKeeps(column) {
			return false
		}
		isDecimal := func(old record.Column) bool {
			return old.Type.Kind == record.Decimal && strings.EqualFold(old.Name, column)
		}
		return info.New || containsName(info.Decimals, column) || slices.ContainsFunc(info.Columns, isDecimal)
	}
}

// queryKeeps reports whether the query passes a column on under its name. Only then can a later copy find its type in the target.
func (c Copy) queryKeeps(column string) bool {
	query, err := syntax.ParseSelect(c.Query)
	if err != nil { // the job reports it
		return false
	}
	return slices.ContainsFunc(query.Items, func(item syntax.Item) bool {
		return item.Star || (item.Alias == "" && strings.EqualFold(item.Name(), column))
	})
}

// targetFolder returns the place from which the files of the target can be read, or false if only the job knows the folder.
func (c Copy) targetFolder() (Endpoint, bool) {
	block, err := c.To.sinkBlock(c.WriteRequest)
	if err != nil || strings.Contains(c.To.Path, "${") {
		return Endpoint{}, false
	}
	folder := c.To.forReading()
	folder.Path = block.Get("path").Value.Text
	if k, _ := kindOf(c.To.Path, c.Format); k.extension != "" { // other files of the folder do not belong to the target
		folder.Settings = append(folder.Settings, conf.Entry("filename_extension", k.extension))
	}
	return folder, true
}

// forReading returns a target without the settings that are only for its sink.
func (p Endpoint) forReading() Endpoint {
	source := plugin.FindSpec("source", p.Scheme.Plugin)
	p.Settings = slices.DeleteFunc(slices.Clone(p.Settings), func(f *conf.Field) bool {
		return source == nil || source.ForConnection().Find(f.Key) == nil
	})
	return p
}

// fittingDecimals returns the decimal columns that a new table would store as text because of their type, although its numbers hold
// all their values. It reads about size bytes of the source. The later runs of an incremental copy get the columns of the first run,
// because a job whose transforms change does not continue from its cursor.
func (c Copy) fittingDecimals(ctx context.Context, t table, size int64) []record.Column {
	traits, schema := t.Source.Traits(), t.Source.Tables()[0]
	readsTwice := (traits.Stored || traits.Rereads) && !traits.Unbounded
	verbatim := strings.HasPrefix(c.From.URL, sqlite)
	continues := !t.stored.New && c.Choices.hasCursors()
	keepsStoredTypes := !t.stored.New && !continues
	if keepsStoredTypes || t.stored.NumberDigits == 0 || c.Query != "" || !readsTwice || verbatim {
		return nil
	}
	keys := append(c.keys(), t.Key)
	if schema.PrimaryKey != nil {
		keys = append(keys, schema.PrimaryKey.Columns...)
	}
	fitting := slices.DeleteFunc(slices.Clone(schema.Columns), func(column record.Column) bool {
		return column.Type.Kind != record.Decimal || column.Type.Precision <= t.stored.NumberDigits ||
			containsName(keys, column.Name) || t.converted.name(schema.Path, column.Name)
	})
	if continues {
		return declaredAsNumbers(fitting, t.stored.Columns)
	}
	if len(fitting) == 0 {
		return nil
	}
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	task := checkTask(func(row plugin.DirtyRow) error { return row.Err })
	_, err := plugin.ReadSample(ctx, task, t.Source, size, func(b *record.Batch) {
		fitting = slices.DeleteFunc(fitting, func(column record.Column) bool {
			return mostDigits(b.Data.Column(schema.Index(column.Name)), column.Type) > t.stored.NumberDigits
		})
		if len(fitting) == 0 {
			stop()
		}
	})
	if err != nil { // the job reports it, or keeps as text what a DECIMAL cannot hold
		return nil
	}
	return fitting
}

// declaredAsNumbers returns the decimal columns that a table has with their numberType.
func declaredAsNumbers(decimals, stored []record.Column) []record.Column {
	return slices.DeleteFunc(decimals, func(c record.Column) bool {
		return !slices.ContainsFunc(stored, func(old record.Column) bool {
			return strings.EqualFold(old.Name, c.Name) && strings.EqualFold(old.Source, numberType(c.Type))
		})
	})
}

// numberType returns the declaration with which a target stores a decimal type as a number.
func numberType(t record.Type) string { return fmt.Sprintf("DECIMAL(%d,%d)", t.Precision, t.Scale) }

// mostDigits returns the greatest number of significant digits among decimals of type t. All digits before the point count.
func mostDigits(values arrow.Array, t record.Type) int {
	printer := textvalue.Printer(t, textvalue.Options{})
	var text, digits []byte
	most := 0
	for row := range values.Len() {
		if values.IsNull(row) {
			continue
		}
		var exponent int
		text = printer(text[:0], values, row)
		digits, exponent = textvalue.Significand(digits[:0], text)
		most = max(most, len(digits)+max(exponent, 0))
	}
	return most
}

// transforms returns the blocks that run a query, which may be "", and declare some decimal columns as numbers.
func transforms(query string, numbers []record.Column) (steps []*conf.Node) {
	if query != "" {
		steps = append(steps, conf.ObjectOf("plugin_name", "Sql", "query", query))
	}
	if len(numbers) > 0 {
		columns := &conf.Node{Kind: conf.List}
		for _, c := range numbers {
			columns.Items = append(columns.Items, conf.ObjectOf("column", c.Name, "type", numberType(c.Type)))
		}
		steps = append(steps, conf.ObjectOf("plugin_name", "DefineSinkType", "columns", columns))
	}
	return steps
}

// chain names the edges between the blocks of a job, as a job with several transforms must. The rows of the first are called table.
func chain(table string, blocks []*conf.Node) {
	edge := table
	for i, block := range blocks[1:] {
		blocks[i].Put("plugin_output", edge)
		block.Put("plugin_input", edge)
		edge = fmt.Sprintf("%s_%d", table, i+1)
	}
}
