package cli_test

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"
)

func TestTheManualNamesOnlySubcommandsThatExist(t *testing.T) {
	b := newBench(t)
	pages, err := filepath.Glob("../../web/docs/*.md")
	if err != nil {
		t.Fatal(err)
	}
	command := regexp.MustCompile("(?m)(?:^|`)seikan (job|cluster|node|backup|checkpoint) ([a-z][a-z-]*)")
	named := map[[2]string]string{}
	for _, page := range pages {
		text, err := os.ReadFile(page)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range command.FindAllStringSubmatch(string(text), -1) {
			named[[2]string{m[1], m[2]}] = filepath.Base(page)
		}
	}
	if len(named) == 0 {
		t.Fatal("the manual names no subcommands")
	}
	for words, page := range named {
		// The help of an unknown subcommand is that of its group.
		if help := b.run(words[0], words[1], "--help"); help.code != 0 || help.out == b.run(words[0], "--help").out {
			t.Errorf("%s: seikan %s %s does not exist", page, words[0], words[1])
		}
	}
}
