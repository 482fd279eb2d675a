package cli_test

import "testing"

func TestCommentsMayOutnumberTheRowsOfAFile(t *testing.T) {
	b := newBench(t)
	for table, c := range map[string]struct{ text, columns, rows string }{
		"plain":  {"a,b\n", "a,b", "0"},
		"empty":  {"# comment\na,b\n", "a,b", "0"},
		"blocks": {"# Fuels\r\n#\r\n# by day\r\na;b\r\n", "a,b", "0"},
		"short":  {"# Fuels\n#\n# by day\nid,name\n1,x\n", "id,name", "1"},
		"header": {"# of items,name\n", "# of items,name", "0"},
	} {
		b.run("copy", b.file(table+".csv", c.text), "sqlite:"+b.dir+"/shop.db/"+table, "--strict").check(t, 0, nil, nil)
		b.wantSQLite("SELECT group_concat(name) FROM pragma_table_info('"+table+"')", c.columns)
		b.wantSQLite("SELECT count(*) FROM "+table, c.rows)
	}
}
