package avro

import (
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/avro"
)

// plainLogicalTypes, of Hive and Iceberg, mean what their stored values do.
var plainLogicalTypes = []string{"varchar", "char", "map"}

// markOf returns the logical type of a schema if the reader does not apply it.
func markOf(s *avro.SchemaNode) string {
	connect, _ := s.Props["connect.name"].(string)
	switch {
	case s.LogicalType != "" && !s.OkLogicalType() && !slices.Contains(plainLogicalTypes, s.LogicalType), s.LogicalType == "big-decimal":
		return fmt.Sprintf("%.60s", s.LogicalType)
	case strings.HasSuffix(connect, "Duration") && s.Type != "record":
		return fmt.Sprintf("%.60s", connect)
	}
	return ""
}

// unapplied names what the schema says about a column, and its values do not show. inText indicates that n is a part of a text in JSON.
func (n *node) unapplied(inText bool, outer ...*node) string {
	if slices.Contains(outer, n) {
		if inText {
			return ""
		}
		return n.unapplied(true) // a type that contains itself
	}
	if n.mark != "" {
		return n.mark
	}
	if inText && n.kind == integerKind && n.logical != "" {
		return n.logical + " in a union or a recursive type"
	}
	if n.kind == unionKind && n.withoutNull() == nil {
		if n.hasAlikeTexts() {
			return "a union of several kinds of text"
		}
		inText = true
	}
	parts := slices.Clone(n.members)
	if n.inner != nil {
		parts = append(parts, n.inner)
	}
	for _, f := range n.fields {
		parts = append(parts, f.node)
	}
	for _, part := range parts {
		if mark := part.unapplied(inText, append(outer, n)...); mark != "" {
			return mark
		}
	}
	return ""
}

// hasAlikeTexts reports whether several branches of a union become texts, which do not show their branch.
func (n *node) hasAlikeTexts() bool {
	return n.countMembers(bytesKind, fixedKind, enumKind) > 1
}

// namesBranches reports whether several branches of a union become objects. Its records then have their name in branchMember.
func (n *node) namesBranches() bool { return n.countMembers(recordKind, mappingKind) > 1 }

// branchMember is no valid name of a field in Avro.
const branchMember = "@type"

func (n *node) countMembers(kinds ...kind) (count int) {
	for _, m := range n.members {
		if slices.Contains(kinds, m.kind) {
			count++
		}
	}
	return count
}

// Mark implements columnar.Marked.
func (f *file) Mark(column int) string { return f.top.fields[column].node.unapplied(false) }
