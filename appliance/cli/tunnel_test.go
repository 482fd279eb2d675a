//go:build cdc

package cli_test

import (
	"database/sql"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	_ "github.com/go-sql-driver/mysql"

	"seikan/appliance/testbed"
	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/seeds"
	"seikan/appliance/testbed/wait"
)

// bastion is an OpenSSH server that forwards connections.
type bastion struct{ *parts.Server }

func newBastion(t *testing.T, user string) bastion {
	return bastion{parts.Own(t, "sftp", "SFTP_USER="+user, "SFTP_CONFIG=AllowTcpForwarding local\nPermitOpen 127.1:*")}
}

// behind spells the loopback address in a way that OpenSSH resolves and Go does not, so only the tunnel reaches it.
func behind(url string) string { return strings.Replace(url, "127.0.0.1", "127.1", 1) }

func (s bastion) options() []string {
	host, port, _ := net.SplitHostPort(s.Env["SFTP_ADDR"])
	return []string{"ssh_host=" + host, "ssh_port=" + port, "ssh_user=" + s.Env["SFTP_USER"], "ssh_key_file=" + s.Env["SFTP_KEY_FILE"],
		"ssh_host_key=" + s.Env["SFTP_HOST_KEY"]}
}

// flags returns the tunnel of the source or the sink of a copy, with some options changed.
func (s bastion) flags(side string, changed ...string) (flags []string) {
	for _, option := range append(s.options(), changed...) {
		flags = append(flags, "--set", side+"."+option)
	}
	return flags
}

func TestSSHTunnel(t *testing.T) {
	t.Parallel()
	s := newBastion(t, "partssftp")
	t.Run("logins", s.testLogins)
	t.Run("identity", s.testIdentity)
	t.Run("same table", s.testSameTable)
	t.Run("MongoDB", s.testMongoDB)
}

const twoOrders = "CREATE TABLE orders (id int PRIMARY KEY); INSERT INTO orders VALUES (1), (2)"

func (s bastion) testLogins(t *testing.T) {
	b := newBench(t)
	shop := newPostgres(t, "tunnel_logins", twoOrders)
	orders := shop.url + "/orders"
	socket := filepath.Join(b.dir, "agent")
	export := func(url string, changed ...string) result {
		c := testbed.Command(t, b.state, append([]string{"copy", url, "-"}, s.flags("source", changed...)...)...)
		c.Env = append(c.Env, "SSH_AUTH_SOCK="+socket, "HOME="+b.dir)
		return b.finish(c)
	}
	for want, r := range map[string]result{
		"is unknown: SHA256:":      export(behind(orders), "ssh_host_key="),
		"has a different host key": export(behind(orders), "ssh_host_key=SHA256:AAAA"),
		"rejected the login":       export(behind(orders), "ssh_user=nobody"),
		"no SSH agent answers":     export(behind(orders), "ssh_key_file="),
		"needs this option":        export(orders, "ssh_host="),
		"PermitOpen":               export(orders),
	} {
		if r.code == 0 || r.out != "" || !strings.Contains(r.err, want) {
			t.Errorf("%+v, want %q", r, want)
		}
	}
	const prepare = `cp "$0" key && ssh-keygen -q -p -a 1 -N passphrase -f key && echo "[127.0.0.1]:${1#*:} $2" >hosts`
	files := exec.Command("sh", "-c", prepare, s.Env["SFTP_KEY_FILE"], s.Env["SFTP_ADDR"], s.Env["SFTP_HOST_KEY"])
	files.Dir = b.dir
	if out, err := files.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v", out, err)
	}
	export(behind(orders), "ssh_key_file="+b.dir+"/key", "ssh_key_passphrase=passphrase", "ssh_host_key=",
		"ssh_known_hosts_file="+b.dir+"/hosts").check(t, 0, []string{"1\n2\n"}, nil)

	agent := exec.CommandContext(t.Context(), "ssh-agent", "-D", "-a", socket)
	if err := agent.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = agent.Wait() }) // it has been killed
	wait.For(t, "the agent has the key", func() bool {
		return exec.Command("env", "SSH_AUTH_SOCK="+socket, "ssh-add", s.Env["SFTP_KEY_FILE"]).Run() == nil
	})
	export(behind(orders), "ssh_key_file=").check(t, 0, []string{"1\n2\n"}, nil)

	pg := parts.Env(t, "postgres", "POSTGRES_ADDR", "POSTGRES_USER", "POSTGRES_PASSWORD")
	set := []string{"connection", "set", "shop", "--type", "Jdbc", "url=jdbc:postgresql://" + behind(pg["POSTGRES_ADDR"]) + "/" + shop.name,
		"user=" + pg["POSTGRES_USER"], "password=" + pg["POSTGRES_PASSWORD"]}
	b.run(append(set, s.options()...)...).check(t, 0, nil, nil)
	b.run("copy", "@shop/orders", "-").check(t, 0, []string{"1\n2\n"}, nil)
	b.run("copy", "@shop/orders", "-", "--set", "ssh_host=localhost").check(t, 2, nil, []string{"cannot be set together with connection"})
}

