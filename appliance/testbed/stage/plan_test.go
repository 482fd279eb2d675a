package main

import (
	"os"
	"slices"
	"testing"
	"testing/fstest"
)

func TestEachTestBelongsToOneStage(t *testing.T) {
	t.Chdir(t.TempDir())
	err := os.CopyFS(".", fstest.MapFS{
		"go.mod":                  {Data: []byte("module seikan\n")},
		"appliance/cli/a_test.go": {Data: []byte("package p\nfunc TestA()")},
		"example/a_test.go":       {Data: []byte("package p\nfunc Example()")},
		"fuzz/a_test.go":          {Data: []byte("package p\nfunc FuzzA()")},
		"server/main_test.go":     {Data: []byte("package p\nfunc TestMain()")},
		"server/a_test.go":        {Data: []byte("//go:build cdc\n\npackage p\nfunc TestA()")},
	})
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string][]string{"unit": {"./example", "./fuzz"}, "program": {"./appliance/cli"}, "cdc": {"./server"}} {
		if got, _, err := stages[name].choose(name, []string{"./..."}); err != nil || !slices.Equal(got, want) {
			t.Errorf("the stage %s has the packages %v (error %v), want %v", name, got, err, want)
		}
	}
}

func TestStagesNameExistingPackages(t *testing.T) {
	t.Chdir("../../..")
	for name, s := range stages {
		for _, p := range s.packages {
			if _, err := os.Stat(p); err != nil {
				t.Errorf("a package of the stage %s is missing: %v", name, err)
			}
		}
	}
}
