package hive

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"seikan/engine/connector/framework/file"
	"seikan/engine/connector/framework/file/hadoop"
	"seikan/engine/connector/hive/ddl"
	"seikan/engine/connector/hive/metastore"
	"seikan/engine/foundation/advice"
	"seikan/engine/plugin/fit"
	"seikan/engine/record"
	"seikan/engine/record/textvalue"
)

// target is a table with the mapping of a sink's rows to its files.
type target struct {
	*table
	conversion conversion    // to the columns of the files and, unless all are static, the partition keys
	static     partitionSpec // in the table's order of keys, and in the spelling of dynamic values
	input      string        // name of the table in the rows
	unwritten  []string      // input columns that the table lacks, or that are static keys
	output     file.Table
	aliases    map[string]string // see checkReplaceable; nil until it is called
}

// longestDirectory is the limit of HDFS and of local file systems, in bytes.
const longestDirectory = 255

func (s *sink) bind(ctx context.Context, stored *table) (_ *target, err error) {
	t := &target{table: stored, conversion: conversion{writes: true}}
	if err := s.static.check(stored); err != nil {
		return nil, s.opts.Problem("partition", "", "%v", err)
	}
	switch {
	case t.Storage.Skewed:
		err = errors.New("it stores skewed values as directories, which the sink cannot write")
	case t.location.Path == "/" && (s.replaceAll || (s.replaceWritten && len(t.PartitionKeys) == 0)):
		err = advice.Errorf("the save mode would delete everything in %s", advice.Place(t.location))
	default:
		err = t.mapColumns(s.input, s.static)
	}
	if err != nil {
		return nil, t.problem(err)
	}
	all := t.conversion.schema
	config := file.TableConfig{Connector: pluginName, Dir: t.location.Path, Schema: all.WithColumns(all.Columns[:len(t.Storage.Columns)]).Freeze(),
		RowsPerFile: s.rowsPerFile, ReplaceWritten: s.replaceWritten, ReplaceAll: s.replaceAll, Sharing: s.sharing, Job: s.job}
	if s.temp != "" {
		config.Temp = hadoop.ParseLocation(s.temp).Path
		if strings.HasPrefix(config.Temp+"/", config.Dir+"/") {
			config.Temp = "" // readers would see it
		}
	}
	if t.isStatic() {
		config.Static = t.static.String()
		t.conversion.schema = config.Schema
		t.conversion.columns = t.conversion.columns[:len(t.Storage.Columns)]
	} else {
		config.Partition = t.partitioner()
	}
	if config.Writing, config.Codec, err = t.encoder(config.Schema, s.codec, s.int96); err != nil {
		return nil, t.problem(err)
	}
	if config.System, err = s.cluster.system(ctx, t.location); err != nil {
		return nil, err
	}
	t.output = file.NewTable(config)
	return t, nil
}

// mapColumns matches columns by name.
func (t *target) mapColumns(input *record.Schema, static partitionSpec) error {
	var columns []record.Column
	var unset []string
	names := input.Names()
	t.input = input.Table()
	t.unwritten = input.Names()
	for position, declared := range t.columns() {
		c, err := ddl.ParseColumn(declared)
		if err != nil {
			return err
		}
		isKey := position >= len(t.Storage.Columns)
		if isKey {
			limitKey(&c)
		} else if t.encoding.Format == ddl.ORC {
			limitForORC(&c)
		}
		var o output
		switch i, fixed := indexOf(names, c.Name), indexOf(static.keys, c.Name); {
		case fixed >= 0:
			if o, err = constantOf(c, static.values[fixed]); err == nil {
				t.static.keys = append(t.static.keys, c.Name)
				t.static.values = append(t.static.values, string(valuePrinter(c.Type)(nil, o.constant, 0)))
			}
		case i >= 0:
			o = output{Column: adapted(c, fit.Of("", input.Columns[i].Type)), input: i, from: input.Columns[i].Type}
			t.unwritten = slices.DeleteFunc(t.unwritten, func(name string) bool { return name == names[i] })
		case isKey:
			err = advice.Errorf("the rows have no column for the partition key %s; add one, or %s",
				advice.Column(c.Name), advice.Set("partition", strconv.Quote(c.Name+"=VALUE")))
		default:
			o, err = constantOf(c, metastore.DefaultPartition)
			unset = append(unset, c.Name)
		}
		if err != nil {
			return err
		}
		t.conversion.columns = append(t.conversion.columns, o)
		columns = append(columns, record.Column{Name: o.Name, Type: o.Type})
	}
	unknown := slices.DeleteFunc(slices.Clone(t.unwritten), func(name string) bool { return indexOf(static.keys, name) >= 0 })
	if len(unset) > 0 && len(unknown) > 0 {
		return fmt.Errorf("it lacks the columns %s, and the rows lack %s; rename or remove columns with a transform", strings.Join(unknown, ", "), strings.Join(unset, ", "))
	}
	t.conversion.schema, t.conversion.origin = input.WithColumns(columns).Freeze(), t.String()
	return nil
}