func (s bastion) testSameTable(t *testing.T) {
	shop := newPostgres(t, "tunnel_same", twoOrders)
	args := []string{"copy", shop.url + "/orders", behind(shop.url) + "/orders", "--replace", "--limit", "1"}
	newBench(t).run(append(args, s.flags("sink")...)...).check(t, 3, nil, []string{"would overwrite what it reads"})
	if got := shop.value("SELECT count(*)::text FROM orders"); got != "2" {
		t.Errorf("the source has %s of its 2 rows", got)
	}
}

// Another SSH server makes another address, at which the database proves that it is the same.
func (s bastion) testIdentity(t *testing.T) {
	b := newBench(t)
	orders := behind(newPostgres(t, "tunnel_identity", twoOrders).url) + "/orders"
	target := newPostgres(t, "tunnel_identity_to", "CREATE TABLE orders (id int PRIMARY KEY)")
	for _, run := range []struct{ host, want string }{{"127.0.0.1", "1"}, {"127.0.0.1", "0"}, {"localhost", "0"}} {
		target.exec("DELETE FROM orders WHERE id = 1")
		b.run(append([]string{"copy", orders, target.url + "/orders", "--incremental=id"}, s.flags("source", "ssh_host="+run.host)...)...)
		if got := target.value("SELECT count(*)::text FROM orders WHERE id = 1"); got != run.want {
			t.Errorf("%+v: the first row was copied %s times", run, got)
		}
	}
}

// Changes flow from MySQL through one PostgreSQL database to another, and every connection passes the SSH server.
func TestChangesOutlastAnOutageOfTheSSHTunnel(t *testing.T) {
	seeds.Variation(t)
	b := newBench(t)
	const user = "partstunnel" // of this test alone
	s := newBastion(t, user)
	my := parts.Env(t, "mariadb", "MARIADB_ADDR", "MARIADB_USER", "MARIADB_PASSWORD")
	login := my["MARIADB_USER"] + ":" + my["MARIADB_PASSWORD"] + "@"
	db, err := sql.Open("mysql", login+"tcp("+my["MARIADB_ADDR"]+")/?multiStatements=true")
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	name := fmt.Sprint("tunnel_", os.Getpid())
	change := func(statements string) {
		if _, err := db.Exec(statements); err != nil {
			t.Fatal(err)
		}
	}
	change("CREATE DATABASE " + name + "; USE " + name + "; " + twoOrders)
	defer change("DROP DATABASE " + name)
	middle := newPostgres(t, "tunnel_middle", "CREATE TABLE orders (id int PRIMARY KEY)")
	last := newPostgres(t, "tunnel_last", "CREATE TABLE orders (id int PRIMARY KEY)")
	follow := func(from, to string) *process {
		return b.start(slices.Concat([]string{"copy", behind(from), behind(to), "--follow"}, s.flags("source"), s.flags("sink"))...)
	}
	jobs := []*process{follow("mysql://"+login+my["MARIADB_ADDR"]+"/"+name, middle.url), follow(middle.url, last.url)}
	defer func() {
		for _, job := range jobs {
			job.signal(os.Kill)
			t.Log(job.wait().err)
		}
	}()
	await := func(ids string) {
		wait.For(t, ids, func() bool {
			return last.value("SELECT coalesce(string_agg(id::text, ' ' ORDER BY id), '') FROM orders") == ids
		})
	}
	await("1 2")
	s.Kill()
	if err := exec.Command("pkill", "-KILL", "-u", user).Run(); err != nil { // sessions outlive the listener
		t.Fatal("no session was killed:", err)
	}
	change("UPDATE " + name + ".orders SET id = 3 WHERE id = 1")
	s.Start()
	await("2 3")
}

func (s bastion) testMongoDB(t *testing.T) {
	seeds.Variation(t)
	b := newBench(t)
	source := newPostgres(t, "tunnel_mongodb", twoOrders)
	collection := behind(parts.Own(t, "mongodb").Env["MONGODB_URL"]) + "/shop/orders?authSource=admin&directConnection=true"
	b.run(append([]string{"copy", source.url + "/orders", collection}, s.flags("sink")...)...).check(t, 0, nil, nil)
	b.run(append([]string{"copy", collection, "-"}, s.flags("source")...)...).check(t, 0, []string{",1,", ",2,"}, nil)
}
