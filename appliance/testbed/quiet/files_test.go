package quiet

import (
	"testing"

	"seikan/appliance/testbed/seeds"
	"seikan/engine/foundation/report"
)

func TestP18LoadsOfFiles(t *testing.T) {
	t.Parallel()
	play(t, nil, kind{
		name: "csv",
		files: map[string]string{"people.csv": people, "bad.csv": badRow, "empty.csv": "id,name\n",
			"tabs.tsv":    "id\tname\n1\tAnn\n2\tBob\n",
			"windows.csv": "\ufeffid;name\r\n1;Zoë\r\n2;\"Bob; Jr.\"\r\n",
			"lines.csv":   "id,text\n1,\"two\nlines\"\n2,\"say \"\"hi\"\"\"\n",
			"zips.csv":    "id,zip\n1,01067\n2,80331\n",
			"zones.csv":   "id,at\n1,2024-01-01T10:00:00Z\n2,2024-01-02T10:00:00+02:00\n",
			"titled.csv":  "Orders of the week,,\nid,city,price\n1,Osaka,12\n2,Nara,7\n"},
		harmless: []run{
			{args: "copy people.csv sqlite:o.db/t"},
			{args: "copy people.csv sqlite:o.db/t --key id"},
			{args: "copy tabs.tsv sqlite:o.db/t"},
			{args: "copy windows.csv sqlite:o.db/t"},
			{args: "copy lines.csv sqlite:o.db/t"},
			{args: "copy empty.csv sqlite:o.db/t", noted: true},
			{args: "copy zips.csv sqlite:o.db/t"},
			{args: "copy zones.csv sqlite:o.db/t"},
			{args: "copy titled.csv sqlite:o.db/t", noted: true},
			{args: "copy people.csv.gz sqlite:o.db/t", before: "gzip people.csv"},
			{args: "copy - sqlite:o.db/t <people.csv"},
		},
		twins: []run{{args: "copy bad.csv sqlite:o.db/t" + skipBadRow, code: report.RowsRejected}},
	}, kind{
		name: "header",
		files: map[string]string{"none.csv": "Ann,Osaka\nBob,Nara\nEve,Kobe\n",
			"usual.csv":  "name,city\nAnn,Osaka\nBob,Nara\n",
			"words.csv":  "Author,Novel\nTolstoy,Resurrection\nAusten,Emma\n",
			"german.csv": "Vorname;Ort\nJan;Bonn\nUte;Kiel\n",
			"rare.csv":   "Spell,Wand\nLumos,Holly\nAccio,Vine\n"},
		sqlite: "CREATE TABLE spells (spell TEXT, wand TEXT)",
		harmless: []run{
			{args: "copy usual.csv sqlite:o.db/t"},
			{args: "copy words.csv sqlite:o.db/t"},
			{args: "copy german.csv o.json"},
			{args: "copy rare.csv sqlite:in.db/spells"},
			{args: "copy rare.csv o.json --set csv_use_header_line=true"},
			{args: "copy none.csv sqlite:o.db/t --set csv_use_header_line=false"},
		},
		twins: []run{{args: "copy none.csv sqlite:o.db/t", code: report.InputSkipped}},
	}, kind{
		name: "json and xml",
		files: map[string]string{
			"lines.jsonl":    `{"id":1,"home":{"city":"Osaka"},"tags":["a"]}` + "\n" + `{"id":2,"tags":[]}` + "\n",
			"page.json":      `{"page":1,"total":2,"data":[{"id":1,"name":"a"},{"id":2,"name":"b"}]}`,
			"places.geojson": `{"type":"FeatureCollection","features":[{"type":"Feature","properties":{"name":"a"},"geometry":{"type":"Point","coordinates":[1.5,2.5]}}]}`,
			"items.xml":      `<items><item id="1"><name>Tea</name></item><item id="2"><name>Rice</name></item></items>`,
			"two.json":       `{"data":[{"id":1},{"id":2}],"refunds":[{"id":7,"amount":20}]}`},
		harmless: []run{
			{args: "copy lines.jsonl sqlite:o.db/t"},
			{args: "copy lines.jsonl o.parquet"},
			{args: "copy page.json sqlite:o.db/t"},
			{args: "copy places.geojson sqlite:o.db/t"},
			{args: "copy items.xml sqlite:o.db/t"},
		},
		twins: []run{{args: "copy two.json sqlite:o.db/t", code: report.InputSkipped}},
	}, kind{
		name: "folder",
		files: map[string]string{"same/jan.csv": "id,amount\n1,20\n", "same/feb.csv": "amount,id\n30,2\n",
			"grown/jan.csv": "id,amount\n1,20\n", "grown/feb.csv": "id,amount,coupon\n2,30,X1\n",
			"renamed/jan.csv": "id,amount\n1,20\n", "renamed/feb.csv": "id,amt\n2,30\n",
			"json/jan.json": `{"id":1,"amount":20}`, "json/feb.json": `{"id":2,"amount":30,"coupon":"X1"}`},
		setup: "for m in jan feb; do for f in xlsx parquet; do mkdir -p $f; seikan copy grown/$m.csv $f/$m.$f; done; done",
		harmless: []run{
			{args: "copy same/ sqlite:o.db/t --file-name-column file"},
			{args: "copy 'same/*.csv' o.parquet"},
			{args: "copy grown/ sqlite:o.db/t"},
			{args: "copy xlsx/ sqlite:o.db/t"},
			{args: "copy parquet/ sqlite:o.db/t"},
			{args: "copy json/ sqlite:o.db/t"},
			{args: "copy same.tar sqlite:o.db/t", before: "tar cf same.tar same"},
			{args: "copy same/ sqlite:o.db/t --set discovery_mode=new", before: "seikan copy same/ sqlite:o.db/t --set discovery_mode=new"},
		},
		twins: []run{{args: "copy renamed/ sqlite:o.db/t", code: report.ValuesNulled}},
	}, kind{
		name:   "existing table",
		files:  map[string]string{"people.csv": people, "new.csv": "id,city\n2,Nara\n3,Kobe\n", "old.csv": "id,city\n1,Kyoto\n", "more.csv": "id,city,n\n4,Otsu,1\n"},
		sqlite: "CREATE TABLE visits (id INTEGER PRIMARY KEY, city TEXT); INSERT INTO visits VALUES (1, 'Osaka')",
		harmless: []run{
			{args: "copy new.csv sqlite:in.db/visits"},
			{args: "copy old.csv sqlite:in.db/visits --key id"},
			{args: "copy new.csv sqlite:in.db/visits --replace"},
			{args: "copy more.csv sqlite:in.db/visits --key id --evolve", noted: true},
			{args: "copy people.csv sqlite:o.db/t --key id", before: "seikan copy people.csv sqlite:o.db/t --key id"},
		},
		twins: []run{
			{args: "copy old.csv sqlite:in.db/visits"},
			{args: "copy people.csv sqlite:o.db/t", before: "seikan copy people.csv sqlite:o.db/t"},
		},
	}, kind{
		name:   "appended rows",
		files:  map[string]string{"people.csv": people, "next.csv": "id,name,city,born,balance\n4,Kim,Otsu,1970-01-02,1.75\n"},
		sqlite: "CREATE TABLE log (n INTEGER, text TEXT); INSERT INTO log VALUES (1, 'a'), (2, 'b'), (3, 'c')",
		harmless: []run{
			{args: "copy - sqlite:o.db/t <next.csv", before: "seikan copy - sqlite:o.db/t <people.csv"},
			{args: "copy people.csv out/", before: "seikan copy people.csv out/; cp next.csv people.csv"},
			{args: "copy sqlite:in.db sqlite:o.db/t --query 'select * from log where n > 1'",
				before: "seikan copy sqlite:in.db sqlite:o.db/t --query 'select * from log where n = 1'"},
		},
		twins: []run{
			{args: "copy renamed.csv sqlite:o.db/t", code: report.RowsRepeated, before: "seikan copy people.csv sqlite:o.db/t; mv people.csv renamed.csv"},
			{args: "copy people.csv out/", code: report.RowsRepeated, before: "seikan copy people.csv out/; tail -1 next.csv >>people.csv"},
			{args: "copy sqlite:in.db/log sqlite:o.db/t", code: report.RowsRepeated, before: "seikan copy sqlite:in.db/log sqlite:o.db/t"},
			{args: "copy people.csv sqlite:o.db/t --query 'select * from people where id >= 1'", code: report.RowsRepeated,
				before: "seikan copy people.csv sqlite:o.db/t --query 'select * from people'"},
		},
	})
}

