package test

import (
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"seikan/appliance/testbed/parts"
)

// TestReadmeFollowsMySQL runs the README's CDC command: with the program of the deb, and with the image.
func TestReadmeFollowsMySQL(t *testing.T) {
	asked(t)
	my := parts.Env(t, "mysql", "MYSQL_ADDR", "MYSQL_USER", "MYSQL_PASSWORD", "MYSQL_CLIENT")
	pg := parts.Env(t, "postgres", "POSTGRES_ADDR", "POSTGRES_USER", "POSTGRES_PASSWORD", "POSTGRES_URL")
	host, port, _ := strings.Cut(my["MYSQL_ADDR"], ":")
	readme := read(t, root+"/README.md")
	grant := regexp.MustCompile(`GRANT [^;]*`).FindString(readme)
	command := regexp.MustCompile(`copy mysql.* --follow`).FindString(readme)
	for _, name := range []string{"by_package", "by_image"} {
		t.Run(name, func(t *testing.T) {
			mysql := func(sql string) {
				run(t, ".", []string{"MYSQL_PWD=" + my["MYSQL_PASSWORD"]}, my["MYSQL_CLIENT"], "--no-defaults", "-h"+host, "-P"+port, "-u"+my["MYSQL_USER"], "-e", strings.ReplaceAll(sql, "shop", name))
			}
			mysql("CREATE USER IF NOT EXISTS app IDENTIFIED BY 'secret'; " + grant +
				"; CREATE DATABASE shop; CREATE TABLE shop.orders (id int PRIMARY KEY, city text); INSERT INTO shop.orders VALUES (1, 'Osaka'), (2, 'Kyoto')")
			run(t, ".", nil, "psql", pg["POSTGRES_URL"], "-c", "CREATE DATABASE "+name)
			target := pg["POSTGRES_USER"] + "@" + pg["POSTGRES_ADDR"] + "/" + name
			args := strings.Fields(strings.NewReplacer("db1/shop", my["MYSQL_ADDR"]+"/"+name, "app@db2/shop", target).Replace(command))
			env := []string{"MYSQL_PWD=secret", "PGPASSWORD=" + pg["POSTGRES_PASSWORD"]}
			if name == "by_image" {
				(&container{t: t, name: "follow", env: env, args: args, mounts: map[string]string{"/var/lib/seikan": newVolume(t, "/var/lib/seikan"), "/tmp": newVolume(t, "/tmp")}}).start()
			} else {
				dir := t.TempDir()
				run(t, ".", nil, "dpkg-deb", "-x", build(t, "deb", older), dir)
				c := exec.CommandContext(t.Context(), dir+"/usr/bin/seikan", args...)
				c.Env, c.Stderr = append(env, "HOME="+dir), t.Output()
				if err := c.Start(); err != nil {
					t.Fatal(err)
				}
				t.Cleanup(func() { _ = c.Wait() })
			}
			rows := func() *exec.Cmd {
				return exec.Command("env", env[1], "psql", "postgresql://"+target, "-Atc", "SELECT string_agg(id || city, ',' ORDER BY id) FROM orders")
			}
			awaitOutput(t, "^1Osaka,2Kyoto\n", rows)
			mysql("USE shop; DELETE FROM orders WHERE id = 1; UPDATE orders SET city = 'Nara'; INSERT INTO orders VALUES (3, 'Kobe')")
			awaitOutput(t, "^2Nara,3Kobe\n", rows)
		})
	}
}
