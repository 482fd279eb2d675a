//go:build cdc

package cli_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"seikan/appliance/testbed/manual"
	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/seeds"
)

// TestTheFirstLiveCopy does what the first section of cdc.md tells a new user to do.
func TestTheFirstLiveCopy(t *testing.T) {
	t.Parallel()
	r := manual.NewReader(t)
	shop := r.UseServers("postgres", "mysql")
	r.Must(fmt.Sprintf("mysql -e 'CREATE DATABASE %[1]s'; psql -c 'CREATE DATABASE %[1]s'", shop))
	r.Follow(strings.Split(manual.Page(t, "cdc.md"), "\n## ")[1])
	r.Follow("```sh\nseikan verify shop.conf\n```")
}

// TestTheREADMECopiesADatabase runs the commands for servers, which must print no warning.
func TestTheREADMECopiesADatabase(t *testing.T) {
	t.Parallel()
	const command = "seikan copy mysql://app@db1/shop postgresql://app@db2/shop"
	if page := manual.Page(t, readme); !strings.Contains(page, command+"\n") || !strings.Contains(page, command+" --follow\n") {
		t.Fatal("the README has other commands")
	}
	my := parts.Env(t, "mysql", "MYSQL_USER", "MYSQL_PASSWORD")
	pg := parts.Env(t, "postgres", "POSTGRES_USER")
	local := strings.NewReplacer("app@db1", my["MYSQL_USER"]+"@localhost:3306", "app@db2", pg["POSTGRES_USER"]+"@localhost:5432").Replace(command)
	r := manual.NewReader(t)
	r.UseServers("postgres", "mysql")
	r.Follow("```sh\n" + `export MYSQL_PWD=` + my["MYSQL_PASSWORD"] + `
mysql -e "CREATE DATABASE shop; CREATE TABLE shop.orders (id int AUTO_INCREMENT PRIMARY KEY, city text); INSERT INTO shop.orders VALUES (1, 'Osaka')"
psql -c 'CREATE DATABASE shop' -c 'CREATE DATABASE shop_live'
` + local + "\n```\nIt runs until you stop it:\n```console\n$ " + local + "_live --follow\nFollowing the changes of 1 table. …\n```\n" +
		"```console\n^C\n…\nCut over now? [y/N]: n\n…\n```")
}

func TestGuideMigratesMySQL(t *testing.T) {
	t.Parallel()
	r := manual.NewReader(t)
	r.UseServers("postgres", "mysql")
	r.FollowSections("migration.md", "Migrate MySQL to PostgreSQL")
	r.Follow("```sh\n" + `test "$(psql shop -Atc "SELECT nextval('orders_id_seq')")" = 4` + "\n```")
}

func TestGuideUpgradesPostgres(t *testing.T) {
	t.Parallel()
	r := manual.NewReader(t)
	r.UseServers("postgres", "postgres17")
	r.CreateSampleDatabase()
	r.Follow("```sh\n" + `psql -p 5432 shop -c "SET ROLE shop_owner" -c "CREATE VIEW open_orders AS SELECT id FROM orders WHERE status = 'new'"` + "\n```")
	r.FollowSections("migration.md", "Upgrade PostgreSQL")
	r.Follow("```sh\n" + `test "$(psql -p 5433 shop -Atc "SELECT count(*), nextval('orders_id_seq') FROM open_orders")" = '2|4'
test -z "$(psql -p 5432 shop -Atc "SELECT slot_name FROM pg_replication_slots WHERE database = current_database()")"` + "\n```")
}

// TestGuideChecksACloudDatabase runs the only commands of that guide that do not need the provider.
func TestGuideChecksACloudDatabase(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	address := parts.Env(t, "postgres", "POSTGRES_ADDR")["POSTGRES_ADDR"]
	r := manual.NewReader(t)
	r.Replace("source.example.com", address, "target.example.com", address)
	r.UseServers("postgres")
	r.CreateSampleDatabase()
	r.FollowSections("connectors/postgres-cdc.md", "Managed databases")
}

func TestGuideMirrorsIntoIceberg(t *testing.T) {
	seeds.Variation(t)
	t.Parallel()
	r := manual.NewReader(t)
	r.UseServers("postgres")
	script := parts.Command("lakereaders").Path // has PyIceberg
	r.Program("python3", fmt.Sprintf("#!/bin/sh\nHOME=%q PATH=%q exec %q python \"$@\"\n", os.Getenv("HOME"), os.Getenv("PATH"), script))
	r.CreateSampleDatabase()
	r.FollowSections("connectors/iceberg.md", "Example")
	r.CutOver()
}

func TestGuideMirrorsIntoASearchIndex(t *testing.T) {
	seeds.Variation(t) // the gate has no Elasticsearch beside PostgreSQL
	t.Parallel()
	r := manual.NewReader(t)
	r.Replace("localhost:9200", parts.Own(t, "elasticsearch8").Env["ELASTICSEARCH8_ADDR"])
	r.UseServers("postgres")
	r.CreateSampleDatabase()
	r.FollowSections("connectors/elasticsearch.md", "Example")
	r.CutOver()
}
