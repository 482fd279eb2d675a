//go:build cdc

package differential

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"seikan/appliance/testbed/contract"
	"seikan/appliance/testbed/manual"
	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/seeds"
	"seikan/appliance/testbed/wait"
)

func TestChangesArriveInClickHouse(t *testing.T) {
	t.Parallel()
	address := parts.Own(t, "clickhouse").Env["CLICKHOUSE_HTTP"]
	target := func(_ *testing.T, _, role string) server { return clickHouse{address: address, name: role} }
	eachStream(t, []streamCase{
		{mirrored, "postgres", "ClickHouse", gate},
		{mirrored, "MySQL", "ClickHouse", variation},
		{withoutMirror, "postgres", "ClickHouse", variation},
		{duringCopy, "MySQL", "ClickHouse", variation},
	}, 8, target)
	sqlFeedsKeepMeaning(t, "postgres", target(t, "", "native").url(), contract.InClickHouse(strings.TrimPrefix(address, "http://"), "native"))
	t.Run("interrupted_copy_without_key", func(t *testing.T) {
		t.Parallel()
		interruptKeylessCopy(t, newServer(t, "postgres", "keyless_c"), clickHouse{address: address, name: "keyless"})
	})
	t.Run("swap", func(t *testing.T) {
		t.Parallel()
		swapKeyless(t, "postgres", target(t, "", "swapped"), seeds.Plus([]string{"switch.after"}, swapPoints...))
	})
	t.Run("swap_from_mysql", func(t *testing.T) {
		seeds.Variation(t)
		t.Parallel()
		swapKeyless(t, "MySQL", target(t, "", "swapped_mysql"), []string{"swap.read"})
	})
	t.Run("swap_beside_foreign_rows", func(t *testing.T) {
		t.Parallel()
		swapOnlyOwnTargets(t, clickHouse{address: address, name: "owners"})
	})
	t.Run("swap_before_a_late_row", func(t *testing.T) {
		seeds.Variation(t)
		t.Parallel()
		keepLateRow(t, target(t, "", "late"))
	})
	t.Run("swap_during_an_upgrade", func(t *testing.T) {
		seeds.Variation(t)
		t.Parallel()
		moveBetweenReleases(t, clickHouse{address: address, name: "upgraded"})
	})
	t.Run("swap_forbidden", func(t *testing.T) {
		seeds.Variation(t)
		t.Parallel()
		neverSwap(t, address)
	})
	t.Run("guide", func(t *testing.T) {
		seeds.Variation(t)
		t.Parallel()
		r := manual.NewReader(t)
		r.Replace("localhost:8123", strings.TrimPrefix(address, "http://"))
		r.UseServers("postgres")
		r.CreateSampleDatabase()
		r.FollowSections("connectors/clickhouse.md", "Example")
		r.CutOver()
	})
	t.Run("killed_before_the_first_checkpoint", func(t *testing.T) {
		seeds.Variation(t)
		t.Parallel()
		alterBeforeFirstCheckpoint(t, newServer(t, "postgres", "early_c"), target(t, "", "early"), "savemode.after", true)
	})
}

// interruptKeylessCopy lets a table fail after three without a key were read. The target of one has a foreign row.
func interruptKeylessCopy(t *testing.T, from server, to clickHouse) {
	from.run(t, `CREATE TABLE audit AS SELECT generate_series(1, 2) n; ALTER TABLE audit REPLICA IDENTITY FULL;
		CREATE TABLE bare AS TABLE audit;
		CREATE TABLE filled AS TABLE audit; ALTER TABLE filled REPLICA IDENTITY FULL;
		CREATE TABLE rates (id int PRIMARY KEY, rate numeric(10,2));
		INSERT INTO rates SELECT g, 1.5 FROM generate_series(1, 50000) g; INSERT INTO rates VALUES (50001, 'NaN')`)
	const prepare = "CREATE DATABASE keyless\nCREATE TABLE keyless.filled ENGINE = MergeTree ORDER BY () AS SELECT toInt32(9) n"
	if _, err := (clickHouse{address: to.address, name: "default"}).try(prepare); err != nil {
		t.Fatal(err)
	}
	j := newStream(t, rand.New(rand.NewPCG(0, 0)), from, to, nil, true)
	j.command = []string{"copy", from.url(), to.url(), "--follow", "--yes",
		"--set", "data_save_mode=APPEND_DATA", "--set", "checkpoint.interval=600000"}
	j.start()
	wait.For(t, "the tables are copied", func() bool { return strings.Contains(j.log(), "Following the changes") || !j.running() })
	from.run(t, "INSERT INTO audit VALUES (3)")
	wait.Equal(t, "each row is there once, and the foreign one stays", func() string {
		got, err := to.try("SELECT n FROM audit ORDER BY n\nSELECT n FROM bare ORDER BY n\nSELECT max(n) FROM filled")
		if got != "1\n2\n3\n1\n2\n9\n" {
			return fmt.Sprintf("%q, %v", got, err)
		}
		return ""
	})
	if !regexp.MustCompile(`may be written twice.*filled|filled.*may be written twice`).MatchString(j.log()) {
		t.Error("the table that cannot be emptied is not reported")
	}
}

// clickHouse is a target, which curl reads. It lacks the methods of a source.
type clickHouse struct {
	server
	address, name string
}

func (clickHouse) product() string { return "ClickHouse" }
func (clickHouse) family() string  { return "ClickHouse" }
func (d clickHouse) url() string   { return "clickhouse+" + d.address + "/" + d.name }

func (d clickHouse) try(script string) (all string, _ error) {
	for sql := range strings.Lines(script) {
		out, err := tryClient(sql, nil, "curl", "--fail-with-body", "-sS", d.address+"/?final=1&database="+d.name, "--data-binary", "@-")
		all += out
		if err != nil {
			return "", fmt.Errorf("%w: %s", err, out)
		}
	}
	return all, nil
}

func (clickHouse) catalog() string {
	return "SELECT concatWithSeparator(',', hex(table), hex(name), hex(type), hex(type)) FROM system.columns WHERE database = currentDatabase() AND name NOT IN ('_version', '_is_deleted') ORDER BY table, position"
}

func (clickHouse) selectRows(number int, table *content) string {
	fields := mapped(table.columns, func(c storedColumn) string {
		name := "`" + strings.NewReplacer("`", "``", `\`, `\\`).Replace(c.name) + "`"
		if strings.HasPrefix(c.typ, "Array") {
			return "hex(toJSONString(" + name + "))"
		}
		return "ifNull(hex(toString(" + name + ")), 'N')"
	})
	return fmt.Sprintf("SELECT concatWithSeparator(',', '%d', %s) FROM `%s`", number, strings.Join(fields, ", "), table.name)
}

func (clickHouse) decode(typ string, field []byte) value {
	v := value{class: number, text: string(field), printed: string(field)}
	switch name, _, _ := strings.Cut(strings.TrimSuffix(strings.TrimPrefix(typ, "Nullable("), ")"), "("); name {
	case "String", "Array":
		v.class = text
	case "Date32", "DateTime64":
		v.class = temporal
	case "Bool":
		v.text = map[string]string{"true": "1", "false": "0"}[v.text]
	case "Float32", "Float64":
		bits, _ := strconv.Atoi(name[5:])
		f, _ := strconv.ParseFloat(v.text, bits)
		v.class, v.text = float, strconv.FormatFloat(f, 'g', -1, 64)
	}
	return v
}
