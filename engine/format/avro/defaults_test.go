package avro

import (
	"slices"
	"testing"

	"seikan/engine/format/formattest"
	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
	"seikan/engine/record"
)

func TestOlderFilesGetTheDefaultsAndAliasesOfNewerOnes(t *testing.T) {
	t.Parallel()
	const older = `{"type":"record","name":"p","fields":[{"name":"id","type":"int"},{"name":"nick","type":"string"}]}`
	const newer = `{"type":"record","name":"p","fields":[{"name":"id","type":"int"},{"name":"name","type":"string","aliases":["nick"],"default":"?"},
		{"name":"level","type":["int","null"],"default":7},
		{"name":"day","type":{"type":"int","logicalType":"date"},"default":1},
		{"name":"price","type":{"type":"bytes","logicalType":"decimal","precision":4,"scale":2},"default":"\u0000\u0096"},
		{"name":"home","default":{"tags":{"a":[1.5]},"ok":true},"type":{"type":"record","name":"h","fields":[
			{"name":"color","type":{"type":"enum","name":"c","symbols":["RED","BLUE"]},"default":"BLUE"},
			{"name":"ok","type":"boolean"},{"name":"tags","type":{"type":"map","values":{"type":"array","items":"double"}}}]}},
		{"name":"note","type":["null","string"],"default":null}]}`
	files := []plugin.File{
		formattest.File("1.avro", containerOf(older, "null", 2, []byte("\x02\x02a\x04\x02b"))),
		formattest.File("2.avro", containerOf(newer, "null", 1, []byte("\x06\x02c\x02\x00\x02\x00\x00\x00\x00\x00"))),
	}
	const defaults = `7|1970-01-02|1.5|{"color":"BLUE","ok":true,"tags":[{"key":"a","value":[1.5]}]}|∅`
	for name, c := range map[string]struct {
		declared *record.Schema
		want     []string
	}{
		"all columns": {nil, []string{"+I|1|a|a|" + defaults, "+I|2|b|b|" + defaults, `+I|3|∅|c|∅|1970-01-01|0|{"color":"RED","ok":false,"tags":[]}|∅`}},
		"new names":   {formattest.Schema(t, "name string", "level string"), []string{"+I|a|7", "+I|b|7", "+I|c|∅"}},
		"old name":    {formattest.Schema(t, "nick string"), []string{"+I|a", "+I|b", "+I|c"}},
	} {
		r := formattest.Reading(t, Format{}, "", c.declared)
		schema, err := r.Schema(t.Context(), files)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		task := plugintest.Task(t, 1)
		var got []string
		for _, f := range files {
			rows, err := r.Open(t.Context(), task, plugin.Split{}, f, plugin.Range{To: -1}, schema)
			if err != nil {
				t.Fatalf("%s: %v", name, err)
			}
			defer rows.Close()
			b, err := rows.Next(t.Context())
			if err != nil {
				t.Fatalf("%s: %v", name, err)
			}
			got = append(got, plugintest.Rows(b)...)
			b.Release()
		}
		if differences := task.Differences.List(); !slices.Equal(got, c.want) || len(differences) > 0 {
			t.Errorf("%s: %q, %+v\nwant %q", name, got, differences, c.want)
		}
	}
}