// limitKey rejects the values of a partition key that cannot name a directory.
func limitKey(c *fit.Column) {
	if c.Type.Kind != record.String {
		return
	}
	accepts := c.Accepts
	room := longestDirectory - len(metastore.Escape(c.Name)+"=")
	c.Declared += fmt.Sprintf(" of a partition key, which has at most %d bytes", room)
	c.Accepts = func(values arrow.Array, row int) bool {
		text := values.(*array.String).Value(row)
		return (accepts == nil || accepts(values, row)) && (len(text) <= room/3 || len(metastore.Escape(text)) <= room)
	}
}

func valuePrinter(t record.Type) textvalue.Print {
	return textvalue.Printer(t, textvalue.Options{DateTime: textvalue.DateTimeDashShort})
}

// partitioner returns the function that names the partition of a converted row.
func (t *target) partitioner() func(dst []byte, data arrow.RecordBatch, row int) []byte {
	first := len(t.Storage.Columns)
	var prefixes []string
	var printers []textvalue.Print
	for _, c := range t.conversion.columns[first:] {
		prefixes = append(prefixes, "/"+metastore.Escape(c.Name)+"=")
		printers = append(printers, valuePrinter(c.Type))
	}
	prefixes[0] = prefixes[0][1:]
	return func(dst []byte, data arrow.RecordBatch, row int) []byte {
		for i, prefix := range prefixes {
			dst = append(dst, prefix...)
			dst = metastore.EscapeFrom(printers[i](dst, data.Column(first+i), row), len(dst))
		}
		return dst
	}
}

// isStatic reports whether all rows go to one directory.
func (t *target) isStatic() bool { return len(t.static.keys) == len(t.PartitionKeys) }

// staticPrefix returns the directory that contains all partitions which the sink can write.
func (t *target) staticPrefix() string {
	n := 0
	for n < len(t.static.keys) && t.static.keys[n] == t.PartitionKeys[n].Name {
		n++
	}
	return t.PartitionName(t.static.values[:n])
}

// overlaps reports whether two sinks of a table may write the same partition.
func (t *target) overlaps(other *target) bool {
	for i, key := range t.static.keys {
		if k := slices.Index(other.static.keys, key); k >= 0 && other.static.values[k] != t.static.values[i] {
			return false
		}
	}
	return true
}

// checkWritable fails if Hive would not find new files of an existing partition, or would misread them.
func (t *table) checkWritable(p partition) error {
	if p.location != t.location.Join(p.name) {
		return t.problem(advice.Errorf("partition %s has the custom location %s, which the sink cannot write; drop it or move it to %s",
			advice.Value(p.name), advice.Value(p.location), advice.Value(t.location.Join(p.name))))
	}
	if encoding, err := t.encodingOf(p.Storage); err != nil || encoding.written() != t.encoding.written() ||
		!slices.EqualFunc(p.Storage.Columns, t.Storage.Columns, func(a, b metastore.Column) bool { return a.Name == b.Name && a.Type == b.Type }) {
		return t.problem(advice.Errorf("partition %s differs from the table in its format or columns; alter or drop the partition",
			advice.Value(p.name)))
	}
	return nil
}
