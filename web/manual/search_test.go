package manual

import (
	"slices"
	"strings"
	"testing"
)

func TestKeywordsLeadToAUsefulSection(t *testing.T) {
	t.Parallel()
	for question, useful := range map[string]string{ // the beginnings of addresses
		"decimal comma":            "load-files#decimal",
		"firewall ports":           "install#ports",
		"postgres cdc privileges":  "connectors-postgres-cdc#setup",
		"schedule time zone":       "schedules#time-zone",
		"backup cluster":           "upgrade#back",
		"upgrade without downtime": "upgrade#upgrade upgrade#during",
		"avro schema registry":     "connectors-kafka#avro",
		"minio":                    "connectors-remote-files#remote-files",
		"rename column":            "columns#rename",
		"how do I drain a node":    "cluster#drain-a-node",
		"telemetry":                "install#telemetry",
	} {
		found := Search(question, 1)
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
