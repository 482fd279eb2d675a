package sqltext

import "seikan/engine/record"

// Tables returns every name in a query that follows FROM or JOIN, or a comma after them. Some may not be tables.
func Tables(query string, flavor Flavor) (paths []record.TablePath) {
	tokens, inFrom := Scan(query, flavor), false
	for i, t := range tokens[:max(len(tokens)-1, 0)] {
		inFrom = inFrom || t.Is("FROM")
		if !inFrom || !t.Is("FROM", "JOIN", ",") {
			continue
		}
		path := record.TablePath{Table: tokens[i+1].Name()}
		for rest := tokens[i+2:]; len(rest) > 1 && rest[0].Is("."); rest = rest[2:] {
			path = record.TablePath{Database: path.Schema, Schema: path.Table, Table: rest[1].Name()}
		}
		paths = append(paths, path)
	}
	return paths
}
