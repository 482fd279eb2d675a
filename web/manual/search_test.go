package manual

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

func TestKeywordsLeadToAUsefulSection(t *testing.T) {
	t.Parallel()
	for question, useful := range map[string]string{ // the beginnings of addresses
		"decimal comma":             "load-files#decimal",
		"firewall ports":            "install#ports",
		"postgres cdc privileges":   "connectors-postgres-cdc#privileges",
		"schedule time zone":        "schedules#time-zone",
		"backup cluster":            "upgrade#back",
		"upgrade without downtime":  "upgrade#rolling-upgrade",
		"avro schema registry":      "connectors-kafka#avro",
		"minio":                     "connectors-remote-files#minio",
		"rename column":             "columns#rename",
		"how do I drain a node":     "cluster#drain-a-node",
		"keep leading zeros":        "load-files#keep-leading-zeros",
		"minio endpoint":            "connectors-remote-files#minio",
		"wildcard file name column": "load-files#load-many-files",
		"rerun after crash":         "jobs#rerun-after-a-crash",
		"preview schema":            "load-files#preview",
		"split output by rows":      "export#split",
		"telemetry":                 "install#telemetry",

		"postgresql tls ca certificate": "connectors-jdbc#tls",
		"column added to source table":  "schema-changes#a-column-is-added",
		"install as systemd service":    "install#install-a-node",
		"kafka sasl tls":                "connectors-kafka#tls",
		"mysql cdc privileges":          "connectors-mysql-cdc#privileges",
		"password secret in job":        "connections#keep-a-password",
		"lost quorum recover":           "upgrade#most-voting",
		"known issues":                  "known-issues#known-issues",

		"copy postgres to mysql": "copy-database#copy-postgresql-to-mysql",
		"only new rows":          "incremental#copy-only-new-rows",
		"postgres cdc setup":     "connectors-postgres-cdc#setup",
		"copy all tables":        "copy-database#copy-a-database",

		"schedule nightly job":     "schedules#run-a-job-every-night",
		"run seatunnel job file":   "switch#run-a-seatunnel-job-file",
		"migrate from seatunnel":   "switch#coming-from-seatunnel",
		"read only user role":      "access#roles",
		"speed up slow copy":       "troubleshooting#a-job-is-slow jobs#limit-the-load",
		"node dies failover":       "cluster#when-a-node-crashes",
		"export parquet to s3":     "connectors-remote-files#export-to-s3",
		"auto create target table": "job-files#create-the-target-table",
		"binlog purged":            "troubleshooting#the-binlog",

		"only new rows since last run": "incremental#copy-only-new-rows",
		"speed up large table copy":    "jobs#limit-the-load",

		"resume failed job without duplicates":            "jobs#resume-a-failed-run jobs#rerun-a-job-without-duplicates",
		"migrate existing seatunnel config compatibility": "switch#",
	} {
		found := Search(question, ShortList)
		if len(found) == 0 {
			t.Errorf("%q finds nothing", question)
			continue
		}
		got := found[0].Page.Name + "#" + found[0].Section.Anchor
		if !slices.ContainsFunc(strings.Fields(useful), func(want string) bool { return strings.HasPrefix(got, want) }) {
			t.Errorf("%q leads to %s, want %s", question, got, useful)
		}
	}
}

func TestAUsefulSectionIsInTheShortList(t *testing.T) {
	t.Parallel()
	for question, useful := range map[string]string{
		"check seatunnel compatibility":    "switch#check-the-job-files",
		"upgrade version":                  "upgrade#upgrade",
		"truncate target table":            "job-files#truncate-the-target-table-before-a-load",
		"rolling upgrade rollback":         "upgrade#roll-back-an-upgrade",
		"seatunnel unsupported connectors": "reference#not-supported",
	} {
		if list := addressesOf(Search(question, ShortList)); !slices.Contains(list, useful) {
			t.Errorf("%q lists %v, want %s", question, list, useful)
		}
	}
}

func addressesOf(found []Match) (addresses []string) {
	for _, m := range found {
		addresses = append(addresses, join(m.Page.Name, m.Section.Anchor))
	}
	return addresses
}

func TestAWinnerHasEveryWord(t *testing.T) {
	t.Parallel()
	for question, wins := range map[string]bool{"drain a node": true, "drain a node xyzzy": false, "table": false} {
		if found := Search(question, ShortList); len(found) == 0 || found[0].Wins != wins {
			t.Errorf("%q finds %v; want a winner: %t", question, addressesOf(found), wins)
		}
	}
}

func TestEveryCodeLeadsToItsRow(t *testing.T) {
	t.Parallel()
	// The causes, such as "timeout", are ordinary words, for which a guide is the better answer.
	page, _, _ := strings.Cut(read("reference/error-codes.md"), "\n## Causes of failures")
	codes := regexp.MustCompile("\n\\| `([^`]+)` \\|").FindAllStringSubmatch(page, -1)
	if len(codes) < 20 {
		t.Fatalf("only %d codes", len(codes))
	}
	for _, m := range codes {
		found := Search(m[1], 1)
		if len(found) == 0 || !found[0].Wins || !strings.Contains(found[0].Plain(100), "\n  `"+m[1]+"`\n") {
			t.Errorf("%s finds %v", m[1], addressesOf(found))
		}
	}
}

func TestFormsOfAWordShareTheirStem(t *testing.T) {
	t.Parallel()
	seen := map[string]bool{}
	for _, forms := range []string{"copy copies copied copying", "migrate migrating migrations", "skip skipped", "verify verification", "zero zeros zeroes",
		"cancel canceled cancelled", "key keys", "status statuses", "role roles", "roll rolling", "http", "https", "comma", "command"} {
		words := strings.Fields(forms)
		want := stem(words[0])
		if seen[want] || slices.ContainsFunc(words, func(w string) bool { return stem(w) != want }) {
			t.Errorf("%s have the stems %s", forms, stemsOf(forms))
		}
		seen[want] = true
	}
}

func TestNoSynonymIsASmallWord(t *testing.T) {
	t.Parallel()
	for asked, written := range synonyms() {
		if slices.Contains(written, "") {
			t.Errorf("a synonym of %q matches every text", asked)
		}
	}
}

func TestAnExcerptShowsTheWordsWithinItsWidth(t *testing.T) {
	t.Parallel()
	m := Match{passage: passagesOf("This sentence is about other things. **Drain** the\n[node](x.md) before you stop it.\n")[0].text, terms: termsOf("draining")}
	for width, want := range map[int]string{40: "Drain the node before you stop it.", 20: "Drain the node …", -1: "…"} {
		if got := m.Excerpt(width); got != want {
			t.Errorf("width %d: got %q, want %q", width, got, want)
		}
	}
}
