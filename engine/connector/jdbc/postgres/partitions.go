package postgres

import (
	"cmp"
	"crypto/rand"
	"slices"
	"strings"

	"seikan/engine/connector/jdbc/dialect"
)

const defaultBound = "DEFAULT"

// CreatePartition implements dialect.ObjectRelational.
func (server) CreatePartition(table string, p dialect.Partition) string {
	return strings.TrimSpace("CREATE TABLE " + p.Name + " PARTITION OF " + cmp.Or(p.Parent, table) + " " + p.Bound + " " + p.Key)
}

// SparePartitions implements dialect.ObjectRelational. Hash partitions cannot have a default one, and leave no gaps in practice.
func (server) SparePartitions(p dialect.Partitioning) (out []dialect.Partition) {
	for _, parent := range append([]dialect.Partition{{Key: p.Key}}, p.Partitions...) {
		isDefault := func(child dialect.Partition) bool { return child.Parent == parent.Name && child.Bound == defaultBound }
		hashed := strings.HasPrefix(parent.Key, "PARTITION BY HASH")
		if parent.Key == "" || hashed || slices.ContainsFunc(p.Partitions, isDefault) {
			continue
		}
		out = append(out, dialect.Partition{Name: workingName("seikan_spare_"), Parent: parent.Name, Bound: defaultBound})
	}
	return out
}

func workingName(prefix string) string { return prefix + strings.ToLower(rand.Text()[:12]) }

// Repartition implements dialect.ObjectRelational. It moves only the rows of the partitions that go, and those of a default
// partition that gets new siblings.
func (d server) Repartition(table string, columns []string, has, wants dialect.Partitioning) []string {
	kept := keptPartitions(has, wants)
	if len(kept) == len(has.Partitions) && len(kept) == len(wants.Partitions) {
		return nil
	}
	moved, names := workingName("seikan_moved_"), strings.Join(columns, ", ")
	out := []string{
		"LOCK TABLE " + table,
		"CREATE UNLOGGED TABLE " + moved + " AS SELECT " + names + " FROM " + table + " WITH NO DATA",
	}
	for _, p := range has.Partitions {
		if !kept[p.Name] && (p.Parent == "" || kept[p.Parent]) { // its own partitions go with it
			out = append(out, "INSERT INTO "+moved+" SELECT "+names+" FROM "+p.Name, "DROP TABLE "+p.Name)
		}
	}
	for _, p := range wants.Partitions {
		if !kept[p.Name] {
			out = append(out, d.CreatePartition(table, p))
		}
	}
	return append(out, "INSERT INTO "+table+" ("+names+")"+d.Overriding()+" SELECT * FROM "+moved, "DROP TABLE "+moved)
}

// keptPartitions returns the names of the partitions that stay as they are.
func keptPartitions(has, wants dialect.Partitioning) map[string]bool {
	existing := map[dialect.Partition]bool{}
	for _, p := range has.Partitions {
		existing[p] = true
	}
	grows := map[string]bool{} // the parents of new partitions
	for _, p := range wants.Partitions {
		grows[p.Parent] = grows[p.Parent] || !existing[p]
	}
	kept := map[string]bool{}
	for _, p := range wants.Partitions {
		losesRows := p.Bound == defaultBound && grows[p.Parent]
		if existing[p] && !losesRows && (p.Parent == "" || kept[p.Parent]) {
			kept[p.Name] = true
		}
	}
	return kept
}
