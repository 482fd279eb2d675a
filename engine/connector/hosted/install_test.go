package hosted

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	_ "seikan/engine/connector/console"
	"seikan/engine/foundation/seal"
	"seikan/engine/plugin"
)

func TestEachMissingStepIsNamed(t *testing.T) {
	home := t.TempDir()
	t.Setenv("SEATUNNEL_HOME", home)
	allowed := false
	Configure(func() Settings { return Settings{Allows: func(string) bool { return allowed }} })
	t.Cleanup(func() { configured.Store(nil) })
	const mapping = "\uFEFFseatunnel.sink.Lake = connector-lake\r\n# seatunnel.sink.Lake = old\r\nseatunnel.sink.Console=connector-lake\r\n"
	for _, step := range []struct{ file, text, want string }{
		{"connectors/connector-lake-house-1.0.jar", "", "seatunnel.sink.lake = connector-lake-house"},
		{mappingFile, mapping, "copy connector-lake-VERSION.jar"},
		{"connectors/connector-lake-1.0.jar", "", "copy seatunnel-starter.jar"},
		{starterFile, "", "hosted-connectors.allow"},
	} {
		path := filepath.Join(home, step.file)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(step.text), 0o600)); err != nil {
			t.Fatal(err)
		}
		err := plugin.WhyNotHosted("sink", "lake")
		if err == nil || !strings.Contains(err.Error(), step.want) || plugin.FindHosted("sink", "lake") != nil {
			t.Fatalf("with %s: %v, want %s", step.file, err, step.want)
		}
	}
	allowed = true
	if all := plugin.HostedPlugins(); len(all) != 1 || all[0].Name != "Lake" {
		t.Errorf("hosted plugins are %v; the native Console must win", all)
	}
	if !plugin.Sensitive("Lake", "fs.s3a.secret-key") || plugin.Sensitive("Lake", "primary_key") {
		t.Error("the names of options do not decide which are secret")
	}
}

func TestJavaGetsOnlySealedState(t *testing.T) {
	withKey := func(key string) *block {
		find := func(context.Context) ([]byte, error) { return []byte(key), nil }
		return &block{digest: strings.Repeat("a", 64), sealer: seal.New(find, true)}
	}
	b := withKey("own")
	sealed, _ := b.seal(t.Context(), []byte("password"))
	if opened, err := b.unseal(t.Context(), sealed); err != nil || string(opened) != "password" || strings.Contains(string(sealed), "password") {
		t.Fatalf("%q opens as %q, %v", sealed, opened, err)
	}
	foreign, _ := withKey("other").seal(t.Context(), []byte("state"))
	for _, stored := range [][]byte{nil, foreign, sealed[:len(sealed)-1], []byte("\x01" + b.digest + "state")} {
		if opened, err := b.unseal(t.Context(), stored); err == nil {
			t.Errorf("%q opens as %q", stored, opened)
		}
	}
}
