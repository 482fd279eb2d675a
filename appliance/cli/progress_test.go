package cli_test

import (
	"regexp"
	"strings"
	"testing"

	"seikan/appliance/testbed"
)

// openTerminal is short for the many tests that type and read.
var openTerminal = testbed.OpenTerminal

var steering = regexp.MustCompile("\x1b\\[[0-9;]*[A-Za-z]|\r")

func TestBarsStayBelowPrintedRows(t *testing.T) {
	b := newBench(t)
	job := b.file("slow.conf", `env { }
source { FakeSource { row.num = 40, split.num = 20, schema { fields { id = bigint } } } }
sink { Console { log.print.delay.ms = 10 } }`)
	person, program := openTerminal(t)
	c := testbed.Command(t, b.state, "run", job, "--verbose")
	c.Env = append(c.Env, "TERM=xterm", "NO_COLOR=")
	c.Stdin = program
	c.Stdout = program
	c.Stderr = program
	if err := c.Start(); err != nil {
		t.Fatal(err)
	}
	_ = program.Close() // the program has its own
	var screen strings.Builder
	for buf := make([]byte, 4096); ; {
		n, err := person.Read(buf)
		screen.Write(buf[:n])
		if err != nil { // EIO: nobody holds the other side any more
			break
		}
	}
	if err := c.Wait(); err != nil {
		t.Fatalf("%v\n%s", err, screen.String())
	}
	rows, last := map[string]int{}, ""
	for line := range strings.SplitSeq(steering.ReplaceAllString(screen.String(), ""), "\n") {
		if _, row, ok := strings.Cut(line, "rowIndex="); ok {
			if strings.Contains(line, "FakeSource source") {
				t.Errorf("a row and a bar share a line: %q", line)
			}
			row, _, _ = strings.Cut(row, ":")
			rows[row]++
		}
		if strings.HasPrefix(line, "FakeSource source") {
			last = line
		}
	}
	if len(rows) != 40 {
		t.Errorf("%d rows on the screen", len(rows))
	}
	if !strings.Contains(last, "[====================]  100%  40 rows") {
		t.Errorf("the bar ends as %q", last)
	}
	if text := screen.String(); !strings.Contains(text, "Wrote 40 rows to the Console target in ") || strings.Contains(text, "Job Statistic") {
		t.Error("a terminal does not get the output for people")
	}
	if t.Failed() {
		t.Log(screen.String())
	}
}
