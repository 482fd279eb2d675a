//go:build kafka

package oracle

import (
	"path/filepath"
	"strings"
	"testing"
)

// keepsRepeatedHour checks that SeaTunnel's forms merge no instants in a target that holds them, even beside one that does not.
func (s *servers) keepsRepeatedHour(t *testing.T) {
	_, err := s.inPostgres("create table autumn (at timestamptz primary key); insert into autumn values ('2024-10-27 00:30Z'), ('2024-10-27 01:30Z')")
	must(t, err)
	site, j := s.newSite(t), job{name: "autumn"}
	file := filepath.Join(site.dir, "autumn.conf")
	must(t, writeFile(file, []byte(site.expand(j, `source = [{`+postgresLogin+`table_path = "`+database+`.public.autumn", plugin_output = rows}]
		sink = [{`+postgresTarget.sink+`, plugin_input = rows}, {`+toJSON+`, plugin_input = rows}]`))))
	seikan := install(t, "Europe/Berlin", "seatunnel")
	report, err := run(seikan.command(t.Context(), "run", file, "-o", "json"))
	must(t, err)
	if !strings.Contains(string(report), "do not say which instant") {
		t.Errorf("the report lacks the ambiguous times: %s", report)
	}
	same, err := s.inPostgres(site.expand(j, "select count(*) from autumn join @TARGET using (at)"))
	must(t, err)
	files, err := site.collect(t.Context(), j)
	must(t, err)
	local := 0
	for _, text := range files {
		local += strings.Count(string(text), `"2024-10-27T02:30:00"`)
	}
	if string(same) != "2\n" || local != 2 {
		t.Errorf("the table has %q of the two instants, and the files are %s", same, files)
	}
}

// verifiesInstants checks that verify reads a target in the forms in which the job has written it.
func (s *servers) verifiesInstants(t *testing.T) {
	jobs := jobsWith(func(j job) bool {
		return j.name == "postgres_to_parquet" || j.name == "mysql_to_parquet" || j.name == "postgres_to_json"
	})
	site, seikan := s.prepareAll(t, jobs, nil), install(t, "Asia/Shanghai", "seatunnel")
	for _, j := range jobs {
		must(t, seikan.run(t.Context(), site.file(j)))
		if out, err := run(seikan.command(t.Context(), "verify", site.file(j))); err != nil {
			t.Errorf("%s: %v\n%s", j.name, err, out)
		}
	}
}
