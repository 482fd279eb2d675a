package secret

import (
	"slices"
	"strings"

	"seikan/engine/foundation/lazyregexp"
)

// Span is the place of a password: text[Start:End].
type Span struct{ Start, End int }

// Find returns the passwords in text, in order and without overlaps:
//
//	postgres://ann:PASSWORD@host/db              also with @ : / ? # in it
//	jdbc:oracle:thin:ann/PASSWORD@host
//	ann:PASSWORD@tcp(host)/db
//	?password=PASSWORD  ;pwd=PASSWORD            parameters, forms and connection strings; see names
//	password="PASSWORD"  "password": "PASSWORD"  JAAS, SQL and JSON
//
// References to variables and values that are masked already are no passwords.
func Find(text string) []Span {
	var spans []Span
	for i := 0; i < len(text); i++ {
		if text[i] != '=' && text[i] != ':' {
			continue
		}
		s := passwordAt(text, i)
		if s.End <= s.Start {
			continue
		}
		if !harmless(text[s.Start:s.End]) {
			spans = append(spans, s)
		}
		i = s.End - 1
	}
	return spans
}

// passwordAt returns the password that the = or : at sign introduces, or an empty Span.
func passwordAt(text string, sign int) Span {
	afterJSONKey := sign > 0 && text[sign-1] == '"'
	if text[sign] == '=' || afterJSONKey {
		return assigned(text, sign)
	}
	if strings.HasPrefix(text[sign:], "://") {
		return inAuthority(text, sign+len("://"))
	}
	for _, login := range [...]*lazyregexp.Regexp{oracleUser, goMySQLUser} {
		if m := login.FindStringSubmatchIndex(text[sign:]); m != nil {
			return Span{sign + m[2], sign + m[3]}
		}
	}
	return Span{}
}

// names are how the names of secrets end, in lower case and without separators. max_tokens and token_url are no secrets.
var names = []string{"password", "passwd", "pwd", "passphrase", "secret", "token", "signature", "credential", "credentials", "authorization",
	"accesskey", "accountkey", "apikey", "privatekey", "secretkey", "sessionkey"}

// maxLogin is how far from a password its user name is looked for.
const maxLogin = 256

var separators = strings.NewReplacer("_", "", "-", "", ".", "")

// IsName reports whether the name of a parameter or an option is one that holds a secret.
func IsName(name string) bool {
	name = strings.TrimRight(separators.Replace(strings.ToLower(name)), "0123456789") // MySQL has password1 to password3
	if name == "pass" || name == "sig" {
		return true
	}
	return slices.ContainsFunc(names, func(end string) bool { return strings.HasSuffix(name, end) })
}

var (
	// variable is a reference without a default, perhaps between the quoted parts of a HOCON value.
	variable = lazyregexp.New(`^"?\$\{(?:[^:}]+|(?:env|file):[^}]+)\}`)
	// influxUser is the parameter beside which p is a password of InfluxDB.
	influxUser = lazyregexp.New(`[?&]u=[^&\s]*&p=|[?&]p=[^&\s]*&u=`)
	oracleUser = lazyregexp.New(`^:thin:[^\s/@:]+/(\S+)@`)
	// goMySQLUser is the password in a data source name of Go's MySQL driver.
	goMySQLUser = lazyregexp.New(`^:([^\s:]+)@(?:tcp|unix)\(`)
	// port is what follows the colon after a host.
	port = lazyregexp.New(`^(?:\d{1,5}|"?\$\{[^}]*\}"?)(?:[/?#;,\s"')\]]|$)`)
	// parameter is the start of a parameter.
	parameter = lazyregexp.New(`[?&;](?:amp;)?[\w.-]+=`)
	// nextParameter ends the value of a parameter.
	nextParameter = lazyregexp.New(`[&;](?:amp;)?(?:[\w.-]+=|$)`)
	nextURL       = lazyregexp.New(`[,;|][a-zA-Z][\w+.:-]*://`)
	quotedValue   = lazyregexp.New(`^[ \t]*(?:"""((?s:.*?))"""|\\"((?:[^"\\\n]|\\[^"]|\\\\\\")*)\\"|"((?:[^"\\\n]|\\.)*)"|'((?:[^'\\\n]|\\.|'')*)')`)
	bracedValue   = lazyregexp.New(`^\{(?:[^}\n]|\}\})*\}`)
)

