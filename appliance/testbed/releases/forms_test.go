//go:build releases

package releases

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/wait"
)

// Release 0.4.0 ignored partition_by and file_name_expression without their switches.
func TestAFolderKeepsTheLayoutOfIgnoredOptions(t *testing.T) {
	t.Parallel()
	s := newSite(t, testbed.At(t, sinceSwaps))
	conf := s.write("job.conf", `source { FakeSource { plugin_output = r, schema { fields { id = int, day = string } }, rows = [{kind = INSERT, fields = [1, a]}] } }
sink {
  LocalFile { plugin_input = r, path = "${top}/appended", tmp_path = tmp, partition_by = [day] }
  LocalFile { plugin_input = r, path = "${top}/replaced", tmp_path = tmp, partition_by = [day], data_save_mode = DROP_DATA }
  LocalFile { plugin_input = r, path = "${top}/named", tmp_path = tmp, file_name_expression = "${transactionId}_${now}", filename_time_format = yyyyMMdd }
  LocalFile { plugin_input = r, path = "${top}/invalid", tmp_path = tmp, partition_by = [month] }
}`)
	s.run("run", conf, "-i", "top=old")
	s.program = testbed.Seikan(t)
	for range 2 {
		if r := s.try("", "run", conf, "-i", "top=old"); r.code != 0 || !strings.Contains(r.stderr, "partition_by has no effect, because") {
			t.Errorf("want a warning: %+v", r)
		}
		s.run("run", conf, "-i", "top=new")
	}
	for pattern, want := range map[string]int{
		"old/appended/T_*": 3, "old/replaced/T_*": 1, "old/named/T_*": 3, "old/named/*_20??????_0.csv": 0, "old/*/day=a": 0,
		"new/appended/day=a/T_*": 2, "new/replaced/day=a/T_*": 1, "new/named/*_20??????_0.csv": 2, "new/invalid/T_*": 2,
	} {
		got, err := filepath.Glob(s.path(pattern))
		must(t, err)
		if len(got) != want {
			t.Errorf("%s matches %v, want %d files", pattern, got, want)
		}
	}
}

// Release 0.4.0 wrote Debezium's records with the types that a job has.
func TestATopicKeepsItsSpellingOfRecords(t *testing.T) {
	t.Parallel()
	const former, debezium = `"flag":true,"seen":1714979289000000`, `"flag":5,"seen":"2024-05-05T23:08:09Z"`
	s := newSite(t, testbed.At(t, sinceSwaps))
	broker := parts.Env(t, "kafka", "KAFKA_ADDR")["KAFKA_ADDR"]
	source := s.newDatabase("mysql")
	source.exec("CREATE TABLE items (id INT PRIMARY KEY, flag TINYINT(1), seen TIMESTAMP NULL)")
	url, _, _ := strings.Cut(source.url, "?")
	conf := s.write("job.conf", fmt.Sprintf(`env { job.mode = STREAMING, checkpoint.interval = 300 }
source { MySQL-CDC { base-url = "%s?allowPublicKeyRetrieval=true&serverTimezone=Asia/Shanghai", username = %q, password = %q
  table-names = ["%s.items"], format = compatible_debezium_json } }
sink { Kafka { bootstrap.servers = %q, topic = "${to}", format = compatible_debezium_json } }`, url, source.user, source.password, source.name, broker))
	filled := uniqueName()
	for id, step := range []struct {
		topic, want, job string
		flag             int
		args             []string
	}{
		{filled, former, "1", 1, []string{"--job-id"}},
		{filled, former, "1", 1, []string{"--restore"}},
		{filled, former, "2", 1, []string{"--name", "unrelated", "--job-id"}},
		{uniqueName(), debezium, "3", 5, []string{"--job-id"}},
	} {
		source.exec(fmt.Sprintf("INSERT INTO items VALUES (%d, %d, '2024-05-05 23:08:09+00:00')", id, step.flag))
		p := s.start(append(append([]string{"run", conf, "-i", "to=" + step.topic}, step.args...), step.job)...)
		if got := recordWith(t, broker, step.topic, fmt.Sprintf(`"after":{"id":%d,`, id)); !strings.HasPrefix(got, step.want) {
			t.Errorf("step %d has written %.60s, want %s", id, got, step.want)
		}
		s.waitForCheckpoint(step.job)
		p.stop(syscall.SIGKILL)
		s.program = testbed.Seikan(t)
	}
}

// recordWith waits for a message that contains a text, and returns what follows the text.
func recordWith(t *testing.T, broker, topic, text string) string {
	client, err := kgo.NewClient(kgo.SeedBrokers(broker), kgo.ConsumeTopics(topic), kgo.AllowAutoTopicCreation())
	must(t, err)
	defer client.Close()
	ctx, cancel := context.WithTimeout(t.Context(), wait.Timeout)
	defer cancel()
	for ctx.Err() == nil {
		for r := range client.PollFetches(ctx).RecordsAll() {
			if _, rest, found := strings.Cut(string(r.Value), text); found {
				return rest
			}
		}
	}
	t.Fatalf("%s topic %s has %s", wait.TimedOut, topic, text)
	return ""
}
