package metastore

import (
	"context"
	"fmt"
	"slices"
	"strings"
)

// Partition is a partition of a table.
type Partition struct {
	Values     []string // in the order of the table's partition keys
	Storage    Storage
	Parameters map[string]string

	raw fields
}

// DefaultPartition is the value that stands for null and for the empty string.
const DefaultPartition = "__HIVE_DEFAULT_PARTITION__"

// PartitionsPerCall is how many partitions a call should concern at most.
const PartitionsPerCall = 100

var escaped = func() (set [256]bool) {
	for c := range set {
		set[c] = c < ' ' || strings.IndexByte("\"#%'*/:=?\\\x7f{[]^", byte(c)) >= 0
	}
	return set
}()

// EscapeFrom escapes name[from:], which is a key or a value, as the metastore does in the names and directories of partitions.
func EscapeFrom(name []byte, from int) []byte {
	if len(name) == from {
		return append(name, DefaultPartition...)
	}
	for i := from; i < len(name); i++ {
		if escaped[name[i]] {
			name = slices.Replace(name, i, i+1, fmt.Appendf(nil, "%%%02X", name[i])...)
		}
	}
	return name
}

// Escape is EscapeFrom for a single key or value.
func Escape(text string) string { return string(EscapeFrom([]byte(text), 0)) }

// PartitionName returns "key=value/key=value" for the values of the first partition keys.
func (t *Table) PartitionName(values []string) string {
	var levels []string
	for i := range min(len(values), len(t.PartitionKeys)) {
		levels = append(levels, Escape(t.PartitionKeys[i].Name)+"="+Escape(values[i]))
	}
	return strings.Join(levels, "/")
}

func (t *Table) encodePartition(p Partition) fields {
	return p.raw.with(fields{1: encodeList(p.Values, identity), 2: t.Database, 3: t.Name, 6: p.Storage.encode(), 7: encodeMap(p.Parameters)})
}

// PartitionNames returns the names of all partitions of a table, sorted.
func (c *Client) PartitionNames(ctx context.Context, t *Table) ([]string, error) {
	const unlimited = int16(-1)
	result, err := c.call(ctx, method{name: "get_partition_names", idempotent: true}, fields{1: t.Database, 2: t.Name, 3: unlimited})
	return slices.Sorted(slices.Values(decodeStrings(result, 0))), err
}

// Partitions returns those of the named partitions that exist, in any order.
func (c *Client) Partitions(ctx context.Context, t *Table, names []string) ([]Partition, error) {
	result, err := c.call(ctx, method{name: "get_partitions_by_names", idempotent: true, throws: throws{2: ErrNotFound}},
		fields{1: t.Database, 2: t.Name, 3: encodeList(names, identity)})
	return decodeList(result, 0, func(f fields) Partition {
		return Partition{Values: decodeStrings(f, 1), Storage: decodeStorage(get[fields](f, 6)), Parameters: decodeMap(f, 7), raw: f}
	}), err
}

// AddPartitions adds those of the partitions that do not exist. It may fail if another client adds one at the same time.
func (c *Client) AddPartitions(ctx context.Context, t *Table, partitions []Partition) error {
	const ifNotExists, needResult = 4, 5
	_, err := c.call(ctx, method{name: "add_partitions_req", idempotent: true, throws: throws{1: ErrInvalid, 2: ErrExists}},
		fields{1: fields{1: t.Database, 2: t.Name, 3: encodeList(partitions, t.encodePartition), ifNotExists: true, needResult: false}})
	return err
}

// AlterPartitions replaces the definitions of partitions. See AlterTable for environment.
func (c *Client) AlterPartitions(ctx context.Context, t *Table, partitions []Partition, environment map[string]string) error {
	_, err := c.call(ctx, method{name: "alter_partitions_with_environment_context", throws: throws{1: ErrInvalid}},
		fields{1: t.Database, 2: t.Name, 3: encodeList(partitions, t.encodePartition), 4: fields{1: encodeMap(environment)}})
	return err
}

// DropPartition drops a partition and keeps its files, or returns ErrNotFound.
func (c *Client) DropPartition(ctx context.Context, t *Table, p Partition) error {
	_, err := c.call(ctx, method{name: "drop_partition", throws: throws{1: ErrNotFound}}, fields{1: t.Database, 2: t.Name, 3: encodeList(p.Values, identity), 4: false})
	return err
}
