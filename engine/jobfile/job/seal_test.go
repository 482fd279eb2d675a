package job

import (
	"bytes"
	"errors"
	"strings"
	"testing"

	"seikan/engine/jobfile/conf"
)

func TestSealedValuesCanOnlyBeOpenedWithTheirKey(t *testing.T) {
	t.Parallel()
	v, err := conf.Parse("x", []byte(`source { Jdbc { user = "u", password = "geheim", nested { password = "auch" } } }`), conf.Options{PluginSections: true})
	if err != nil {
		t.Fatal(err)
	}
	secret := func(plugin, key string) bool { return plugin == "Jdbc" && key == "password" }
	s, err := NewSealer([]byte("key"))
	if err != nil {
		t.Fatal(err)
	}
	stored, err := s.Seal(v, secret)
	if err != nil {
		t.Fatal(err)
	}
	text := conf.JSON(stored)
	if bytes.Contains(text, []byte("geheim")) || bytes.Contains(text, []byte("auch")) || !bytes.Contains(text, []byte(`"u"`)) {
		t.Fatalf("stored: %s", text)
	}
	back, err := s.Open(stored)
	if err != nil || !bytes.Equal(conf.JSON(back), conf.JSON(v)) {
		t.Fatalf("opened (%v): %s", err, conf.JSON(back))
	}
	other, err := NewSealer([]byte("another"))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := other.Open(stored); err == nil || !strings.Contains(err.Error(), "cluster key") {
		t.Fatalf("opened with another key: %v", err)
	}
}

func TestItemsOfListsAndDatedTextsAreSealed(t *testing.T) {
	t.Parallel()
	file, err := Parse("job.conf", []byte(`source { Http { url = "http://h/${run_date}?token=s3cret${run_time}", password = s3cret, keys = [s3cret]
		body = """{"day": "${run_date}", "api_key": "s3cret"}""", proxy = "http://ann:s3cret@proxy"
		login = """{"day": "${run_date}", "password": "s3cret", "keys": ["s3cret"]}""" } }
sink { Mail { hosts = [plain, ["smtp://ann:s3cret@h"]] } }`), Options{Raw: true})
	if err != nil {
		t.Fatal(err)
	}
	sensitive := func(_, key string) bool { return strings.HasSuffix(key, "keys") }
	s, _ := NewSealer([]byte("key"))
	seal := func(root *conf.Node) string {
		root, err := s.Seal(root, sensitive)
		if err != nil {
			t.Fatal(err)
		}
		root, _ = s.SealRest(root, sensitive)
		return string(conf.JSON(root))
	}
	text := seal(file.Root)
	if strings.Contains(text, "s3cret") {
		t.Fatalf("stored: %s", text)
	}
	if root, err := conf.ParseJSON("job.json", []byte(text)); err != nil || seal(root) != text {
		t.Errorf("sealed again (%v): %s", err, seal(root))
	}
	shown, err := Stored("job.json", []byte(text), nil)
	if err != nil || !bytes.Equal(conf.JSON(Redact(shown.Root, sensitive)), conf.JSON(Redact(file.Root, sensitive))) {
		t.Errorf("shown without the key (%v): %s", err, conf.JSON(shown.Root))
	}

	// Release 0.5.0 opens each sealed value in its place.
	openEach := func(_, _ string, e *conf.Field) (string, error) { return s.OpenText(e.Key, e.Value.Text) }
	if root, _ := conf.ParseJSON("job.json", []byte(text)); changeIn(root, "", "", openEach) == nil {
		t.Error("the previous release would run the job with masked values")
	}
	if s.Reseal("", text).Unreadable {
		t.Error("a rotation takes the job for unreadable")
	}

	next, _ := NewSealer([]byte("next"))
	if _, err := Stored("job.json", []byte(text), next.Open); !errors.Is(err, ErrOtherKey) {
		t.Errorf("opened with another key: %v", err)
	}
	both, _ := NewSealer([]byte("next"), []byte("key"))
	start := strings.NewReplacer("${run_date}", "2024-01-31", "${run_time}", "02:00:00")
	opened, err := Stored("job.json", []byte(start.Replace(both.Reseal("", text).Text)), next.Open)
	if err != nil || string(conf.JSON(opened.Root)) != start.Replace(string(conf.JSON(file.Root))) {
		t.Errorf("opened after a rotation and a start (%v): %s", err, conf.JSON(opened.Root))
	}
}

func TestPasswordsInsideValuesAreSealed(t *testing.T) {
	t.Parallel()
	file, err := Parse("job.conf", []byte(`env { dirty.sink { S3File { secret_key = s3cret } } }
source { Kafka { kafka.config { sasl.jaas.config = s3cret } } }
sink { Jdbc { url = "jdbc:x://h?password=s3cret" } }`), Options{Raw: true})
	if err != nil {
		t.Fatal(err)
	}
	sensitive := func(plugin, key string) bool {
		return (plugin == "Kafka" && key == "kafka.config.sasl.jaas.config") || (plugin == "S3File" && key == "secret_key")
	}
	s, err := NewSealer([]byte("key"))
	if err != nil {
		t.Fatal(err)
	}
	root, err := s.Seal(file.Root, sensitive)
	text := conf.JSON(root)
	if err != nil || bytes.Contains(text, []byte("s3cret")) {
		t.Fatalf("stored (%v): %s", err, text)
	}
	if again, err := s.Seal(root, sensitive); err != nil || !bytes.Equal(conf.JSON(again), text) {
		t.Errorf("sealed again (%v): %s", err, conf.JSON(again))
	}
	opened, err := Stored("job.json", text, s.Open)
	if err != nil || !bytes.Equal(conf.JSON(opened.Root), conf.JSON(file.Root)) {
		t.Errorf("opened (%v): %s", err, conf.JSON(opened.Root))
	}
	shown, err := Stored("job.json", text, nil)
	if err != nil || !bytes.Equal(conf.JSON(Redact(shown.Root, sensitive)), conf.JSON(Redact(file.Root, sensitive))) {
		t.Errorf("shown without the key (%v): %s", err, conf.JSON(shown.Root))
	}
}
