//go:build cdc

package wholedatabase

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/seeds"
)

const roundcubeSettings = `<?php
$config['db_dsnw'] = '%s';
$config['imap_host'] = '%s';
$config['smtp_host'] = '';
$config['enable_spellcheck'] = false;
$config['temp_dir'] = __DIR__;
$config['log_driver'] = 'stdout';
$config['imap_cache'] = 'db';
$config['messages_cache'] = 'db';
`

// webmail is Roundcube on a database.
type webmail struct {
	visitor
	password, token string
}

func startRoundcube(t *testing.T, db database, imap *parts.Server) *webmail {
	dir := t.TempDir()
	dsn := strings.Replace(db.url, "postgresql:", "pgsql:", 1)
	write(t, filepath.Join(dir, "config.inc.php"), fmt.Sprintf(roundcubeSettings, dsn, imap.Env["DOVECOT_ADDR"]))
	write(t, filepath.Join(dir, "defaults.inc.php"), read(t, "/etc/roundcube/defaults.inc.php"))
	return &webmail{visitor: serve(t, "/var/lib/roundcube/public_html", "ROUNDCUBE_CONFIG_DIR="+dir), password: imap.Env["DOVECOT_PASSWORD"]}
}

func (m *webmail) signIn(user string) {
	const token = `"request_token":"(\w+)"`
	if m.token != "" {
		m.open("/?_task=logout&_token="+m.token, "")
	}
	m.token = m.find(m.open("/", ""), token)
	page := m.post("_task=login&_action=login", "_user="+user+"&_pass="+m.password)
	m.find(page, `"task":"(mail)"`)
	m.token = m.find(page, token)
	contains(m.t, m.open("/?_task=mail&_action=list&_mbox=INBOX&_remote=1", ""), `"messagecount":0`)
}

func (m *webmail) post(action, form string) string {
	return m.open("/?"+action, form+"&_token="+m.token)
}

func (m *webmail) addContact(name, email string) {
	m.post("_task=addressbook&_action=save&_framed=1", "_source=0&_name="+name+"&_email[]="+email+"&_subtype_email[]=home")
}

func (m *webmail) contacts(filter string) string {
	return m.open("/?_task=addressbook&_action=list&_source=0&_remote=1"+filter, "")
}

func TestRoundcubeChangesItsEngine(t *testing.T) {
	seeds.Variation(t) // TestACopyFillsTheTablesOfAnApplication has such tables
	t.Parallel()
	if out, err := parts.Command("php", "install").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	imap := parts.Own(t, "dovecot")
	source := newDatabase(t, "mariadb", read(t, "/usr/share/roundcube/SQL/mysql.initial.sql"))
	target := newDatabase(t, "postgres", read(t, "/usr/share/roundcube/SQL/postgres.initial.sql"))
	old := startRoundcube(t, source, imap)
	old.signIn("ann")
	old.addContact("Zoë", "zoe@example.com")
	old.addContact("Former", "former@example.com")
	source.run("INSERT INTO dictionary (user_id, language, data) VALUES (1, 'en', 'Seikan')") // the spell checker is off

	args := []string{"copy", source.url, target.url}
	contains(t, seikan(t, t.TempDir(), 1, append(args, "--follow")...), "dictionary has no column id", "--exclude dictionary")
	out := moveByTheGuide(t, append(args, "--exclude", "dictionary"), func() {
		old.addContact("Larsen", "bo@example.com")
		old.post("_task=addressbook&_action=delete&_remote=1", "_source=0&_cid=2")
		old.post("_task=addressbook&_action=group-create&_remote=1", "_source=0&_name=Friends")
		old.post("_task=addressbook&_action=group-addmembers&_remote=1", "_source=0&_gid=1&_cid=3")
		old.stop()
	})
	lacksAll(t, out, "difference")
	seikan(t, t.TempDir(), 0, "copy", source.url, target.url+"/dictionary", "--query", "SELECT user_id, language, data FROM dictionary")
	target.expect("TABLE dictionary", "1 en Seikan")

	moved := startRoundcube(t, target, imap)
	moved.signIn("ann")
	moved.addContact("Newcomer", "new@example.com")
	contains(t, moved.contacts(""), "Zoë", "Larsen", "Newcomer")
	contains(t, moved.contacts("&_gid=1"), "Larsen")
	lacksAll(t, moved.contacts(""), "Former")
	moved.signIn("bo")
	target.expect("SELECT username FROM users JOIN identities USING (user_id) ORDER BY user_id", "ann, bo")
}
