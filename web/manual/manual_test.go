package manual

import (
	"io/fs"
	"path"
	"regexp"
	"strings"
	"testing"
)

func TestManualHasEveryPageForUsers(t *testing.T) {
	t.Parallel()
	names := map[string]bool{}
	for _, p := range Pages() {
		if names[p.Name] || p.Title == "" || p.Group == "" || len(p.Sections) == 0 || p.Sections[0].Level != 1 {
			t.Errorf("page %+v", p)
		}
		names[p.Name] = true
	}
	for _, page := range pages(t) {
		file := strings.TrimPrefix(page, "web/docs/")
		if want := read(file) != "" && file != "README.md"; names[nameOf(file)] != want {
			t.Errorf("%s is in the manual: %t, want %t. web/docs/README.md lists the pages", page, !want, want)
		}
	}
	if first := Pages()[0]; first.Name != "quick-start" || first.Group != "Start" {
		t.Errorf("the first page is %+v", first)
	}
}

func TestLinksOfTheManualStayInTheConsole(t *testing.T) {
	t.Parallel()
	links := regexp.MustCompile(`\]\(([^)\s]+)\)`)
	headings := map[string]bool{"/manual": true}
	for _, p := range Pages() {
		headings["/manual/"+p.Name] = true
		for _, s := range p.Sections {
			headings["/manual/"+p.Name+"#"+s.Anchor] = true
		}
	}
	for _, p := range Pages() {
		eachLine(p.Text, func(line string, code bool) string {
			for _, m := range links.FindAllStringSubmatch(line, -1) {
				to := m[1]
				if to[0] == '#' {
					to = "/manual/" + p.Name + to
				}
				if !code && !headings[to] && !strings.HasPrefix(to, "https://") && !strings.HasPrefix(to, "/manual/options/") && !strings.HasPrefix(to, PicturePrefix) {
					t.Errorf("page %s links to %s", p.Name, m[1])
				}
			}
			return line
		})
	}
	if text := linked("a [b](../cluster.md#tls), [c](sink/Jdbc.md), [d](../../../.github/ARCHITECTURE.md), ![e](e.png)", "reference/env.md"); text !=
		"a [b](/manual/cluster#tls), [c](/manual/options/sink/Jdbc), d, " {
		t.Error(text)
	}
}

func TestQuestionsLeadToTheirSection(t *testing.T) {
	t.Parallel()
	for question, want := range map[string]string{
		"How do I install a node?":      "install#install-a-node-as-a-systemd-service",
		"how do I restore":              "jobs#restore-a-job",
		"怎么恢复作业":                        "jobs#restore-a-job",
		"drain":                         "cluster#drain-a-node",
		"CFG-081":                       "error-codes#error-codes",
		"variables":                     "job-files#variables",
		"rejected rows":                 "job-files#rejected-rows",
		"restorable-days":               "monitoring#history-retention",
		"exit codes":                    "exit-codes#exit-codes",
		"API tokens":                    "access#api-tokens",
		"怎么安装":                          "install#install",
		"脏数据":                           "job-files#rejected-rows",
		"what is a savepoint":           "concepts",
		"migrate MySQL to PostgreSQL":   "migration#migrate-mysql-to-postgresql",
		"copy changed rows every night": "guides-nightly",
		"CDC on RDS":                    "cdc#cdc-on-rds",
		"zip":                           "guides-zip",
		"back up the cluster state":     "upgrade",
	} {
		found := Search(question, 5)
		if len(found) == 0 {
			t.Errorf("%q finds nothing", question)
			continue
		}
		if page, anchor, ok := Resolve(want); ok {
			want = join(page.Name, anchor)
		}
		if got := found[0].Page.Name + "#" + found[0].Section.Anchor; !strings.HasPrefix(got, want) {
			t.Errorf("%q leads to %s, want %s", question, got, want)
		}
	}
	if found := Search("how do I", 5); found != nil {
		t.Errorf("words without a subject find %d sections", len(found))
	}
}

func TestConsoleLinksToSectionsOfTheManual(t *testing.T) {
	t.Parallel()
	parts, links := map[string]bool{"options": true}, 0
	for _, p := range Pages() {
		parts[p.Name] = true
		for _, s := range p.Sections {
			parts[p.Name+"#"+s.Anchor] = true
		}
	}
	address := regexp.MustCompile(`['"]/manual/([a-z0-9-]+(?:#[a-z0-9-]+)?)['"]`)
	err := fs.WalkDir(repository, "web/console/src", func(name string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasPrefix(path.Ext(name), ".ts") || strings.Contains(name, ".test.") {
			return err
		}
		text, err := fs.ReadFile(repository, name)
		for _, m := range address.FindAllStringSubmatch(string(text), -1) {
			links++
			if !parts[m[1]] {
				t.Errorf("%s links to %s, which the manual doesn't have", name, m[1])
			}
		}
		return err
	})
	if err != nil || links < 10 {
		t.Errorf("%d links: %v", links, err)
	}
}
