//go:build databases || cdc

package differential

import (
	"encoding/hex"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"testing"

	"seikan/appliance/testbed"
)

func TestMain(m *testing.M) { os.Exit(testbed.Main(m)) }

// database is a source or a target, which its own client reads and writes.
type database interface {
	// product is the name of the server. family is equal for those between which no row may be rejected.
	product() string
	family() string
	// url is the argument of seikan copy.
	url() string
	// reset removes all tables and types.
	reset(t *testing.T)
	// types returns every type, and the statements that create those which are not built in.
	types(t *testing.T, r *rand.Rand) (types []columnType, script string)
	// create returns the statements that create and fill a table.
	create(number int, table *table) string
	// run returns the output of statements: a line for each row.
	run(t *testing.T, script string) string
	// catalog is a query for all columns in their order, with these fields in hexadecimal, separated by commas: table, column, the type
	// for decode, and the definition.
	catalog() string
	// selectRows returns a query with a line for each row: the number, and for each column a comma and either N for null or
	// hexadecimal digits.
	selectRows(number int, table *content) string
	// decode returns the value of a field that is not null.
	decode(typ string, field []byte) value
}

// server is a database with a log of changes.
type server interface {
	database
	// try is run for statements that may fail. It stops at the first error.
	try(script string) (string, error)
}

// content is a table as a client has read it.
type content struct {
	name    string
	columns []storedColumn
	rows    map[string][][]value // by row number
}

type storedColumn struct{ name, typ, definition string }

// dump reads all tables.
func dump(t *testing.T, d database) map[string]*content {
	t.Helper()
	unhex := func(field string) string {
		text, err := hex.DecodeString(field)
		if err != nil {
			t.Fatalf("%s printed %q: %v", d.product(), field, err)
		}
		return string(text)
	}
	byName := map[string]*content{}
	var tables []*content
	for line := range strings.FieldsSeq(d.run(t, d.catalog())) {
		f := mapped(strings.Split(line, ","), unhex)
		if strings.Contains(f[0], "seikan_") {
			continue
		}
		if byName[f[0]] == nil {
			byName[f[0]] = &content{name: f[0], rows: map[string][][]value{}}
			tables = append(tables, byName[f[0]])
		}
		byName[f[0]].columns = append(byName[f[0]].columns, storedColumn{f[1], f[2], f[3]})
	}
	var script strings.Builder
	for i, table := range tables {
		fmt.Fprintf(&script, "%s;\n", d.selectRows(i, table))
	}
	for line := range strings.FieldsSeq(d.run(t, script.String())) {
		fields := strings.Split(line, ",")
		number, err := strconv.Atoi(fields[0])
		if err != nil || len(fields) != len(tables[number].columns)+1 {
			t.Fatalf("%s printed %.200q", d.product(), line)
		}
		table := tables[number]
		values := make([]value, len(table.columns))
		for i, field := range fields[1:] {
			if field != "N" {
				values[i] = d.decode(table.columns[i].typ, []byte(unhex(field)))
			}
		}
		table.rows[values[0].text] = append(table.rows[values[0].text], values)
	}
	return byName
}

// client runs a program with a script as its input, and returns its output.
func client(t *testing.T, script string, env []string, program string, args ...string) string {
	t.Helper()
	out, err := tryClient(script, env, program, args...)
	return must(t, out, err)
}

func must(t *testing.T, out string, err error) string {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
	return out
}

// tryClient is client for statements that may fail.
func tryClient(script string, env []string, program string, args ...string) (string, error) {
	c := exec.Command(program, args...)
	var stderr strings.Builder
	c.Stdin = strings.NewReader(script)
	c.Stderr = &stderr
	c.Env = append(os.Environ(), env...)
	out, err := c.Output()
	if err != nil {
		text := stderr.String()
		return "", fmt.Errorf("%s: %w\n%s", program, err, text[max(0, len(text)-1500):])
	}
	return string(out), nil
}

// databaseName returns a name that no other process uses.
func databaseName(role string) string { return fmt.Sprintf("differential_%s_%d", role, os.Getpid()) }
