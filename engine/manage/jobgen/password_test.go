package jobgen

import "testing"

func TestPasswordsOfTheEnvironmentGoToTheirOwnKindOfServer(t *testing.T) {
	t.Setenv("PGPASSWORD", "of psql")
	t.Setenv("MYSQL_PWD", "of mysql")
	for text, want := range map[string]string{
		"postgres://ann@h/d/t":       "of psql",
		"mysql://h/d/t?user=ann":     "of mysql",
		"mysql://ann:own@h/d/t":      "",
		"postgres://h/d?password=pw": "",
		"sqlite:shop.db/t":           "",
		"rows.csv":                   "",
	} {
		p, err := ParseEndpoint(text)
		if err == nil {
			err = p.FindPassword()
		}
		if err != nil || p.Password.Text != want {
			t.Errorf("%s: got %q, %v; want %q", text, p.Password.Text, err, want)
		}
	}
}
