package file

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/format/delimited"
	"seikan/engine/foundation/advice"
	"seikan/engine/foundation/report"
	"seikan/engine/jobfile/option"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// layout determines the directory of each row or, for binary rows, the file.
type layout struct {
	columns []int // indexes in the table
	steps   []dirStep
	custom  func(dst []byte, data arrow.RecordBatch, row int) []byte // replaces steps
	binary  bool
	// onlyInPath says that the files lack the columns of the partitions.
	onlyInPath bool
	keyed      bool // the directories are KEY=VALUE
	// levels is the result of keyedLevels. textLevels counts them up to the last one whose values may have two spellings.
	levels, textLevels int
	// named says that the last part of the path is the name of the file, by file_name. partitions says that there are
	// directories before it.
	named, partitions bool
}

// dirStep is a part of a directory name: literal text, or the value of a column.
type dirStep struct {
	text   string
	column int // index in the batch, or -1 for literal text
	print  textvalue.Print
	null   string // stands for null, or "" for that of Hive
}

func newLayout(opts *option.Values, table *record.Schema) (*layout, error) {
	l := &layout{onlyInPath: !opts.Bool("is_partition_field_write_in_file")}
	names := opts.List("partition_by")
	for _, name := range names {
		i := table.Index(name)
		if i < 0 {
			return nil, unknownColumn(opts, "partition_by", name, table)
		}
		if slices.Contains(l.columns, i) {
			return nil, opts.Problem("partition_by", "name it once", "column %q appears twice", name)
		}
		l.columns = append(l.columns, i)
	}
	if len(names) == 0 {
		return nil, opts.Problem("partition_by", "name columns", "the list is empty")
	}
	expression := opts.String("partition_dir_expression")
	l.keyed = expression == defaultPartition
	if l.keyed {
		var b strings.Builder
		for i := range names {
			fmt.Fprintf(&b, "${k%d}=${v%d}/", i, i)
		}
		expression = b.String()
	}
	l.levels = keyedLevels(expression, names)
	level := 0
	for rest := expression; rest != ""; {
		before, after, ok := strings.Cut(rest, "${")
		if slices.Contains(strings.Split(before, "/"), "..") {
			return nil, opts.Problem("partition_dir_expression", "directories below path", "%q is outside path", expression)
		}
		if before != "" {
			l.steps = append(l.steps, dirStep{text: before, column: -1})
		}
		if !ok {
			break
		}
		name, tail, closed := strings.Cut(after, "}")
		n, err := strconv.Atoi(strings.TrimLeft(name, "kv"))
		inRange := err == nil && n >= 0 && n < len(names)
		if !closed || !inRange || (name[0] != 'k' && name[0] != 'v') {
			return nil, opts.Problem("partition_dir_expression", fmt.Sprintf("${k0} to ${k%d} and ${v0} to ${v%d}", len(names)-1, len(names)-1), "unknown variable %q", "${"+name+"}")
		}
		if name[0] == 'k' {
			l.steps = append(l.steps, dirStep{text: escapeDir(names[n]), column: -1})
		} else {
			c := l.columns[n]
			l.steps = append(l.steps, dirStep{column: c, print: textvalue.Printer(table.Columns[c].Type, textvalue.Options{})})
			level++
			if kind := table.Columns[c].Type.Kind; l.levels > 0 && !kind.Numeric() && kind != record.Date && kind != record.Boolean {
				l.textLevels = level
			}
		}
		rest = tail
	}
	return l, nil
}

// dir appends the directory of a row: a relative path, in shortSpelling.
func (l *layout) dir(dst []byte, data arrow.RecordBatch, row int) []byte {
	if l.custom != nil {
		return l.custom(dst, data, row)
	}
	for _, s := range l.steps {
		if s.column < 0 {
			dst = append(dst, s.text...)
			continue
		}
		from := len(dst)
		col := data.Column(s.column)
		if !col.IsNull(row) {
			dst = s.print(dst, col, row)
		}
		if len(dst) == from {
			dst = append(dst, cmp.Or(s.null, nullPartition)...)
		} else if text := dst[from:]; mustEscape(text) {
			dst = append(dst[:from:from], escapeDir(string(text))...)
		}
	}
	return dst
}

