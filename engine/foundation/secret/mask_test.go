package secret

import (
	"encoding/json"
	"strings"
	"testing"
)

// masks are texts whose passwords are between « and ».
var masks = []string{
	"postgres://ann:«pw»@host:5432/db/t",
	"copy postgres://ann:«p@s/s#w?o:r'd»@host/db/t to mysql://bo@azure:«two words»@other/db?x=a@b",
	"postgres://:«12ab»@[::1]:5432/db",
	"a://u:«one»@h,b://u:«two»@i",
	`parse "postgres://ann:«p\"w»@h/db": invalid port`,
	"open ann:«p@w»@tcp(h:3306)/db: not found",
	"jdbc:oracle:thin:scott/«tiger»@//host:1521/db",
	"jdbc:postgresql://h:5432/db?user=ann@azure&password=«p@/#;&!»&sslpassword=«two»&ssl=true",
	"jdbc:mysql://h/db?user=a&amp;password1=«pw»&amp;x=1",
	"jdbc:sqlserver://h:1433;user=a;Password=«pw»;encrypt=true", "Driver=x;PWD=«{a;b=c d}»;UID=ann;", "jdbc:x://h;password=«pw»;",
	"https://h/x?access_token=«abc»&X-Amz-Signature=«def»&api-key=«ghi»&max_tokens=5",
	"http://h:8086?u=ann&p=«pw»", "http://h/query?p=«pw»&u=ann", "http://h/list?p=2",
	"grant_type=password&client_secret=«abc»&scope=x", "password=«pw»&user=ann", "host=h password=«pw» dbname=d", "host=h password='«a b»' dbname=d",
	`PlainLoginModule required username="ann" password="«a \"b\" c;»";`,
	`config = "Module required clientSecret = \"«a b»\" scope=\"x\";"`,
	`url = "jdbc:x://h?password=«pw»", user = "ann"`, `-i 'url=jdbc:x://h?password=«pw»' --restore 1`,
	`url = "jdbc:x://h?password=«${pw:default}»"`, `the body {"password": "«pw»"} is invalid`,
	`{"a": ["x://u:«pw»@h"],  "token" : "«abc»", "b": "token", "c": "d"}`, `{"env":"{\"password\":\"«pw»\"}"}`,

	"http://host:8080/users/a@b.example", "hdfs://nn:8020 ann@example.com", "ssh://git@host/x", "http://[::1]:80/a@b", "x://h:${port}/a@b",
	`url = "jdbc:x://h?password=", user = "ann"`, `url = "jdbc:x://u:"${pw}"@h?password="${pw}`, "x://h?password=${env:PW}&a=b",
	"fields { password = string }", "update t set password=? where id=1", "token_url=x passwordCharacterEncoding=utf8", `option "password": it is required`,
	"(x://h?password=******): refused", "x://u:**@h",
}

func TestMask(t *testing.T) {
	t.Parallel()
	for _, c := range masks {
		text := strings.NewReplacer("«", "", "»", "").Replace(c)
		want := ""
		for i, part := range strings.FieldsFunc(c, func(r rune) bool { return r == '«' || r == '»' }) {
			if i%2 == 1 {
				part = Masked
			}
			want += part
		}
		if got := Mask(text); got != want {
			t.Errorf("Mask(%s)\n got %s\nwant %s", text, got, want)
		}
		if got := Mask(want); got != want {
			t.Errorf("masking %s again gives %s", want, got)
		}
	}
}

func TestMaskDecodesJSON(t *testing.T) {
	t.Parallel()
	if got, want := Mask(`{"url":"x://h?a=b\u0026password=p\"w\u0026c=d"}`), `{"url":"x://h?a=b&password=******&c=d"}`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func FuzzMask(f *testing.F) {
	for _, c := range masks {
		f.Add(c)
	}
	f.Fuzz(func(t *testing.T, text string) {
		list, err := json.Marshal([]string{text})
		if err != nil {
			t.Fatal(err)
		}
		if got := Mask(string(list)); !json.Valid([]byte(got)) {
			t.Errorf("%s became invalid JSON: %s", list, got)
		}
	})
}
