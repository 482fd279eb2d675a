package cli_test

import "testing"

// TestLookAtXML: the row element is found by the structure, and that of the first file counts if they differ.
func TestLookAtXML(t *testing.T) {
	b := newBench(t)
	file := b.file("a.xml", "<all><order no=\"1\"><city>Osaka</city><line><sku>x</sku></line></order>\n<order no=\"2\"><city>Nara</city></order></all>")
	b.run("look", file).check(t, 0, []string{`xml, 116 bytes, rows are the elements "order", 2 rows`, "2   Nara", "line_sku"}, nil)
	b.run("copy", file, "-").check(t, 0, []string{"no,city,line_sku\n1,Osaka,x\n2,Nara,\n"}, nil)
	b.file("b.xml", "<all><sale><no>3</no><city>Kobe</city></sale><sale><no>4</no><city>Otsu</city></sale></all>")
	b.run("look", b.dir).check(t, 0, []string{"b.xml has a different xml_row_tag than"}, nil)
	made := b.run("init", "LocalFile", "Console", "--from", b.dir)
	made.check(t, 0, []string{`xml_row_tag = "order"`}, []string{"b.xml has a different xml_row_tag than"})
	b.run("check", b.file("made.conf", made.out)).check(t, 0, []string{"is valid."}, nil)
}

// TestNestedXMLIntoAnOlderTable: a table that lacks the nested fields keeps its columns, and the copy says what it leaves out.
func TestNestedXMLIntoAnOlderTable(t *testing.T) {
	b := newBench(t)
	table := "sqlite:" + b.dir + "/o.db/t"
	b.run("copy", b.file("flat.xml", "<a><r><no>1</no></r><r><no>2</no></r></a>"), table).check(t, 0, nil, nil)
	nested := b.file("nested.xml", "<a><r><no>3</no><by><name>Ann</name></by></r><r><no>4</no></r></a>")
	b.run("copy", nested, table).check(t, 0, nil, []string{"fields that the schema lacks are left out"})
	b.run("copy", table, "-").check(t, 0, []string{"no\n1\n2\n3\n4\n"}, nil)
	b.run("copy", nested, table, "--query", "select * from nested").check(t, 0, nil, []string{"fields that the schema lacks"})
}

// TestNestedXMLIntoAFolder: files that are added to others have the same columns as those.
func TestNestedXMLIntoAFolder(t *testing.T) {
	b := newBench(t)
	flat := b.file("flat.xml", "<a><r><no>1</no></r><r><no>2</no></r></a>")
	nested := b.file("nested.xml", "<a><r><no>3</no><by><name>Ann</name></by></r><r><no>4</no></r></a>")
	for _, format := range []string{"csv", "parquet"} {
		folder := b.dir + "/" + format + "/"
		b.run("copy", flat, folder, "--format", format).check(t, 0, nil, nil)
		b.run("copy", nested, folder, "--format", format).check(t, 0, nil, []string{"fields that the schema lacks are left out"})
		b.run("copy", folder, "-").check(t, 0, []string{"no\n", "\n3\n"}, nil)
		b.run("copy", nested, folder, "--format", format, "--replace").check(t, 0, nil, nil)
		b.run("copy", folder, "-").check(t, 0, []string{"no,by_name\n3,Ann\n"}, nil)
	}
}

func TestAFieldOfAnXMLParentGetsAFreeName(t *testing.T) {
	b := newBench(t)
	load := func(item, target string) result {
		in := b.file("a.xml", `<all><order id="7">`+item+item+`</order><order id="8"/></all>`)
		return b.run("copy", in, target, "--strict", "--set", "xml_row_tag=item")
	}
	const plain, named = "<item><n>1</n></item>", "<item><n>2</n><order_id>9</order_id></item>"
	table := "sqlite:" + b.dir + "/o.db/t"
	load(named, table).check(t, 0, nil, nil)
	load(plain, table).check(t, 0, nil, nil)
	b.run("copy", table, "-").check(t, 0, []string{"n,order_id,order__id\n2,9,7\n2,9,7\n1,,7\n"}, nil)

	older := "sqlite:" + b.dir + "/o.db/older"
	load(plain, older).check(t, 0, nil, nil)
	load("<item><n>3</n><order_id>7</order_id></item>", older).check(t, 0, nil, nil)
	load(named, older).check(t, 1, nil, []string{"order__id"})
	b.run("copy", older, "-").check(t, 0, []string{"n,order_id\n1,7\n1,7\n3,7\n"}, nil)
}
