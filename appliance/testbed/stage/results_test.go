package main

import (
	"fmt"
	"io"
	"strings"
	"testing"

	"seikan/appliance/testbed/parts"
	"seikan/appliance/testbed/wait"
)

// event returns what go test -json prints for a test, or for the package if name is empty.
func event(name, output, action string) string {
	text := fmt.Sprintf(`{"Action":"output","Package":"p","Test":%q,"Output":"=== RUN\n"}`+"\n", name)
	if output != "" {
		text += fmt.Sprintf(`{"Action":"output","Package":"p","Test":%q,"Output":%q}`+"\n", name, output+"\n")
	}
	if action != "" {
		text += fmt.Sprintf(`{"Action":%q,"Package":"p","Test":%q}`+"\n", action, name)
	}
	return text
}

func TestOnlyTimeoutsAndFailedStartsRunAgain(t *testing.T) {
	const difference = "3 rows are missing"
	timeout := func(name string) string { return event(name, wait.TimedOut+" the node is ready", "fail") }
	for name, c := range map[string]struct{ events, want string }{
		"timeout":                        {timeout("TestA") + event("TestB", "", "pass"), "TestA"},
		"server":                         {event("TestA", parts.DidNotStart+" port taken", "fail"), "TestA"},
		"timeout in a subtest":           {timeout("TestA/x") + event("TestA/y", "", "pass") + event("TestA", "", "fail"), "TestA"},
		"difference":                     {event("TestA", difference, "fail"), ""},
		"difference in another test":     {timeout("TestA") + event("TestB", difference, "fail"), ""},
		"difference in another subtest":  {timeout("TestA/x") + event("TestA/y", difference, "fail") + event("TestA", "", "fail"), ""},
		"difference in the parent":       {timeout("TestA/x") + event("TestA", difference, "fail"), ""},
		"data race":                      {event("TestA", "WARNING: DATA RACE\n"+wait.TimedOut, "fail"), ""},
		"test that did not end":          {timeout("TestA") + event("TestB", "", ""), ""},
		"package without a failed test":  {event("TestA", "", "pass"), ""},
		"timeouts that have some reason": {timeout("TestA") + timeout("TestB") + timeout("TestC") + timeout("TestD"), ""},
	} {
		all, err := read(strings.NewReader(c.events+event("", "FAIL", "fail")), io.Discard)
		if err != nil {
			t.Fatal(err)
		}
		got := ""
		for _, r := range all.rerunnable() {
			got += r.name
		}
		if got != c.want {
			t.Errorf("%s: %q runs again, want %q", name, got, c.want)
		}
	}
}
