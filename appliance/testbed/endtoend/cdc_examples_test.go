//go:build kafka

package endtoend

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"seikan/appliance/testbed/wait"

	"seikan/appliance/testbed/parts"
)

var slotOption = regexp.MustCompile(`slot.name = ".*"`)

// TestCDCExamples runs each job of examples/cdc, until its target has the rows and a change that is made after they were copied.
func TestCDCExamples(t *testing.T) {
	t.Parallel()
	files, err := filepath.Glob("../../../packaging/home/examples/cdc/*.conf")
	if err != nil || len(files) == 0 {
		t.Fatalf("no examples: %v", err)
	}
	for _, file := range files {
		name := strings.TrimSuffix(filepath.Base(file), ".conf")
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			text, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			source, target, _ := strings.Cut(name, "-to-")
			id := fmt.Sprintf("%s_%d", strings.ReplaceAll(name, "-", "_"), os.Getpid())
			from, place := newSite(t, source, id), newPlace(t)
			from.run("CREATE TABLE customers (id bigint PRIMARY KEY, name varchar(40))", "CREATE TABLE orders (id bigint PRIMARY KEY, item varchar(40))",
				"INSERT INTO customers VALUES (1, 'first'), (2, 'Bo')", "INSERT INTO orders VALUES (1, 'first'), (2, 'tea')")
			if from.postgres() {
				from.run("ALTER TABLE orders REPLICA IDENTITY FULL")
			}

			variables := map[string]string{"from": from.url(), "user": from.variable("USER"), "password": from.variable("PASSWORD")}
			var content func() string // of the target
			switch target {
			case "parquet":
				variables["out"] = place.path("out")
				content = func() (text string) {
					files, err := filepath.Glob(place.path("out", "orders", "*.parquet"))
					if err != nil {
						t.Fatal(err)
					}
					for _, name := range files {
						text += strings.Join(parquetRows(t, name), "\n")
					}
					return text
				}
			case "kafka":
				broker := parts.Env(t, "kafka", "KAFKA_ADDR")["KAFKA_ADDR"]
				variables["to"] = broker
				topics := newTopics(t, broker, from.prefix())
				content = func() string { return string(bytes.Join(messages(t, broker, topics["customers"]), nil)) }
			default:
				to := newSite(t, target, id+"_copy")
				variables["to"] = to.url()
				content = func() string {
					rows, err := to.rows("customers")
					return fmt.Sprint(rows, err)
				}
			}

			job := slotOption.ReplaceAllString(strings.NewReplacer("shop.public.", from.prefix(), "shop.", from.prefix(), `"reports"`, `"`+id+`_copy"`, "0000\n", "00\n").Replace(string(text)), `slot.name = "`+id+`"`)
			args := []string{"run", place.write("job.conf", job)}
			for name, value := range variables {
				if strings.Contains(job, "${"+name+"}") {
					args = append(args, "-i", name+"="+value)
				}
			}
			start(t, command(t, place.path("state"), args...))
			wait.Arrived(t, "the rows arrive", func() bool { return strings.Contains(content(), "first") })
			from.run("UPDATE customers SET name = 'second' WHERE id = 1", "UPDATE orders SET item = 'second' WHERE id = 1")
			wait.Arrived(t, "the change arrives", func() bool { return strings.Contains(content(), "second") })
		})
	}
}
