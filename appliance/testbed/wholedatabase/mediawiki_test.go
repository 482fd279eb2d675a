//go:build cdc

package wholedatabase

import (
	"net/url"
	"path/filepath"
	"strings"
	"testing"

	"seikan/appliance/testbed/seeds"
)

const wikiSettings = `
$wgServer = 'http://127.0.0.1:' . $_SERVER['SERVER_PORT'];
$wgEnableEmail = $wgPingback = $wgUseInstantCommons = $wgRunJobsAsync = false;
$wgCacheDirectory = __DIR__;
$wgShowExceptionDetails = true;
`

// wiki is MediaWiki on a database.
type wiki struct{ visitor }

// installWiki runs MediaWiki's installer, and starts the wiki. It writes nothing more until it is visited.
func installWiki(t *testing.T, db database, admin, password string) wiki {
	dir, u := t.TempDir(), db.address()
	settings := filepath.Join(dir, "LocalSettings.php")
	secret, _ := u.User.Password()
	args := []string{"/usr/share/mediawiki/maintenance/install.php", "--confpath", dir, "--server", "http://127.0.0.1", "--scriptpath", "",
		"--skins", "Vector", "--pass", password, "--dbname", u.Path[1:], "--dbuser", u.User.Username(), "--dbpass", secret}
	if u.Scheme == "mysql" {
		args = append(args, "--dbtype", "mysql", "--dbserver", u.Host)
	} else {
		args = append(args, "--dbtype", "postgres", "--dbserver", u.Hostname(), "--dbport", u.Port())
	}
	if out, err := php("MW_CONFIG_FILE="+settings, append(args, "Wiki", admin)...).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	write(t, settings, read(t, settings)+wikiSettings)
	return wiki{serve(t, "/usr/share/mediawiki", "MW_CONFIG_FILE="+settings)}
}

func (w wiki) call(action string) string {
	w.t.Helper()
	answer := w.open("/api.php", "format=json&formatversion=2&action="+action)
	if strings.Contains(answer, `"error"`) {
		w.t.Fatalf("%s: %s", action, answer)
	}
	return answer
}

func (w wiki) token(kind string) string {
	return url.QueryEscape(w.find(w.call("query&meta=tokens&type="+kind), `token":"(\w+)`) + `+\`)
}

func (w wiki) signIn(user, password string) {
	form := "&username=" + user + "&password=" + password + "&logintoken=" + w.token("login")
	contains(w.t, w.call("clientlogin&loginreturnurl="+w.base+form), `"PASS"`)
}

func (w wiki) addUser(user, password string) {
	form := "&username=" + user + "&password=" + password + "&retype=" + password + "&createtoken=" + w.token("createaccount")
	contains(w.t, w.call("createaccount&createreturnurl="+w.base+form), `"PASS"`)
}

func (w wiki) change(actions ...string) {
	w.t.Helper()
	token := w.token("csrf")
	for _, action := range actions {
		w.call(action + "&assert=user&token=" + token)
	}
}

// contents returns the revisions of a page with its protection and categories, the users, the blocks and the log.
func (w wiki) contents() string {
	return w.call("query&titles=Café&prop=revisions|categories&rvprop=ids|timestamp|user|comment|content&rvslots=main&rvlimit=9" +
		"&list=allusers|blocks|logevents|allpages&auprop=groups|registration&lelimit=99&apprtype=edit")
}

func TestMediaWikiChangesItsEngine(t *testing.T) {
	seeds.Variation(t) // TestACopyFillsTheTablesOfAnApplication has such tables
	t.Parallel()
	const password = "secret-of-the-old-wiki"
	source, target := newDatabase(t, "mariadb", ""), newDatabase(t, "postgres", "")
	old := installWiki(t, source, "Ann", password)
	moved := installWiki(t, target, "Bo", "secret-of-the-installer") // Bo has another key in the source
	old.signIn("Ann", password)
	old.addUser("Bo", password)
	old.change("edit&title=Café&text=Tunnel+青函+[[Category:Places]]&summary=first", "protect&title=Café&protections=edit=sysop")

	var before string
	args := []string{"copy", source.url, target.url + "?currentSchema=mediawiki", "--exclude", "objectcache,l10n_cache,searchindex"}
	moveByTheGuide(t, args, func() {
		old.change(`edit&title=Café&appendtext=+C:\new+[[Draft]]`, "block&user=Bo&expiry=infinite",
			"edit&title=Draft&text=Unfinished", "delete&title=Draft")
		before = old.contents()
		old.stop()
	})

	moved.signIn("Ann", password)
	if after := moved.contents(); after != before {
		t.Errorf("the wiki has\n%s\nand had\n%s", after, before)
	}
	contains(t, moved.call("query&list=search&srwhat=text&srsearch=tunnel"), "Café")
	moved.addUser("Cy", password)
	moved.change("edit&title=Café&appendtext=+Reopened", "edit&title=News&text=Moved", "undelete&title=Draft", "unblock&user=Bo")
	contains(t, moved.open("/index.php?title=Caf%C3%A9", ""), "青函", `C:\new`, "Reopened")
	contains(t, moved.call("parse&page=Draft"), "Unfinished") // no new revision has taken its key
}