// harmless reports whether a value hides nothing: it is empty, masked, a placeholder of SQL or a variable.
func harmless(value string) bool {
	rest := strings.TrimLeft(value, "*")
	maskedBeforePunctuation := strings.HasPrefix(value, Masked) && strings.Trim(rest, ".,:;)]}") == ""
	return rest == "" || rest == "?" || maskedBeforePunctuation || variable.MatchString(value)
}

// wordEnd returns where the word that begins at from ends: at white space or at a closing quotation mark.
func wordEnd(text string, from int) int {
	for i := from; i < len(text); i++ {
		switch text[i] {
		case ' ', '\t', '\r', '\n':
			return i
		case '"', '\'':
			if i+1 < len(text) && !strings.ContainsRune(" \t\r\n,:;)]}\"\x1b", rune(text[i+1])) {
				continue
			}
			if i > from && text[i-1] == '\\' {
				return i - 1
			}
			return i
		}
	}
	return len(text)
}

// inAuthority returns the password of the URL whose authority begins at from.
func inAuthority(text string, from int) Span {
	colon := strings.IndexAny(text[from:], ":/?[\" \t\r\n")
	if colon < 0 || text[from+colon] != ':' {
		return Span{}
	}
	start := from + colon + 1
	rest := text[start:]
	if port.MatchString(rest) {
		return Span{} // an @ after it belongs to the path or to a parameter
	}
	first := strings.IndexAny(rest, "@\n")
	if first < 0 || rest[first] != '@' || strings.Contains(rest[:first], "://") {
		return Span{}
	}
	if wordEnd(rest, 0) < first && strings.ContainsAny(rest[:first], `/"`) {
		return Span{} // the URL has ended; otherwise the password has spaces
	}
	host := rest[first:wordEnd(rest, first)]
	for _, end := range []*lazyregexp.Regexp{parameter, nextURL} {
		if at := end.FindStringIndex(host); at != nil {
			host = host[:at[0]]
		}
	}
	return Span{start, start + first + strings.LastIndexByte(host, '@')}
}

func isNameCharacter(r rune) bool {
	isLetter := (r >= 'a' && r <= 'z') || (r >= 'A' && r <= 'Z')
	isDigit := r >= '0' && r <= '9'
	return isLetter || isDigit || r == '_' || r == '-' || r == '.'
}

// assigned returns the value after the = or : at sign, if the name before it is that of a secret.
func assigned(text string, sign int) Span {
	before := strings.TrimRight(text[:sign], " \t")
	tight := len(before) == sign && text[sign] == '='
	before = strings.TrimRight(before, `"\`)
	nameAt := strings.LastIndexFunc(before, func(r rune) bool { return !isNameCharacter(r) }) + 1
	name := before[nameAt:]
	nearby := text[max(0, sign-maxLogin):min(len(text), sign+maxLogin)]
	isInfluxPassword := name == "p" && influxUser.MatchString(nearby)
	if !IsName(name) && !isInfluxPassword {
		return Span{}
	}
	start := sign + 1
	rest := text[start:]
	inURL := nameAt > 0 && strings.ContainsRune("?&;", rune(before[nameAt-1]))
	end := wordEnd(rest, 0)
	if inURL && tight && end == 0 {
		return Span{} // the value is empty, and a quotation mark closes the URL
	}
	if m := quotedValue.FindStringSubmatchIndex(rest); m != nil {
		for i := 2; ; i += 2 { // one group for each kind of quotes
			if m[i] >= 0 {
				return Span{start + m[i], start + m[i+1]}
			}
		}
	}
	if !tight {
		return Span{} // such as the column password = string
	}
	if braced := bracedValue.FindString(rest); braced != "" && inURL {
		end = max(end, len(braced))
		rest = rest[len(braced):]
		start += len(braced)
		end -= len(braced)
	}
	if at := nextParameter.FindStringIndex(rest[:end]); at != nil {
		end = at[0]
	}
	return Span{sign + 1, start + end}
}
