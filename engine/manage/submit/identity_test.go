package submit

import (
	"reflect"
	"testing"

	"seikan/engine/jobfile/job"
)

func TestIdentity(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		request Request
		env     string
		want    Identity
	}{
		{Request{Path: "/jobs/a.conf"}, `job.name = sales`, Identity{Name: "sales"}},
		{Request{Path: "/jobs/a.conf", Name: "other"}, `job.name = sales`, Identity{Name: "other"}},
		{Request{Path: "/jobs/a.conf"}, `job.name = SeaTunnel_Job`, Identity{File: "/jobs/a.conf"}},
		{Request{}, ``, Identity{}},
	} {
		c.request.Text = "env { " + c.env + " }\nsource { FakeSource { row.num = 1, schema { fields { id = int } } } }\nsink { Console {} }"
		c.request.Format = "hocon"
		j, err := Parse(c.request)
		if err != nil {
			t.Fatal(err)
		}
		if got := j.Identity(); got != c.want {
			t.Errorf("%+v: %+v, not %+v", c.request, got, c.want)
		}
	}
}

// TestSecretVariablesAreNotStored: hints and the history show how a job was started.
func TestSecretVariablesAreNotStored(t *testing.T) {
	t.Parallel()
	given := map[string]string{"day": "2024-01-31", "pw": "abc", "user": "ann", "table": "sales"}
	file, err := job.Parse("job.conf", []byte(`env { }
source { FakeSource { row.num = 1, schema { fields { id = int } } } }
sink { Jdbc { url = "jdbc:sqlite:${day}.db", username = ${user}, password = "x-${pw}", table = ${table}, generate_sink_sql = true } }`), job.Options{Variables: given})
	if err != nil {
		t.Fatal(err)
	}
	open, secret := OpenVariables(file, given)
	if want := map[string]string{"day": "2024-01-31", "user": "ann", "table": "sales"}; !reflect.DeepEqual(open, want) || !reflect.DeepEqual(secret, []string{"pw"}) {
		t.Errorf("%v, secret %v", open, secret)
	}
}
