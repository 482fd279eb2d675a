package node

import (
	"os"
	"strings"
	"testing"

	"seikan/appliance/cluster"
	"seikan/appliance/config"
)

// recordedRules returns the access rule of each method by its name on the wire. Other releases depend on the names, so a line of the
// file is never removed.
func recordedRules(t testing.TB) map[string]accessRule {
	t.Helper()
	text, err := os.ReadFile("testdata/methods.txt")
	if err != nil {
		t.Fatal(err)
	}
	rules := map[string]accessRule{
		"nodesOnly": nodesOnly, "keyAlways": keyAlways, "keyIfGroups": keyIfGroups, "groupMembers": groupMembers,
		"serviceChecks": serviceChecks, "rowsWithheld": rowsWithheld, "anyClient": anyClient,
	}
	out := map[string]accessRule{}
	for line := range strings.Lines(string(text)) {
		name, ruleName, _ := strings.Cut(strings.TrimSpace(line), " ")
		rule, known := rules[ruleName]
		if !known {
			t.Fatalf("no access rule in the line %q", line)
		}
		out[name] = rule
	}
	return out
}

func TestMethodsKeepTheirNamesAndAccessRules(t *testing.T) {
	s := assemble(&core{Env: &cluster.Env{Config: &config.Config{StateDir: t.TempDir()}}})
	table := s.methodTable()
	for name, rule := range recordedRules(t) {
		m, served := table[name]
		switch {
		case !served:
			t.Errorf("the method %s is gone", name)
		case m.rule != rule:
			t.Errorf("the method %s has the rule %d instead of %d", name, m.rule, rule)
		case rule == groupMembers && m.checkMember == nil:
			t.Errorf("the method %s must be bound with serveMembers", name)
		}
		delete(table, name)
	}
	for name := range table {
		t.Errorf("add the method %s and its rule to testdata/methods.txt", name)
	}
}
