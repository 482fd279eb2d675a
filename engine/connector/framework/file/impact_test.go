package file_test

import (
	"strings"
	"testing"

	"seikan/engine/plugin"
	"seikan/engine/plugin/plugintest"
)

func TestForecast(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	put(t, dir, map[string]string{"full/a.csv": "1", "bare/.seikan-tmp/a": "1"})
	const dropping = "\nfile_format_type = csv\ndata_save_mode = DROP_DATA"
	for _, c := range []struct{ options, creates, deletes string }{
		{`path = "$DIR/new"` + dropping, "/new", ""},
		{`path = "$DIR/new", schema_save_mode = ERROR_WHEN_SCHEMA_NOT_EXIST, file_format_type = csv`, "", ""},
		{`path = "$DIR/${other}", file_format_type = csv`, "", ""},
		{`path = "$DIR/full", file_format_type = csv`, "", ""},
		{`path = "$DIR/full"` + dropping, "", "/full"},
		{`path = "$DIR/bare"` + dropping, "", ""},
	} {
		got := mustSink(t, plugintest.Schema(), dir, c.options).(plugin.DataReplacer).Impact(t.Context())
		if strings.ReplaceAll(strings.Join(got.Creates, " "), dir, "") != c.creates || strings.ReplaceAll(strings.Join(got.Deletes, " "), dir, "") != c.deletes {
			t.Errorf("%s: %+v", c.options, got)
		}
	}
}
