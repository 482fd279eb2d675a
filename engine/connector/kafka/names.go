package kafka

import "strings"

// NameOf implements plugin.TableNamer.
func (s *source) NameOf(table string) (system, name string) {
	for _, t := range s.tables {
		if t.schema.Table() == table {
			name = strings.Join(t.topics, ",")
		}
	}
	return "", name
}

// NameOf implements plugin.TableNamer.
func (s *sink) NameOf(string) (system, name string) { return "", s.topic }
