package goflags

import "testing"

func TestTagsAreAddedToThoseOfTheEnvironment(t *testing.T) {
	for flags, want := range map[string]string{
		"":                             "-tags=cdc",
		"-trimpath -tags=a,b":          "-tags=a,b,cdc",
		"-tags=a --tags=b":             "-tags=b,cdc",
		"-tags=a -tags=":               "-tags=cdc",
		`'-gcflags=-N -l' "-tags=a b"`: "-tags=a,b,cdc",
	} {
		t.Setenv("GOFLAGS", flags)
		if got := Tags("cdc"); got != want {
			t.Errorf("with GOFLAGS=%s, the flag is %s, want %s", flags, got, want)
		}
	}
}
