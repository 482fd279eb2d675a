package scan

import (
	"maps"
	"slices"
	"strings"

	"seikan/engine/record/textvalue"
)

// OtherFields is a STRING column of a declared schema in which a source of JSON objects names the fields that have no
// column. It must be the last column. See plugin.ReadBackConfig.OtherFields.
const OtherFields = "_seikan_other_fields"

// NamesOf returns the JSON value of OtherFields for the members of an object that have no column. Null members do not count.
func NamesOf(others map[string][]byte) []byte {
	names := slices.DeleteFunc(slices.Sorted(maps.Keys(others)), func(name string) bool { return string(others[name]) == "null" })
	if len(names) == 0 {
		return []byte("null")
	}
	return textvalue.AppendJSONString(nil, strings.Join(names, ", "))
}
