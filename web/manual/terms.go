package manual

import (
	"slices"
	"strings"
)

// synonyms has the words in which readers ask, and the manual's expressions for them. The words of an expression must be in one
// line, in any order. Options and flags are in backquotes.
var synonyms = []struct{ asked, written string }{
	{"bad invalid malformed broken corrupt dirty rejected", "bad, rejected, `dirty.max-count`"},
	{"skip ignore tolerate", "skip, tolerate, ignore"},
	{"upsert deduplicate dedupe idempotent", "upsert, update key, replace row key, `--key`"},
	{"throttle rate bandwidth", "throttle, slower, slow down, limit speed, `read_limit.rows_per_second`"},
	{"speed tune", "faster, parallelism"},
	{"overwrite truncate", "replace, `--replace`"},
	{"resume continue", "resume, restore"},
	{"cron periodic nightly hourly daily", "schedule"},
	{"cdc replicate realtime", "cdc, follow changes, change data capture"},
	{"delta watermark", "incremental, cursor"},
	{"anonymize redact obfuscate pii", "mask, `--mask`"},
	{"credentials", "password, secret"},
	{"separator semicolon", "delimiter"},
	{"charset mojibake garbled", "encoding"},
	{"xlsx spreadsheet workbook worksheet", "excel, sheet"},
	{"bastion jump", "ssh tunnel"},
	{"notify notification", "alert"},
	{"validate reconcile checksum", "verify"},
	{"import ingest", "load"},
	{"dump unload", "export"},
	{"ssl", "tls"},
	{"sso oidc", "single sign-on, openid"},
	{"ram oom", "memory"},
	{"k8s", "kubernetes, helm"},
	{"permissions rbac", "role, privilege"},
	{"privileges", "grant, permission"},
	{"postgres postgresql pg", "postgres, postgresql"},
	{"zone timezone", "timezone, time zone"},
	{"downtime", "rolling, one node at a time"},
	{"ddl drift", "schema change"},
	{"uninstall", "removal, remove node"},
}

// term is a word of a question.
type term struct {
	word     string     // its stem
	synonyms [][]string // the stems of each expression that means the same
	option   string     // the option or flag that does what the word asks for, or ""
}

func termsOf(question string) []term {
	var out []term
	for _, word := range wordsOf(question) {
		t := term{word: word}
		for _, s := range synonyms {
			if !slices.Contains(wordsOf(s.asked), word) {
				continue
			}
			for expression := range strings.SplitSeq(s.written, ", ") {
				if expression[0] == '`' {
					t.option = strings.Trim(expression, "`")
				} else {
					t.synonyms = append(t.synonyms, wordsOf(expression))
				}
			}
		}
		out = append(out, t)
	}
	return out
}

// presence returns how surely a lower-case line has the term, from 0 to 1.
func (t term) presence(line string) float64 {
	best := presence(line, t.word)
	for _, words := range t.synonyms {
		all := asSynonym
		for _, word := range words {
			all *= presence(line, word)
		}
		best = max(best, all)
	}
	return best
}

// hasAny reports whether a line has one of the terms.
func hasAny(line string, terms []term) bool {
	line = strings.ToLower(line)
	return slices.ContainsFunc(terms, func(t term) bool { return t.presence(line) > 0 })
}