// losses returns the differences of the values that the name of a directory does not keep. l may be nil.
func (l *layout) losses(b *record.Batch, spelled spelling) (found []report.Difference) {
	if l == nil {
		return nil
	}
	for _, column := range l.columns {
		name, values := b.Schema.Columns[column].Name, b.Data.Column(column)
		if n := CountNullPartition(values); n > 0 && l.onlyInPath {
			found = append(found, report.Difference{Code: report.ValuesNulled, Column: name, Count: n,
				Cause:  "empty values of a partition column go to " + nullPartition + " and become null",
				Remedy: writePartitionColumns})
		}
		if l.levels == 0 || spelled == hiveSpelling {
			continue
		}
		if n := countEquals(values); n > 0 {
			found = append(found, report.Difference{Code: report.ValuesChanged, Column: name, Count: n,
				Cause:  "values of a partition column contain =, so some engines misread or refuse their directories",
				Remedy: "write to an empty directory that the job may list, where = becomes %3D"})
		}
	}
	return found
}

var writePartitionColumns = advice.Define("%s", advice.Set("is_partition_field_write_in_file", "true"))

// countEquals returns the number of values that contain =.
func countEquals(values arrow.Array) int64 {
	texts, ok := values.(*array.String)
	if !ok {
		return 0
	}
	return delimited.CountValues(texts, func(row int) bool { return strings.Contains(texts.Value(row), "=") })
}

// CountNullPartition returns the number of values that are not null, but share the partition of null.
func CountNullPartition(values arrow.Array) int64 {
	texts, ok := values.(*array.String)
	if !ok {
		return 0
	}
	return delimited.CountValues(texts, func(row int) bool { return texts.Value(row) == "" || texts.Value(row) == nullPartition })
}

func mustEscape(text []byte) bool {
	if len(text) <= 2 && strings.Trim(string(text), ".") == "" {
		return true
	}
	return slices.ContainsFunc(text, func(c byte) bool { return c < ' ' || c == '/' || c == '\\' || c == '%' || c == 0x7f })
}

// escapeDir escapes text for use as a directory name, with %XX.
func escapeDir(text string) string {
	if !mustEscape([]byte(text)) {
		return text
	}
	dots := strings.Trim(text, ".") == ""
	var b strings.Builder
	for _, c := range []byte(text) {
		if c < ' ' || c == '/' || c == '\\' || c == '%' || c == 0x7f || dots {
			fmt.Fprintf(&b, "%%%02X", c)
		} else {
			b.WriteByte(c)
		}
	}
	return b.String()
}

// group is a range of rows that belong to the same directory.
type group struct {
	dir      string
	from, to int // rows of the sorted batch
}

// order sorts the rows of b by directory. It is stable. The caller owns the result.
func (l *layout) order(b *record.Batch) (*record.Batch, []group, error) {
	byDir := map[string]int{}
	var groups []group
	rows := make([]int32, b.Rows()) // group of each row
	var dir []byte
	for i := range rows {
		if l.binary {
			name, err := binaryName(b.Data, l.columns[0], i)
			if err != nil {
				return nil, nil, err
			}
			dir = append(dir[:0], name...)
		} else {
			dir = l.dir(dir[:0], b.Data, i)
		}
		g, ok := byDir[string(dir)]
		if !ok {
			g = len(groups)
			groups = append(groups, group{dir: string(dir)})
			byDir[groups[g].dir] = g
		}
		rows[i] = int32(g)
		groups[g].to++
	}
	at := 0
	for g := range groups {
		n := groups[g].to
		groups[g].from, groups[g].to = at, at+n
		at += n
	}
	if slices.IsSorted(rows) {
		b.Retain()
		return b, groups, nil
	}
	next := make([]int, len(groups))
	for g := range groups {
		next[g] = groups[g].from
	}
	order := make([]int32, len(rows))
	for i, g := range rows {
		order[next[g]] = int32(i)
		next[g]++
	}
	data, err := take(b.Data, order)
	if err != nil {
		return nil, nil, err
	}
	out := record.NewBatch(b.Schema, data)
	if b.Kinds == nil {
		return out, groups, nil
	}
	for _, row := range order {
		out.Kinds = append(out.Kinds, b.Kinds[row])
	}
	return out, groups, nil
}

func take(data arrow.RecordBatch, order []int32) (arrow.RecordBatch, error) {
	columns := make([]arrow.Array, data.NumCols())
	for i, c := range data.Columns() {
		t, err := record.Take(c, order)
		if err != nil {
			return nil, fmt.Errorf("order the rows by partition: %w", err)
		}
		defer t.Release()
		columns[i] = t
	}
	return array.NewRecordBatch(data.Schema(), columns, int64(len(order))), nil
}