func TestP18ExportsAndChoices(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	play(t, nil, kind{
		name: "export",
		sqlite: `CREATE TABLE t (id INTEGER PRIMARY KEY, name TEXT, day DATE, total DECIMAL(10,2));
			INSERT INTO t VALUES (1, 'Ann', '2024-04-30', 120.5), (2, NULL, '2024-05-02', 35);
			CREATE TABLE photos (id INTEGER PRIMARY KEY, photo BLOB); INSERT INTO photos VALUES (1, x'ff00fe')`,
		harmless: []run{
			{args: "copy sqlite:in.db/t o.csv"},
			{args: "copy sqlite:in.db/t o.json"},
			{args: "copy sqlite:in.db/t o.xlsx"},
			{args: "copy sqlite:in.db/t o.orc"},
			{args: "copy sqlite:in.db/t o.avro"},
			{args: "copy sqlite:in.db/t -"},
			{args: "copy sqlite:in.db/photos o.parquet"},
			{args: "copy sqlite:in.db out/ --format parquet"},
			{args: "copy sqlite:in.db/t 'months/{day:yyyy-MM}.csv'"},
			{args: "copy sqlite:in.db/t out/ --replace", before: "seikan copy sqlite:in.db/t out/"},
		},
		twins: []run{
			{args: "copy sqlite:in.db/photos o.xlsx", code: report.ValuesChanged},
			{args: "copy sqlite:in.db/photos o.csv", code: report.ValuesChanged},
		},
	}, kind{
		name:  "choice",
		files: map[string]string{"people.csv": people},
		sqlite: `CREATE TABLE c (id INTEGER PRIMARY KEY, name TEXT DEFAULT 'x'); INSERT INTO c VALUES (1, 'Ann');
			CREATE TABLE orders (id INTEGER PRIMARY KEY, c INTEGER REFERENCES c, n INTEGER DEFAULT 1); INSERT INTO orders VALUES (1, 1, 2);
			CREATE TABLE log (text TEXT)`,
		harmless: []run{
			{args: "copy people.csv o.csv --limit 2", cuts: true},
			{args: "copy people.csv o.csv --limit 20"},
			{args: "copy people.csv o.csv --query 'select id, name from people where id > 1'"},
			{args: "copy people.csv o.csv --mask name=null"},
			{args: "copy people.csv sqlite:o.db/t --all-text"},
			{args: "copy people.csv o.parquet --type id=string"},
			{args: "copy sqlite:in.db sqlite:o.db --verify"},
			{args: "copy sqlite:in.db sqlite:o.db --exclude log"},
			{args: "copy sqlite:in.db sqlite:o.db --no-constraints"},
			{args: "copy sqlite:in.db/c sqlite:o.db/c"},
			{args: "copy sqlite:in.db/c sqlite:o.db/c --incremental id", before: "seikan copy sqlite:in.db/c sqlite:o.db/c --incremental id"},
		},
		twins: []run{
			{args: "copy sqlite:in.db sqlite:o.db --tables orders", code: report.ObjectOmitted},
			{args: "copy sqlite:in.db sqlite:o.db --exclude lgo"},
		},
	})
}
