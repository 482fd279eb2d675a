package plan

import "testing"

func TestTheServerOfASystem(t *testing.T) {
	for address, want := range map[string]string{
		"postgresql://DB:5432/shop":                 "db:5432",
		"redis://[::1]:6379/0":                      "[::1]:6379",
		"k1:9092,k2:9092":                           "k1:9092",
		"https://user:******@api.example/v1":        "api.example:443",
		"sqlserver://db:1433;databaseName=shop":     "db:1433",
		"postgresql://db:5432 (via bastion:22)/app": "",
		"s3a://bucket":                              "",
		"sqlite:shop.db":                            "",
		"/data/in":                                  "",
	} {
		if got := (System{Address: address}).Server(); got != want {
			t.Errorf("%s: got %q, want %q", address, got, want)
		}
	}
}
